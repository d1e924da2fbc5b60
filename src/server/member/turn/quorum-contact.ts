// Tracks when each voter last responded to this leader. Raft's own quorum check is too coarse for
// that: it runs only once per election timeout, and counts ticks, which a busy process can miss.
import type { Id64 } from "../../../base/index.ts";

export class QuorumContact {
  readonly #ownId: Id64;
  readonly #heardMs = new Map<Id64, number>();
  #electedMs = -Infinity;

  constructor(ownId: Id64) {
    this.#ownId = ownId;
  }

  /** Starts a new term as the leader. The election counts as contact with every voter. */
  elected(nowMs: number): void {
    this.#heardMs.clear();
    this.#electedMs = nowMs;
  }

  heard(from: Id64, nowMs: number): void {
    this.#heardMs.set(from, nowMs);
  }

  /** Returns true if a majority of `voters` has responded after `sinceMs`. */
  hasQuorumSince(sinceMs: number, voters: readonly Id64[]): boolean {
    let count = 0;
    for (const id of voters) {
      if (id === this.#ownId || (this.#heardMs.get(id) ?? this.#electedMs) > sinceMs) count++;
    }
    return 2 * count > voters.length;
  }
}
