// Callers that wait for their log entry to be applied here.
import type { Entry } from "../../../core/raft/index.ts";

/** What is known of a client's write beside its request. */
export interface Origin {
  /** When its request was complete, if it has had to wait. The timeout counts from then. */
  readonly sinceMs: number | undefined;
  /** Its client has given up. It is dropped unless raft has taken it already. */
  isAbandoned: boolean;
}

/** One caller. It is attached to its log entry as raft's `tag`. */
export interface Waiting<Outcome> {
  readonly suffix: number;
  readonly sinceMs: number;
  /** The term in which raft took the proposal. 0 before that, and once the entry is applied. */
  term: number;
  /** The entry, as long as it may be proposed again to another leader. */
  entry: Entry | undefined;
  /** It waits only for a leader, and overtakes the proposals that wait for more. */
  isUrgent: boolean;
  origin: Origin | undefined;
  /** Undefined once the caller has been answered. */
  settle: ((outcome: Outcome) => void) | undefined;
}

/** Whether the caller in an entry's `tag` still waits. */
export const isAwaited = (tag: unknown): boolean => (tag as Waiting<unknown>).settle !== undefined;

/**
 * Open requests, in the order of their proposal. A leader finds the caller in its entry's tag;
 * a follower looks it up by the request id.
 */
export class Wait<Outcome> {
  #queue: Waiting<Outcome>[] = [];
  #head = 0;
  #open = 0;

  get size(): number {
    return this.#open;
  }

  open(suffix: number, nowMs: number, settle: (outcome: Outcome) => void): Waiting<Outcome> {
    const waiting = {
      suffix,
      sinceMs: nowMs,
      term: 0,
      entry: undefined,
      isUrgent: false,
      origin: undefined,
      settle,
    };
    this.#queue.push(waiting);
    this.#open++;
    return waiting;
  }

  /** Answers the caller, if it still waits. */
  settle(waiting: Waiting<Outcome>, outcome: Outcome): void {
    const { settle } = waiting;
    if (settle === undefined) return;
    waiting.settle = undefined;
    waiting.entry = undefined;
    waiting.origin = undefined;
    this.#open--;
    this.#dropSettled();
    settle(outcome);
  }

  /** The caller with this id. Ids ascend along the queue. */
  find(suffix: number): Waiting<Outcome> | undefined {
    const queue = this.#queue;
    let low = this.#head;
    let high = queue.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (queue[middle]!.suffix < suffix) low = middle + 1;
      else high = middle;
    }
    const waiting = queue[low];
    return waiting?.suffix === suffix ? waiting : undefined;
  }

  /** The callers whose proposals raft has taken and that are not applied yet, oldest first. */
  proposed(): Waiting<Outcome>[] {
    return this.#queue.filter((waiting) => isAwaited(waiting) && waiting.term > 0);
  }

  /** Answers all callers waiting since `limitMs` or earlier, and counts them. */
  expire(limitMs: number, outcome: (sinceMs: number) => Outcome): number {
    if (this.#open === 0) return 0;
    const expired = this.#queue.filter(
      (waiting) => isAwaited(waiting) && waiting.sinceMs <= limitMs,
    );
    for (const waiting of expired) this.settle(waiting, outcome(waiting.sinceMs));
    return expired.length;
  }

  settleAll(outcome: Outcome): void {
    const all = this.#queue.slice(this.#head);
    for (const waiting of all) this.settle(waiting, outcome);
  }

  /** Drops settled waiters from the front. The array is compacted only when half of it is gone. */
  #dropSettled(): void {
    const queue = this.#queue;
    while (this.#head < queue.length && queue[this.#head]!.settle === undefined) this.#head++;
    if (this.#head > 1024 && this.#head * 2 > queue.length) {
      this.#queue = queue.slice(this.#head);
      this.#head = 0;
    }
  }
}
