// Deletes compacted revisions in slices, and schedules automatic compactions (--auto-compaction-*;
// etcd's api/v3compactor).
import {
  assert,
  Budget,
  exponentialBounds,
  formatDuration,
  Histogram,
  type Job,
} from "../../../base/index.ts";
import type { Store } from "../../../core/mvcc/index.ts";
import {
  type Cancel,
  type Clock,
  drive,
  type Failpoint,
  type Log,
  type Thresholds,
} from "../../../io/host/index.ts";
import { type DatabaseSize, sizeFields } from "../../../io/backend/index.ts";
import type { DurableBackend } from "../backend-host.ts";
import { CompactionCommits, type Quota } from "./compaction-commits.ts";
import { CompactionPace } from "./compaction-pace.ts";

const sleepMsDefault = 10;
const awaitedSleepMs = 2;

export interface CompactionOptions {
  readonly sleepMs: number;
  /** etcd's `--compaction-batch-limit`: records looked at between two pauses. */
  readonly batchLimit?: number | undefined;
  /** Returns the current database, which a snapshot from the leader replaces. */
  readonly backend?: () => DatabaseSize;
  /** With this, the compaction keeps its commits small, and the file below the quota. */
  readonly quota?: () => Quota;
  readonly failpoint?: Failpoint | undefined;
  readonly thresholds?: Thresholds | undefined;
}

/** Deletes compacted records in slices, and notifies waiting callers. */
export class CompactionRunner {
  readonly #store: () => Store;
  readonly #clock: Clock;
  readonly #log: Log;
  /** Each caller waits for the compactions up to `revision`. The oldest caller is first. */
  readonly #waiting: { readonly revision: number; readonly done: () => void }[] = [];
  readonly #options: CompactionOptions;
  #cancel: Cancel = () => {};
  #running = false;
  #stopped = false;
  /** The duration of each slice, and of each whole compaction, in milliseconds. */
  readonly pauses = new Histogram(exponentialBounds(1, 2, 13));
  readonly totals = new Histogram(exponentialBounds(100, 2, 14));
  /** When the last compaction finished, in Unix seconds. */
  lastSeconds = 0;

  constructor(store: () => Store, clock: Clock, log: Log, options: CompactionOptions) {
    this.#store = store;
    this.#clock = clock;
    this.#log = log;
    this.#options = options;
  }

  /** Starts deleting, unless that is already in progress, and continues until nothing is left. */
  run(): void {
    if (this.#running || this.#stopped) return;
    this.#cancel = drive(this.#clock, this.#compacting(), () => this.#pauseMs());
  }

  /**
   * Returns the pause between two slices. etcd pauses after each 1,000 records. Our slices are
   * limited by time, so with large values we pause several times as often. The pause is therefore
   * shortened while a caller is waiting, unless the operator has configured a longer one than the
   * default.
   */
  #pauseMs(): number {
    const { sleepMs } = this.#options;
    const isHurried = this.#waiting.length > 0 && sleepMs <= sleepMsDefault;
    return isHurried ? Math.min(sleepMs, awaitedSleepMs) : sleepMs;
  }

  /**
   * Calls back when every compaction accepted so far has deleted what it could, or cannot continue
   * because the disk is full.
   */
  whenDone(done: () => void): void {
    if (this.#store().pendingCompactions === 0) return done();
    this.#waiting.push({ revision: this.#store().compactedRevision, done });
    this.run();
  }

  /** Switches to the store of an installed snapshot, which may contain an unfinished compaction. */
  storeReplaced(): void {
    this.#cancel();
    if (this.#store().pendingCompactions > 0 || this.#waiting.length > 0) this.run();
  }

  /**
   * Stops because the backend is about to close. The next startup finishes the work. Waiters are
   * not called.
   */
  stop(): void {
    this.#stopped = true;
    this.#cancel();
    this.#waiting.length = 0;
  }

  *#compacting(): Job {
    const { failpoint } = this.#options;
    const recordsBefore = this.#store().compactedRecords;
    const startedMs = this.#clock.nowMs();
    this.#log.info("compact tree index", { revision: this.#store().compactedRevision });
    // These failpoints surround nothing here: applying the entry has already put the
    // scheduled-compaction marker into the next commit's batch.
    failpoint?.("compactBeforeCommitScheduledCompact");
    failpoint?.("compactAfterCommitScheduledCompact");
    this.#running = true;
    try {
      yield* this.#slices();
    } finally {
      this.#running = false;
    }
    failpoint?.("compactBeforeSetFinishedCompact");
    failpoint?.("compactAfterSetFinishedCompact");
    const tookMs = this.#clock.nowMs() - startedMs;
    this.totals.observe(tookMs);
    this.lastSeconds = Math.trunc(this.#clock.wallMs() / 1000);
    this.#logFinished(tookMs, this.#store().compactedRecords - recordsBefore);
    this.#callAll();
  }

  #callAll(): void {
    for (const { done } of this.#waiting.splice(0)) done();
  }

  /** Calls the callers whose compactions are done, so that they do not wait for later ones too. */
  #callFinished(): void {
    while ((this.#waiting[0]?.revision ?? Infinity) < this.#store().nextCompactionRevision)
      this.#waiting.shift()!.done();
  }

  /** Runs the store's compaction steps, with etcd's failpoints and metric around each. */
  *#slices(): Job {
    const { failpoint, batchLimit, thresholds } = this.#options;
    const quota = this.#options.quota?.();
    const store = this.#store();
    const isAwaited = (): boolean => this.#waiting.length > 0 || store.pendingCompactions > 1;
    const pace = new CompactionPace({
      clock: this.#clock,
      counts: store.counts,
      batchLimit,
      isAwaited,
      workUnits: store.compactionUnits,
      fileBytes: this.#options.backend?.().sizeBytes(),
    });
    const budget = new Budget(() => pace.nextBudget());
    const commits = quota && new CompactionCommits(quota);
    const onDeleted = (main: number, sub: number): void => {
      commits?.deleted(main, sub);
      if (commits?.isDue === true) budget.left = 0;
    };
    const sortedMax = thresholds?.compactionSortedRecordsMax;
    if (
      sortedMax !== undefined &&
      store.index.superseded.countBelow(store.nextCompactionRevision) > sortedMax
    )
      thresholds?.crossed("a compaction sorts in several batches");
    const job = store.compacting(budget, onDeleted, sortedMax);
    for (;;) {
      failpoint?.("compactBeforeCommitBatch");
      const fromMs = this.#clock.nowMs();
      failpoint?.("compactAfterAcquiredBatchTxLock");
      const step = job.next();
      this.pauses.observe(this.#clock.nowMs() - fromMs);
      failpoint?.("compactAfterCommitBatch");
      if (step.done === true) return;
      this.#callFinished();
      if (step.value === undefined && commits?.isDue === true) {
        const writtenBefore = pace.writtenSoFar();
        yield* this.#committing(quota!.host.durable);
        commits.committed(pace.writtenSoFar() - writtenBefore);
      } else yield step.value;
    }
  }

  /**
   * Waits for a commit. If the next compaction has been requested already, this one is not keeping
   * up with the writers, so they are slowed down meanwhile.
   */
  *#committing(durable: DurableBackend): Job {
    let isOver = false;
    // The backend itself reports a failed commit.
    const done = (): void => void (isOver = true);
    if (this.#store().pendingCompactions > 1) {
      this.#options.thresholds?.crossed("a late compaction slows the writers");
      durable.commitThrottling(done);
    } else durable.commit(done);
    do {
      yield;
      // The backend retries until there is space, but an operator must learn of the full disk now.
      if (durable.fullError !== undefined) this.#callAll();
    } while (!isOver);
  }

  #logFinished(tookMs: number, records: number): void {
    const revision = this.#store().compactedRevision;
    const made = this.#store()
      .compactionHashes()
      .find((hash) => hash.revision === revision);
    const backend = this.#options.backend?.();
    this.#log.info("finished scheduled compaction", {
      "compact-revision": revision,
      took: formatDuration(tookMs),
      "number-of-keys-compacted": records,
      ...(made && { hash: made.hash }),
      ...(backend && sizeFields(backend)),
    });
    if (made === undefined) return;
    const { hash, compactRevision } = made;
    this.#log.info("storing new hash", { hash, revision, "compact-revision": compactRevision });
  }
}

export interface AutoCompactionOptions {
  readonly mode: "periodic" | "revision";
  /** Milliseconds in periodic mode, revisions in revision mode; 0 is off. */
  readonly retention: number;
  readonly currentRevision: () => number;
  readonly isLeader: () => boolean;
  /** Calls back with an error's text, or undefined. */
  readonly compact: (revision: number, done: (error: string | undefined) => void) => void;
}

const revisionModeIntervalMs = 5 * 60_000;
const hourMs = 3_600_000;
const samplesPerInterval = 10;

/** Compacts history older than the retention, by time or by revisions. Only the leader does. */
export function startAutoCompaction(
  clock: Clock,
  log: Log,
  options: AutoCompactionOptions,
): Cancel {
  if (options.retention <= 0) return () => {};
  const periodic = options.mode === "periodic";
  const intervalMs = periodic ? Math.min(options.retention, hourMs) : revisionModeIntervalMs;
  const stepMs = periodic ? intervalMs / samplesPerInterval : intervalMs;
  // The number of samples that cover the retention, at one sample per step. Like etcd, we keep one
  // more, so that a client that runs once per period still finds the revision of its last run.
  const keep = periodic ? Math.floor(options.retention / stepMs) + 1 : 0;
  const seen = [options.currentRevision()];
  let last = 0;
  let isAsking = false;
  // Revision mode is due at every step. Periodic mode is first due after one whole retention
  // period.
  let dueMs = periodic ? clock.nowMs() + options.retention : 0;
  let cancel: Cancel = () => {};
  const step = (): void => {
    cancel = clock.after(stepMs, step);
    seen.push(options.currentRevision());
    if (seen.length > keep + 1) seen.shift();
    if (clock.nowMs() < dueMs || isAsking || !options.isLeader()) return;
    const target = periodic ? seen[0]! : options.currentRevision() - options.retention;
    if (target <= 0 || target === last) return;
    log.info(`starting auto ${options.mode} compaction`, { revision: target });
    isAsking = true;
    options.compact(target, (error) => {
      isAsking = false;
      if (error !== undefined && !error.includes("compacted")) {
        log.warn(`failed auto ${options.mode} compaction`, { revision: target, error });
        return;
      }
      last = target;
      if (periodic) dueMs = clock.nowMs() + intervalMs;
      log.info(`completed auto ${options.mode} compaction`, { revision: target });
    });
  };
  assert(stepMs > 0, "auto compaction steps in time");
  cancel = clock.after(stepMs, step);
  return () => cancel();
}
