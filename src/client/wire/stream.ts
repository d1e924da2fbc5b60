// A call with many answers, or many requests, or both, read with `for await`.
import { ownBytes } from "../../base/index.ts";
import type { CallEvents, ClientCall } from "../../io/grpc-client/index.ts";
import { Attempts, type WireCallOptions, type CallDeps } from "./attempts.ts";
import type { CallError } from "./call-error.ts";
import type { StreamMethod } from "./methods.ts";

/** With this many unread bytes, the server is made to wait. */
const waitingBytesMax = 1 << 20;
/** Requests are kept for a retry until the first answer. Beyond this size there is no retry. */
const keptBytesMax = 1 << 20;

export interface WireStream<Request, Response> extends AsyncIterable<Response>, AsyncDisposable {
  /** False: much waits to be sent. What is sent after the end of the call is dropped. */
  send(request: Partial<Request>): boolean;
  /** No more requests. Answers continue coming. */
  halfClose(): void;
  /** Ends the call at once; the iteration ends without an error. */
  cancel(): void;
}

interface Reader {
  /** Undefined at the end. */
  readonly resolve: (answer: Uint8Array | undefined) => void;
  readonly reject: (error: CallError) => void;
}

export class StreamAttempts<Request, Response>
  extends Attempts
  implements WireStream<Request, Response>
{
  protected override readonly events: Pick<CallEvents, "onMessage">;
  protected override isCommitted = false;
  readonly #method: StreamMethod<Request, Response>;
  /** Undefined when they cannot be sent another time. */
  #requests: Uint8Array[] | undefined = [];
  #requestBytes = 0;
  #isHalfClosed = false;
  #waiting: Uint8Array[] = [];
  #taken = 0;
  #waitingBytes = 0;
  #isPaused = false;
  #reader: Reader | undefined;
  #error: CallError | undefined;

  constructor(deps: CallDeps, method: StreamMethod<Request, Response>, options: WireCallOptions) {
    super(deps, method, options);
    this.#method = method;
    this.events = { onMessage: (bytes) => this.#received(ownBytes(bytes)) };
  }

  send(request: Partial<Request>): boolean {
    if (this.isOver) return true;
    const bytes = this.#method.encode(this.#method.make(request));
    this.#keep(bytes);
    const hasRoom = this.call?.send(bytes) ?? false;
    if (this.#method.kind === "oneToMany") this.halfClose();
    return hasRoom;
  }

  halfClose(): void {
    this.#isHalfClosed = true;
    this.call?.halfClose();
  }

  cancel(): void {
    this.abandon(undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.cancel();
    return Promise.resolve();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Response, void, undefined> {
    try {
      for (;;) {
        const bytes = await this.#take();
        if (bytes === undefined) return;
        yield this.#method.decode(bytes);
      }
    } finally {
      this.cancel();
    }
  }

  protected override begun(call: ClientCall): void {
    for (const bytes of this.#requests ?? []) call.send(bytes);
    if (this.#isHalfClosed) call.halfClose();
  }

  protected override ended(error: CallError | undefined): void {
    this.#error = error;
    this.#requests = undefined;
    const reader = this.#reader;
    this.#reader = undefined;
    if (error === undefined) reader?.resolve(undefined);
    else reader?.reject(error);
  }

  /** Undefined at the end. */
  #take(): Promise<Uint8Array | undefined> {
    const next = this.#waiting[this.#taken];
    if (next !== undefined) {
      this.#taken++;
      this.#waitingBytes -= next.length;
      if (this.#taken === this.#waiting.length) {
        this.#waiting = [];
        this.#taken = 0;
        this.#setPaused(false);
      }
      return Promise.resolve(next);
    }
    if (this.#error !== undefined) return Promise.reject(this.#error);
    if (this.isOver) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      this.#reader = { resolve, reject };
    });
  }

  #received(bytes: Uint8Array): void {
    this.isCommitted = true;
    this.#requests = undefined;
    const reader = this.#reader;
    if (reader !== undefined) {
      this.#reader = undefined;
      return reader.resolve(bytes);
    }
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    if (this.#waitingBytes > waitingBytesMax) this.#setPaused(true);
  }

  #setPaused(isPaused: boolean): void {
    if (this.#isPaused === isPaused) return;
    this.#isPaused = isPaused;
    if (isPaused) this.call?.pause();
    else this.call?.resume();
  }

  #keep(bytes: Uint8Array): void {
    if (this.#requests === undefined) return;
    this.#requests.push(bytes);
    this.#requestBytes += bytes.length;
    if (this.#requestBytes <= keptBytesMax) return;
    // Unsent requests must be kept in any case.
    if (this.call === undefined) return;
    this.#requests = undefined;
    this.isCommitted = true;
  }
}
