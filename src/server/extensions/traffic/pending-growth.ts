// What the proposed writes below one prefix may add to it, before they are applied.

export interface Growth {
  keys: number;
  bytes: number;
}

const none: Readonly<Growth> = { keys: 0, bytes: 0 };

/** Writes of one key replace each other, so only the largest counts. */
export class PendingGrowth implements Growth {
  keys = 0;
  bytes = 0;
  /**
   * Keys whose space a proposed transaction frees and uses again. No other write may rely on that
   * space.
   */
  readonly reusedKeys = new Set<string>();
  readonly #byKey = new Map<string, { writes: Set<Growth>; largest: Readonly<Growth> }>();

  /** The growth that is reserved for a key. */
  of(key: string): Readonly<Growth> {
    return this.#byKey.get(key)?.largest ?? none;
  }

  add(key: string, growth: Growth): void {
    const entry = this.#byKey.get(key) ?? { writes: new Set(), largest: none };
    this.#byKey.set(key, entry);
    entry.writes.add(growth);
    this.#setLargest(entry, larger(entry.largest, growth));
  }

  /** Takes back the same object that was added. */
  delete(key: string, growth: Growth): void {
    const entry = this.#byKey.get(key)!;
    entry.writes.delete(growth);
    let largest = none;
    for (const other of entry.writes) {
      largest = larger(largest, other);
      if (largest.keys === entry.largest.keys && largest.bytes === entry.largest.bytes) return;
    }
    this.#setLargest(entry, largest);
    if (entry.writes.size === 0) this.#byKey.delete(key);
  }

  #setLargest(entry: { largest: Readonly<Growth> }, largest: Readonly<Growth>): void {
    this.keys += largest.keys - entry.largest.keys;
    this.bytes += largest.bytes - entry.largest.bytes;
    entry.largest = largest;
  }
}

export const larger = (a: Readonly<Growth> = none, b: Readonly<Growth> = none): Growth => ({
  keys: Math.max(a.keys, b.keys),
  bytes: Math.max(a.bytes, b.bytes),
});
