// Lists the leaves that a commit must rewrite although their content is unchanged, which is how
// defragmentation moves and packs them.
//
// The list reuses the `Operations` structure, but its puts and deletes do not change any data. Each
// key selects the leaf that contains it, and the operation says what to do with that leaf:
// - A delete rewrites the leaf. Its elements may share new leaves with those of its neighbours.
// - A put does the same, and its value lists the positions at which a new leaf must begin.
// - A put with an empty value rewrites only the branches above the leaf.
//
// An outdated list can waste space, but it cannot change the content of a tree.
import { deleted, Operations } from "./operations.ts";

/** A position after the last element of any leaf. */
const leafEnd = 0xffff;

/** Builds the `touch` option of a commit. */
export class TouchList {
  readonly buckets = new Map<string, Operations>();

  /** Rewrites a leaf with exactly the elements that it has now. */
  moveLeaf(bucket: string, key: Uint8Array): void {
    this.cutLeaf(bucket, key, [0, leafEnd]);
  }

  /** Rewrites a leaf, and begins a new leaf at each of the ascending positions in `cuts`. */
  cutLeaf(bucket: string, key: Uint8Array, cuts: readonly number[]): void {
    if (cuts.length === 0) return this.#of(bucket).delete(key);
    const value = Buffer.allocUnsafe(2 * cuts.length);
    for (const [at, position] of cuts.entries()) value.writeUInt16LE(position, 2 * at);
    this.#of(bucket).put(key, value);
  }

  moveBranches(bucket: string, key: Uint8Array): void {
    const touch = this.#of(bucket);
    if (touch.find(key) < 0) touch.put(key, new Uint8Array(0));
  }

  #of(bucket: string): Operations {
    let touch = this.buckets.get(bucket);
    if (touch === undefined) this.buckets.set(bucket, (touch = new Operations()));
    return touch;
  }
}

/** The cuts that entries [from, to) ask for in their leaf, or undefined if the leaf may stay in place. */
export function cutsOf(touch: Operations, from: number, to: number): number[] | undefined {
  for (let at = from; at < to; at++) {
    if (touch.valueLength(at) === deleted) return [];
    const value = touch.value(at);
    const cuts: number[] = [];
    for (let start = 0; start < value.length; start += 2) cuts.push(value.readUInt16LE(start));
    if (cuts.length > 0) return cuts;
  }
  return undefined;
}
