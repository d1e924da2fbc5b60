// Serves an HTTP/1.1 connection without Node's server, for as long as it brings short, ordinary POSTs one
// at a time. At the first other request Node's server gets the connection and every unread byte
// (docs/adr/0030-short-paths.md).
import type { Socket } from "node:net";
import type { PlainAnswer } from "./plain-answer.ts";
import { plainBodyBytesMax, type PlainHead, plainHeadBytesMax, plainHeadOf } from "./plain-head.ts";

/** Requests of a connection with the same head share one such object. */
export interface PlainRequest extends PlainHead {
  readonly socket: Socket;
  readonly remoteAddress: string;
}

/** Serves a request, or returns undefined to leave it to Node's server. `done` is for the PlainAnswer. */
export type PlainListener = (
  request: PlainRequest,
  body: Uint8Array,
  done: () => void,
) => PlainAnswer | undefined;

/** Many clients send the head and the body separately. Joining many more chunks would copy too much. */
const piecesMax = 8;
const headEnd = Buffer.from("\r\n\r\n");

interface Deps {
  readonly socket: Socket;
  readonly remoteAddress: string;
  readonly listener: PlainListener;
  /** Gives the socket to Node's server. */
  readonly handOver: () => void;
}

export class PlainConnection {
  readonly #deps: Deps;
  #unread: Buffer | undefined;
  #pieces = 0;
  #last: { readonly head: Buffer; readonly request: PlainRequest } | undefined;
  #isAnswering = false;
  #answer: PlainAnswer | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Whether no request is being read or served here. */
  get isIdle(): boolean {
    return !this.#isAnswering && this.#unread === undefined;
  }

  /** `first` are the bytes that were read already. */
  start(first: Uint8Array): void {
    const { socket } = this.#deps;
    socket.on("drain", () => this.#answer?.onDrain?.());
    socket.on("close", () => this.#answer?.onGone?.());
    socket.on("data", this.#onData);
    this.#onData(Buffer.from(first.buffer, first.byteOffset, first.length));
  }

  readonly #onData = (chunk: Buffer): void => {
    const unread = this.#unread === undefined ? chunk : Buffer.concat([this.#unread, chunk]);
    this.#unread = unread;
    this.#pieces++;
    if (!this.#isAnswering) return this.#serve(unread);
    if (this.#pieces >= piecesMax || unread.length > plainBodyBytesMax) this.#deps.socket.pause();
  };

  #serve(bytes: Buffer): void {
    const { socket, listener } = this.#deps;
    // Hand over a client that does not read its responses, because Node's server can apply
    // back-pressure.
    if (socket.writableNeedDrain || !this.#readHead(bytes)) return this.#handOver();
    const { head, request } = this.#last!;
    const length = head.length + request.bodyBytes;
    if (bytes.length < length && this.#pieces < piecesMax) return;
    if (bytes.length !== length) return this.#handOver();
    this.#unread = undefined;
    this.#pieces = 0;
    this.#isAnswering = true;
    const answer = listener(request, bytes.subarray(head.length), this.#onAnswered);
    if (answer === undefined) this.#handOver(bytes);
    else if (this.#isAnswering) this.#answer = answer;
  }

  /** Whether the bytes begin with a complete, ordinary request head. If so, it is stored in `#last`. */
  #readHead(bytes: Buffer): boolean {
    const known = this.#last?.head;
    if (known?.compare(bytes, 0, Math.min(known.length, bytes.length)) === 0) return true;
    const end = bytes.indexOf(headEnd);
    if (end < 0 || end > plainHeadBytesMax) return false;
    const parsed = plainHeadOf(bytes.toString("latin1", 0, end));
    if (parsed === undefined) return false;
    const { socket, remoteAddress } = this.#deps;
    const head = Buffer.from(bytes.subarray(0, end + headEnd.length));
    this.#last = { head, request: { ...parsed, socket, remoteAddress } };
    return true;
  }

  readonly #onAnswered = (): void => {
    this.#isAnswering = false;
    this.#answer = undefined;
    // The client sent its next request without waiting for this response.
    if (this.#unread !== undefined) this.#handOver();
  };

  #handOver(unread = this.#unread): void {
    const { socket, handOver } = this.#deps;
    this.#unread = undefined;
    socket.off("data", this.#onData);
    if (!socket.readable) return;
    socket.pause();
    socket.unshift(unread);
    handOver();
    socket.resume();
  }
}
