// Queues this member's proposals that are in the state "waiting", because there is no leader or
// because the member is behind with earlier writes.
import type { Proposal } from "./proposal.ts";

/** etcd has no such limit, and keeps a goroutine for each waiting call. */
const waitingProposalBytesMax = 256 * 1024 * 1024;

export class ProposalQueue {
  /** Oldest first. It may contain finished proposals, so read it through `#waiting`. */
  #list: Proposal[] = [];
  #bytes = 0;
  #urgentCount = 0;
  #hasFinished = false;

  get oldest(): Proposal | undefined {
    return this.#waiting()[0];
  }
  get isEmpty(): boolean {
    return this.#waiting().length === 0;
  }
  get hasUrgent(): boolean {
    return !this.isEmpty && this.#urgentCount > 0;
  }

  fits(bytes: number): boolean {
    return this.#bytes + bytes <= waitingProposalBytesMax;
  }

  add(proposal: Proposal): void {
    this.#list.push(proposal);
    this.#bytes += proposal.bytes;
    if (proposal.isUrgent) this.#urgentCount++;
  }

  /** Returns proposals that were taken earlier to the front of the queue. */
  putBack(proposals: readonly Proposal[]): void {
    this.#replace([...proposals, ...this.#list]);
  }

  /** Removes and returns the oldest proposals that fit into `bytesMax`, but at least one. */
  take(bytesMax: number): Proposal[] {
    const taken = firstWithin(this.#waiting(), bytesMax);
    this.#replace(this.#list.slice(taken.length));
    return taken;
  }

  takeUrgent(): Proposal[] {
    const all = this.#waiting();
    this.#replace(all.filter(({ isUrgent }) => !isUrgent));
    return all.filter(({ isUrgent }) => isUrgent);
  }

  /**
   * Records that a queued proposal has finished. Many can finish at once, so they are removed
   * together when the queue is next read.
   */
  noteFinished(): void {
    this.#hasFinished = true;
  }

  #waiting(): Proposal[] {
    if (this.#hasFinished) this.#replace(this.#list);
    return this.#list;
  }

  #replace(proposals: readonly Proposal[]): void {
    this.#list = [];
    this.#bytes = this.#urgentCount = 0;
    this.#hasFinished = false;
    for (const proposal of proposals) if (proposal.state === "waiting") this.add(proposal);
  }
}

/** The first proposal, and as many more as fit into `bytesMax` with it. */
export function firstWithin(proposals: Proposal[], bytesMax: number): Proposal[] {
  let bytes = 0;
  const end = proposals.findIndex((proposal, at) => (bytes += proposal.bytes) > bytesMax && at > 0);
  return end < 0 ? proposals : proposals.slice(0, end);
}
