// An image of the index at one revision, in the arena's own format: the entries in key order, each
// followed by its uncompacted older revisions. All refs are valid when the blocks are loaded as an
// arena's first chunks. Unit 0 of each block is not allocated, and stores how many units of the
// block are in use.
import { assert, keyAfter, ownBytes } from "../../../base/index.ts";
import { leastKey } from "../key.ts";
import { type Arena, chunkMask, chunkOf, chunkUnits, type Ref } from "./arena.ts";
import { entryUnits, type KeyIndex, keyStart, nodeUnits } from "./key-index.ts";
import type { TreeCursor } from "./tree-cursor.ts";
import type { TreeIndex } from "./tree-index.ts";

export const imageBlockBytes = chunkUnits * 8;
/** An index with a longer key, or a version beyond 32 bits, gets no image. */
const keyBytesMax = 64 * 1024;
const versionMax = 0xffff_fffe;

/**
 * Writes the image in steps while the index stays in use. Changes after `revision` are skipped.
 * Compaction must delete nothing until it is done.
 */
export class IndexImageWriter {
  readonly #index: TreeIndex;
  readonly #revision: number;
  readonly #compacted: number;
  readonly #cursor: TreeCursor;
  /** Finished blocks. The caller of `step` takes them. */
  readonly blocks: Uint8Array[] = [];
  #bytes = new Uint8Array(imageBlockBytes);
  #words = new Uint32Array(this.#bytes.buffer);
  #block = 0;
  #unit = 1;
  #last: Uint8Array | undefined;
  /**
   * The queued tombstones that are not in the image yet. One that its own revision superseded stays
   * in the file after a compaction at that revision, but has no node. An index from an image that
   * lacks it would never delete its record.
   */
  #tombstonesLeft: number;
  isPossible = true;

  constructor(index: TreeIndex, revision: number, compacted: number) {
    this.#index = index;
    this.#revision = revision;
    this.#compacted = compacted;
    this.#cursor = index.cursor();
    const { tombstones } = index;
    this.#tombstonesLeft = tombstones.countBelow(revision + 1) - tombstones.countBelow(compacted);
  }

  /**
   * Writes about `count` keys. Returns true when the writer is done, and `blocks` then includes the
   * last block, unless `isPossible` is false.
   */
  step(count: number): boolean {
    this.#cursor.start(this.#last === undefined ? leastKey : keyAfter(this.#last), undefined);
    const { keys } = this.#index;
    let entry: Ref = 0;
    for (let left = count; left > 0; left--) {
      const next = this.#cursor.next();
      if (next === 0) {
        this.isPossible = this.#tombstonesLeft <= 0;
        this.#close();
        return true;
      }
      entry = next;
      if (!this.#write(keys, entry)) {
        this.isPossible = false;
        return true;
      }
    }
    this.#last = ownBytes(keys.key(entry));
    return false;
  }

  #write(keys: KeyIndex, entry: Ref): boolean {
    let ref = entry;
    while (ref !== 0 && keys.main(ref) > this.#revision) ref = keys.older(ref);
    if (ref === 0) return true;
    const keyLength = keys.keyLength(entry);
    if (keyLength > keyBytesMax) return false;
    let units = entryUnits(keyLength);
    this.#fit(units);
    const start = keyStart(entry);
    const source = keys.arena.bytes[chunkOf(entry)]!;
    const target = keyStart(this.#refAt(this.#block, this.#unit));
    for (let at = 0; at < keyLength; at++) this.#bytes[target + at] = source[start + at]!;
    this.#words[(this.#unit << 1) + 7] = keyLength;
    this.#words[1]!++;
    for (;;) {
      // Compaction has freed the nodes behind a revision at or below the compacted one.
      const older = keys.main(ref) > this.#compacted ? this.#keptOlder(keys, ref) : 0;
      if (!this.#copyNode(keys.arena, ref)) return false;
      if (keys.isDead(ref) && keys.main(ref) >= this.#compacted) this.#tombstonesLeft--;
      const slot = (this.#unit << 1) + 5;
      this.#unit += units;
      if (older === 0) {
        this.#words[slot] = 0;
        return true;
      }
      const fits = this.#unit + nodeUnits <= chunkUnits;
      const next = fits ? this.#refAt(this.#block, this.#unit) : this.#refAt(this.#block + 1, 1);
      this.#words[slot] = next;
      units = nodeUnits;
      this.#fit(units);
      ref = older;
    }
  }

  /** Returns the next older node, unless it is a tombstone whose record compaction has deleted. */
  #keptOlder(keys: KeyIndex, ref: Ref): Ref {
    const older = keys.older(ref);
    return older !== 0 && keys.isDead(older) && keys.main(older) < this.#compacted ? 0 : older;
  }

  #refAt(block: number, unit: number): Ref {
    return (block * chunkUnits + unit) >>> 0;
  }

  /**
   * Copies words 0 to 4 and 6, which is everything except the link and the key. Returns false if
   * the version is too large for an image.
   */
  #copyNode(arena: Arena, ref: Ref): boolean {
    const words = arena.words[chunkOf(ref)]!;
    const from = (ref & chunkMask) << 1;
    const to = this.#unit << 1;
    for (let word = 0; word < 5; word++) this.#words[to + word] = words[from + word]!;
    const version = words[from + 6]!;
    this.#words[to + 6] = version;
    return version <= versionMax;
  }

  #fit(units: number): void {
    if (this.#unit + units > chunkUnits) this.#close();
  }

  #close(): void {
    this.#words[0] = this.#unit;
    this.blocks.push(this.#bytes);
    this.#bytes = new Uint8Array(imageBlockBytes);
    this.#words = new Uint32Array(this.#bytes.buffer);
    this.#block++;
    assert(this.#block < 1 << 15, "the image fits into an arena", this.#block);
    this.#unit = 1;
  }
}
