// A heap of times at which to check a lease. A renewal that extends it leaves its entry; the check finds the new
// time.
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
   * Notes that a subject has ended. Once half of them may have, their entries are removed, in amortized
   * constant time.
   */
  ended(isThere: (subject: Subject) => boolean): void {
    this.#ended++;
    if (this.#ended < sweptMin || 2 * this.#ended < this.#heap.size) return;
    this.#ended = 0;
    this.#heap.keep(({ subject }) => isThere(subject));
  }
}
