// Pins let long reads outlive a compaction.
//
// A compaction must delete exactly the records that etcd would delete. etcd computes a key's
// version by counting its records at startup, so leaving an old record behind would give it wrong
// versions. A record that a read still needs is therefore copied into memory before it is deleted.
// etcd holds the whole response in memory instead.
import { assert, compareBytes, keyAfter, ownBytes } from "../../../base/index.ts";
import type { RecordCursor } from "../backend.ts";
import { type Moment, rangeEndOf } from "../key.ts";
import { assertKeyOf } from "../record/record-key.ts";
import { KeyState, type Ref, type TreeIndex } from "../tree/index.ts";

/**
 * The keys in [key, end) as of one revision. If `subEnd` is set, every intermediate state within
 * that revision's transaction is pinned too.
 */
export interface PinnedRange extends Moment {
  readonly key: Uint8Array;
  readonly end: Uint8Array | undefined;
}

/** A request's keys at a moment. They are copied, because a pin outlives the request. */
export function pinnedRange(
  { key, rangeEnd }: { readonly key: Uint8Array; readonly rangeEnd?: Uint8Array },
  moment: Moment,
): PinnedRange {
  const end = rangeEnd === undefined ? "single" : rangeEndOf(rangeEnd);
  return {
    ...moment,
    key: ownBytes(key),
    end: end === "single" ? keyAfter(key) : end && ownBytes(end),
  };
}

/** A stored KeyValue, at buffer[start, end). */
export type RecordBytes = Pick<RecordCursor, "buffer" | "start" | "end">;

interface KeptRecord extends RecordBytes {
  readonly state: KeyState;
  pins: number;
}

interface Pin {
  readonly ranges: readonly PinnedRange[];
  readonly kept: KeptRecord[];
  readonly onKept: OnKept | undefined;
}

/**
 * Tells a pin's owner that a record was copied into memory for it. Other pins may share the copy.
 */
export type OnKept = (record: object, bytes: number) => void;

const keptBytesDefault = 64 * 1024 * 1024;
/** The heap memory that a kept record takes in addition to its bytes. */
const overheadBytes = 512;

export class Pins {
  /** The memory of all kept records. */
  keptBytes = 0;
  /** Beyond this, a compaction waits until a read ends. */
  keptBytesMax = keptBytesDefault;
  readonly #index: TreeIndex;
  readonly #cursor: RecordCursor;
  readonly #pins = new Set<Pin>();
  readonly #records = new Map<string, KeptRecord>();

  constructor(index: TreeIndex, cursor: RecordCursor) {
    this.#index = index;
    this.#cursor = cursor;
  }

  get count(): number {
    return this.#pins.size;
  }

  /** Returns the function that releases the pin. */
  add(ranges: readonly PinnedRange[], onKept?: OnKept): () => void {
    const pin: Pin = { ranges, kept: [], onKept };
    this.#pins.add(pin);
    return () => {
      this.#pins.delete(pin);
      for (const record of pin.kept.splice(0)) if (--record.pins === 0) this.#drop(record);
    };
  }

  /** Returns how many pinned ranges may need a record that a compaction at `revision` deletes. */
  rangesUpTo(revision: number): number {
    let count = 0;
    for (const { ranges } of this.#pins) count += ranges.filter(({ at }) => at <= revision).length;
    return count;
  }

  /** Finds a record that the index names, with `cursor` or among the kept ones. */
  seek(cursor: RecordCursor, main: number, sub: number): RecordBytes {
    const record = cursor.seek(main, sub) ? cursor : this.#records.get(`${main}_${sub}`);
    assert(record !== undefined, "an indexed record is in the backend");
    return record;
  }

  /** Like `seek`, and checks that the record has the key of `entry`. */
  recordOf(
    cursor: RecordCursor,
    { entry, main, sub }: Pick<KeyState, "entry" | "main" | "sub">,
  ): RecordBytes {
    const record = this.seek(cursor, main, sub);
    assertKeyOf(this.#index, entry, record.buffer, record.start, record.end);
    return record;
  }

  /**
   * Copies a superseded revision into memory if a pinned range includes it. Returns false if there
   * is no room for it, in which case the compaction must wait.
   */
  keep(entry: Ref, node: Ref, supersededAt: number): boolean {
    const { keys } = this.#index;
    const main = keys.main(node);
    const sees = ({ at, subEnd, key, end }: PinnedRange): boolean =>
      main <= at &&
      (at < supersededAt || (at === supersededAt && subEnd !== undefined)) &&
      compareBytes(key, keys.key(entry)) <= 0 &&
      (end === undefined || compareBytes(keys.key(entry), end) < 0);
    const pins = [...this.#pins].filter(({ ranges }) => ranges.some(sees));
    if (pins.length === 0) return true;
    const state = new KeyState();
    keys.get(node, state);
    state.entry = entry;
    const { buffer, start, end } = state.live ? this.seek(this.#cursor, main, state.sub) : noRecord;
    const bytes = end - start + overheadBytes;
    if (this.keptBytes >= this.keptBytesMax) return false;
    const copy = ownBytes(buffer.subarray(start, end));
    const record = { buffer: copy, start: 0, end: copy.length, state, pins: pins.length };
    for (const pin of pins) pin.kept.push(record);
    this.#records.set(`${main}_${state.sub}`, record);
    this.#index.keep(state);
    this.keptBytes += bytes;
    for (const pin of pins) pin.onKept?.(record, bytes);
    return true;
  }

  #drop({ state, end }: KeptRecord): void {
    this.#records.delete(`${state.main}_${state.sub}`);
    this.#index.dropKept(state);
    this.keptBytes -= end + overheadBytes;
  }
}

const noRecord: RecordBytes = { buffer: new Uint8Array(0), start: 0, end: 0 };
