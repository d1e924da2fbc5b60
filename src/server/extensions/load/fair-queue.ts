// A hierarchical queue that uses start-time fair queueing.
//
// Items are stored in the leaves of a tree of shares, such as client, then method, then connection.
// Each share has a tag, which grows by the cost of the items that have run below it. To pick the
// next item, the queue descends from the root, and follows the child with the lowest tag on each
// level. Siblings therefore get equal parts of their parent's share, measured by cost rather than
// by the number of items.
import { MinHeap } from "../../../base/index.ts";

interface Link<Item> {
  readonly item: Item;
  next: Link<Item> | undefined;
}

class Share<Item> {
  readonly key: object;
  /** The share's virtual start time, which grows by each item's cost. The lowest sibling runs next. */
  tag: number;
  /** Breaks ties between tags, in order of arrival. */
  readonly number: number;
  /**
   * The start tag of the child that ran last. A new child starts here, so idle time earns no
   * credit.
   */
  virtualTime = 0;
  /** The number of items queued in this share and its descendants. */
  size = 0;
  children: MinHeap<Share<Item>> | undefined = undefined;
  first: Link<Item> | undefined = undefined;
  last: Link<Item> | undefined = undefined;

  constructor(key: object, tag: number, number: number) {
    this.key = key;
    this.tag = tag;
    this.number = number;
  }
}

const isEarlier = <Item>(a: Share<Item>, b: Share<Item>): boolean =>
  (a.tag - b.tag || a.number - b.number) < 0;

export class FairQueue<Item> {
  readonly #quantum: number;
  readonly #shares = new Map<object, Share<Item>>();
  #root = new Share<Item>(this, 0, 0);
  #numbers = 0;

  /** Once a leaf is picked, its items keep running until they have cost `quantum` in total. */
  constructor(quantum: number) {
    this.#quantum = quantum;
  }

  get size(): number {
    return this.#root.size;
  }

  /** Returns true if any item is queued in this share or its descendants. */
  has(key: object): boolean {
    return (this.#shares.get(key)?.size ?? 0) > 0;
  }

  /** Queues an item. `path` names its share on each level. A key must always have the same parent. */
  push(path: readonly object[], item: Item): void {
    let share = this.#root;
    share.size++;
    for (const key of path) {
      share = this.#shares.get(key) ?? this.#add(share, key);
      share.size++;
    }
    const link = { item, next: undefined };
    if (share.first === undefined) share.first = link;
    else share.last!.next = link;
    share.last = link;
  }

  /**
   * Runs up to one quantum of items from the next leaf. `run` returns an item's cost, and may push
   * more items.
   */
  runNext(run: (item: Item) => number): void {
    this.#runBelow([this.#root], run);
    if (this.size > 0) return;
    this.#shares.clear();
    this.#root = new Share(this, 0, 0);
  }

  #add(parent: Share<Item>, key: object): Share<Item> {
    const share = new Share<Item>(key, parent.virtualTime, this.#numbers++);
    this.#shares.set(key, share);
    (parent.children ??= new MinHeap(isEarlier)).push(share);
    return share;
  }

  #runBelow(path: Share<Item>[], run: (item: Item) => number): number {
    const parent = path.at(-1)!;
    const { children } = parent;
    if (children === undefined) return this.#runItems(path, run);
    let child = children.pop()!;
    // An empty share is not removed until it reaches the head. Otherwise a client that sends one
    // expensive request at a time would get a fresh tag for each, and never pay for any.
    for (; child.size === 0; child = children.pop()!) this.#forget(child);
    parent.virtualTime = child.tag;
    path.push(child);
    const cost = this.#runBelow(path, run);
    child.tag += cost;
    children.push(child);
    return cost;
  }

  #runItems(path: readonly Share<Item>[], run: (item: Item) => number): number {
    const leaf = path.at(-1)!;
    let cost = 0;
    do {
      const link = leaf.first!;
      leaf.first = link.next;
      // Unlink it: once a link is in V8's old generation, it would keep all later items alive.
      link.next = undefined;
      for (const share of path) share.size--;
      cost += run(link.item);
    } while (leaf.first !== undefined && cost < this.#quantum);
    return cost;
  }

  #forget({ key, children }: Share<Item>): void {
    this.#shares.delete(key);
    while (children !== undefined && children.size > 0) this.#forget(children.pop()!);
  }
}
