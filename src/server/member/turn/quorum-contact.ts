// When a quorum last answered this leader. Raft checks that only once an election timeout, and counts in
// ticks, which a busy process loses.
import type { Id64 } from "../../../base/index.ts";

export class QuorumContact {
  readonly #ownId: Id64;
  readonly #heardMs = new Map<Id64, number>();
  #electedMs = -Infinity;

  constructor(ownId: Id64) {
    this.#ownId = ownId;
  }

  /** The votes count as answers. */
  elected(nowMs: number): void {
    this.#heardMs.clear();
    this.#electedMs = nowMs;
  }

  heard(from: Id64, nowMs: number): void {
    this.#heardMs.set(from, nowMs);
  }

  /** Whether a majority of `voters` has answered after `sinceMs`. */
  hasQuorumSince(sinceMs: number, voters: readonly Id64[]): boolean {
    let count = 0;
    for (const id of voters) {
      if (id === this.#ownId || (this.#heardMs.get(id) ?? this.#electedMs) > sinceMs) count++;
    }
    return 2 * count > voters.length;
  }
}
