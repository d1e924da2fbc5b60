// Reads a range from the index directly into the bytes of a RangeResponse. A stored record is
// spliced in unchanged, so each key costs one seek and one copy (etcdserver/txn/range.go,
// kvstore_txn.go rangeKeys).
import { assert, emptyBytes, ownBytes } from "../../../base/index.ts";
import { type RangeRequest, SortOrder, SortTarget } from "../../proto/index.ts";
import type { RecordCursor } from "../backend.ts";
import type { RecordBytes } from "../compaction/pins.ts";
import type { ByteWriter } from "../record/byte-writer.ts";
import { type Moment, type RangeEnd, rangeEndOf } from "../key.ts";
import { KeyValueView } from "../record/key-value.ts";
import type { ReadView } from "./read-view.ts";
import { KeyState, type Ref } from "../tree/index.ts";
import { gatherKeysMax, gatherKeysMin, RecordGather } from "./record-gather.ts";
import {
  Copies,
  noCopies,
  numberBy,
  type RangeItem,
  rangeItem,
  sortItems,
} from "./sorted-range.ts";
import { hasRevisionFilters, isSorted, sortedItemsMax, isFiltered } from "./range-options.ts";

const kvsTag = 0x12;
const moreTag = 0x18;
const countTag = 0x20;

/** The keys from `from` to `end` at one moment. Without an `end`, all keys from `from` on. */
interface ItemRange extends Moment {
  readonly from: Uint8Array;
  readonly end: Uint8Array | undefined;
}

export interface ItemLimits {
  /** Keys looked at. */
  readonly keys: number;
  /** Keys found. */
  readonly items: number;
  /** Size of the records that were read for sorting. */
  readonly bytes: number;
  /** Whether the keys will be cut to the request's limit after they are sorted. */
  readonly isCutSorted: boolean;
}

export interface GatheredItems {
  readonly items: RangeItem[];
  /** The number of keys found, if not all are held. */
  readonly found: number;
  /** The next key, a copy. */
  readonly next: Uint8Array | undefined;
}

const unlimited = { keys: Infinity, bytes: Infinity };

interface RangeBounds extends Moment {
  readonly end: Uint8Array | undefined;
  readonly lengthMax: number;
}

/** The result of a range, filled in by the writer. */
export interface RangeOutcome {
  /** Keys written. */
  written: number;
  more: boolean;
  /** The number of keys in the range at its revision, regardless of the limit and the filters. */
  count: number;
  /** The last key written, borrowed from the index; empty when there was none. */
  lastKey: Uint8Array;
  /** The range stopped at the length limit. */
  isCut: boolean;
}

/** Writes ranges of one store. */
export class RangeWriter {
  readonly #store: ReadView;
  /** Each record is used before the next read. */
  readonly #record: RecordCursor;
  readonly #state = new KeyState();
  readonly #view = new KeyValueView();
  /** Records that one `gather` copied. The next one overwrites them. */
  #copies = noCopies;
  #copiesEnd = 0;
  /** Allocated by the first range that needs it. */
  #gathered: RecordGather | undefined;

  constructor(store: ReadView) {
    this.#store = store;
    this.#record = store.backend.records.borrowingCursor();
  }

  /**
   * Writes the fields `kvs`, `more` and `count` of the response. A stream's chunk has only `kvs`: its
   * limit applies in key order, and it is sorted by itself. The range is read at the request's revision,
   * or at the current one. With `pinned`, it is read at a moment that was readable when the store was
   * pinned. It stops early when the writer reaches `lengthMax`; only a range in key order can then be
   * resumed. @throws futureRev, compacted; then nothing is written
   */
  write(
    request: RangeRequest,
    writer: ByteWriter,
    isChunk = false,
    pinned?: Moment,
    lengthMax = Infinity,
  ): RangeOutcome {
    if (pinned !== undefined) {
      assert(isChunk && this.#store.isPinned, "history is kept until it has been sent");
    }
    const at = pinned?.at ?? this.#store.revisionToRead(request.revision);
    const subEnd = pinned?.subEnd;
    const end = rangeEndOf(request.rangeEnd);
    const outcome: RangeOutcome = {
      written: 0,
      more: false,
      count: 0,
      lastKey: emptyBytes,
      isCut: false,
    };
    if (end === "single") this.#writeOne(request, { at, subEnd }, writer, outcome);
    else if (!isChunk) outcome.count = this.count(request.key, end, at);
    if (end !== "single" && !request.countOnly) {
      if (isSorted(request)) {
        const most = { keys: Infinity, items: sortedItemsMax(request), bytes: lengthMax };
        const limits = { ...most, isCutSorted: !isChunk };
        const { items, found, next } = this.gather(
          request,
          { from: request.key, end, at, subEnd },
          limits,
        );
        outcome.isCut = next !== undefined && found < most.items;
        if (isChunk) this.#cut(items, request.limit, outcome);
        else outcome.more = request.limit > 0 && found > request.limit;
        this.#writeSorted(request, items, writer, outcome, lengthMax);
      } else this.#writeInOrder(request, { end, at, subEnd, lengthMax }, writer, outcome);
    }
    if (!isChunk) writeRangeEnd(writer, outcome.more, outcome.count);
    return outcome;
  }

  /** Writes a range's current records as fields of `tag`. */
  writeRecords(
    { key, end }: { readonly key: Uint8Array; readonly end: RangeEnd },
    tag: number,
    writer: ByteWriter,
  ): void {
    const { index, keyCursor, readRevision } = this.#store;
    if (end === "single") {
      if (index.get(key, readRevision, this.#state)) this.#writeRecord(tag, writer);
      return;
    }
    keyCursor.start(key, end);
    for (let entry = keyCursor.nextLive(); entry !== 0; entry = keyCursor.nextLive()) {
      index.keys.get(entry, this.#state);
      this.#state.entry = entry;
      this.#writeRecord(tag, writer);
    }
  }

  /**
   * Writes the records that a range had at a revision which compaction has not touched yet. Returns a
   * copy of the next key if it stopped at a limit.
   */
  writeRecordsAt(
    { from, end, at, subEnd }: ItemRange,
    tag: number,
    writer: ByteWriter,
    most = unlimited,
  ): Uint8Array | undefined {
    const { index, keyCursor } = this.#store;
    const lengthMax = writer.length + most.bytes;
    let left = most.keys;
    keyCursor.start(from, end);
    for (let entry = keyCursor.next(); entry !== 0; entry = keyCursor.next()) {
      if (left-- === 0 || writer.length >= lengthMax) return ownBytes(index.keys.key(entry));
      if (index.keys.getAt(entry, at, this.#state, subEnd)) this.#writeRecord(tag, writer);
    }
    return undefined;
  }

  #writeRecord(tag: number, writer: ByteWriter): void {
    const { buffer, start, end } = this.#seek(this.#state);
    writer.bytesField(tag, buffer, start, end);
  }

  /** Reads a record that the index names, and returns its length. */
  readLength(main: number, sub: number): number {
    const record = this.#store.pins.seek(this.#record, main, sub);
    return record.end - record.start;
  }

  /** Sums the sizes of a range's current records. It stops early at the given limit. */
  recordBytes(
    key: Uint8Array,
    end: RangeEnd,
    most: { readonly keys: number; readonly bytes: number },
  ): number {
    const { index, keyCursor, readRevision } = this.#store;
    const state = this.#state;
    if (end === "single") {
      if (!index.get(key, readRevision, state)) return 0;
      const record = this.#seek(state);
      return record.end - record.start;
    }
    let bytes = 0;
    keyCursor.start(key, end);
    for (let left = most.keys; left > 0 && bytes <= most.bytes; left--) {
      const entry = keyCursor.nextLive();
      if (entry === 0) break;
      index.keys.get(entry, state);
      state.entry = entry;
      const record = this.#seek(state);
      bytes += record.end - record.start;
    }
    return bytes;
  }

  /** Returns a copy of the key after the first `keys` keys of a range, or `end` if there is none. */
  partEnd(key: Uint8Array, end: Uint8Array | undefined, keys: number): Uint8Array | undefined {
    const { index, keyCursor } = this.#store;
    keyCursor.start(key, end);
    for (let left = keys; left > 0; left--) if (keyCursor.nextLive() === 0) return end;
    const next = keyCursor.nextLive();
    return next === 0 ? end : ownBytes(index.keys.key(next));
  }

  /** Counts the keys of a range at a revision that is known to be readable. */
  count(key: Uint8Array, end: RangeEnd, at: number): number {
    const { index, liveRevision } = this.#store;
    if (end === "single") return index.get(key, at, this.#state) ? 1 : 0;
    if (at < liveRevision) {
      const deleted = this.#store.deletedMeanwhile(key, end, at);
      if (deleted !== undefined) return index.count(key, end, liveRevision, liveRevision) + deleted;
    }
    return index.count(key, end, at, liveRevision);
  }

  #writeOne(
    request: RangeRequest,
    { at, subEnd }: Moment,
    writer: ByteWriter,
    outcome: RangeOutcome,
  ): void {
    const state = this.#state;
    if (!this.#store.index.get(request.key, at, state, subEnd)) return;
    outcome.count = 1;
    if (request.countOnly || isFiltered(request, state)) return;
    this.#writeKeyValue(request, state, writer);
    outcome.written = 1;
    outcome.lastKey = request.key;
  }

  #writeInOrder(
    request: RangeRequest,
    { end, at, subEnd, lengthMax }: RangeBounds,
    writer: ByteWriter,
    outcome: RangeOutcome,
  ): void {
    const { index, keyCursor, liveRevision } = this.#store;
    const { keys } = index;
    const state = this.#state;
    const current = at >= liveRevision && subEnd === undefined;
    const limit = request.limit > 0 ? request.limit : Infinity;
    const filtered = hasRevisionFilters(request);
    // A stream does not count its keys here, but it always has a limit.
    const expected = outcome.count === 0 ? limit : Math.min(outcome.count, limit);
    let gathered = !request.keysOnly && expected >= gatherKeysMin ? this.#emptyGather() : undefined;
    const started = writer.length;
    let last = 0;
    keyCursor.start(request.key, end);
    for (;;) {
      const entry = current ? keyCursor.nextLive() : keyCursor.next();
      if (entry === 0) break;
      if (!keys.getAt(entry, at, state, subEnd) || (filtered && isFiltered(request, state)))
        continue;
      if (outcome.written === limit || writer.length >= lengthMax) {
        outcome.more = true;
        outcome.isCut = outcome.written < limit;
        break;
      }
      last = entry;
      outcome.written++;
      if (gathered === undefined || outcome.written <= guessKeys) {
        this.#writeKeyValue(request, state, writer);
        // Estimate the size of the remaining keys from the first ones.
        if (outcome.written === guessKeys) {
          const each = (writer.length - started) / guessKeys;
          const bytes = Math.ceil(each * (expected - guessKeys) * 1.05) + 64;
          writer.ensure(Math.min(bytes, expectedBytesMax, lengthMax - writer.length));
          if (each > gatheredBytesMax) gathered = undefined;
        }
        continue;
      }
      gathered.add(state.main, state.sub, entry);
      if (gathered.count === gatherKeysMax) {
        last = endGather(gathered, writer, lengthMax, outcome) ?? last;
      }
    }
    if (gathered !== undefined && gathered.count > 0) {
      last = endGather(gathered, writer, lengthMax, outcome) ?? last;
    }
    if (last !== 0) outcome.lastKey = keys.key(last);
  }

  #emptyGather(): RecordGather {
    const gathered = (this.#gathered ??= new RecordGather(this.#store, kvsTag));
    gathered.clear();
    return gathered;
  }

  /**
   * Cuts the items to the limit. A key beyond the limit was read only to find out whether there are
   * more.
   */
  #cut(items: RangeItem[], limit: number, outcome: RangeOutcome): void {
    outcome.more = items.length > limit;
    if (outcome.more) items.length = limit;
    const last = items.at(-1);
    if (last !== undefined) outcome.lastKey = this.#store.index.keys.key(last.entry);
  }

  #writeSorted(
    request: RangeRequest,
    items: RangeItem[],
    writer: ByteWriter,
    outcome: RangeOutcome,
    lengthMax: number,
  ): void {
    const descending = request.sortOrder === SortOrder.DESCEND;
    sortItems(items, request.sortTarget, descending);
    const limit = request.limit > 0 ? request.limit : Infinity;
    outcome.written = Math.min(items.length, limit);
    for (let index = 0; index < outcome.written; index++) {
      if (writer.length >= lengthMax) {
        outcome.isCut = true;
        return;
      }
      this.writeItem(request, items[index]!, writer);
    }
  }

  /** Writes one key that `gather` found; the store may have changed since, if it was pinned. */
  writeItem(request: RangeRequest, item: RangeItem, writer: ByteWriter): void {
    if (item.recordEnd > item.recordStart) {
      const copy = { buffer: item.copies.bytes, start: item.recordStart, end: item.recordEnd };
      return this.#writeStored(request, copy, writer);
    }
    const state = this.#state;
    state.entry = item.entry;
    state.main = item.main;
    state.sub = item.sub;
    state.createRevision = item.createRevision;
    state.version = item.version;
    this.#writeKeyValue(request, state, writer);
  }

  /**
   * Collects keys for sorting, in key order from `from`, up to the limits. `next` is where to
   * resume, or undefined at the end. With a limit of 1 and a numeric sort target, it keeps only the
   * best key so far. That case is common, because every waiter for a lock or an election makes such
   * a request.
   */
  gather(request: RangeRequest, range: ItemRange, limits: ItemLimits): GatheredItems {
    const { index, keyCursor } = this.#store;
    const { end, at, subEnd } = range;
    const state = this.#state;
    const items: RangeItem[] = [];
    const byValue = request.sortTarget === SortTarget.VALUE;
    const isOne = limits.isCutSorted && request.limit === 1 && request.sortOrder !== SortOrder.NONE;
    const number = isOne ? numberBy(request.sortTarget) : undefined;
    const sign = request.sortOrder === SortOrder.DESCEND ? -1 : 1;
    this.#copiesEnd = 0;
    let least = Infinity;
    let found = 0;
    let keysLeft = limits.keys;
    let bytesLeft = limits.bytes;
    keyCursor.start(range.from, end);
    for (let entry = keyCursor.next(); entry !== 0; entry = keyCursor.next()) {
      if (keysLeft === 0 || bytesLeft <= 0 || found === limits.items) {
        return { items, found, next: ownBytes(index.keys.key(entry)) };
      }
      keysLeft--;
      if (!index.keys.getAt(entry, at, state, subEnd) || isFiltered(request, state)) continue;
      found++;
      if (number !== undefined) {
        const rank = sign * number(state);
        if (rank >= least) continue;
        least = rank;
        items.length = 0;
      }
      const item = rangeItem(state);
      if (byValue) this.#copyRecord(item);
      bytesLeft -= item.recordEnd - item.recordStart;
      items.push(item);
    }
    return { items, found, next: undefined };
  }

  /** The value of a key that `gather` found. It is borrowed until the next read. */
  valueAt(item: RangeItem): Uint8Array {
    const { buffer, start, end } = this.#seek(item);
    this.#view.read(buffer, start, end);
    return this.#view.value;
  }

  #copyRecord(item: RangeItem): void {
    const { buffer, start, end } = this.#seek(item);
    if (this.#copies === noCopies) this.#copies = new Copies(copiesBytes);
    const fits = this.#copiesEnd + end - start <= copiesBytes;
    item.copies = fits ? this.#copies : new Copies(end - start);
    item.recordStart = fits ? this.#copiesEnd : 0;
    item.recordEnd = item.recordStart + end - start;
    if (fits) this.#copiesEnd = item.recordEnd;
    item.copies.bytes.set(buffer.subarray(start, end), item.recordStart);
    this.#view.read(item.copies.bytes, item.recordStart, item.recordEnd);
    item.start = this.#view.valueStart;
    item.end = this.#view.valueEnd;
    item.valueLength = item.end - item.start;
  }

  #seek(state: Pick<KeyState, "entry" | "main" | "sub">): RecordBytes {
    return this.#store.pins.recordOf(this.#record, state);
  }

  #writeKeyValue(request: RangeRequest, state: KeyState, writer: ByteWriter): void {
    if (request.keysOnly && request.sortTarget !== SortTarget.VALUE) {
      this.#writeFromIndex(state, writer);
    } else this.#writeStored(request, this.#seek(state), writer);
  }

  #writeStored(request: RangeRequest, record: RecordBytes, writer: ByteWriter): void {
    if (request.keysOnly) return this.#writeWithoutValue(record, writer);
    const { buffer, start, end } = record;
    // Reserve space for the closing fields, so that a one-key response does not grow twice.
    writer.ensure(end - start + rangeEndBytes);
    writer.bytesField(kvsTag, buffer, start, end);
  }

  /**
   * keys_only is served from the index, without the record, and so without its lease (etcd 3.7).
   */
  #writeFromIndex(state: KeyState, writer: ByteWriter): void {
    const key = this.#store.index.keys.key(state.entry);
    const { createRevision, main, version } = state;
    const start = writer.beginMessage(kvsTag);
    if (key.length > 0) writer.bytesField(0x0a, key, 0, key.length);
    writer.countField(0x10, createRevision);
    writer.countField(0x18, main);
    writer.countField(0x20, version);
    writer.endMessage(start);
  }

  /** keys_only with a sort by value has read the record, so only the value is left out. */
  #writeWithoutValue({ buffer, start, end }: RecordBytes, writer: ByteWriter): void {
    const view = this.#view;
    view.read(buffer, start, end);
    const message = writer.beginMessage(kvsTag);
    writer.bytes(buffer, start, view.valueField);
    writer.bytes(buffer, view.valueEnd, end);
    writer.endMessage(message);
  }
}

/**
 * Writes the gathered records. If it stops early at `lengthMax`, it marks the outcome as cut and
 * returns the entry of the last key written.
 */
function endGather(
  gathered: RecordGather,
  writer: ByteWriter,
  lengthMax: number,
  outcome: RangeOutcome,
): Ref | undefined {
  const { count } = gathered;
  const written = gathered.writeTo(writer, lengthMax);
  if (written === count) return undefined;
  outcome.written -= count - written;
  outcome.more = true;
  outcome.isCut = true;
  return gathered.entryOf(written - 1);
}

/** Writes the fields `more` and `count`, which follow all `kvs`. */
export function writeRangeEnd(writer: ByteWriter, more: boolean, count: number): void {
  if (more) writer.countField(moreTag, 1);
  writer.countField(countTag, count);
}

/** Space for a field's tag and length, and for what `writeRangeEnd` writes. */
export const rangeEndBytes = 32;
/**
 * The size of the buffer for the records of one sorting step. Records that do not fit are allocated
 * separately.
 */
const copiesBytes = 2 << 20;
/** The size of a response is estimated from this many of its first keys. */
const guessKeys = 2;
/** Longer records share their page with few others. Gathering them would only copy them twice. */
const gatheredBytesMax = 4096;
/** The most memory that is reserved from an estimate. */
const expectedBytesMax = 1 << 26;
