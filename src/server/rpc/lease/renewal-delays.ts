// Decides how long a follower may delay each renewal of one keep-alive stream, so that renewals can
// share a request to the leader. A client that renews on a timer does not notice a small delay. One
// that opens a stream for each renewal, or renews in a loop, would, so it gets practically none.
import type { Id64 } from "../../../base/index.ts";

/** A renewal may be delayed by this share of the time for which its stream was idle. */
const idleShare = 1 / 32;
/** A stream with more leases than this fills its own batches. */
const leasesMax = 16;

export class RenewalDelays {
  /** For each lease that this stream has renewed, a time at which at least half of its TTL is left. */
  readonly #halfLeftMs = new Map<Id64, number>();
  /** Undefined if a request has arrived since the last response. */
  #idleSinceMs: number | undefined;
  #deadlineMs = 0;

  /** Notes a request, and returns how long it may be delayed. */
  requested(id: Id64, nowMs: number): number {
    if (this.#idleSinceMs !== undefined) {
      this.#deadlineMs = nowMs + idleShare * (nowMs - this.#idleSinceMs);
      this.#idleSinceMs = undefined;
    }
    const latestMs = Math.min(this.#deadlineMs, this.#halfLeftMs.get(id) ?? nowMs);
    return Math.max(0, Math.floor(latestMs - nowMs));
  }

  /** Notes a response. The leader extended the lease to `ttl` seconds after `requestedMs`. */
  renewed(id: Id64, ttl: number, times: { requestedMs: number; nowMs: number }): void {
    this.#idleSinceMs = times.nowMs;
    if (this.#halfLeftMs.size >= leasesMax && !this.#halfLeftMs.has(id)) this.#halfLeftMs.clear();
    this.#halfLeftMs.set(id, times.requestedMs + (1000 * ttl) / 2);
  }
}
