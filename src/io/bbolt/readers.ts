import type { Meta } from "./format/meta.ts";

/** Counts the open read transactions by the state that they see. */
export class Readers {
  readonly #byTxid = new Map<number, { count: number; highWater: number }>();

  get count(): number {
    let count = 0;
    for (const state of this.#byTxid.values()) count += state.count;
    return count;
  }
  get txids(): Iterable<number> {
    return this.#byTxid.keys();
  }
  /** The highest high-water mark of any reader. No reader sees a page at or above it. */
  get highWater(): number {
    let mark = 0;
    for (const { highWater } of this.#byTxid.values()) mark = Math.max(mark, highWater);
    return mark;
  }

  add({ txid, highWater }: Meta): void {
    const count = this.#byTxid.get(txid)?.count ?? 0;
    this.#byTxid.set(txid, { count: count + 1, highWater });
  }

  /** Returns true if it was the last reader of its state. */
  remove(txid: number): boolean {
    return --this.#byTxid.get(txid)!.count === 0 && this.#byTxid.delete(txid);
  }
}
