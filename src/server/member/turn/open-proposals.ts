// This member's proposals that are not finished, oldest first.
import type { Proposal } from "./proposal.ts";

/**
 * Finished proposals are swept out once there are more than this, and they make up over half of the
 * list.
 */
const finishedMax = 256;

export class OpenProposals {
  /** Sorted by request ID, and therefore also by time. */
  #list: Proposal[] = [];
  #open = 0;

  get size(): number {
    return this.#open;
  }

  add(proposal: Proposal): void {
    this.#list.push(proposal);
    this.#open++;
  }

  /** Must be called whenever a proposal finishes. */
  countFinished(): void {
    this.#open--;
    if (this.#list.length - this.#open > Math.max(finishedMax, this.#open)) this.#list = this.all();
  }

  /** Returns a copy, so the caller may finish or open proposals while it iterates. */
  all(): Proposal[] {
    return this.#open === 0 ? [] : this.#list.filter(({ state }) => state !== "finished");
  }

  inRaft(): Proposal[] {
    return this.#list.filter(({ state }) => state === "inRaft");
  }

  /**
   * Finds a proposal by its request ID. A follower needs this, because an entry that comes back
   * from the leader no longer has the `tag` that points to its proposal.
   */
  find(suffix: number): Proposal | undefined {
    const list = this.#list;
    let low = 0;
    let high = list.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (list[middle]!.suffix < suffix) low = middle + 1;
      else high = middle;
    }
    const proposal = list[low];
    return proposal?.suffix === suffix ? proposal : undefined;
  }
}
