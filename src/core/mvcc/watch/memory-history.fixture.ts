// A store's history in memory: what the watch machine's tests, benches and simulations read from.
import { assert, equalBytes, firstIndex, latin1FromBytes, ownBytes } from "../../../base/index.ts";
import { encodeKeyValue, makeKeyValue } from "../../proto/index.ts";
import type { StoreEvent } from "../store-event.ts";
import type { WatchSource } from "./source.ts";

export interface Change {
  readonly key: Uint8Array;
  /** Undefined deletes the key, which must exist. */
  readonly value: Uint8Array | undefined;
}

interface Generation {
  createRevision: number;
  version: number;
}

/**
 * Records changes in an array, and compacts them by the same rules as etcd. Like etcd, it begins at
 * revision 1. `WatchSource` documents the methods that read it.
 */
export class MemoryHistory implements WatchSource {
  currentRevision = 1;
  compactedRevision = -1;
  /** The last compaction whose records were deleted. It lags behind while `#isKept` is true. */
  #deletedBelow = -1;
  /** True while `keepHistory` defers deletions. */
  #isKept = false;
  #events: StoreEvent[] = [];
  readonly #alive = new Map<string, Generation>();
  /** Per key its records, oldest first. */
  readonly #records = new Map<string, StoreEvent[]>();
  /**
   * The number of records that `eventsBetween` has scanned. Tests check the cost of reads with it.
   */
  visited = 0;
  /** The number of calls to `readRecord`. */
  lookedUp = 0;

  get historyFrom(): number {
    return this.#isKept ? this.#deletedBelow : this.compactedRevision;
  }

  /**
   * Defers the deletions of compactions until the returned function is called. Calls must not
   * overlap.
   */
  keepHistory(): () => void {
    assert(!this.#isKept, "history is kept for one compaction");
    this.#isKept = true;
    return () => {
      this.#isKept = false;
      this.#delete(this.compactedRevision);
    };
  }

  /** One transaction: a new revision with these changes. Returns its events. */
  write(changes: readonly Change[]): StoreEvent[] {
    this.currentRevision++;
    return changes.map((change, sub) => this.#change(change, sub));
  }

  has(key: Uint8Array): boolean {
    return this.#alive.has(latin1FromBytes(key));
  }

  #change(change: Change, subRevision: number): StoreEvent {
    const key = ownBytes(change.key);
    const text = latin1FromBytes(key);
    const mainRevision = this.currentRevision;
    const before = this.#alive.get(text);
    const tombstone = change.value === undefined;
    assert(!tombstone || before !== undefined, "only what exists is deleted");
    const modRevision = mainRevision;
    let kv: Uint8Array;
    if (tombstone) {
      this.#alive.delete(text);
      kv = encodeKeyValue(makeKeyValue({ key, modRevision }));
    } else {
      const createRevision = before?.createRevision ?? mainRevision;
      const version = (before?.version ?? 0) + 1;
      this.#alive.set(text, { createRevision, version });
      const value = change.value;
      kv = encodeKeyValue(makeKeyValue({ key, createRevision, modRevision, version, value }));
    }
    const created = !tombstone && before === undefined;
    const records = this.#records.get(text);
    const previous = before === undefined ? undefined : records?.at(-1);
    const event = {
      tombstone,
      key,
      kv,
      mainRevision,
      subRevision,
      created,
      previousMain: previous?.mainRevision ?? 0,
      previousSub: previous?.subRevision ?? 0,
    };
    this.#events.push(event);
    if (records === undefined) this.#records.set(text, [event]);
    else records.push(event);
    return event;
  }

  /**
   * Keeps every record above `revision`, and each key's newest record at or below it. If that
   * record is a tombstone, it is kept only at exactly `revision`, because a watch may still start
   * there and must see the deletion.
   */
  compact(revision: number): void {
    assert(revision > this.compactedRevision, "compaction goes forward");
    this.compactedRevision = revision;
    if (!this.#isKept) this.#delete(revision);
  }

  #delete(revision: number): void {
    this.#deletedBelow = revision;
    const kept = new Set<StoreEvent>();
    for (const [text, records] of this.#records) {
      const newest = records.findLast((event) => event.mainRevision <= revision);
      const rest = records.filter(
        (event) =>
          event.mainRevision > revision ||
          (event === newest && (!event.tombstone || event.mainRevision === revision)),
      );
      for (const event of rest) kept.add(event);
      if (rest.length === 0) this.#records.delete(text);
      else this.#records.set(text, rest);
    }
    this.#events = this.#events.filter((event) => kept.has(event));
  }

  /** Returns the revision to resume from. The budget is checked only between revisions. */
  eventsBetween(
    from: number,
    to: number,
    budget: number,
    visit: (event: StoreEvent) => boolean,
    fromSub = 0,
  ): number {
    let last = from - 1;
    let left = budget;
    for (let at = this.#firstFrom(from, fromSub); at < this.#events.length; at++) {
      const event = this.#events[at]!;
      if (event.mainRevision > to) break;
      if (event.mainRevision !== last && left <= 0) return event.mainRevision;
      last = event.mainRevision;
      left--;
      this.visited++;
      if (!visit(event)) return event.mainRevision;
    }
    return to + 1;
  }

  readRecord(main: number, sub: number): Uint8Array | undefined {
    this.lookedUp++;
    const record = this.#events[this.#firstFrom(main, sub)];
    return record?.mainRevision === main && record.subRevision === sub ? record.kv : undefined;
  }

  recordAt(key: Uint8Array, revision: number): Uint8Array | undefined {
    for (let at = this.#firstFrom(revision + 1, 0) - 1; at >= 0; at--) {
      const event = this.#events[at]!;
      if (equalBytes(event.key, key)) return event.tombstone ? undefined : event.kv;
    }
    return undefined;
  }

  /** Returns the index of the first record at or above (main, sub). */
  #firstFrom(main: number, sub: number): number {
    return firstIndex(
      this.#events,
      ({ mainRevision, subRevision }) => (mainRevision - main || subRevision - sub) >= 0,
    );
  }
}
