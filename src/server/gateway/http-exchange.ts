import {
  type IncomingMessage,
  PlainAnswer,
  type PlainRequest,
  remoteAddressOf,
  sendProgressOf,
  type ServerResponse,
} from "../../io/http/index.ts";
import type { BodyEvents, Exchange, HeaderFields } from "./exchange.ts";
import type { Headers } from "./header-metadata.ts";

const chunkStart = (jsonBytes: number, isLine: boolean): string =>
  `${(jsonBytes + (isLine ? 1 : 0)).toString(16)}\r\n`;
const chunkEnd = (isLine: boolean): string => (isLine ? "\n\r\n" : "\r\n");

/** A request and its response on Node's HTTP/1.1 server. */
export class HttpExchange implements Exchange {
  readonly headers: Headers;
  readonly remoteAddress: string;
  readonly isEndless = false;
  onDrain: (() => void) | undefined = undefined;
  onGone: (() => void) | undefined = undefined;
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  readonly #fields: HeaderFields;
  #isInChunk = false;

  /**
   * Every response begins with `fields`. No header may have been set on the response: see `answer`.
   */
  constructor(request: IncomingMessage, response: ServerResponse, fields: HeaderFields) {
    this.#request = request;
    this.#response = response;
    this.#fields = fields;
    this.headers = request.headers;
    this.remoteAddress = remoteAddressOf(request.socket);
    response.on("close", () => {
      if (!response.writableFinished) this.onGone?.();
    });
    response.on("error", destroy);
  }

  get waitingBytes(): number {
    return this.#response.writableLength;
  }

  /** An HTTP/2 socket also makes progress for other calls, so it says nothing about this one. */
  get sendProgress(): number {
    return this.#request.httpVersion === "2.0" ? 0 : sendProgressOf(this.#request.socket);
  }

  read(events: BodyEvents): void {
    const request = this.#request;
    request.on("error", destroy);
    request.on("data", (chunk: Buffer) => events.bytes(chunk));
    request.on("end", () => events.end());
  }

  whenSent(done: () => void): void {
    if (this.#response.destroyed) done();
    else this.#response.once("close", done);
  }

  pause(): void {
    this.#request.pause();
  }

  resume(): void {
    this.#request.resume();
  }

  /**
   * Sends the response in one write. Node combines head and body if both are text and the headers
   * are given as a list.
   */
  answer(status: number, fields: HeaderFields, json: string): void {
    const response = this.#response;
    if (response.headersSent || response.destroyed) return;
    const length = Buffer.byteLength(json);
    const head = [...this.#fields, ...fields, "Content-Length", String(length)];
    // The rest of the body is unread, so the connection cannot be reused.
    if (!this.#request.complete) head.push("Connection", "close");
    response.writeHead(status, head);
    // ASCII needs no conversion.
    response.end(json, length === json.length ? "latin1" : "utf8");
  }

  begin(status: number, fields: HeaderFields): void {
    const response = this.#response;
    if (response.headersSent || response.destroyed) return;
    response.on("drain", () => this.onDrain?.());
    response.writeHead(status, [...this.#fields, ...fields]);
    response.flushHeaders();
  }

  line(json: string): void {
    if (!this.#response.destroyed) this.#response.write(json);
  }

  /** Node makes a chunk of each write, so this one is framed here. HTTP/1.0 and HTTP/2 have no chunks. */
  beginParts(jsonBytes: number, isLine: boolean): void {
    this.#isInChunk = this.#response.chunkedEncoding;
    this.#response.chunkedEncoding = false;
    if (this.#isInChunk) this.line(chunkStart(jsonBytes, isLine));
  }

  endParts(isLine: boolean): void {
    if (this.#isInChunk) this.line(chunkEnd(isLine));
    else if (isLine) this.line("\n");
    this.#response.chunkedEncoding = this.#isInChunk;
  }

  part(json: Uint8Array): void {
    if (!this.#response.destroyed) this.#response.write(json);
  }

  finish(): void {
    this.#response.end();
  }

  abort(): void {
    this.#response.destroy();
  }
}

function destroy(this: IncomingMessage | ServerResponse): void {
  this.destroy();
}

/**
 * A short request that has arrived completely, and its response. It bypasses Node's HTTP server.
 */
export class PlainExchange extends PlainAnswer implements Exchange {
  readonly headers: Headers;
  readonly remoteAddress: string;
  readonly isEndless = false;
  readonly #body: Uint8Array;

  /** Every response begins with `fields`. */
  constructor(request: PlainRequest, body: Uint8Array, fields: HeaderFields, done: () => void) {
    super(request.socket, fields, done);
    this.headers = request.headers;
    this.remoteAddress = request.remoteAddress;
    this.#body = body;
  }

  read(events: BodyEvents): void {
    if (this.#body.length > 0) events.bytes(this.#body);
    events.end();
  }

  // The body is whole, so there is nothing to hold back.
  pause(): void {}
  resume(): void {}

  line(json: string): void {
    this.chunk(json);
  }

  beginParts(jsonBytes: number, isLine: boolean): void {
    this.part(chunkStart(jsonBytes, isLine));
  }

  endParts(isLine: boolean): void {
    this.part(chunkEnd(isLine));
  }
}
