// Finds the receive window that a link needs, from its bandwidth-delay product. As in grpc-go, a
// PING measures it: the bytes that arrive before its acknowledgement were in flight at the same
// time.

/** The largest window, as in grpc-go. */
export const linkWindowBytesMax = 16 * 1024 * 1024;
/** A window is refilled when this share of it is used. */
export const refillShare = 1 / 4;
/**
 * The window is this many times the measured product, so that the next measurement can detect a
 * faster link.
 */
const headroom = 4;

export const estimatePing: Uint8Array = Uint8Array.of(2, 4, 16, 16, 9, 14, 7, 7);

/** The least power of two that holds this much, within the limit. */
export const windowFor = (bytes: number): number =>
  Math.min(linkWindowBytesMax, 2 ** Math.ceil(Math.log2(Math.max(1, bytes))));

export class LinkEstimate {
  /** It only grows, and is 0 before the first measurement. */
  windowBytes = 0;
  #roundTripMsMin = Infinity;
  /** When the unacknowledged ping was sent. */
  #sentMs: number | undefined;
  #sampleBytes = 0;

  /** The first round trip should be one that no data has delayed, such as that of SETTINGS. */
  onRoundTrip(ms: number): void {
    this.#roundTripMsMin = Math.min(this.#roundTripMsMin, ms);
  }

  onData(bytes: number): void {
    this.#sampleBytes += bytes;
  }

  /** Begins a measurement, if one is of use. The caller must then send `estimatePing`. */
  begin(nowMs: number): boolean {
    if (this.#sentMs !== undefined || this.windowBytes === linkWindowBytesMax) return false;
    this.#sentMs = nowMs;
    this.#sampleBytes = 0;
    return true;
  }

  /** Takes the payload of a PING acknowledgement. Returns whether it ends a measurement. */
  onPingAck(data: Uint8Array, start: number, nowMs: number): boolean {
    if (this.#sentMs === undefined) return false;
    if (estimatePing.some((byte, at) => data[start + at] !== byte)) return false;
    const tookMs = nowMs - this.#sentMs;
    this.#sentMs = undefined;
    this.onRoundTrip(tookMs);
    // Discount the time spent in queues, because a larger window would only make those queues
    // longer.
    const share = tookMs > 0 ? this.#roundTripMsMin / tookMs : 0;
    this.windowBytes = Math.max(this.windowBytes, windowFor(headroom * share * this.#sampleBytes));
    return true;
  }
}
