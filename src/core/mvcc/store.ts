// The multi-version store (storage/mvcc/kvstore.go). Each change is a "record" in the backend,
// stored under its revision. The in-memory index (tree/) maps each key to its revisions, so a read
// looks up a revision there and then fetches that record.
//
// Long reads and large writes run in steps, between which the store keeps changing. A paused write
// stays invisible until it ends. Three methods protect work from a compaction: `pin` for a read
// that waits for a client, `delayCompactions` for work that ends by itself, and `keepHistory` for
// watchers.
import {
  assert,
  Budget,
  emptyBytes,
  type Id64,
  type Job,
  ownBytes,
  runToEnd,
} from "../../base/index.ts";
import { errors } from "../errors/index.ts";
import type { Backend, RecordCursor } from "./backend.ts";
import { changedRevisions, type ChangeSearch } from "./changed-revisions.ts";
import type { RecordLoader } from "./cold-reads.ts";
import { finishedCompaction, scheduledCompaction } from "./compaction/compact-marks.ts";
import { Compactor } from "./compaction/compactor.ts";
import type { OnKept, PinnedRange, Pins } from "./compaction/pins.ts";
import { RecordSums, type StoredRecord } from "./hash/record-sums.ts";
import { HistoricEvent } from "./historic-event.ts";
import { firstRevision, leastKey, type Moment, neverCompacted } from "./key.ts";
import { KeyValueView } from "./record/key-value.ts";
import { RangeWriter } from "./range/range-writer.ts";
import { type IndexCheckpoint, isUsable } from "./index-checkpoint.ts";
import { IndexRestore } from "./restore.ts";
import { HashStorage, type KeyValueHash, RevisionHash } from "./hash/revision-hash.ts";
import type { StoreEvent } from "./store-event.ts";
import { KeyState, orderOf, type TreeCursor, TreeIndex } from "./tree/index.ts";
import { WriteScratch, WriteTx } from "./write-tx.ts";

export class Store {
  readonly backend: Backend;
  /** This field and the next two are internal to core/mvcc. */
  readonly index: TreeIndex;
  readonly recordCursor: RecordCursor;
  readonly keyCursor: TreeCursor;
  /** Operations since the start, for the etcd_mvcc_*_total metrics. */
  readonly counts = { puts: 0, deletes: 0, ranges: 0, txns: 0, putBytes: 0 };
  /** Reads ranges. */
  readonly ranges: RangeWriter;
  /** The ranges that long reads need, and the compacted records that were copied for them. */
  readonly pins: Pins;
  readonly #hashes = new HashStorage();
  readonly #sums = new RecordSums();
  readonly #compactor: Compactor;
  readonly #scratch = new WriteScratch();
  readonly #state = new KeyState();
  readonly #view = new KeyValueView();
  /** Revision of the checkpoint that the index was restored from, or 0. */
  checkpointRevision = 0;
  /** The compaction that a stored checkpoint had finished, even if it could not be used. */
  checkpointCompacted: number | undefined;
  #current = firstRevision;
  #compacted = neverCompacted;
  /** The compacted revision at each call of `keepHistory` that is still in force, oldest first. */
  readonly #keptFrom: number[] = [];
  #writing: WriteTx | undefined;
  /** A paused transaction. Readers see the revision before it. */
  #paused: WriteTx | undefined;

  /**
   * Builds the index from the backend. With a matching checkpoint it reads only newer records, and with
   * a finished `IndexRestore` none. `compacting` resumes an unfinished compaction.
   */
  constructor(backend: Backend, known?: IndexCheckpoint | IndexRestore) {
    this.backend = backend;
    this.index = known instanceof IndexRestore ? known.index : new TreeIndex();
    this.recordCursor = backend.records.cursor();
    this.keyCursor = this.index.cursor();
    this.#compactor = new Compactor(backend, this.index, this.#hashes, this.#sums);
    this.pins = this.#compactor.pins;
    this.ranges = new RangeWriter(this);
    this.#restore(known);
  }

  /** The revision of the last transaction that changed something; 1 for an empty store. */
  get currentRevision(): number {
    return this.#current;
  }

  /** Events can be read from this revision on. It is below the compacted one only during `keepHistory`. */
  get historyFrom(): number {
    return this.#keptFrom[0] ?? this.#compacted;
  }

  /** Reads below it fail; -1 when nothing was ever compacted. */
  get compactedRevision(): number {
    return this.#compacted;
  }

  get loader(): RecordLoader | undefined {
    return this.backend.loader;
  }

  /** Keys that exist now. */
  get keyCount(): number {
    return this.#paused?.keysBefore ?? this.index.liveCount;
  }

  /**
   * The key count without the empty key. A restore that raises the revision writes a record with
   * that key, which no client can read.
   */
  get readableKeyCount(): number {
    return this.keyCount - Number(this.index.get(emptyBytes, this.#current, this.#state));
  }

  /** The revision that reads see. Inside a transaction that has changed something, it is the new one. */
  get readRevision(): number {
    return this.#writing?.revision ?? this.#current;
  }

  /**
   * The revision that the index's live flags and counts describe. It is ahead of `readRevision`
   * while a write is paused. A read of any earlier revision must check each key's history.
   */
  get liveRevision(): number {
    return this.#paused?.nextRevision ?? this.readRevision;
  }

  /** The number of keys in a range that the paused transaction has deleted; undefined if unknown. */
  deletedMeanwhile(key: Uint8Array, end: Uint8Array | undefined, at: number): number | undefined {
    return at === this.#current ? this.#paused?.deletedOf(key, end) : undefined;
  }

  /**
   * Begins the only write transaction; `end` it before the next. A large one may be paused and collects
   * no events: watchers read them from the records.
   */
  write(isLarge = false): WriteTx {
    assert(this.#writing === undefined, "transactions follow one another");
    assert(this.#paused === undefined, "a paused transaction ends before the next begins");
    this.#writing = new WriteTx(this, this.#scratch, isLarge);
    return this.#writing;
  }

  /** Pauses the transaction between two steps. Others may read meanwhile, but not write. */
  pauseWrite(): void {
    assert(this.#writing !== undefined, "a transaction that runs is paused");
    this.#paused = this.#writing;
    this.#writing = undefined;
    this.backend.isHeld = true;
  }

  resumeWrite(): void {
    assert(this.#paused !== undefined, "a paused transaction goes on");
    this.#writing = this.#paused;
    this.#paused = undefined;
  }

  /** Called by the transaction, for each change. */
  appendRecord(record: StoredRecord): void {
    const { main, sub, tombstone, buffer, start, end } = record;
    this.backend.records.append(main, sub, tombstone, buffer, start, end);
    if (this.#sums.end === undefined) this.#sums.addNewest(record);
  }

  /** Called by the transaction. */
  endWrite(revision: number): void {
    assert(this.#writing !== undefined, "a transaction ends once");
    this.#writing = undefined;
    this.backend.isHeld = false;
    this.#current = revision;
  }

  /**
   * Resolves the revision that a read requested, where 0 or less means the latest.
   * @throws futureRev, compacted
   */
  revisionToRead(asked: number): number {
    if (asked > this.readRevision) throw errors.futureRev();
    const revision = asked <= 0 ? this.readRevision : asked;
    if (revision < this.#compacted) throw errors.compacted();
    return revision;
  }

  /** Like `revisionToRead`, for a read that must give the same result after further changes. */
  momentToRead(asked = 0): Moment {
    const at = this.revisionToRead(asked);
    return { at, subEnd: at > this.#current ? this.#writing?.changes : undefined };
  }

  /** The stored KeyValue of one record, borrowed until the store is next used. */
  readRecord(main: number, sub: number): Uint8Array | undefined {
    const cursor = this.recordCursor;
    if (!cursor.seek(main, sub)) return undefined;
    return cursor.buffer.subarray(cursor.start, cursor.end);
  }

  /**
   * The stored KeyValue of a key at a revision, borrowed until the store is next used. Returns undefined
   * if the key did not exist then, or the revision is below `historyFrom` or in the future.
   */
  recordAt(key: Uint8Array, revision: number): Uint8Array | undefined {
    if (revision < this.historyFrom || revision > this.readRevision) return undefined;
    if (!this.index.get(key, revision, this.#state)) return undefined;
    const { buffer, start, end } = this.pins.recordOf(this.recordCursor, this.#state);
    return buffer.subarray(start, end);
  }

  /** The revision of the record that (main, sub) replaced; 0 if there was none or it is compacted. */
  previousOf(key: Uint8Array, main: number, sub: number): { main: number; sub: number } {
    const { keys } = this.index;
    // At or below `historyFrom`, a compaction may have freed parts of the key's chain of revisions.
    let ref = main <= this.historyFrom ? 0 : this.index.entryOf(key);
    while (
      ref !== 0 &&
      (keys.main(ref) > main || (keys.main(ref) === main && keys.sub(ref) > sub))
    ) {
      ref = keys.older(ref);
    }
    const replaced = ref === 0 ? 0 : keys.older(ref);
    if (replaced === 0 || keys.isDead(replaced)) return { main: 0, sub: 0 };
    return { main: keys.main(replaced), sub: keys.sub(replaced) };
  }

  /**
   * Calls `visit` with the events of main revisions `from` to `to`, in order and never half a revision,
   * until about `budget` records were read or `visit` returns false. An event's bytes are borrowed
   * until `visit` returns. Returns the first main revision not wholly visited. A caller that stopped
   * within a revision resumes with `fromSub`.
   */
  eventsBetween(
    from: number,
    to: number,
    budget: number,
    visit: (event: StoreEvent) => boolean,
    fromSub = 0,
  ): number {
    const cursor = this.backend.records.cursor();
    let left = budget;
    let last = from - 1;
    for (let more = cursor.seekFrom(from, fromSub); more; more = cursor.next()) {
      const { main } = cursor;
      if (main > to) break;
      if (main !== last && left <= 0) return main;
      last = main;
      left--;
      if (!visit(new HistoricEvent(this, cursor))) return main;
    }
    return Math.max(to + 1, from);
  }

  changedRevisions(search: ChangeSearch): number[] | undefined {
    assert(search.from > this.#compacted, "the index has every change that is searched for");
    return changedRevisions(this.index, search);
  }

  /**
   * Makes everything below `revision` unreadable at once; `compacting` deletes it.
   * @throws compacted, futureRev
   */
  compact(revision: number): void {
    if (revision <= this.#compacted) throw errors.compacted();
    if (revision > this.#current) throw errors.futureRev();
    const previous = this.#compacted;
    this.#compacted = revision;
    this.#compactor.accept(revision, previous);
  }

  /** Deletes what the accepted compactions have made unreadable. Only one such job runs at a time. */
  compacting(
    budget: Budget,
    onDeleted?: (main: number, sub: number) => void,
    sortedRecordsMax?: number,
  ): Job {
    return this.#compactor.compacting(budget, onDeleted, sortedRecordsMax);
  }

  /** Compactions accepted and not done. */
  get pendingCompactions(): number {
    return this.#compactor.pending;
  }

  /** The revision of the oldest of those compactions, or Infinity. */
  get nextCompactionRevision(): number {
    return this.#compactor.nextRevision;
  }

  /** An upper estimate of the budget that those compactions need, or undefined if they must read the file. */
  get compactionUnits(): number | undefined {
    return this.#compactor.estimatedUnits;
  }

  /** Records compaction deleted since the start. */
  get compactedRecords(): number {
    return this.#compactor.deletedRecords;
  }

  /**
   * Keeps these ranges readable until the returned function is called. Compactions continue, and
   * copy the records that the ranges see into memory. A moment must be readable now, or covered by
   * a longer pin.
   */
  pin(ranges: readonly PinnedRange[], onKept?: OnKept): () => void {
    return this.pins.add(ranges, onKept);
  }

  /**
   * Makes compactions above revision `after` wait, until the returned function is called. Use it
   * only for work that needs all history and finishes without waiting for a client.
   */
  delayCompactions(after = this.#compacted): () => void {
    return this.#compactor.delay(after);
  }

  /**
   * Keeps the current history readable for watchers, until the returned function is called. Later
   * compactions are accepted and refuse other reads at once, but they delete nothing meanwhile.
   */
  keepHistory(): () => void {
    const from = this.#compacted;
    const release = this.delayCompactions(from);
    this.#keptFrom.push(from);
    return () => {
      this.#keptFrom.splice(this.#keptFrom.indexOf(from), 1);
      release();
    };
  }

  /** What an accepted compaction waits for: reads that pin more than `pins.keptBytesMax`, or a delay. */
  get compactionWaitsFor(): "reads" | "maintenance" | undefined {
    if (this.#compactor.isDelayed) return "maintenance";
    return this.#compactor.isWaitingForReads ? "reads" : undefined;
  }

  get isPinned(): boolean {
    return this.#compactor.isPinned;
  }

  /** The hashes of the last ten compactions, oldest first. */
  compactionHashes(): readonly KeyValueHash[] {
    return this.#hashes.all();
  }

  /**
   * Computes HashKV at a revision, where 0 means the current one. As in etcd, the revision of a
   * recent compaction gets the hash that was stored for that compaction. Later compactions wait
   * until the job has finished.
   * @throws compacted, futureRev
   */
  *hashByRevision(revision: number, budget = new Budget()): Job<KeyValueHash> {
    // Revision 0 may itself have been compacted; etcd then returns that compaction's hash.
    const stored = this.#hashes.get(revision);
    if (stored !== undefined) return stored;
    if (revision > 0 && revision < this.#compacted) throw errors.compacted();
    if (revision > this.#current) throw errors.futureRev();
    const at = revision === 0 ? this.#current : revision;
    const hash = new RevisionHash(this.backend, this.index, {
      compactRevision: this.#compacted,
      revision: at,
      keepsNothing: at < 0 || this.index.count(leastKey, undefined, at, this.liveRevision) === 0,
    });
    const release = this.delayCompactions();
    try {
      // The first step only captures what will be hashed, so it is cheap enough to run within other
      // work.
      yield* budget.pause();
      return yield* hash.computing(budget);
    } finally {
      release();
    }
  }

  /** Calls `visit` for every live key with a lease, to rebuild the lease table. */
  visitLeases(visit: (key: Uint8Array, lease: Id64) => void): void {
    const { keys } = this.index;
    const cursor = this.index.cursor();
    cursor.start(leastKey, undefined);
    const leased: number[] = [];
    for (let entry = cursor.nextLive(); entry !== 0; entry = cursor.nextLive()) {
      keys.get(entry, this.#state);
      if (this.#state.leased) leased.push(entry);
    }
    // Visiting the records in revision order reads each page once, and mostly in file order.
    for (const at of orderOf(leased.map((entry) => keys.main(entry)))) {
      const entry = leased[at]!;
      keys.get(entry, this.#state);
      this.#state.entry = entry;
      const { buffer, start, end } = this.pins.recordOf(this.recordCursor, this.#state);
      this.#view.read(buffer, start, end);
      visit(ownBytes(keys.key(entry)), this.#view.lease);
    }
  }

  /** Returns the newest main revision. */
  #restoreIndex(checkpoint: IndexCheckpoint | undefined): number {
    const known =
      checkpoint !== undefined && isUsable(checkpoint, this.backend) ? checkpoint : undefined;
    if (known !== undefined) {
      this.index.restoreImage(known.blocks);
      this.index.dropCompacted(finishedCompaction(this.backend));
    }
    this.checkpointRevision = known?.revision ?? 0;
    this.checkpointCompacted = checkpoint?.compacted;
    const rest = new IndexRestore(this.backend, this.index);
    runToEnd(rest.reading(new Budget(), known?.revision));
    return Math.max(rest.newest, known?.revision ?? 0);
  }

  #restore(known: IndexCheckpoint | IndexRestore | undefined): void {
    const finished = finishedCompaction(this.backend);
    const scheduled = scheduledCompaction(this.backend);
    const last = known instanceof IndexRestore ? known.newest : this.#restoreIndex(known);
    this.#compacted = finished;
    // A compaction may have deleted every record up to its revision, including the last tombstone.
    // Using only the newest record could therefore move the revision backwards (etcd issue 17780).
    this.#current = Math.max(firstRevision, last, finished, scheduled);
    if (scheduled > finished) this.compact(scheduled);
  }
}
