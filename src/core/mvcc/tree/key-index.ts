// One key's revisions: etcd's keyIndex with its generations (storage/mvcc/key_index.go), flattened.
//
// An entry of 32 bytes and the key holds the newest revision; older ones hang from it as a chain of
// nodes of the same 32 bytes, newest first. A tombstone ends a generation; what it carries as
// create revision and version are those of the generation it ended.
//
//   double 0  main revision            word 4  sub revision | leased << 30 | dead << 31
//   double 1  create revision          word 5  the next older node
//                                      word 6  version        word 7  key length (entries only)
import { assert } from "../../../base/index.ts";
import { type Arena, chunkMask, chunkOf, type Ref } from "./arena.ts";
import { compareFrom, headOf, sharedFrom } from "./key-order.ts";
import type { KeyState } from "./key-state.ts";

/** The size of a node, and of an entry without its key. */
const nodeBytes = 32;
const deadFlag = 0x8000_0000;
const leasedFlag = 0x4000_0000;
const subMask = 0x3fff_ffff;
/** Marks a version that does not fit into 32 bits. It is stored in a map outside the arena. */
const versionElsewhere = 0xffff_ffff;

/** Where an entry's key begins in its chunk's bytes. */
export const keyStart = (entry: Ref): number => ((entry & chunkMask) << 3) + nodeBytes;

/** The arena's units of eight bytes that a node takes, and an entry with a key of this length. */
export const nodeUnits = nodeBytes >>> 3;
export const entryUnits = (keyLength: number): number => (nodeBytes + keyLength + 7) >>> 3;

export class KeyIndex {
  readonly arena: Arena;
  /**
   * Links to older nodes must not be followed from a revision at or below this one, because
   * compaction has freed those nodes or is freeing them.
   */
  compacted = -1;
  /** Compacted revisions that pinned reads still see, by entry, oldest first. */
  readonly kept = new Map<Ref, KeyState[]>();
  readonly #longVersions = new Map<Ref, number>();

  constructor(arena: Arena) {
    this.arena = arena;
  }

  /** Allocates an entry for `key`. The caller must fill it with `set`. */
  create(key: Uint8Array): Ref {
    const ref = this.arena.allocate(nodeBytes + key.length);
    const chunk = chunkOf(ref);
    const word = (ref & chunkMask) << 1;
    const words = this.arena.words[chunk]!;
    words[word + 5] = 0;
    words[word + 7] = key.length;
    this.arena.bytes[chunk]!.set(key, (word << 2) + nodeBytes);
    return ref;
  }

  /** Frees the entry of a key that has left the index. */
  release(ref: Ref): void {
    this.#longVersions.delete(ref);
    this.arena.free(ref, nodeBytes + this.keyLength(ref));
  }

  /** Frees the node of a superseded revision. */
  releaseNode(ref: Ref): void {
    this.#longVersions.delete(ref);
    this.arena.free(ref, nodeBytes);
  }

  keyLength(ref: Ref): number {
    return this.arena.words[chunkOf(ref)]![((ref & chunkMask) << 1) + 7]!;
  }

  /** Returns the key as a borrowed view of the entry's memory. */
  key(ref: Ref): Uint8Array {
    const start = keyStart(ref);
    return this.arena.bytes[chunkOf(ref)]!.subarray(start, start + this.keyLength(ref));
  }

  /** Whether the key equals bytes[start, start + length). It allocates nothing. */
  hasKey(ref: Ref, bytes: Uint8Array, start: number, length: number): boolean {
    if (length !== this.keyLength(ref)) return false;
    const stored = this.arena.bytes[chunkOf(ref)]!;
    const from = keyStart(ref);
    for (let at = 0; at < length; at++) if (stored[from + at] !== bytes[start + at]) return false;
    return true;
  }

  /** Compares `key` with an entry's key, given that they share `from` bytes. */
  compare(key: Uint8Array, from: number, entry: Ref): number {
    const bytes = this.arena.bytes[chunkOf(entry)]!;
    return compareFrom(key, from, bytes, keyStart(entry), this.keyLength(entry));
  }

  /** How many leading bytes `key` shares with an entry's key, given that it shares `from`. */
  shared(key: Uint8Array, from: number, entry: Ref): number {
    const bytes = this.arena.bytes[chunkOf(entry)]!;
    return sharedFrom(key, from, bytes, keyStart(entry), this.keyLength(entry));
  }

  /** The four bytes of an entry's key from `at` on, as one number. */
  head(entry: Ref, at: number): number {
    return headOf(this.arena.bytes[chunkOf(entry)]!, keyStart(entry), this.keyLength(entry), at);
  }

  main(ref: Ref): number {
    return this.arena.doubles[chunkOf(ref)]![ref & chunkMask]!;
  }

  sub(ref: Ref): number {
    return this.arena.words[chunkOf(ref)]![((ref & chunkMask) << 1) + 4]! & subMask;
  }

  isDead(ref: Ref): boolean {
    return this.arena.words[chunkOf(ref)]![((ref & chunkMask) << 1) + 4]! >= deadFlag;
  }

  older(ref: Ref): Ref {
    return this.arena.words[chunkOf(ref)]![((ref & chunkMask) << 1) + 5]!;
  }

  /** Writes an entry's newest revision. */
  set(ref: Ref, state: KeyState): void {
    const chunk = chunkOf(ref);
    const unit = ref & chunkMask;
    const doubles = this.arena.doubles[chunk]!;
    const words = this.arena.words[chunk]!;
    doubles[unit] = state.main;
    doubles[unit + 1] = state.createRevision;
    words[(unit << 1) + 4] =
      (state.sub | (state.leased ? leasedFlag : 0) | (state.live ? 0 : deadFlag)) >>> 0;
    if (state.version < versionElsewhere) {
      if (words[(unit << 1) + 6] === versionElsewhere) this.#longVersions.delete(ref);
      words[(unit << 1) + 6] = state.version;
    } else {
      words[(unit << 1) + 6] = versionElsewhere;
      this.#longVersions.set(ref, state.version);
    }
  }

  /** Reads an entry or a node into `into`. */
  get(ref: Ref, into: KeyState): void {
    const chunk = chunkOf(ref);
    const unit = ref & chunkMask;
    const doubles = this.arena.doubles[chunk]!;
    const words = this.arena.words[chunk]!;
    const flags = words[(unit << 1) + 4]!;
    const version = words[(unit << 1) + 6]!;
    into.main = doubles[unit]!;
    into.createRevision = doubles[unit + 1]!;
    into.sub = flags & subMask;
    into.live = flags < deadFlag;
    into.leased = (flags & leasedFlag) !== 0;
    into.version = version === versionElsewhere ? this.#longVersions.get(ref)! : version;
  }

  /**
   * Copies an entry's newest revision into a new node at the front of its chain, and returns the
   * node.
   */
  pushDown(ref: Ref, scratch: KeyState): Ref {
    this.get(ref, scratch);
    const node = this.arena.allocate(nodeBytes);
    const words = this.arena.words[chunkOf(node)]!;
    const word = (node & chunkMask) << 1;
    words[word + 6] = 0;
    this.set(node, scratch);
    words[word + 5] = this.older(ref);
    this.arena.words[chunkOf(ref)]![((ref & chunkMask) << 1) + 5] = node;
    return node;
  }

  /**
   * Reads the key's state at the end of main revision `at`, and returns false if the key did not
   * exist then. Below the compacted revision, only pinned revisions can be read. See `Moment` for
   * `subEnd`.
   */
  getAt(entry: Ref, at: number, into: KeyState, subEnd?: number): boolean {
    let ref = entry;
    into.entry = entry;
    for (;;) {
      const main = this.main(ref);
      if (main < at || (main === at && (subEnd === undefined || this.sub(ref) < subEnd))) {
        this.get(ref, into);
        if (into.live) return true;
        into.leased = false;
        return false;
      }
      const next = main > this.compacted ? this.older(ref) : 0;
      if (next === 0) {
        into.clear();
        const kept = this.#keptAt(entry, at, subEnd);
        if (kept?.live === true) Object.assign(into, kept);
        return into.live;
      }
      ref = next;
    }
  }

  /** Whether the key existed at the end of main revision `at`. */
  existedAt(entry: Ref, at: number): boolean {
    let ref = entry;
    do {
      const chunk = chunkOf(ref);
      const unit = ref & chunkMask;
      const main = this.arena.doubles[chunk]![unit]!;
      if (main <= at) return this.arena.words[chunk]![(unit << 1) + 4]! < deadFlag;
      if (main <= this.compacted) return this.#keptAt(entry, at)?.live === true;
      ref = this.arena.words[chunk]![(unit << 1) + 5]!;
    } while (ref !== 0);
    return false;
  }

  #keptAt(entry: Ref, at: number, subEnd = Infinity): KeyState | undefined {
    return this.kept
      .get(entry)
      ?.findLast(({ main, sub }) => main < at || (main === at && sub < subEnd));
  }
}

/** Asserts that a sub revision fits into the word that it shares with the flags. */
export function assertSub(sub: number): void {
  assert(sub <= subMask, "one transaction changes at most 2^30 keys", sub);
}
