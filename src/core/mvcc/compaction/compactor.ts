// A compaction has two parts. Accepting it only records its revision, which makes older ones
// unreadable at once. The records are then deleted in the background, in short slices
// (kvstore_compaction.go):
//
// 1. Compute the hash that members compare with each other.
// 2. Copy the records that long reads still need into memory (pins.ts).
// 3. Delete the tombstones, and the records that a later write has superseded.
//
// The index queues each record when it becomes garbage, so nothing has to be searched.
//
// The database may be committed after any deletion, so each key must lose its records oldest first.
// If a tombstone went before an older record, the key would come back to life after a crash. If it
// outlasted a newer record, etcd would compute a wrong version and create revision, because at
// startup it counts a key's records from the oldest one (kvstore.go restoreIntoIndex).
import { assert, type Budget, type Job, stepWhen } from "../../../base/index.ts";
import type { Backend } from "../backend.ts";
import {
  finishedCompaction,
  scheduledCompaction,
  setFinishedCompaction,
  setScheduledCompaction,
} from "./compact-marks.ts";
import { Pins } from "./pins.ts";
import { inRanges, radixSort } from "./radix-sort.ts";
import { leastKey } from "../key.ts";
import { type HashStorage, RevisionHash, sumsPerUnit } from "../hash/revision-hash.ts";
import type { RecordSums } from "../hash/record-sums.ts";
import type { TreeIndex } from "../tree/index.ts";

/** The most superseded records that are sorted together. Sorting takes 8 bytes for each. */
const sortedRecordsDefault = 2 * 1024 * 1024;
/** One unit of the budget pays for checking this many pinned ranges, or copying this many bytes. */
const rangesPerUnit = 16;
const copiedBytesPerUnit = 1024;
/** A record that is deleted is also collected for the hash, and sorted. */
const unitsPerDeletion = 3;

interface Compaction {
  readonly revision: number;
  readonly previous: number;
  readonly hashed: boolean;
}

/** Runs the accepted compactions, one after another. */
export class Compactor {
  readonly pins: Pins;
  /** Whether the running compaction waits, because the pins have no room for a record. */
  isWaitingForReads = false;
  readonly #backend: Backend;
  readonly #index: TreeIndex;
  readonly #hashes: HashStorage;
  readonly #sums: RecordSums;
  readonly #accepted: Compaction[] = [];
  readonly #delays = new Set<{ readonly after: number }>();
  #deleted = 0;
  #isRunning = false;
  #sortedRecordsMax = sortedRecordsDefault;
  #onDeleted: ((main: number, sub: number) => void) | undefined;

  constructor(backend: Backend, index: TreeIndex, hashes: HashStorage, sums: RecordSums) {
    this.pins = new Pins(index, backend.records.borrowingCursor());
    this.#sums = sums;
    this.#backend = backend;
    this.#index = index;
    this.#hashes = hashes;
  }

  /** Records deleted since the start. */
  get deletedRecords(): number {
    return this.#deleted;
  }

  get pending(): number {
    return this.#accepted.length;
  }

  /** The revision of the oldest unfinished compaction, or Infinity. */
  get nextRevision(): number {
    return this.#accepted[0]?.revision ?? Infinity;
  }

  /**
   * An upper estimate of the budget that the accepted compactions need. It is undefined if they must
   * read records for their hash, because the amount then depends on the size of the file.
   */
  get estimatedUnits(): number | undefined {
    if (this.#sums.end !== undefined) return undefined;
    const { superseded, tombstones } = this.#index;
    const after = (this.#accepted.at(-1)?.revision ?? 0) + 1;
    const deletions = superseded.countBelow(after) + tombstones.countBelow(after);
    return this.#sums.count / sumsPerUnit + deletions * unitsPerDeletion;
  }

  /** Notes in the backend that `revision` is compacted, and queues the deletion. */
  accept(revision: number, previous: number): void {
    // As in etcd, a compaction has no hash if the previous one was unfinished.
    const hashed = scheduledCompaction(this.#backend) === finishedCompaction(this.#backend);
    setScheduledCompaction(this.#backend, revision);
    this.#accepted.push({ revision, previous, hashed });
  }

  /** Makes compactions above revision `after` wait, until the returned function is called. */
  delay(after: number): () => void {
    const delay = { after };
    this.#delays.add(delay);
    return () => void this.#delays.delete(delay);
  }

  get isPinned(): boolean {
    return this.pins.count + this.#delays.size > 0;
  }

  /** Whether the next compaction waits for a `delay`. */
  get isDelayed(): boolean {
    const revision = this.#accepted[0]?.revision ?? -Infinity;
    return [...this.#delays].some(({ after }) => after < revision);
  }

  /** Runs until no compaction is left. A job that is canceled halfway cannot be started again. */
  *compacting(
    budget: Budget,
    onDeleted?: (main: number, sub: number) => void,
    sortedRecordsMax = sortedRecordsDefault,
  ): Job {
    assert(!this.#isRunning, "one job does all compactions of a store");
    this.#isRunning = true;
    this.#onDeleted = onDeleted;
    this.#sortedRecordsMax = sortedRecordsMax;
    for (; this.#accepted.length > 0; this.#accepted.shift()) {
      yield* stepWhen(() => !this.isDelayed, this.#compact(this.#accepted[0]!, budget));
    }
    this.#isRunning = false;
  }

  *#compact({ revision, previous, hashed }: Compaction, budget: Budget): Job {
    const hash = hashed ? yield* this.#hash(revision, previous).computing(budget) : undefined;
    // As in etcd, pause after a full batch, even if that batch contained the last record.
    if (budget.left < 1) yield* budget.pause();
    yield* this.#keepPinned(revision, budget);
    yield* this.#deleteSuperseded(revision, budget);
    while (!this.#deleteTombstonesBefore(revision, 0, budget)) yield* budget.pause();
    setFinishedCompaction(this.#backend, revision);
    if (hash !== undefined) this.#hashes.store(hash);
  }

  #hash(revision: number, compactRevision: number): RevisionHash {
    const about = { compactRevision, revision, keepsNothing: this.#keepsNothing(revision) };
    return new RevisionHash(this.#backend, this.#index, about, this.#sums);
  }

  /**
   * Lets the pins copy each record that is about to be deleted. Pins that are added later read
   * above `revision`, so they need none of these records.
   */
  *#keepPinned(revision: number, budget: Budget): Job {
    const { superseded, keys } = this.#index;
    const { pins } = this;
    let ranges = pins.rangesUpTo(revision);
    for (let at = 0; ranges > 0 && at < superseded.size && superseded.mainAt(at) <= revision;) {
      const before = pins.keptBytes;
      const isKept = pins.keep(superseded.subAt(at), superseded.refAt(at), superseded.mainAt(at));
      if (isKept) at++;
      budget.left -=
        1 + (ranges + pins.count) / rangesPerUnit + (pins.keptBytes - before) / copiedBytesPerUnit;
      if (isKept && budget.left > 0) continue;
      this.isWaitingForReads = !isKept;
      yield* budget.pause();
      this.isWaitingForReads = false;
      ranges = pins.rangesUpTo(revision);
    }
    keys.compacted = revision;
  }

  /** Whether a compaction at `revision` keeps no revision at or below it. */
  #keepsNothing(revision: number): boolean {
    const { tombstones } = this.#index;
    const below = tombstones.countBelow(revision);
    const keepsTombstone = below < tombstones.size && tombstones.mainAt(below) === revision;
    return !keepsTombstone && this.#index.count(leastKey, undefined, revision, Infinity) === 0;
  }

  /**
   * Deletes the records that were superseded at or before `revision`.
   *
   * The queue has them in the order in which they were superseded, and the file in the order in
   * which they were written. They are sorted into the file's order, so that each page is read and
   * rewritten only once. The whole sorted batch stays queued until all of it is deleted, because a
   * HashKV that runs meanwhile uses the queue to skip the records that are still there.
   *
   * Before each record, the tombstones that precede it in the file are deleted. That is never too
   * early. A key's records before such a tombstone were superseded before this record was written,
   * so they are ahead of it both in the queue and in the file, and are already gone.
   */
  *#deleteSuperseded(revision: number, budget: Budget): Job {
    const { superseded, keys } = this.#index;
    while (superseded.headMain() <= revision) {
      const nodes = yield* this.#sortSuperseded(revision, budget);
      for (let next = 0; next < nodes.length;) {
        if (budget.left <= 0) yield* budget.pause();
        next = this.#deleteNodes(nodes, next, revision, budget);
      }
      yield* inRanges(nodes.length, budget, (from, to) => {
        for (let count = from; count < to; count++) {
          keys.releaseNode(superseded.refAt(0));
          superseded.dropHead();
        }
      });
    }
  }

  *#sortSuperseded(revision: number, budget: Budget): Job<Uint32Array> {
    const { superseded, keys } = this.#index;
    const count = Math.min(superseded.countBelow(revision + 1), this.#sortedRecordsMax);
    const nodes = new Uint32Array(count);
    yield* inRanges(nodes.length, budget, (from, to) => {
      for (let at = from; at < to; at++) nodes[at] = superseded.refAt(at);
    });
    const bySub = yield* radixSort(nodes, (node) => keys.sub(node), budget);
    return yield* radixSort(bySub, (node) => keys.main(node), budget);
  }

  /** Deletes the records of the nodes from `from` on while the budget lasts. Returns the next position. */
  #deleteNodes(nodes: Uint32Array, from: number, revision: number, budget: Budget): number {
    const { keys } = this.#index;
    let at = from;
    for (; at < nodes.length && budget.left > 0; at++) {
      const node = nodes[at]!;
      const main = keys.main(node);
      const sub = keys.sub(node);
      // The tombstones of the compacted revision stay, because a watch may start there.
      if (!this.#deleteTombstonesBefore(main, main < revision ? sub : 0, budget)) break;
      budget.left--;
      // A tombstone's record is deleted through the queue of tombstones.
      if (!keys.isDead(node)) this.#delete(main, sub, false);
    }
    return at;
  }

  /** Returns false if the budget was used up. */
  #deleteTombstonesBefore(endMain: number, endSub: number, budget: Budget): boolean {
    const { tombstones, released } = this.#index;
    // These come first, because a later tombstone of the same key would free their entry.
    for (; budget.left > 0 && released.size > 0; budget.left--, released.dropHead()) {
      this.#index.forget(released.refAt(0), released.mainAt(0), released.subAt(0));
    }
    for (; budget.left > 0 && tombstones.headMain() <= endMain; budget.left--) {
      const main = tombstones.mainAt(0);
      const sub = tombstones.subAt(0);
      if (main === endMain && sub >= endSub) break;
      const entry = tombstones.refAt(0);
      tombstones.dropHead();
      this.#delete(main, sub, true);
      this.#index.forget(entry, main, sub);
    }
    return budget.left > 0;
  }

  #delete(main: number, sub: number, tombstone: boolean): void {
    this.#backend.records.remove(main, sub, tombstone);
    this.#sums.remove(main, sub);
    this.#deleted++;
    this.#onDeleted?.(main, sub);
  }
}
