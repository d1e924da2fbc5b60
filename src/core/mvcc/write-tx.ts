import { compareBytes, type Id64, sizeCount, writeCount, zeroId } from "../../base/index.ts";
import type { StoredRecord } from "./hash/record-sums.ts";
import type { RangeEnd } from "./key.ts";
import { sizeKeyValue, writeKeyValue } from "./record/key-value.ts";
import {
  type Changes,
  CommittedEvent,
  EventFields,
  EventMemory,
  type LeaseChange,
  type StoreEvent,
} from "./store-event.ts";
import { KeyState, type TreeIndex } from "./tree/index.ts";

const keyTag = 0x0a;
const modTag = 0x18;

/** What a transaction changes in its store. */
interface WriteView {
  readonly index: TreeIndex;
  readonly currentRevision: number;
  readonly counts: Record<"puts" | "deletes" | "ranges" | "txns" | "putBytes", number>;
  appendRecord(record: StoredRecord): void;
  endWrite(revision: number): void;
}

/** Scratch objects that a store's transactions share, so that a put allocates only its event. */
export class WriteScratch {
  readonly before = new KeyState();
  readonly after = new KeyState();
  readonly event = new EventFields();
  readonly memory = new EventMemory();
  readonly fields = {
    key: new Uint8Array(0) as Uint8Array,
    createRevision: 0,
    modRevision: 0,
    version: 0,
    value: new Uint8Array(0) as Uint8Array,
    lease: zeroId,
  };
  readonly change = { main: 0, sub: 0, leased: false };
}

/**
 * Builds one revision (kvstore_txn.go). Each change gets the next sub revision, and reads see the
 * changes so far. There is no rollback, so the caller must check the whole request first.
 */
export class WriteTx {
  readonly #store: WriteView;
  readonly #scratch: WriteScratch;
  readonly #main: number;
  readonly #countsBefore: number;
  readonly #isLarge: boolean;
  /** Keys that existed when it began. */
  readonly keysBefore: number;
  #changes = 0;
  /**
   * The contiguous range that a large deletion has covered so far, for `deletedOf`. It is valid
   * only while nothing else was changed.
   */
  #swept: { readonly from: Uint8Array; to: Uint8Array | undefined; deleted: number } | undefined;
  readonly #events: StoreEvent[] = [];
  #leaseChanges: LeaseChange[] | undefined;

  /** A large transaction keeps no events, because a million of them take 250 MB. */
  constructor(store: WriteView, scratch: WriteScratch, isLarge: boolean) {
    this.#store = store;
    this.#scratch = scratch;
    this.#isLarge = isLarge;
    scratch.memory.rewind();
    this.keysBefore = store.index.liveCount;
    this.#main = store.currentRevision + 1;
    const { puts, deletes, ranges } = store.counts;
    this.#countsBefore = puts + deletes + ranges;
  }

  /** The revision that reads see. After the first change, it is the new one. */
  get revision(): number {
    return this.#changes > 0 ? this.#main : this.#main - 1;
  }

  /** The revision its changes have. */
  get nextRevision(): number {
    return this.#main;
  }

  /** Changes made so far. */
  get changes(): number {
    return this.#changes;
  }

  /** Stores a value under `key`. Both are borrowed; `value` may be a view of a stored record. */
  put(key: Uint8Array, value: Uint8Array, lease: Id64): void {
    const { before, after, change, fields, memory } = this.#scratch;
    const { index, counts } = this.#store;
    counts.puts++;
    counts.putBytes += key.length + value.length;
    change.main = this.#main;
    change.sub = this.#changes;
    change.leased = lease !== zeroId;
    index.put(key, change, before, after);
    fields.key = key;
    fields.createRevision = after.createRevision;
    fields.modRevision = this.#main;
    fields.version = after.version;
    fields.value = value;
    fields.lease = lease;
    const size = sizeKeyValue(fields);
    memory.allocate(size);
    const { buffer, start } = memory;
    writeKeyValue(fields, buffer, start);
    this.#store.appendRecord({
      main: this.#main,
      sub: change.sub,
      tombstone: false,
      buffer,
      start,
      end: start + size,
    });
    this.#addEvent(key.length, buffer, start, start + size, false);
    if (before.leased || change.leased) this.#changeLease(lease);
  }

  /** Deletes the live keys of a range, each with a sub revision of its own, in key order. */
  deleteRange(key: Uint8Array, end: RangeEnd): number {
    this.#store.counts.deletes++;
    if (end !== "single") return this.deletePart(key, end);
    const { index } = this.#store;
    const { before } = this.#scratch;
    if (!index.get(key, this.revision, before)) return 0;
    index.tombstone(key, this.#main, this.#changes, before);
    this.#deleted(key);
    return 1;
  }

  /** Like `deleteRange`, for a part of a range that counts as one deletion. */
  deletePart(key: Uint8Array, end: Uint8Array | undefined): number {
    const { index } = this.#store;
    const { before } = this.#scratch;
    const cursor = index.cursor();
    cursor.start(key, end);
    let deleted = 0;
    for (let entry = cursor.nextLive(); entry !== 0; entry = cursor.nextLive()) {
      index.tombstoneAt(cursor, this.#main, this.#changes, before);
      this.#deleted(index.keys.key(entry));
      deleted++;
    }
    if (this.#isLarge) this.#sweep(key, end, deleted);
    return deleted;
  }

  #sweep(from: Uint8Array, to: Uint8Array | undefined, deleted: number): void {
    if (this.#changes === deleted) this.#swept = { from, to, deleted };
    else if (this.#swept?.to === from) {
      this.#swept.to = to;
      this.#swept.deleted += deleted;
    }
  }

  /**
   * Number of keys deleted so far from a range in which none was created; undefined if unknown. It lets
   * a reader count the earlier state without visiting every key.
   */
  deletedOf(key: Uint8Array, end: Uint8Array | undefined): number | undefined {
    const swept = this.#swept;
    if (this.#changes === 0) return 0;
    if (swept === undefined || swept.deleted !== this.#changes) return undefined;
    const { from, to, deleted } = swept;
    if (end !== undefined && compareBytes(end, from) <= 0) return 0;
    if (to !== undefined && compareBytes(key, to) >= 0) return 0;
    const holdsAll =
      compareBytes(key, from) <= 0 &&
      (end === undefined || (to !== undefined && compareBytes(end, to) >= 0));
    return holdsAll ? deleted : undefined;
  }

  /** Returns the lease changes since the previous call. */
  takeLeaseChanges(): readonly LeaseChange[] {
    const changes = this.#leaseChanges ?? noLeaseChanges;
    this.#leaseChanges = undefined;
    return changes;
  }

  /** Makes the revision current when there were changes; the transaction must not be used again. */
  end(): Changes {
    const revision = this.revision;
    const { counts } = this.#store;
    if (counts.puts + counts.deletes + counts.ranges - this.#countsBefore > 1) counts.txns++;
    this.#store.endWrite(revision);
    return { revision, events: this.#events, leaseChanges: this.takeLeaseChanges() };
  }

  /** Writes the record and the event of a deletion that the index already has. */
  #deleted(key: Uint8Array): void {
    const { before, memory } = this.#scratch;
    const sub = this.#changes;
    // A stored tombstone has only its key; its event has the revision, too.
    const stored = key.length === 0 ? 0 : 1 + sizeCount(key.length) + key.length;
    const size = stored + 1 + sizeCount(this.#main);
    memory.allocate(size);
    const { buffer, start } = memory;
    if (key.length > 0) {
      buffer[start] = keyTag;
      buffer.set(key, writeCount(key.length, buffer, start + 1));
    }
    buffer[start + stored] = modTag;
    writeCount(this.#main, buffer, start + stored + 1);
    this.#store.appendRecord({
      main: this.#main,
      sub,
      tombstone: true,
      buffer,
      start,
      end: start + stored,
    });
    this.#addEvent(key.length, buffer, start, start + size, true);
    if (before.leased) this.#changeLease(zeroId);
  }

  /** Notes the change that `before` and the next sub revision describe. */
  #addEvent(
    keyLength: number,
    buffer: Uint8Array,
    start: number,
    end: number,
    tombstone: boolean,
  ): void {
    const { event, before } = this.#scratch;
    const replaces = before.live;
    const keyStart = keyLength === 0 ? start : start + 1 + sizeCount(keyLength);
    event.tombstone = tombstone;
    event.mainRevision = this.#main;
    event.subRevision = this.#changes++;
    event.created = !replaces;
    event.previousMain = replaces ? before.main : 0;
    event.previousSub = replaces ? before.sub : 0;
    event.buffer = buffer;
    event.start = start;
    event.end = end;
    event.keyStart = keyStart;
    event.keyEnd = keyStart + keyLength;
    if (!this.#isLarge) this.#events.push(new CommittedEvent(event));
  }

  /** Records a lease change for the key that was changed last. */
  #changeLease(attached: Id64): void {
    const { buffer, keyStart, keyEnd } = this.#scratch.event;
    const key = this.#events.at(-1)?.key ?? buffer.subarray(keyStart, keyEnd);
    this.#leaseChanges ??= [];
    this.#leaseChanges.push({ key, attached });
  }
}

const noLeaseChanges: readonly LeaseChange[] = [];
