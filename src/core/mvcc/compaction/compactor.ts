import type { Backend, ScanPosition } from "../backend.ts";
import {
  finishedCompaction,
  scheduledCompaction,
  setFinishedCompaction,
  setScheduledCompaction,
} from "./compact-marks.ts";
import { Pins } from "./pins.ts";
import { leastKey } from "../key.ts";
import { type HashStorage, RevisionHash } from "../hash/revision-hash.ts";
import type { RecordSums } from "../hash/record-sums.ts";
import { orderOf, type TreeIndex } from "../tree/index.ts";

/** Superseded records that are sorted together. That takes about 2 ms. */
const sortedRecordsMax = 32 * 1024;
const sortedPerUnit = 16;
const rangesPerUnit = 16;
const copiedBytesPerUnit = 1024;

interface Job {
  readonly revision: number;
  readonly previous: number;
  readonly hashed: boolean;
  /** How many of the superseded records have been offered to the pins; undefined after the last. */
  offered: number | undefined;
}

/**
 * Deletes compacted records in slices, one compaction after another (kvstore_compaction.go). The index
 * queues records as they become garbage, so nothing is searched. Tombstones are deleted last: a crash
 * must not leave a key's record without its tombstone.
 */
export class Compactor {
  readonly pins: Pins;
  /** Whether the last step ended because the pins had no room for a record. */
  isWaitingForReads = false;
  readonly #backend: Backend;
  readonly #index: TreeIndex;
  readonly #hashes: HashStorage;
  readonly #jobs: Job[] = [];
  #hash: RevisionHash | undefined;
  readonly #sums: RecordSums;
  /** The first positions of the queue of superseded records, by revision, and how many are deleted. */
  #sorted: { readonly order: ArrayLike<number>; deleted: number } | undefined;
  readonly #delays = new Set<{ readonly after: number }>();
  #deleted = 0;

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
    return this.#jobs.length;
  }

  /** The revision that the next step reads; undefined if it reads nothing. */
  get position(): ScanPosition | undefined {
    if (this.#jobs[0]?.hashed !== true) return undefined;
    return this.#hash === undefined ? this.#sums.end : this.#hash.position;
  }

  /** Notes in the backend that `revision` is compacted, and queues the deletion. */
  accept(revision: number, previous: number): void {
    // As in etcd, a compaction has no hash if the previous one was unfinished.
    const hashed = scheduledCompaction(this.#backend) === finishedCompaction(this.#backend);
    setScheduledCompaction(this.#backend, revision);
    this.#jobs.push({ revision, previous, hashed, offered: 0 });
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
    const revision = this.#jobs[0]?.revision ?? -Infinity;
    return [...this.#delays].some(({ after }) => after < revision);
  }

  /** Continues for about `budget` µs. Returns true when nothing is left to do. */
  step(budget: number): boolean {
    let left = budget;
    this.isWaitingForReads = false;
    while (this.#jobs.length > 0 && !this.isDelayed) {
      left = this.#advance(this.#jobs[0]!, left);
      if (left <= 0) return false;
      this.#jobs.shift();
    }
    return this.#jobs.length === 0;
  }

  #advance(job: Job, budget: number): number {
    let left = budget;
    if (job.hashed) left = this.#hashRecords(job, left);
    // As in etcd, a pause follows a full batch, even if that has the last record.
    if (left < 1) return 0;
    left = this.#keepPinned(job, left);
    if (left > 0) left = this.#deleteSuperseded(job.revision, left);
    if (left > 0) left = this.#deleteTombstones(job.revision, left);
    if (left <= 0) return 0;
    setFinishedCompaction(this.#backend, job.revision);
    if (this.#hash !== undefined) this.#hashes.store(this.#hash.result());
    this.#hash = undefined;
    return left;
  }

  #hashRecords(job: Job, budget: number): number {
    this.#hash ??= new RevisionHash(
      this.#backend,
      this.#index,
      {
        compactRevision: job.previous,
        revision: job.revision,
        keepsNothing: this.#keepsNothing(job.revision),
      },
      this.#sums,
    );
    return this.#hash.step(budget);
  }

  /** Offers the pins every record that the job will delete. Later pins are above its revision. */
  #keepPinned(job: Job, budget: number): number {
    if (job.offered === undefined) return budget;
    const { superseded, keys } = this.#index;
    const { pins } = this;
    const ranges = pins.rangesUpTo(job.revision);
    let left = budget;
    for (; ranges > 0 && job.offered < superseded.size; job.offered++) {
      const at = job.offered;
      if (superseded.mainAt(at) > job.revision) break;
      if (left <= 0) return 0;
      const before = pins.keptBytes;
      if (!pins.keep(superseded.subAt(at), superseded.refAt(at), superseded.mainAt(at))) {
        this.isWaitingForReads = true;
        return 0;
      }
      left -=
        1 + (ranges + pins.count) / rangesPerUnit + (pins.keptBytes - before) / copiedBytesPerUnit;
    }
    job.offered = undefined;
    keys.compacted = job.revision;
    return left;
  }

  /** Whether a compaction at `revision` keeps no revision at or below it. */
  #keepsNothing(revision: number): boolean {
    const { tombstones } = this.#index;
    let low = 0;
    let high = tombstones.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (tombstones.mainAt(middle) < revision) low = middle + 1;
      else high = middle;
    }
    const keepsTombstone = low < tombstones.size && tombstones.mainAt(low) === revision;
    return !keepsTombstone && this.#index.count(leastKey, undefined, revision, Infinity) === 0;
  }

  /**
   * Deletes in revision order, so that a commit rewrites each page once. The records stay queued until all
   * sorted ones are deleted, because a HashKV in between must skip the others.
   */
  #deleteSuperseded(revision: number, budget: number): number {
    const { superseded, keys } = this.#index;
    let left = budget;
    while (left > 0 && superseded.headMain() <= revision) {
      if (this.#sorted === undefined) {
        this.#sorted = { order: this.#sortSuperseded(revision), deleted: 0 };
        left -= Math.floor(this.#sorted.order.length / sortedPerUnit);
      }
      const sorted = this.#sorted;
      for (; left > 0 && sorted.deleted < sorted.order.length; left--) {
        const node = superseded.refAt(sorted.order[sorted.deleted++]!);
        // A tombstone's record is deleted through the queue of tombstones.
        if (keys.isDead(node)) continue;
        this.#backend.records.remove(keys.main(node), keys.sub(node), false);
        this.#sums.remove(keys.main(node), keys.sub(node));
        this.#deleted++;
      }
      if (sorted.deleted < sorted.order.length) break;
      for (let count = 0; count < sorted.deleted; count++) {
        keys.releaseNode(superseded.refAt(0));
        superseded.dropHead();
      }
      this.#sorted = undefined;
    }
    return left;
  }

  #sortSuperseded(revision: number): ArrayLike<number> {
    const { superseded, keys } = this.#index;
    const count = Math.min(superseded.size, sortedRecordsMax);
    const mains: number[] = [];
    for (let at = 0; at < count && superseded.mainAt(at) <= revision; at++) {
      mains.push(keys.main(superseded.refAt(at)));
    }
    return orderOf(mains);
  }

  #deleteTombstones(revision: number, budget: number): number {
    const { tombstones, released } = this.#index;
    let left = budget;
    // These come first, because a later tombstone of the same key would free their entry.
    for (; left > 0 && released.size > 0; left--, released.dropHead()) {
      this.#index.forget(released.refAt(0), released.mainAt(0), released.subAt(0));
    }
    while (left > 0 && tombstones.headMain() < revision) {
      const [main, sub, entry] = [tombstones.mainAt(0), tombstones.subAt(0), tombstones.refAt(0)];
      tombstones.dropHead();
      this.#backend.records.remove(main, sub, true);
      this.#sums.remove(main, sub);
      this.#deleted++;
      this.#index.forget(entry, main, sub);
      left--;
    }
    return left;
  }
}
