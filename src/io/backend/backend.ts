import {
  type Backend,
  type BucketName,
  bucketNames,
  tombstoneKeyLength,
} from "../../core/mvcc/index.ts";
import { assert } from "../../base/index.ts";
import {
  Arena,
  Batch,
  CorruptFileError,
  Database,
  type Prefetch,
  type FileImage,
} from "../bbolt/index.ts";
import { DiskError, type Failpoint, isOutOfSpace } from "../host/index.ts";
import { type BackendOptions, databaseOptionsOf, type Done } from "./backend-options.ts";
import { CommitPace } from "./commit-pace.ts";
import { CommitSchedule } from "./commit-schedule.ts";
import { CommitTimer } from "./commit-timer.ts";
import { CommitWaiters } from "./commit-waiters.ts";
import { DefragRequests } from "./defrag-requests.ts";
import type { Defragmentation, Defragmented } from "./defrag.ts";
import { PrefetchWait } from "./prefetch-wait.ts";
import { BufferCursor, type ReadBuffer, valueOf, visitRange } from "./read-buffer.ts";
import { FileRecords } from "./record-bucket.ts";
import { type LeafSpace, leafSpaceOf } from "./leaf-space.ts";
import { FileRecordLoader } from "./record-loader.ts";
import { fillOf } from "./size-fields.ts";

/** Until the freelist is built, a commit may grow the file only if this share of the quota stays free. */
const quotaShareKept = 1 / 8;
/** 16 MiB, the size of a full batch. */
const spareChunksMax = 64;
/** The delay between attempts to commit to a full disk. */
const retryMs = 1000;

const closedError = (): Error => new Error("the backend is closed");

/**
 * mvcc's backend on a database file.
 *
 * A write goes into the open batch in memory, and is readable at once. When a commit is due,
 * `maybeCommit` closes that batch, opens a new one, and writes the closed one to the file in small
 * steps. A read therefore looks at three layers, newest first: the open batch, the batch that is
 * being committed, and the file (read-buffer.ts).
 *
 * Writes are atomic if they happen between two calls of `maybeCommit`, or while `isHeld`. The
 * `setBeforeCommit` hook adds the consistent index last, to the same batch as the data it
 * describes.
 */
export class FileBackend implements Backend {
  readonly records: FileRecords;
  readonly leaves: LeafSpace;
  /** While set, no batch is closed. A running commit continues. */
  isHeld = false;
  /** Ties each commit to a record of authors. Only the `setBeforeCommit` hook may change it. */
  authorsStamp: Uint8Array | undefined;
  readonly #options: BackendOptions;
  readonly #database: Database;
  readonly #buffer: ReadBuffer;
  readonly #loader: FileRecordLoader;
  readonly #schedule: CommitSchedule;
  readonly #stepPages: number;
  #beforeCommit: () => void = () => {};
  readonly #waiters = new CommitWaiters();
  /** Set when `commit` has asked for a commit before one is due. */
  #isForced = false;
  #nowMs = 0;
  readonly #timer = new CommitTimer(() => this.#options.meter?.nowMs() ?? 0);
  #waitsForSpace = true;
  #retryAtMs = 0;
  #fullError: Error | undefined;
  #defragmentation: Defragmentation | undefined;
  /** The open batch's operation count when the `beforeWritebackBuf` failpoint was last considered. */
  #operationsSeen = 0;
  readonly #defragRequests: DefragRequests;
  readonly #pace: CommitPace;
  readonly #commitWait: PrefetchWait;
  readonly #listingWait: PrefetchWait;
  /** The memory of the records committed last. Reusing it avoids page faults and collections. */
  readonly #spareChunks: Buffer[] = [];
  #commits = 0;
  #checkpointSum: number | undefined;
  /**
   * The checksum of a new checkpoint, until the open batch is closed. A commit that is already
   * running must not be stamped with it, because it may lack records that the checkpoint refers to.
   */
  #newCheckpointSum: number | undefined;
  /** The error from building the freelist, if any. Nothing is committed after it. */
  #damage: Error | undefined;
  #isClosed = false;

  private constructor(options: BackendOptions, database: Database) {
    this.#options = options;
    this.#database = database;
    if (database.hasTrustedSums) this.#checkpointSum = database.readCheckpointSum();
    // Only a member opens the database with checksums. Other tools may rewrite its history.
    if (options.sumsPath !== undefined) this.authorsStamp = database.readAuthorsStamp();
    this.#schedule = new CommitSchedule(options);
    this.#stepPages = options.stepPages ?? 64;
    this.#commitWait = new PrefetchWait(database, options.wake);
    this.#listingWait = new PrefetchWait(database, options.wake);
    this.#defragRequests = new DefragRequests(database, options);
    const { view } = database;
    this.#buffer = { active: new Batch(), committing: undefined, view, epoch: 0 };
    this.#pace = new CommitPace(this.#buffer, this.#schedule, this.#stepPages);
    this.#loader = new FileRecordLoader(database, this.#buffer);
    this.leaves = leafSpaceOf(database);
    this.records = new FileRecords(this.#buffer, {
      putSlice: (key, bytes, start, end) => {
        if (key.length === tombstoneKeyLength) this.#schedule.keyDeleted();
        this.#buffer.active.putSlice("key", key, bytes, start, end);
      },
      remove: (key) => {
        this.#defragmentation?.recordRemoved();
        this.delete("key", key);
      },
    });
    for (const name of bucketNames) {
      if (view.bucket(name) === undefined) this.#buffer.active.createBucket(name);
    }
  }

  /** Opens or creates the file. Throws DiskError, InvalidDatabaseError, CorruptFileError. */
  static open(options: BackendOptions): FileBackend {
    const database = Database.open(databaseOptionsOf(options));
    try {
      return new FileBackend(options, database);
    } catch (error) {
      database.close();
      throw error;
    }
  }

  get loader(): FileRecordLoader | undefined {
    return this.#database.prefetches ? this.#loader : undefined;
  }
  /** What Status calls dbSize: the last commit's high-water mark. */
  sizeBytes(): number {
    return this.#database.size;
  }
  /**
   * The size that is compared with the quota. During a defragmentation it is the size in use, to which
   * the file is about to shrink. etcd behaves the same, because its writes wait for the new file.
   */
  get chargedBytes(): number {
    if (!this.isDefragmenting) return this.sizeBytes();
    return this.measuredInUseBytes ?? this.inUseBytes();
  }
  /** See `Database.measuredSizeInUse`. */
  get measuredInUseBytes(): number | undefined {
    return this.#database.measuredSizeInUse;
  }
  /** dbSizeInUse: the last commit's size without the free pages. */
  inUseBytes(): number {
    return this.#database.sizeInUse;
  }
  /** See `Database.knowsSizeInUse`. */
  get knowsInUseBytes(): boolean {
    return this.#database.knowsSizeInUse;
  }
  /** The checksum of the one index checkpoint that is known to match this database's history. */
  get checkpointSum(): number | undefined {
    return this.#checkpointSum;
  }
  /** Requests a commit of all writes so far. It and later commits carry this checkpoint's checksum. */
  adoptCheckpoint(sum: number): void {
    this.#newCheckpointSum = sum;
    this.commit(() => {});
  }
  /** See `Database.stampedTxid`. */
  get stampedTxid(): number {
    return this.#database.stampedTxid;
  }
  /** The number of commits since the backend was opened. */
  get commits(): number {
    return this.#commits;
  }
  /** The number of snapshots and checks that keep a committed state pinned. */
  get openReaders(): number {
    return this.#database.openReaders;
  }
  get openSnapshots(): number {
    return this.#database.openImages;
  }
  /** Writes not yet in a commit. */
  get pendingOperations(): number {
    return this.#buffer.active.operationCount;
  }
  /** True while writers must wait, because the open batch is too large. `wake` signals the end. */
  get isBacklogged(): boolean {
    return this.#waitingBytes > this.#schedule.backlogBytesMax;
  }

  /** True if the waiting batch has reached three quarters of the size at which writers must wait. */
  get isNearBacklog(): boolean {
    return this.#waitingBytes > 0.75 * this.#schedule.backlogBytesMax;
  }
  /** The open batch's size, if a commit or a defragmentation may keep it waiting. */
  get #waitingBytes(): number {
    const { committing, active } = this.#buffer;
    return committing !== undefined || this.isDefragmenting ? active.bytes : 0;
  }
  /** The out-of-space error of the last commit. A successful commit clears it. */
  get fullError(): Error | undefined {
    return this.#fullError;
  }
  /** True if the last requested commit needs no more steps, and only waits for its sync. */
  get isSyncingLastCommit(): boolean {
    return !this.#waiters.needsNextCommit && this.#database.stage.startsWith("syncing");
  }
  /** Whether the running commit is long, and nothing waits for it. */
  get mayPause(): boolean {
    const isWanted =
      !this.#waiters.isEmpty || this.isDefragmenting || !this.#database.hasListedFreePages;
    return this.#database.stage === "building" && !isWanted && this.#pace.hasTime;
  }
  get isDefragmenting(): boolean {
    return this.#defragmentation !== undefined;
  }

  get(bucket: BucketName, key: Uint8Array): Uint8Array | undefined {
    return valueOf(this.#buffer, bucket, key);
  }

  visit(
    bucket: BucketName,
    from: Uint8Array,
    to: Uint8Array | undefined,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
  ): void {
    visitRange(new BufferCursor(this.#buffer, bucket), from, to, visit);
  }

  put(bucket: BucketName, key: Uint8Array, value: Uint8Array): void {
    this.#buffer.active.put(bucket, key, value);
    this.#schedule.bucketChanged(bucket);
  }

  delete(bucket: BucketName, key: Uint8Array): void {
    this.#buffer.active.delete(bucket, key);
    this.#schedule.bucketChanged(bucket);
  }

  /** Sets the hook that runs just before a batch is closed. The hook may still write to the batch. */
  setBeforeCommit(hook: () => void): void {
    this.#beforeCommit = hook;
  }

  /**
   * Starts a commit if one is due, or advances the running one. Returns true if more work is ready.
   * Call it once per turn, between two entries, and at least once per batch interval.
   */
  maybeCommit(nowMs: number): boolean {
    this.#nowMs = nowMs;
    this.#schedule.observe(this.#buffer.active, nowMs);
    if (this.#options.failpoint !== undefined) this.#reachWriteback(this.#options.failpoint);
    if (this.#isClosed || this.#options.readOnly === true) return false;
    if (this.#database.stage === "broken" || this.#damage !== undefined) return false;
    const isListing = this.#listFreePages();
    if (this.#damage !== undefined) return false;
    const wait = this.#commitWait;
    return (!wait.isWaiting && this.#step(wait.prefetch) && !wait.isWaiting) || isListing;
  }

  /**
   * Does one step: of the running commit, or else of a retry, a new commit or a defragmentation.
   */
  #step(prefetch: Prefetch | undefined): boolean {
    const database = this.#database;
    if (database.stage === "listing free pages" && !database.hasListedFreePages) {
      if (!this.#mayGrow()) return false;
      database.skipListing();
    }
    if (database.stage !== "idle") {
      return this.#timer.step(database, this.#pace.nextStepPages(), prefetch);
    }
    if (this.#buffer.committing !== undefined) return this.#retry();
    if (this.isHeld) return false;
    const moving = database.hasListedFreePages ? this.#defragmentation : undefined;
    if (moving?.isOwedStep !== true && this.#isTime()) return this.#begin();
    return moving !== undefined && this.#defragment(moving, prefetch);
  }

  /**
   * Returns true if the commit should append to the file instead of waiting for the freelist. It does
   * so if writes are piling up in memory, or if a caller waits and the file is so large that the list
   * takes long. Near the quota it always waits, because a larger file could raise NOSPACE.
   */
  #mayGrow(): boolean {
    const { quotaBytes = 0 } = this.#options;
    const grownBytes = this.#database.size + 2 * this.#buffer.committing!.bytes;
    if (quotaBytes > 0 && grownBytes > quotaBytes * (1 - quotaShareKept)) return false;
    return this.#pace.isBehind || (!this.#waiters.isEmpty && this.#database.prefetches);
  }

  /** etcd publishes writes to readers in a separate step. This mirrors the failpoint that delays it. */
  #reachWriteback(failpoint: Failpoint): void {
    const { operationCount } = this.#buffer.active;
    if (operationCount === this.#operationsSeen) return;
    this.#operationsSeen = operationCount;
    if (operationCount > 0) failpoint("beforeWritebackBuf");
  }

  /** Takes a step of the walk that builds the freelist. Commits may run while it reads the file. */
  #listFreePages(): boolean {
    const wait = this.#listingWait;
    if (this.#database.hasListedFreePages || wait.isWaiting) return false;
    try {
      this.#database.listFreePages(this.#stepPages, wait.prefetch);
      return !wait.isWaiting;
    } catch (error) {
      if (!(error instanceof CorruptFileError || error instanceof DiskError)) throw error;
      this.#damage = error;
      this.#defragmentation?.fail(error);
      this.#waiters.failAll(error);
      this.#options.onFailure(error);
      return false;
    }
  }

  /** Commits all writes so far as soon as possible, and calls `done` when they are durable. */
  commit(done: Done): void {
    if (this.#isClosed) return done(closedError());
    if (this.#damage !== undefined) return done(this.#damage);
    this.#waiters.add(done);
    this.#isForced = true;
    this.#options.wake?.();
  }

  /** Like `commit`, but writers may add only a little to each commit until `done` is called. */
  commitThrottling(done: Done): void {
    this.#schedule.isThrottled = true;
    this.commit((error) => {
      this.#schedule.isThrottled = false;
      this.#options.wake?.();
      done(error);
    });
  }

  /** Commits, then pins that state for a copy of the file. Closing the copy ends the pin. */
  snapshot(done: (copy: FileImage | Error) => void): void {
    this.commit((error) => {
      done(error ?? this.#database.beginImage());
    });
  }

  /** Frees cached pages that were not used since the last call, and spare memory. */
  trimCaches(): void {
    this.#database.trimCache();
    this.#spareChunks.length = 0;
  }

  /** Shrinks the file while it stays in use. A call during a defragmentation joins the running one. */
  defragment(done: Defragmented): void {
    if (this.#isClosed) return done(closedError());
    const running = this.#defragmentation;
    if (running !== undefined) return this.#defragRequests.join(running, done);
    const started = this.#defragRequests.start(done, () => (this.#defragmentation = undefined));
    if (started === undefined) return;
    this.#defragmentation = started;
    this.#options.wake?.();
  }

  /** Lists the file's invariant violations, for tests and `ETCD_VERIFY=all`. */
  check(): string[] {
    return this.#database.check();
  }

  /**
   * Commits, then closes. It skips the commit if a revision is only partly applied, and gives it up
   * if the disk is full. The raft log still has everything since the last one.
   */
  stop(done: Done): void {
    if (this.isHeld) {
      this.close();
      return done(undefined);
    }
    this.#waitsForSpace = false;
    this.#retryAtMs = 0;
    this.commit((error) => {
      this.close();
      done(error);
    });
  }

  /** Call this before another database is opened with the same `sumsPath`. */
  detachSums(): void {
    this.#database.detachSums();
  }

  /** Closes at once; what is not committed is lost, and waiting commits fail. Closing twice is harmless. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#defragmentation?.fail(closedError());
    this.#database.close();
    this.#waiters.failAll(closedError());
  }

  #isTime(): boolean {
    return this.#isForced || this.#schedule.isDue(this.#buffer.active, this.#nowMs);
  }

  /**
   * Closes the batch and begins to commit it. With `isMoving`, even an empty batch is committed,
   * because a defragmentation has pages to move.
   */
  #begin(isMoving = false): boolean {
    const failpoint = this.#options.failpoint;
    failpoint?.("commitBeforePreCommitHook");
    this.#beforeCommit();
    failpoint?.("commitAfterPreCommitHook");
    this.#schedule.batchClosed(this.#nowMs);
    this.#isForced = false;
    this.#waiters.batchClosed();
    const { active } = this.#buffer;
    if (active.isEmpty && !isMoving && this.#newCheckpointSum === undefined) {
      this.#waiters.notify(undefined);
      return false;
    }
    this.#checkpointSum = this.#newCheckpointSum ?? this.#checkpointSum;
    this.#newCheckpointSum = undefined;
    this.#buffer.committing = active;
    failpoint?.("beforeStartDBTxn");
    this.#buffer.active = new Batch((bucket) =>
      bucket === "key" ? new Arena(this.#spareChunks) : undefined,
    );
    this.#operationsSeen = 0;
    this.#pace.commitBegan();
    failpoint?.("afterStartDBTxn");
    this.#buffer.epoch++;
    return this.#start();
  }

  #retry(): boolean {
    if (this.#nowMs < this.#retryAtMs) return false;
    return this.#start();
  }

  #start(): boolean {
    const batch = this.#buffer.committing;
    assert(batch !== undefined, "a closed batch is committed");
    this.#options.failpoint?.("beforeCommit");
    const layout = this.#defragmentation?.commitOptions ?? { fillOf };
    const { checkpointSum, authorsStamp } = this;
    const options = { ...layout, checkpointSum, authorsStamp };
    this.#timer.start();
    this.#database.startCommit(batch, options, (error) => this.#onCommitted(error));
    return true;
  }

  #onCommitted(error: Error | undefined): void {
    if (this.#isClosed) return;
    if (error !== undefined) {
      this.#onRefused(error);
      return;
    }
    const failpoint = this.#options.failpoint;
    this.#commits++;
    this.#options.meter?.committed(this.#timer.elapsedMs / 1000);
    this.#fullError = undefined;
    const batch = this.#buffer.committing!;
    const chunks = batch.find("key")?.operations.chunks ?? [];
    this.#spareChunks.splice(0, Infinity, ...chunks.slice(0, spareChunksMax));
    this.#buffer.committing = undefined;
    this.#buffer.view = this.#database.view;
    this.#buffer.epoch++;
    failpoint?.("afterWritebackBuf");
    failpoint?.("afterCommit");
    this.#defragmentation?.committed(batch.bytes);
    this.#waiters.notify(undefined);
    if (this.#isTime() || this.#defragmentation !== undefined) this.#options.wake?.();
  }

  /** On a full disk nothing has changed, so the batch is retried. Any other error is fatal. */
  #onRefused(error: Error): void {
    const isFull = isOutOfSpace(error);
    if (isFull && this.#database.stage === "idle") {
      this.#options.thresholds?.crossed("a commit finds the disk full");
      this.#fullError = error;
      this.#retryAtMs = this.#nowMs + retryMs;
      this.#defragmentation?.fail(error);
      if (!this.#waitsForSpace) this.#waiters.failAll(error);
      return;
    }
    this.#defragmentation?.fail(error);
    this.#waiters.notify(error);
    this.#options.onFailure(error);
  }

  #defragment(defragmentation: Defragmentation, prefetch: Prefetch | undefined): boolean {
    const wanted = defragmentation.step(this.#stepPages, prefetch);
    if (wanted === "over") this.#options.failpoint?.("defragBeforeRename");
    if (wanted === "commit") return this.#begin(true);
    return wanted === "again" || (this.#database.stage === "idle" && this.#isTime());
  }
}
