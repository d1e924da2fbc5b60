import { assert } from "../../../base/index.ts";
import type { Ref } from "./arena.ts";

const blockEntries = 4096;

class Block {
  readonly mains = new Float64Array(blockEntries);
  readonly subs = new Uint32Array(blockEntries);
  readonly refs = new Uint32Array(blockEntries);
}

/**
 * Records that compaction will remove, queued in revision order as they become removable. Compaction
 * thus costs time only for what it removes.
 */
export class GarbageQueue {
  readonly #blocks: Block[] = [];
  /** The number of blocks removed so far. Positions are absolute, so they stay valid. */
  #dropped = 0;
  #head = 0;
  #tail = 0;

  get size(): number {
    return this.#tail - this.#head;
  }

  /** The number of entries that have left the head. */
  get droppedCount(): number {
    return this.#head;
  }

  push(main: number, sub: number, ref: Ref): void {
    if (this.#tail - this.#dropped * blockEntries === this.#blocks.length * blockEntries) {
      this.#blocks.push(new Block());
    }
    const block = this.#blockAt(this.#tail);
    const slot = this.#tail % blockEntries;
    block.mains[slot] = main;
    block.subs[slot] = sub;
    block.refs[slot] = ref;
    this.#tail++;
  }

  /** The main revision of the first entry; Infinity if the queue is empty. */
  headMain(): number {
    return this.size === 0 ? Infinity : this.mainAt(0);
  }

  /** The main revision of the entry at position `index`, counted from the head. */
  mainAt(index: number): number {
    return this.#blockAt(this.#head + index).mains[(this.#head + index) % blockEntries]!;
  }

  /** Returns the number of entries whose main revision is below `main`. */
  countBelow(main: number): number {
    let low = 0;
    let high = this.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.mainAt(middle) < main) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  subAt(index: number): number {
    return this.#blockAt(this.#head + index).subs[(this.#head + index) % blockEntries]!;
  }

  refAt(index: number): Ref {
    return this.#blockAt(this.#head + index).refs[(this.#head + index) % blockEntries]!;
  }

  dropHead(): void {
    assert(this.size > 0, "only what is queued is dropped");
    this.#head++;
    if (this.#head % blockEntries === 0) {
      this.#blocks.shift();
      this.#dropped++;
    }
  }

  #blockAt(position: number): Block {
    return this.#blocks[Math.floor(position / blockEntries) - this.#dropped]!;
  }
}
