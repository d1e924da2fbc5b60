// Start-time fair queueing on several levels. The children of a share divide it equally, by cost.
import { MinHeap } from "../../base/index.ts";

interface Link<Item> {
  readonly item: Item;
  next: Link<Item> | undefined;
}

class Share<Item> {
  readonly key: object;
  /** The virtual time at which its items so far are paid for. The lowest among siblings runs next. */
  tag: number;
  /** Breaks ties between tags, in order of arrival. */
  readonly number: number;
  /** The tag of the child that ran last. A new child starts here. */
  virtualTime = 0;
  /** The items at or below it. */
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

  /** A share stays at the head of the queue until its items have cost `quantum`. */
  constructor(quantum: number) {
    this.#quantum = quantum;
  }

  get size(): number {
    return this.#root.size;
  }

  /** Whether any item waits at or below this share. */
  has(key: object): boolean {
    return (this.#shares.get(key)?.size ?? 0) > 0;
  }

  /** `path` names the item's share on each level. A key must always have the same parent. */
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

  /** Runs items of the share at the head. `run` returns an item's cost, and may push items. */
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
    // An empty share stays queued until it reaches the head, so that a client with one costly call at a time pays.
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
      // Once it is in V8's old generation, it would keep all later items alive.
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
