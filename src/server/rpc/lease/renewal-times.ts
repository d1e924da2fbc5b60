// Remembers when one keep-alive stream renewed its leases. That shows when the next renewal is due, and how
// long a follower may delay it, so that renewals can share a request to the leader.
import type { Id64 } from "../../../base/index.ts";

/** A renewal may be delayed by this share of the time for which its stream was idle. */
const idleShare = 1 / 32;
/** A stream with more leases than this fills its own batches. */
const leasesMax = 16;

interface LastRenewal {
  readonly requestedMs: number;
  readonly ttlMs: number;
}

export class RenewalTimes {
  readonly #last = new Map<Id64, LastRenewal>();
  /** Undefined if a request has arrived since the last response. */
  #idleSinceMs: number | undefined;
  #deadlineMs = 0;

  /**
   * Notes a request, and returns how long it may be delayed. A client that renews on a timer does not notice
   * a small delay. One that opens a stream for each renewal, or renews in a loop, would, so it gets
   * practically none.
   */
  requested(id: Id64, nowMs: number): number {
    if (this.#idleSinceMs !== undefined) {
      this.#deadlineMs = nowMs + idleShare * (nowMs - this.#idleSinceMs);
      this.#idleSinceMs = undefined;
    }
    const last = this.#last.get(id);
    if (last === undefined) return 0;
    const latestMs = Math.min(this.#deadlineMs, last.requestedMs + last.ttlMs / 2);
    return Math.max(0, Math.floor(latestMs - nowMs));
  }

  /** Notes a response. The leader extended the lease to `ttl` seconds after `requestedMs`. */
  renewed(id: Id64, ttl: number, times: { requestedMs: number; nowMs: number }): void {
    this.#idleSinceMs = times.nowMs;
    if (this.#last.size >= leasesMax && !this.#last.has(id)) this.#last.clear();
    this.#last.set(id, { requestedMs: times.requestedMs, ttlMs: 1000 * ttl });
  }

  /**
   * Returns the time until the next lease has used two thirds of its TTL, or Infinity if all of them have.
   * Most clients renew after a third or a half. For one that renews later, such as etcd-cpp-apiv3, the
   * whole time passes.
   */
  untilExpected(nowMs: number): number {
    const waitsMs = [...this.#last.values()].map(
      ({ requestedMs, ttlMs }) => requestedMs + (2 * ttlMs) / 3 - nowMs,
    );
    return Math.min(...waitsMs.filter((ms) => ms > 0));
  }
}
