import type { KeyIndex } from "./key-index.ts";
import { isLive, leafHeads, type LeafId, type LeafPool, leafRefs, setLive } from "./leaf-pool.ts";

/** Maintains each leaf's shared key prefix, and each entry's head: the four bytes after that prefix. */
export class LeafKeys {
  readonly #keys: KeyIndex;
  readonly #leaves: LeafPool;

  constructor(keys: KeyIndex, leaves: LeafPool) {
    this.#keys = keys;
    this.#leaves = leaves;
  }

  /**
   * Shortens the leaf's shared prefix so that it also covers `key`, which is about to be inserted.
   */
  narrow(id: LeafId, key: Uint8Array): void {
    const words = this.#leaves.words(id);
    const base = this.#leaves.base(id);
    if (words[base] === 0) {
      words[base + 1] = key.length;
      return;
    }
    const shared = this.#keys.shared(key, 0, words[base + leafRefs]!);
    if (shared < words[base + 1]!) this.#setPrefix(id, shared);
  }

  /**
   * Recomputes the shared prefix, which may be longer after removals. A prefix that is too short is
   * still correct, but makes searches slower.
   */
  lengthen(id: LeafId): void {
    const prefixLength = this.#sharedByAll(id);
    if (prefixLength > this.#leaves.words(id)[this.#leaves.base(id) + 1]!) {
      this.#setPrefix(id, prefixLength);
    }
  }

  /** Moves the entries of `from`, starting at `cut`, to an empty leaf. */
  split(from: LeafId, to: LeafId, cut: number): void {
    const prefixLength = this.#leaves.words(from)[this.#leaves.base(from) + 1]!;
    this.#leaves.words(to)[this.#leaves.base(to) + 1] = prefixLength;
    this.#move(from, to, cut);
    this.lengthen(from);
    this.lengthen(to);
  }

  /** Appends all entries of `from` to `to`. */
  join(from: LeafId, to: LeafId): void {
    this.#move(from, to, 0);
    this.#setPrefix(to, this.#sharedByAll(to));
  }

  #move(from: LeafId, to: LeafId, cut: number): void {
    const source = this.#leaves.words(from);
    const sourceBase = this.#leaves.base(from);
    const target = this.#leaves.words(to);
    const targetBase = this.#leaves.base(to);
    const count = source[sourceBase]!;
    for (let index = cut; index < count; index++) {
      const slot = target[targetBase]!;
      target[targetBase + leafRefs + slot] = source[sourceBase + leafRefs + index]!;
      target[targetBase + leafHeads + slot] = source[sourceBase + leafHeads + index]!;
      setLive(target, targetBase, slot, isLive(source, sourceBase, index));
      setLive(source, sourceBase, index, false);
      target[targetBase] = slot + 1;
    }
    source[sourceBase] = cut;
  }

  #setPrefix(id: LeafId, prefixLength: number): void {
    const words = this.#leaves.words(id);
    const base = this.#leaves.base(id);
    words[base + 1] = prefixLength;
    for (let index = 0; index < words[base]!; index++) {
      const entry = words[base + leafRefs + index]!;
      words[base + leafHeads + index] = this.#keys.head(entry, prefixLength);
    }
  }

  /**
   * Returns the length of the prefix that all keys of the leaf share, which its first and last key
   * determine.
   */
  #sharedByAll(id: LeafId): number {
    const words = this.#leaves.words(id);
    const base = this.#leaves.base(id);
    const count = words[base]!;
    if (count === 0) return 0;
    const last = this.#keys.key(words[base + leafRefs + count - 1]!);
    return this.#keys.shared(last, 0, words[base + leafRefs]!);
  }
}
