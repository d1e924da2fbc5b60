// Builds a tree bottom-up from entries that are already in key order.
import { type Arena, chunkMask, chunkOf, chunkUnits, type Ref } from "./arena.ts";
import type { BTree } from "./b-tree.ts";
import type { GarbageQueue } from "./garbage-queue.ts";
import { InnerNode } from "./inner-node.ts";
import { entryUnits, type KeyIndex, nodeUnits } from "./key-index.ts";
import { leafHeads, leafRefs, setLive } from "./leaf-pool.ts";

/** Nodes are not filled completely, so that the next inserts need no split. */
const leafFill = 56;
const innerFill = 56;

interface Child {
  readonly id: number;
  /** The separator before this node, if any. */
  readonly separator: Ref;
  readonly live: number;
  readonly newest: number;
}

/**
 * Revisions that a later compaction will remove. They are found in key order, and must be sorted by
 * revision before they are queued.
 */
interface Garbage {
  /** The revision of the tombstone, or of the write that superseded the node. */
  readonly mains: number[];
  readonly subs: number[];
  readonly entries: Ref[];
}

export class BulkLoad {
  readonly #tree: BTree;
  readonly #keys: KeyIndex;
  readonly #arena: Arena;
  readonly #refs: Ref[] = [];
  readonly #children: Child[] = [];
  readonly #superseded: Garbage = { mains: [], subs: [], entries: [] };
  readonly #supersededNodes: Ref[] = [];
  readonly #tombstones: Garbage = { mains: [], subs: [], entries: [] };
  #lastOfLeaf: Ref = 0;
  size = 0;
  live = 0;

  constructor(tree: BTree, arena: Arena) {
    this.#tree = tree;
    this.#keys = tree.keys;
    this.#arena = arena;
  }

  /** Takes the entries of the arena's first `blocks` chunks, which hold an index image. */
  run(blocks: number): void {
    let block = 0;
    let unit = 1;
    while (block < blocks) {
      if (unit >= this.#arena.words[block]![0]!) {
        block++;
        unit = 1;
        continue;
      }
      const entry = (block * chunkUnits + unit) >>> 0;
      const last = this.#take(entry);
      block = chunkOf(last);
      unit =
        (last & chunkMask) + (last === entry ? entryUnits(this.#keys.keyLength(entry)) : nodeUnits);
    }
    if (this.#refs.length > 0) this.#closeLeaf();
    this.#raise();
  }

  /** Adds an entry and queues its older revisions. Returns the last of their nodes. */
  #take(entry: Ref): Ref {
    this.size++;
    this.#refs.push(entry);
    let ref = entry;
    for (;;) {
      const main = this.#keys.main(ref);
      const sub = this.#keys.sub(ref);
      if (this.#keys.isDead(ref)) note(this.#tombstones, main, sub, entry);
      else if (ref === entry) this.live++;
      const older = this.#keys.older(ref);
      if (older === 0) break;
      note(this.#superseded, main, sub, entry);
      this.#supersededNodes.push(older);
      ref = older;
    }
    if (this.#refs.length === leafFill) this.#closeLeaf();
    return ref;
  }

  #closeLeaf(): void {
    const refs = this.#refs;
    const { leaves } = this.#tree;
    const id = leaves.allocate();
    const words = leaves.words(id);
    const base = leaves.base(id);
    const first = this.#keys.key(refs[0]!);
    const prefixLength = this.#keys.shared(first, 0, refs.at(-1)!);
    words[base] = refs.length;
    words[base + 1] = prefixLength;
    let live = 0;
    let newest = 0;
    for (let index = 0; index < refs.length; index++) {
      const ref = refs[index]!;
      words[base + leafRefs + index] = ref;
      words[base + leafHeads + index] = this.#keys.head(ref, prefixLength);
      if (!this.#keys.isDead(ref)) {
        setLive(words, base, index, true);
        live++;
      }
      const main = this.#keys.main(ref);
      if (main > newest) newest = main;
    }
    const before = this.#lastOfLeaf;
    const separator = before === 0 ? 0 : this.#tree.separators.make(this.#keys.key(before), first);
    this.#children.push({ id, separator, live, newest });
    this.#lastOfLeaf = refs.at(-1)!;
    refs.length = 0;
  }

  /** Builds inner levels until one root is left. */
  #raise(): void {
    let level: readonly Child[] = this.#children;
    if (level.length === 0) return;
    let height = 0;
    for (; level.length > 1; height++) {
      const above: Child[] = [];
      const groups = Math.ceil(level.length / innerFill);
      for (let group = 0; group < groups; group++) {
        const from = Math.floor((group * level.length) / groups);
        const to = Math.floor(((group + 1) * level.length) / groups);
        above.push(this.#innerOf(level.slice(from, to)));
      }
      level = above;
    }
    this.#tree.adopt(level[0]!.id, height, level[0]!.newest);
  }

  #innerOf(children: readonly Child[]): Child {
    const inner = new InnerNode();
    for (const [index, { id, separator, live, newest }] of children.entries()) {
      inner.insert(index, id, index === 0 ? 0 : separator, live, newest);
    }
    this.#tree.separators.refresh(inner);
    const id = this.#tree.inners.push(inner) - 1;
    const { separator } = children[0]!;
    return { id, separator, live: inner.liveTotal(), newest: inner.newestOfAll() };
  }

  fillQueues(superseded: GarbageQueue, tombstones: GarbageQueue): void {
    const writes = this.#superseded;
    for (const at of revisionOrderOf(writes)) {
      superseded.push(writes.mains[at]!, writes.entries[at]!, this.#supersededNodes[at]!);
    }
    const deletions = this.#tombstones;
    for (const at of revisionOrderOf(deletions)) {
      tombstones.push(deletions.mains[at]!, deletions.subs[at]!, deletions.entries[at]!);
    }
  }
}

function note(garbage: Garbage, main: number, sub: number, entry: Ref): void {
  garbage.mains.push(main);
  garbage.subs.push(sub);
  garbage.entries.push(entry);
}

/**
 * Returns the indexes that sort the garbage by main and then by sub revision. That is the order in
 * which the writes queued it, and a compaction relies on it.
 */
function revisionOrderOf({ mains, subs }: Garbage): Float64Array {
  const order = orderOf(mains);
  const bySub = (a: number, b: number): number => subs[a]! - subs[b]!;
  for (let from = 0; from < order.length;) {
    let to = from + 1;
    let isSorted = true;
    for (; to < order.length && mains[order[to]!] === mains[order[from]!]; to++) {
      if (bySub(order[to - 1]!, order[to]!) > 0) isSorted = false;
    }
    if (!isSorted) order.subarray(from, to).sort(bySub);
    from = to;
  }
  return order;
}

/**
 * Returns the indexes that sort `mains`. Each index is packed into its number's low bits for a native
 * sort.
 */
export function orderOf(mains: readonly number[]): Float64Array {
  let least = Infinity;
  let most = 0;
  for (const main of mains) {
    if (main < least) least = main;
    if (main > most) most = main;
  }
  const scale = 2 ** Math.ceil(Math.log2(mains.length + 1));
  if ((most - least + 1) * scale > Number.MAX_SAFE_INTEGER) {
    return Float64Array.from(mains.keys()).toSorted((a, b) => mains[a]! - mains[b]!);
  }
  const packed = Float64Array.from(mains, (main, at) => (main - least) * scale + at);
  packed.sort();
  return packed.map((value) => value % scale);
}
