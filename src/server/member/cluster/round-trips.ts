// Tracks the round-trip times to the other members, from which the limits on bytes in flight are
// derived.
import type { Id64 } from "../../../base/index.ts";

/**
 * The samples kept for each member, about a minute of probes. The minimum is used, because load has
 * distorted it least.
 */
const samplesMax = 16;
/**
 * Limits on the bytes of appends that a follower has not acknowledged; etcd sets none. Without one, a
 * returning follower would be sent up to 500 MB in one turn, and all clients would wait.
 */
export const inflightBytesMin = 2 * 1024 * 1024;
const inflightBytesMax = 16 * 1024 * 1024;
/** Within those bounds, the limit is the bandwidth-delay product of a link with this speed. */
const linkBytesPerMs = 200_000;

export class RoundTrips {
  readonly #samplesMs = new Map<Id64, readonly number[]>();

  add(id: Id64, ms: number): void {
    this.#samplesMs.set(id, [...(this.#samplesMs.get(id) ?? []), ms].slice(-samplesMax));
  }

  remove(id: Id64): void {
    this.#samplesMs.delete(id);
  }

  /** The limit on appends in flight that suits the farthest member. */
  get inflightBytes(): number {
    const farthestMs = Math.max(
      0,
      ...Array.from(this.#samplesMs.keys(), (id) => this.#leastMs(id)),
    );
    return Math.min(inflightBytesMax, Math.max(inflightBytesMin, farthestMs * linkBytesPerMs));
  }

  /**
   * Estimates the network time of a write: a round trip to the leader, and one from there to a
   * majority.
   */
  commitMs(lead: Id64, otherVoters: readonly Id64[]): number {
    // The leader's round-trip times are not known, so use ours as an estimate.
    const nearestFirst = otherVoters.map((id) => this.#leastMs(id)).sort((a, b) => a - b);
    return this.#leastMs(lead) + (nearestFirst[Math.ceil(otherVoters.length / 2) - 1] ?? 0);
  }

  /** Returns the lowest sample, or zero for this member and for one that has never responded. */
  #leastMs(id: Id64): number {
    return Math.min(...(this.#samplesMs.get(id) ?? [0]));
  }
}
