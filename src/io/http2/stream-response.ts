// Implements Node's ServerResponse on an HTTP/2 stream.
import { type Duplex, Writable } from "node:stream";
import { errorCode } from "./error-code.ts";
import type { FieldToSend } from "./hpack/encoder.ts";
import type { Http2Stream } from "./stream.ts";

/** Above this many queued bytes, a write waits for the client. */
const waitingBytesMax = 64 * 1024;
const nothing = new Uint8Array(0);
/** Connection-specific HTTP/1.1 fields (RFC 9113 §8.2.2). */
const connectionFields: ReadonlySet<string> = new Set([
  "connection",
  "keep-alive",
  "proxy-connection",
  "transfer-encoding",
  "upgrade",
]);
/** Headers that vary between responses, and so stay out of the dynamic table. */
const varying: ReadonlySet<string> = new Set(["content-length", "date", "location"]);

export class StreamResponse extends Writable {
  statusCode = 200;
  /** HTTP/2 has no status message. */
  statusMessage = "";
  headersSent = false;
  chunkedEncoding = false;
  readonly socket: Duplex;
  readonly #stream: Http2Stream;
  readonly #fields: [name: string, value: string][] = [];
  #whenSent: (() => void) | undefined;
  /** The response is complete, and waits to be sent. */
  #isLast = false;

  constructor(stream: Http2Stream, socket: Duplex) {
    super({ highWaterMark: waitingBytesMax });
    this.#stream = stream;
    this.socket = socket;
  }

  setHeader(name: string, value: string | number | readonly string[]): this {
    this.removeHeader(name);
    this.#add(name, value);
    return this;
  }

  getHeader(name: string): string | undefined {
    return this.#fields.find(([known]) => known === name.toLowerCase())?.[1];
  }

  hasHeader(name: string): boolean {
    return this.getHeader(name) !== undefined;
  }

  removeHeader(name: string): void {
    const at = this.#fields.findIndex(([known]) => known === name.toLowerCase());
    if (at >= 0) this.#fields.splice(at, 1);
  }

  /** Takes headers as a flat list of names and values, or as an object. */
  writeHead(
    status: number,
    fields: readonly string[] | Readonly<Record<string, string | number>> = [],
  ): this {
    this.statusCode = status;
    if (Array.isArray(fields)) {
      const list = fields as readonly string[];
      for (let at = 0; at + 1 < list.length; at += 2) this.#add(list[at]!, list[at + 1]!);
    } else {
      for (const [name, value] of Object.entries(fields)) this.setHeader(name, value);
    }
    return this;
  }

  flushHeaders(): void {
    if (this.headersSent) return;
    this.headersSent = true;
    if (!this.hasHeader("date")) this.#add("date", new Date().toUTCString());
    const fields = this.#fields.map(([name, value]): FieldToSend => {
      return { name, value, repeats: !varying.has(name) };
    });
    const status = { name: ":status", value: String(this.statusCode), repeats: true };
    this.#stream.sendHead([status, ...fields], false);
  }

  /** A body given in one piece gets a content length. */
  override end(...args: readonly unknown[]): this {
    const [chunk, encoding] = args;
    if (!this.headersSent && !this.hasHeader("content-length")) {
      const isBody = typeof chunk === "string" || chunk instanceof Uint8Array;
      const length = isBody ? Buffer.byteLength(chunk, encoding as BufferEncoding) : 0;
      if (this.writableLength === 0) this.#add("content-length", length);
    }
    return super.end(...(args as []));
  }

  /** Called when the queued bytes have been sent. */
  onSent(): void {
    const done = this.#whenSent;
    if (done === undefined || this.#stream.queuedBytes > (this.#isLast ? 0 : waitingBytesMax))
      return;
    this.#whenSent = undefined;
    done();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.flushHeaders();
    if (this.#stream.head.method !== "HEAD") this.#stream.sendBody(nothing, chunk, false);
    this.#whenSent = done;
    this.onSent();
  }

  override _final(done: () => void): void {
    this.flushHeaders();
    this.#stream.sendBody(nothing, nothing, true);
    this.#isLast = true;
    this.#whenSent = done;
    this.onSent();
  }

  /** Resets the stream if the response is incomplete. */
  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    if (!this.writableFinished) this.#stream.reset(errorCode.internalError);
    done(error);
  }

  #add(name: string, value: string | number | readonly string[]): void {
    const known = name.toLowerCase();
    if (connectionFields.has(known)) return;
    this.#fields.push([known, Array.isArray(value) ? value.join(", ") : String(value)]);
  }
}
