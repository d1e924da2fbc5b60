// Serves plain HTTP requests over HTTP/2. Each stream implements the parts of IncomingMessage and
// ServerResponse that our handlers use.
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { type Duplex, Readable } from "node:stream";
import { BytePieces } from "../../base/index.ts";
import type { ConnectionHost, Http2Connection } from "./connection.ts";
import { defaultWindowBytes } from "./frame.ts";
import type { RequestHead } from "./request-head.ts";
import { Http2Stream } from "./stream.ts";
import { streamState } from "./stream-state.ts";
import { StreamResponse } from "./stream-response.ts";

export type { RequestListener } from "node:http";

/** A body's window grows with what has arrived, up to this. Handlers must limit the bodies that they read. */
const bodyWindowBytesMax = 1024 * 1024;

/** Returns a connection's stream factory. Each stream becomes a request for the listener. */
export function requestStreams(
  listener: RequestListener,
  socket: Duplex,
): ConnectionHost["openStream"] {
  return (...stream) => new RequestStream({ listener, socket }, ...stream);
}

class StreamRequest extends Readable {
  readonly httpVersion = "2.0";
  readonly method: string;
  url: string;
  readonly socket: Duplex;
  readonly headers: Record<string, string>;
  readonly rawHeaders: readonly string[];
  complete = false;
  /** Called wherever the handler may have taken bytes. */
  readonly #onRead: () => void;
  /** What has arrived behind an unread chunk. Node would keep an object for each frame. */
  readonly #waiting = new BytePieces();

  constructor(head: RequestHead, socket: Duplex, onRead: () => void) {
    // Newer Nodes deliver a buffered chunk without calling `read`, but they call this hook.
    super({ read: onRead });
    this.#onRead = onRead;
    this.method = head.method;
    this.url = head.path;
    this.socket = socket;
    this.headers = headersOf(head);
    this.rawHeaders = Object.entries(this.headers).flat();
  }

  get unreadBytes(): number {
    return this.readableLength + this.#waiting.length;
  }

  add(chunk: Uint8Array): void {
    if (this.unreadBytes === 0) this.push(chunk);
    else this.#waiting.push(chunk);
  }

  addEnd(): void {
    this.complete = true;
    this.#pushWaiting();
    this.push(null);
  }

  #pushWaiting(): void {
    if (this.#waiting.length > 0) this.push(this.#waiting.take());
  }

  override read(size?: number): unknown {
    if (size !== 0) this.#pushWaiting();
    const chunk: unknown = super.read(size);
    // Even without a chunk: `push` may have given the waiting bytes straight to a listener.
    this.#onRead();
    return chunk;
  }
}

/** Headers as Node's server gives them: one value of each name, and `host` for `:authority`. */
function headersOf({ fields, authority }: RequestHead): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const { name, value } of fields) {
    if (name.startsWith(":")) continue;
    const before = headers[name];
    if (before === undefined) headers[name] = value;
    else if (name === "cookie") headers[name] = `${before}; ${value}`;
  }
  if (authority !== "") headers["host"] = authority;
  return headers;
}

class RequestStream extends Http2Stream {
  readonly #listener: RequestListener;
  readonly #request: StreamRequest;
  readonly #response: StreamResponse;

  constructor(
    { listener, socket }: { readonly listener: RequestListener; readonly socket: Duplex },
    connection: Http2Connection,
    id: number,
    head: RequestHead,
    isEnd: boolean,
  ) {
    super(connection, id, head, isEnd);
    this.#listener = listener;
    this.#request = new StreamRequest(head, socket, () => {
      const { unreadBytes } = this.#request;
      if (unreadBytes < this.retained) this.#taken(unreadBytes);
    });
    this.#response = new StreamResponse(this, socket);
    // The rest of the body is not needed once the response is complete.
    this.#response.once("close", () => this.#request.destroy());
  }

  onOpen(isEnd: boolean): void {
    if (isEnd) this.#request.addEnd();
    const request = this.#request as unknown as IncomingMessage;
    this.#listener(request, this.#response as unknown as ServerResponse);
    if (isEnd || this.headSent || !/\b100-continue\b/i.test(request.headers.expect ?? "")) return;
    // The client holds its body back until then (RFC 9110 §10.1.1). The response is still to come.
    this.sendHead([{ name: ":status", value: "100", repeats: true }], false);
    this.headSent = false;
  }

  onBody(bytes: Uint8Array, start: number, end: number, isEnd: boolean): void {
    const request = this.#request;
    if (request.destroyed) return;
    if (end > start) request.add(Uint8Array.prototype.slice.call(bytes, start, end));
    if (isEnd) request.addEnd();
    else this.connection.windows.onUpload(this.bodyBytes, this.head.contentLength);
    // A handler with a `data` listener has consumed the bytes by now.
    this.#taken(request.unreadBytes);
  }

  onAborted(): void {
    this.#response.destroy();
    this.#request.destroy();
  }

  onSent(): void {
    this.#response.onSent();
  }

  /** Returns window for the bytes that the handler has read. */
  #taken(unread: number): void {
    if (this.state === streamState.closed) return;
    const { windows } = this.connection;
    windows.retain(this, unread);
    windows.refill(
      this,
      Math.max(defaultWindowBytes, Math.min(this.bodyBytes, bodyWindowBytesMax)),
    );
  }
}
