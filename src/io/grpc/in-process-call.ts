// The server's side of a call whose client is in the same process. It has no socket and no framing.
import { abandonedStatus, EndListeners, okStatus } from "./call-end.ts";
import type { Metadata } from "./metadata.ts";
import type { CancelReason, EndListener, Peer, ServerCall } from "./method.ts";
import type { Status } from "./status.ts";

interface InProcessClient {
  readonly path: string;
  readonly peer: Peer;
  /** Default: none. */
  readonly metadata?: Metadata;
  readonly context?: unknown;
  /** Borrows a response. Returns false to make the handler wait for `onDrain`. */
  readonly onMessage: (message: Uint8Array) => boolean;
  /** Called once when the handler ends the call, and not after `cancel`. */
  readonly onEnd: (status: Status) => void;
  /** The response bytes that the client has not read. Default: 0. */
  readonly bufferedBytes?: () => number;
}

const noMetadata: Metadata = { get: () => undefined, getAll: () => [], getBinary: () => undefined };

export class InProcessCall implements ServerCall {
  readonly path: string;
  readonly peer: Peer;
  readonly metadata: Metadata;
  /** The client keeps its own deadline, and cancels the call. */
  readonly deadlineMs = undefined;
  readonly room = Infinity;
  context: unknown;
  ended = false;
  onDrain: (() => void) | undefined = undefined;
  readonly #client: InProcessClient;
  readonly #endListeners = new EndListeners();

  constructor(client: InProcessClient) {
    this.path = client.path;
    this.peer = client.peer;
    this.metadata = client.metadata ?? noMetadata;
    this.context = client.context;
    this.#client = client;
  }

  get bufferedBytes(): number {
    return this.#client.bufferedBytes?.() ?? 0;
  }

  onEnd(listener: EndListener): void {
    this.#endListeners.add(listener);
  }

  reply(message: Uint8Array): void {
    this.send(message);
    this.end(okStatus);
  }

  send(message: Uint8Array): boolean {
    return this.ended || this.#client.onMessage(message);
  }

  end(status: Status): void {
    this.#end(status, undefined);
  }

  fail(status: Status, reason: CancelReason = "reset"): void {
    this.#end(status, reason);
  }

  #end(status: Status, cancelled: CancelReason | undefined): void {
    if (this.ended) return;
    this.ended = true;
    this.#client.onEnd(status);
    this.#endListeners.notify(status, cancelled);
  }

  // Requests have no flow control: these clients send few of them.
  pause(): void {}
  resume(): void {}

  /** Cancels the call from the client's side. */
  cancel(reason: CancelReason = "reset"): void {
    if (this.ended) return;
    this.ended = true;
    this.#endListeners.notify(abandonedStatus(reason), reason);
  }
}
