import type { Clock } from "../../../io/host/index.ts";

/** Above this, clients that do not read get no further events. */
const unreadBytesMax = 64 * 1024 * 1024;
/** Above this multiple, nobody gets a further long response. */
const exhaustedFactor = 2;
/** A client that has read nothing for this long is then evicted. */
const stalledMsMax = 5000;
/** Each paused stream to a member may buffer its whole flow-control window, so only these may pause. */
const pausedStreamsMax = 16;
/** What a queued response costs beyond its bytes. */
export const responseOverheadBytes = 256;

interface Reader {
  evict(): void;
}

/** The responses that wait for all clients of a proxy. One that several clients share counts once. */
export class UnreadEvents {
  bytes = 0;
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #bytesMax: number;
  readonly #references = new Map<Uint8Array, number>();
  /** Blocked clients, and when each last read. The oldest comes first. */
  readonly #blocked = new Map<Reader, number>();

  constructor(clock: Pick<Clock, "nowMs">, bytesMax = unreadBytesMax) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
  }

  get isOverLimit(): boolean {
    return this.bytes > this.#bytesMax;
  }

  get isExhausted(): boolean {
    return this.bytes > exhaustedFactor * this.#bytesMax;
  }

  /** Whether a blocked client may keep its own stream to a member. */
  get allowsPause(): boolean {
    return this.#blocked.size <= pausedStreamsMax && !this.isOverLimit;
  }

  has(body: Uint8Array): boolean {
    return this.#references.has(body);
  }

  add(body: Uint8Array): void {
    const count = this.#references.get(body) ?? 0;
    this.#references.set(body, count + 1);
    this.bytes += responseOverheadBytes + (count === 0 ? body.length : 0);
  }

  delete(body: Uint8Array): void {
    const count = this.#references.get(body)! - 1;
    if (count === 0) this.#references.delete(body);
    else this.#references.set(body, count);
    this.bytes -= responseOverheadBytes + (count === 0 ? body.length : 0);
  }

  /** To be called when a client stops reading, and whenever it has read something. */
  setBlocked(reader: Reader, isBlocked: boolean): void {
    this.#blocked.delete(reader);
    if (isBlocked) this.#blocked.set(reader, this.#clock.nowMs());
  }

  /** Makes room for a client that reads. */
  evictStalled(): void {
    const nowMs = this.#clock.nowMs();
    for (const [reader, sinceMs] of this.#blocked) {
      if (!this.isOverLimit || nowMs - sinceMs < stalledMsMax) return;
      this.#blocked.delete(reader);
      reader.evict();
    }
  }
}
