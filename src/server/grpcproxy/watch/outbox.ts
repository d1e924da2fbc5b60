import { concatBytes, encodeVarint } from "../../../base/index.ts";
import type { ServerCall, Status } from "../../../io/grpc/index.ts";
import { responseOverheadBytes, type UnreadEvents } from "./unread-events.ts";

/** With this much queued, a client's watchers leave their shared watchers. */
const outboxBytesMax = 4 * 1024 * 1024;
/** A longer response is copied to the transport piece by piece, as the client reads it. */
const pieceBytes = 64 * 1024;
const watchIdTag = Uint8Array.of(0x10);

/** Encodes a WatchResponse's watch_id. The generated codec would lose ids beyond 2^53. */
export const watchIdField = (id: bigint): Uint8Array =>
  concatBytes([watchIdTag, encodeVarint(BigInt.asUintN(64, id))]);

interface Queued {
  readonly idField: Uint8Array;
  readonly body: Uint8Array;
  sentBytes: number;
  next: Queued | undefined;
}

/** The responses that wait for one client. It keeps references, so many clients share one copy. */
export class Outbox {
  readonly #call: ServerCall;
  readonly #unread: UnreadEvents;
  readonly #onChange: () => void;
  #first: Queued | undefined;
  #last: Queued | undefined;
  #bytes = 0;
  #isBlocked = false;
  #status: Status | undefined;

  /** `onChange` is called when `isBlocked` changes. */
  constructor(call: ServerCall, unread: UnreadEvents, onChange: () => void) {
    this.#call = call;
    this.#unread = unread;
    this.#onChange = onChange;
    call.onDrain = () => this.#drained();
  }

  /** The client has not read what it was sent. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  get isFull(): boolean {
    return this.#bytes >= outboxBytesMax || (this.#isBlocked && this.#unread.isOverLimit);
  }

  /** Whether the proxy has room for these responses. One piece goes straight to the transport. */
  hasRoomFor(bodies: readonly Uint8Array[]): boolean {
    const unread = this.#unread;
    if (!unread.isExhausted) return true;
    const isFree = (body: Uint8Array): boolean =>
      unread.has(body) || (bodies.length === 1 && body.length <= pieceBytes);
    if (bodies.every(isFree)) return true;
    unread.evictStalled();
    return !unread.isExhausted;
  }

  evict(): void {
    this.#call.evict?.();
  }

  /** Drops what is queued, after the call was cancelled. */
  clear(): void {
    while (this.#first !== undefined) this.#shift(this.#first);
    this.#unread.setBlocked(this, false);
  }

  /** Sends a response that was encoded without its id. Neither array may change afterwards. */
  send(idField: Uint8Array, body: Uint8Array): void {
    if (this.#call.ended) return;
    const queued = { idField, body, sentBytes: 0, next: undefined };
    if (this.#first === undefined) this.#first = queued;
    else this.#last!.next = queued;
    this.#last = queued;
    this.#bytes += body.length + responseOverheadBytes;
    this.#unread.add(body);
    if (this.#isBlocked) return;
    this.#isBlocked = !this.#flush();
    if (!this.#isBlocked) return;
    this.#unread.setBlocked(this, true);
    this.#onChange();
  }

  /** Ends the call after the queued responses. */
  end(status: Status): void {
    this.#status ??= status;
    if (this.#first !== undefined) return;
    this.clear();
    this.#call.end(this.#status);
  }

  #drained(): void {
    this.#isBlocked = !this.#flush();
    this.#unread.setBlocked(this, this.#isBlocked);
    if (this.#status !== undefined) this.end(this.#status);
    else if (!this.#isBlocked) this.#onChange();
  }

  /** Returns false if the transport is full. It then calls back when it has room. */
  #flush(): boolean {
    while (this.#first !== undefined) {
      if (this.#call.isBacklogged === true) {
        this.#call.afterBacklog!(() => this.#drained());
        return false;
      }
      if (!this.#sendPiece(this.#first)) return false;
    }
    return true;
  }

  #shift({ body, next }: Queued): void {
    this.#bytes -= body.length + responseOverheadBytes;
    this.#unread.delete(body);
    this.#first = next;
    if (next === undefined) this.#last = undefined;
  }

  #sendPiece(queued: Queued): boolean {
    const { idField, body, sentBytes } = queued;
    const piece = body.subarray(sentBytes, sentBytes + pieceBytes);
    queued.sentBytes += piece.length;
    if (queued.sentBytes === body.length) this.#shift(queued);
    if (sentBytes > 0) return this.#call.sendPart!(piece);
    const start = concatBytes([idField, piece]);
    return piece.length === body.length
      ? this.#call.send(start)
      : this.#call.sendPart!(start, idField.length + body.length);
  }
}
