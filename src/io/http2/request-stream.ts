// Serves plain HTTP requests over HTTP/2. Each stream implements the parts of IncomingMessage and
// ServerResponse that our handlers use.
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { type Duplex, Readable } from "node:stream";
import { BytePieces } from "../../base/index.ts";
import type { ConnectionHost, Http2Connection } from "./connection.ts";
import { defaultWindowBytes } from "./frame.ts";
import type { RequestHead } from "./request-head.ts";
import { Http2Stream } from "./stream.ts";
import { StreamResponse } from "./stream-response.ts";
import { streamState } from "./stream-state.ts";

export type { RequestListener } from "node:http";

/**
 * A body with a declared length up to this is buffered like a message (see ReceiveWindows). Others are
 * streamed, and their handlers must limit them.
 */
const wholeBodyBytesMax = 4 * 1024 * 1024;
/** Streamed bodies per connection. A further one waits after its first window until another ends. */
export const openBodiesMax = 100;
/** Bytes that a body without a length may send before it counts as streamed. */
const freeBytes = defaultWindowBytes / 2;

interface Requests {
  readonly listener: RequestListener;
  readonly socket: Duplex;
  openBodies: number;
  readonly waiting: Set<RequestStream>;
}

/** Returns a connection's stream factory. Each stream becomes a request for the listener. */
export function requestStreams(
  listener: RequestListener,
  socket: Duplex,
): ConnectionHost["openStream"] {
  const requests: Requests = { listener, socket, openBodies: 0, waiting: new Set() };
  return (...stream) => new RequestStream(requests, ...stream);
}

class StreamRequest extends Readable {
  readonly httpVersion = "2.0";
  readonly method: string;
  url: string;
  readonly socket: Duplex;
  readonly headers: Record<string, string>;
  readonly rawHeaders: readonly string[];
  complete = false;
  /** Announces that up to `bytes` more will be read, so that they are granted window like a message. */
  expectBytes: (bytes: number) => void = () => {};
  readonly #taken: (unread: number) => void;
  /** What has arrived behind an unread chunk. Node would keep an object for each frame. */
  readonly #waiting = new BytePieces();

  constructor(head: RequestHead, socket: Duplex, taken: (unread: number) => void) {
    super({ read: () => {} });
    this.#taken = taken;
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

  /** All buffered bytes pass through here, also those for `data` listeners. */
  override read(size?: number): unknown {
    if (size !== 0) this.#pushWaiting();
    const chunk: unknown = super.read(size);
    if (chunk !== null) this.#taken(this.unreadBytes);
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
  readonly #requests: Requests;
  /** Length of a body that is buffered whole; otherwise undefined. */
  readonly #length: number | undefined;
  #isOpenBody = false;
  /** The handler paused the request before its body was granted. */
  #isHeldBack = false;
  readonly #request: StreamRequest;
  readonly #response: StreamResponse;

  constructor(
    requests: Requests,
    connection: Http2Connection,
    id: number,
    head: RequestHead,
    isEnd: boolean,
  ) {
    super(connection, id, head, isEnd);
    this.#requests = requests;
    const { contentLength } = head;
    const isKnown = contentLength >= 0 && contentLength <= wholeBodyBytesMax;
    this.#length = isKnown ? contentLength : undefined;
    const { socket } = requests;
    this.#request = new StreamRequest(head, socket, (unread) => this.#taken(unread));
    if (!isKnown) {
      this.#request.expectBytes = (bytes) => {
        const isOpen = this.state !== streamState.closed && !this.#request.complete;
        if (isOpen) connection.windows.expect(this, bytes);
      };
    }
    this.#response = new StreamResponse(this, socket);
    // The rest of the body is not needed once the response is complete.
    this.#response.once("close", () => {
      this.#endOpenBody();
      this.#request.destroy();
    });
  }

  onOpen(isEnd: boolean): void {
    if (isEnd) this.#endBody();
    else if (this.#length !== undefined) this.awaitsBody = true;
    const request = this.#request as unknown as IncomingMessage;
    this.#requests.listener(request, this.#response as unknown as ServerResponse);
    if (!this.awaitsBody || !this.#request.isPaused()) return;
    this.#isHeldBack = true;
    this.awaitsBody = false;
    this.#request.on("resume", () => {
      // Node also reports a resumption that was overruled by a pause.
      if (!this.#isHeldBack || this.#request.isPaused()) return;
      this.#isHeldBack = false;
      if (this.#request.complete || this.#request.destroyed) return;
      this.awaitsBody = true;
      this.receivedMs = this.connection.nowMs;
      this.#expectRest();
    });
  }

  #expectRest(): void {
    if (this.#length === undefined || this.#isHeldBack) return;
    this.connection.windows.expect(this, this.#length - this.bodyBytes);
  }

  onBody(bytes: Uint8Array, start: number, end: number, isEnd: boolean): void {
    if (this.#request.destroyed) return;
    if (end > start) {
      const { windows } = this.connection;
      windows.hold(this, end - start);
      this.#expectRest();
      this.#request.add(Uint8Array.prototype.slice.call(bytes, start, end));
      // A handler with a `data` listener has consumed the bytes by now.
      this.#taken(this.#request.unreadBytes);
    }
    if (isEnd) this.#endBody();
  }

  onAborted(): void {
    this.#endOpenBody();
    this.#response.destroy();
    this.#request.destroy();
  }

  onSent(): void {
    this.#response.onSent();
  }

  #endBody(): void {
    this.awaitsBody = false;
    this.#endOpenBody();
    this.#request.expectBytes(0);
    this.#request.addEnd();
    this.#taken(this.#request.unreadBytes);
  }

  /** Whether a body without a length may continue. */
  #mayGoOn(): boolean {
    const requests = this.#requests;
    if (this.#isOpenBody) return true;
    if (this.bodyBytes <= freeBytes) return false;
    if (requests.openBodies >= openBodiesMax) {
      requests.waiting.add(this);
      return false;
    }
    requests.openBodies++;
    this.#isOpenBody = true;
    return true;
  }

  #endOpenBody(): void {
    const { waiting } = this.#requests;
    waiting.delete(this);
    if (!this.#isOpenBody) return;
    this.#isOpenBody = false;
    this.#requests.openBodies--;
    const [next] = waiting;
    if (next === undefined) return;
    waiting.delete(next);
    next.#taken(next.#request.unreadBytes);
  }

  /** Returns window for the bytes that the handler has read. */
  #taken(unread: number): void {
    if (this.state === streamState.closed || this.retained <= unread) return;
    const isHeld = !this.#request.complete && (this.#length !== undefined || !this.#mayGoOn());
    if (isHeld) return;
    const { windows } = this.connection;
    windows.release(this, this.retained - unread);
    windows.refill(this);
  }
}
