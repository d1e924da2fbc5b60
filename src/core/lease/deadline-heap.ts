// A heap of the times at which leases must be checked. A renewal that extends a lease does not
// update the heap. When the old entry comes due, the lessor finds the new deadline and reschedules
// it.
import { MinHeap } from "../../base/index.ts";

export interface Deadline<Subject> {
  readonly subject: Subject;
  readonly atMs: number;
}

const sweptMin = 64;

export class DeadlineHeap<Subject> {
  readonly #heap = new MinHeap<Deadline<Subject>>((a, b) => a.atMs < b.atMs);
  #ended = 0;

  get size(): number {
    return this.#heap.size;
  }

  add(subject: Subject, atMs: number): void {
    this.#heap.push({ subject, atMs });
  }

  peek(): Deadline<Subject> | undefined {
    return this.#heap.peek();
  }

  pop(): Deadline<Subject> | undefined {
    return this.#heap.pop();
  }

  /**
   * Records that a subject was removed. Once up to half of the entries may be stale, they are all
   * swept out, which takes amortized constant time.
   */
  ended(isThere: (subject: Subject) => boolean): void {
    this.#ended++;
    if (this.#ended < sweptMin || 2 * this.#ended < this.#heap.size) return;
    this.#ended = 0;
    this.#heap.keep(({ subject }) => isThere(subject));
  }
}
