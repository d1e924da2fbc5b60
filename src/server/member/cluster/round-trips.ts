// How far away the other members are. The limits on what is in flight follow that.
import type { Id64 } from "../../../base/index.ts";

/** About a minute of probes. The least of them is the one that load has delayed least. */
const samplesMax = 16;
/**
 * Limits on the bytes of appends that a follower has not acknowledged; etcd sets none. Without one, a
 * returning follower would be sent up to 500 MB in one turn, and all clients would wait.
 */
export const inflightBytesMin = 2 * 1024 * 1024;
const inflightBytesMax = 16 * 1024 * 1024;
/** Between these, the limit is what a link of this speed holds. */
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

  /** The time on the network that a write takes: to the leader, and from there to a majority. */
  commitMs(lead: Id64, otherVoters: readonly Id64[]): number {
    // Our own distances stand in for the leader's.
    const nearestFirst = otherVoters.map((id) => this.#leastMs(id)).sort((a, b) => a - b);
    return this.#leastMs(lead) + (nearestFirst[Math.ceil(otherVoters.length / 2) - 1] ?? 0);
  }

  /** Zero for this member itself, and for one that has never answered. */
  #leastMs(id: Id64): number {
    return Math.min(...(this.#samplesMs.get(id) ?? [0]));
  }
}
