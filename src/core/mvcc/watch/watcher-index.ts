import { assert, bytesFromLatin1, latin1FromBytes } from "../../../base/index.ts";
import type { ChangeSearch } from "../changed-revisions.ts";
import { IntervalTree } from "./interval-tree.ts";
import { openEnd, singleKey, type Watcher, WatcherGroup } from "./watcher.ts";

/**
 * Watchers found by key. Single keys are in a hash map and ranges in an interval tree; equal ranges
 * share a group. One change costs O(log ranges + matching groups), however many watchers there are.
 */
export class WatcherIndex {
  readonly #single = new Map<string, WatcherGroup>();
  readonly #ranges = new IntervalTree<WatcherGroup>();
  #size = 0;

  /** How many watchers are in it. */
  get size(): number {
    return this.#size;
  }

  add(watcher: Watcher): void {
    assert(watcher.group === undefined, "a watcher stands in one index at a time");
    const { key, end } = watcher;
    let group = watcher.single ? this.#single.get(key) : this.#ranges.get(key, end);
    if (group === undefined) {
      group = new WatcherGroup(this, key, end);
      if (watcher.single) this.#single.set(key, group);
      else this.#ranges.insert(key, end, group);
    }
    group.link(watcher);
    this.#size++;
  }

  remove(watcher: Watcher): void {
    const group = watcher.group;
    assert(group !== undefined && group.index === this, "a watcher leaves the index it stands in");
    group.unlink(watcher);
    this.#size--;
    if (group.size > 0) return;
    if (group.end === singleKey) this.#single.delete(group.key);
    else this.#ranges.delete(group.key, group.end);
  }

  /** Appends to `found` every group whose range holds `key`. */
  match(key: Uint8Array, found: WatcherGroup[]): void {
    if (this.#size === 0) return;
    const text = latin1FromBytes(key);
    const group = this.#single.get(text);
    if (group !== undefined) found.push(group);
    if (this.#ranges.size > 0) this.#ranges.stab(text, found);
  }

  /** The distinct ranges that are watched. */
  ranges(): ChangeSearch["ranges"] {
    const groups = [...this.#single.values()];
    this.#ranges.overlapping("", openEnd, groups);
    return groups.map(({ key, end }) => ({
      key: bytesFromLatin1(key),
      end: end === openEnd ? undefined : bytesFromLatin1(end === singleKey ? `${key}\0` : end),
    }));
  }

  /** Whether a watcher of this key has asked for previous values. */
  wantsPrevious(key: Uint8Array): boolean {
    return this.#groupsOf(key).some(({ previousCount }) => previousCount > 0);
  }

  /** Removes the watchers of a key. */
  takeMatching(key: Uint8Array): Watcher[] {
    const taken: Watcher[] = [];
    for (const group of this.#groupsOf(key)) this.#takeFrom(group, Infinity, taken);
    return taken;
  }

  #groupsOf(key: Uint8Array): WatcherGroup[] {
    const groups: WatcherGroup[] = [];
    this.match(key, groups);
    return groups;
  }

  /** Removes up to `max` watchers and returns them. */
  take(max: number): Watcher[] {
    const taken: Watcher[] = [];
    // Use a single iterator, because each new one would have to skip all the entries deleted so
    // far.
    for (const group of this.#single.values()) {
      if (taken.length >= max) return taken;
      this.#takeFrom(group, max, taken);
    }
    while (taken.length < max) {
      const group = this.#ranges.any();
      if (group === undefined) break;
      this.#takeFrom(group, max, taken);
    }
    return taken;
  }

  /** Removes the watchers of the keys from `key` to `end`. Without an `end`, of all keys from `key` on. */
  takeWithin(key: Uint8Array, end: Uint8Array | undefined): Watcher[] {
    const from = latin1FromBytes(key);
    const to = end === undefined ? openEnd : latin1FromBytes(end);
    const groups: WatcherGroup[] = [];
    for (const [at, group] of this.#single) if (at >= from && at < to) groups.push(group);
    this.#ranges.overlapping(from, to, groups);
    const taken: Watcher[] = [];
    for (const group of groups) this.#takeFrom(group, Infinity, taken);
    return taken;
  }

  #takeFrom(group: WatcherGroup, max: number, taken: Watcher[]): void {
    let watcher = group.head;
    while (watcher !== undefined && taken.length < max) {
      const next: Watcher | undefined = watcher.next;
      this.remove(watcher);
      taken.push(watcher);
      watcher = next;
    }
  }
}
