import type { ScanPosition } from "../backend.ts";

/** Each entry takes 20 bytes, so it is kept only while the records average this size. */
const averageBytesMin = 640;
/** So many entries are kept whatever their size, for a large database may begin with small records. */
const countMin = 4096;
const countMax = 8 * 1024 * 1024;

/**
 * The CRC of each record that earlier compactions have hashed and kept, in revision order. The next
 * compaction combines these, and reads only the records from `end` on.
 */
export class RecordSums {
  /** Every record before this revision is listed, except for tombstones and deleted records. */
  end: ScanPosition = { main: 0, sub: 0 };
  #mains = new Float64Array(0);
  /** Three words for each record: sub revision, CRC and length. The length of a deleted one is 0. */
  #words = new Uint32Array(0);
  #count = 0;
  #bytes = 0;
  /** A pass reads at `#read`, and moves the entries that it keeps down to `#kept`. */
  #read = 0;
  #kept = 0;

  get isFull(): boolean {
    const count = this.#count;
    return count >= countMax || (count >= countMin && count * averageBytesMin > this.#bytes);
  }

  /** Appends a record. `length` counts the bytes that `crc` covers. */
  add(main: number, sub: number, crc: number, length: number): void {
    const at = this.#count++;
    if (at === this.#mains.length) this.#grow();
    this.#mains[at] = main;
    this.#words[3 * at] = sub;
    this.#words[3 * at + 1] = crc;
    this.#words[3 * at + 2] = length;
    this.#bytes += length;
  }

  /** Forgets a record, if it is listed. No pass may be under way. */
  remove(main: number, sub: number): void {
    const [mains, words] = [this.#mains, this.#words];
    let [low, high] = [0, this.#count];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const order = mains[middle]! - main || words[3 * middle]! - sub;
      if (order < 0) low = middle + 1;
      else high = middle;
    }
    if (low === this.#count || mains[low] !== main || words[3 * low] !== sub) return;
    this.#bytes -= words[3 * low + 2]!;
    words[3 * low + 2] = 0;
  }

  /** Continues a pass over the records by up to `limit` entries. Returns true when it has ended. */
  visit(
    limit: number,
    visit: (main: number, sub: number, crc: number, length: number) => void,
  ): boolean {
    const [mains, words] = [this.#mains, this.#words];
    for (const end = Math.min(this.#count, this.#read + limit); this.#read < end; this.#read++) {
      const [from, to] = [3 * this.#read, 3 * this.#kept];
      if (words[from + 2] === 0) continue;
      visit(mains[this.#read]!, words[from]!, words[from + 1]!, words[from + 2]!);
      mains[this.#kept++] = mains[this.#read]!;
      for (let word = 0; word < 3; word++) words[to + word] = words[from + word]!;
    }
    if (this.#read < this.#count) return false;
    this.#count = this.#kept;
    [this.#read, this.#kept] = [0, 0];
    return true;
  }

  #grow(): void {
    const capacity = Math.max(64, 2 * this.#mains.length);
    const [mains, words] = [new Float64Array(capacity), new Uint32Array(3 * capacity)];
    mains.set(this.#mains);
    words.set(this.#words);
    [this.#mains, this.#words] = [mains, words];
  }
}
