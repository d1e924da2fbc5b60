import { concatBytes } from "../../../base/index.ts";
import type { ByteAccount, Holder } from "../../../io/byte-account/index.ts";
import type { ServerCall, Status } from "../../../io/grpc/index.ts";

/** With this much queued, a client's watchers leave their shared watchers. */
const outboxBytesMax = 4 * 1024 * 1024;
/** A longer response is copied to the transport piece by piece, as the client reads it. */
const pieceBytes = 64 * 1024;
/** What a queued response costs beyond its bytes. */
const responseOverheadBytes = 256;

interface Queued {
  readonly idField: Uint8Array;
  readonly body: Uint8Array;
  sentBytes: number;
  next: Queued | undefined;
}

/** The responses that wait for one client. It keeps references, so many clients share one copy. */
export class Outbox {
  readonly #call: ServerCall;
  readonly #account: ByteAccount;
  readonly #holder: Holder;
  readonly #onChange: () => void;
  #first: Queued | undefined;
  #last: Queued | undefined;
  #bytes = 0;
  #isBlocked = false;
  #waitsForMemory = false;
  #status: Status | undefined;

  /** `onChange` is called when `isBlocked` changes. */
  constructor(call: ServerCall, account: ByteAccount, onChange: () => void) {
    this.#call = call;
    this.#account = account;
    this.#holder = call.holder!;
    this.#onChange = onChange;
    call.onDrain = () => this.#drained();
  }

  /** The client has not read what it was sent. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  get isFull(): boolean {
    return this.#bytes >= outboxBytesMax || (this.#isBlocked && this.#account.isScarce);
  }

  /**
   * Returns true if these responses can be queued now. If only the memory budget prevents it,
   * `onChange` is called once they fit.
   */
  hasRoomFor(bodies: readonly Uint8Array[]): boolean {
    if (this.isFull) return false;
    const bytes = bodies.reduce((sum, { length }) => sum + length, 0);
    if (bytes <= this.#call.room || this.#holder.fits(bytes, bodies[0])) return true;
    if (!this.#waitsForMemory) {
      this.#holder.wait(bytes, () => {
        this.#waitsForMemory = false;
        this.#onChange();
      });
    }
    this.#waitsForMemory = true;
    return false;
  }

  /** Drops what is queued, after the call was cancelled. */
  clear(): void {
    while (this.#first !== undefined) this.#shift(this.#first);
  }

  /** Sends a response that was encoded without its id. Neither array may change afterwards. */
  send(idField: Uint8Array, body: Uint8Array): void {
    if (this.#call.ended) return;
    const queued = { idField, body, sentBytes: 0, next: undefined };
    if (this.#first === undefined) this.#first = queued;
    else this.#last!.next = queued;
    this.#last = queued;
    this.#bytes += body.length + responseOverheadBytes;
    this.#holder.retain(body, body.length + responseOverheadBytes);
    if (this.#isBlocked) return;
    this.#isBlocked = !this.#flush();
    if (this.#isBlocked) this.#onChange();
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
    if (this.#status !== undefined) this.end(this.#status);
    else if (!this.#isBlocked) this.#onChange();
  }

  /** Returns false if the transport is full. It then calls back when it has room. */
  #flush(): boolean {
    while (this.#first !== undefined) {
      if (!this.#sendPiece(this.#first)) return false;
    }
    return true;
  }

  #shift({ body, next }: Queued): void {
    this.#bytes -= body.length + responseOverheadBytes;
    this.#holder.release(body);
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
