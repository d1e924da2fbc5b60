import { assert } from "../../base/index.ts";
import { DiskError, type DiskFile, type DiskLock, type Synced } from "../host/index.ts";
import type { Batch } from "./batch.ts";
import { checkFile } from "./check.ts";
import { CommitSync } from "./commit-sync.ts";
import { Commit, type CommitOptions, type CommitStage, type Committed } from "./commit.ts";
import type { DatabaseOptions } from "./database-options.ts";
import { CorruptFileError } from "./errors.ts";
import { type Meta, noFreelist } from "./format/meta.ts";
import { addUnreachablePages, eraseFreePages, freelistFromFile } from "./free-pages.ts";
import type { FileImage } from "./image.ts";
import { createDatabaseFile, readAuthorsStamp, readMeta, readStamp, takeLock } from "./open.ts";
import { Freelist } from "./pages/freelist.ts";
import { PageLoader, type PageRequest } from "./pages/page-loader.ts";
import { PageSums } from "./pages/page-sums.ts";
import { Pager } from "./pages/pager.ts";
import { Readers } from "./readers.ts";
import { type MoveOptions, type MovePlan, planMoves } from "./tree/move-plan.ts";
import { planSlide, type SlidePlan } from "./tree/slide-plan.ts";
import { ReadTransaction, DatabaseView } from "./view.ts";
import type { Prefetch, Work } from "./tree/work.ts";

interface Running {
  readonly batch: Batch;
  readonly options: CommitOptions;
  readonly done: Committed;
  commit: Commit | undefined;
}

/**
 * An open database file, with one writer and any number of readers, all on one thread.
 *
 * A commit must not block that thread, so it moves through stages. The caller drives the first two
 * with `step`, and the disk drives the syncs:
 *
 * 1. "listing free pages": the tree is walked to find the free pages, once after opening.
 * 2. "building": the changed nodes are written to pages that no committed state uses.
 * 3. "syncing pages", then "syncing meta": the meta page is written between the two syncs.
 *
 * Readers see the old state until the last sync has finished. An error in the first two stages
 * leaves that state intact, so the commit can be retried. After a later error, we cannot know what
 * is on disk, so the database becomes "broken" and accepts no further commit.
 */
export class Database {
  readonly #file: DiskFile;
  readonly #lock: DiskLock | undefined;
  readonly #pager: Pager;
  readonly #loader: PageLoader;
  readonly #sums: PageSums | undefined;
  readonly #sync: CommitSync;
  #hasTrustedSums = false;
  /** Whether the meta page has our "stamps": extra fields that bbolt ignores and does not write. */
  #isStamped = false;
  readonly #options: DatabaseOptions;
  #view: DatabaseView;
  /** While `#unlisted` is set, this contains only the pages that were freed since the file was opened. */
  readonly #freelist: Freelist;
  /**
   * The meta page from when the file was opened. It is set until a walk of its tree has found the free
   * pages, and no page of that tree is reused meanwhile.
   */
  #unlisted: Meta | undefined;
  /** The freelist stored in the file. It is used for statistics and checks, never for writing. */
  readonly #storedFreelist: Freelist | undefined;
  /** The walk that finds the free pages, while it is paused between two steps. */
  #listing: Generator<void, number> | undefined;
  #usedPagesAtOpening: number | undefined;
  /** The number of pages allocated since the file was opened, minus the number freed. */
  #addedPages = 0;
  readonly #work: Work = { left: 0 };
  readonly #readers = new Readers();
  #openImages = 0;
  #stage: CommitStage = "idle";
  #running: Running | undefined;
  /**
   * The high-water mark of the older meta page. Its pages are not truncated, because the file falls
   * back to that state if the newer meta page is damaged.
   */
  #previousHighWater: number;

  private constructor(file: DiskFile, lock: DiskLock | undefined, options: DatabaseOptions) {
    this.#file = file;
    this.#lock = lock;
    this.#options = options;
    const meta = readMeta(file);
    const cacheBytesMax = options.cacheBytesMax ?? 64 * 1024 * 1024;
    this.#sums = this.#openSums(file, meta);
    this.#sync = new CommitSync(file, this.#sums, options);
    const { onDamage, thresholds } = options;
    const pagerOptions = { cacheBytesMax, sums: this.#sums, onDamage, thresholds };
    this.#pager = new Pager(file, options.path, meta.pageBytes, pagerOptions);
    this.#loader = new PageLoader(this.#pager, () => this.prefetches);
    this.#view = new DatabaseView(this.#pager, meta);
    this.#previousHighWater = meta.highWater;
    const needed = meta.highWater * meta.pageBytes;
    if (this.#pager.fileBytes < needed) {
      const what = `the file ends before its high-water mark of ${needed} bytes`;
      throw new CorruptFileError(options.path, this.#pager.fileBytes, what);
    }
    if (meta.freelist !== noFreelist) this.#storedFreelist = freelistFromFile(this.#pager, meta);
    this.#usedPagesAtOpening = readStamp(file, "usedPages", meta);
    this.#freelist = new Freelist(meta.txid);
    if (options.onlyGrows !== true) this.#unlisted = meta;
  }

  #openSums(file: DiskFile, meta: Meta): PageSums | undefined {
    const { disk, sumsPath } = this.#options;
    const chain = readStamp(file, "sums", meta);
    this.#isStamped = chain !== undefined;
    if (sumsPath === undefined) return undefined;
    const sums = new PageSums(disk, sumsPath, meta.pageBytes);
    this.#hasTrustedSums = sums.load(chain === undefined ? undefined : { txid: meta.txid, chain });
    return sums;
  }

  /** Opens or creates the file. Throws DiskError, InvalidDatabaseError, CorruptFileError. */
  static open(options: DatabaseOptions): Database {
    const { disk, path } = options;
    const readOnly = options.readOnly ?? false;
    if (!readOnly && (disk.stat(path)?.size ?? 0) === 0) {
      createDatabaseFile(disk, path, options.pageBytes ?? 4096);
    }
    const file = disk.open(path, { readOnly });
    let lock: DiskLock | undefined;
    try {
      if (options.isLocked !== true) lock = takeLock(disk, path, readOnly);
      return new Database(file, lock, options);
    } catch (error) {
      lock?.release();
      file.close();
      throw error;
    }
  }

  /** The last committed state. Each commit replaces it, so a read over several turns must pin a view. */
  get view(): DatabaseView {
    return this.#view;
  }
  get meta(): Meta {
    return this.#view.meta;
  }
  /** Bytes up to the high-water mark: what etcd calls the size of the database. */
  get size(): number {
    return this.meta.highWater * this.meta.pageBytes;
  }
  /** `size` without the pages that neither this state nor a reader needs. See `knowsSizeInUse`. */
  get sizeInUse(): number {
    const used = this.#usedPages ?? this.meta.highWater - this.freePages;
    const pinned = this.#readers.count > 0 ? this.pendingPages : 0;
    return Math.min(this.size, (used + pinned) * this.meta.pageBytes);
  }
  /** If another program wrote the file, `sizeInUse` is too high until the free pages are listed. */
  get knowsSizeInUse(): boolean {
    return this.#usedPages !== undefined;
  }
  /** The bytes that the last commit uses. Undefined if that is not known yet, or while an image pins older pages. */
  get measuredSizeInUse(): number | undefined {
    const used = this.#openImages > 0 ? undefined : this.#usedPages;
    return used && used * this.meta.pageBytes;
  }
  get #usedPages(): number | undefined {
    return this.#usedPagesAtOpening && this.#usedPagesAtOpening + this.#addedPages;
  }
  get freePages(): number {
    return (this.#completeFreelist ?? this.#freelist).freeCount;
  }
  /** The number of freed pages that a reader or the older meta page may still refer to. */
  get pendingPages(): number {
    return this.#freelist.pendingCount;
  }
  /** Whether the free pages are known; the first commit, or `listFreePages`, finds them. */
  get hasListedFreePages(): boolean {
    return this.#unlisted === undefined;
  }
  /** A list of all free pages of the current state, if there is one. */
  get #completeFreelist(): Freelist | undefined {
    if (this.#unlisted === undefined) return this.#freelist;
    return this.#unlisted === this.meta ? this.#storedFreelist : undefined;
  }
  /** Whether the sidecar's checksums matched this state. If not, they are computed as pages are read. */
  get hasTrustedSums(): boolean {
    return this.#hasTrustedSums;
  }
  /** The ID of the last transaction if a Quorate member committed it, and otherwise 0. */
  get stampedTxid(): number {
    return this.#isStamped ? this.meta.txid : 0;
  }
  /** This method and the next read a stamp of the last commit. Other programs write no stamps. */
  readCheckpointSum(): number | undefined {
    return readStamp(this.#file, "checkpoint", this.meta);
  }
  readAuthorsStamp(): Uint8Array | undefined {
    return readAuthorsStamp(this.#file, this.meta);
  }
  get openReaders(): number {
    return this.#readers.count;
  }
  /** The readers that `beginImage` has opened. Unlike the others, they can last for minutes. */
  get openImages(): number {
    return this.#openImages;
  }
  get stage(): CommitStage {
    return this.#stage;
  }
  /** See `Pager.prefetches`. */
  get prefetches(): boolean {
    return this.#pager.prefetches && this.#stage !== "broken";
  }

  /** See `PageLoader.load`. */
  prefetch(request: PageRequest, done: () => void): boolean {
    return this.#loader.load(request, done);
  }

  /** See `Pager.withoutWaiting`. Returns a function that loads the missing bytes, if any are missing. */
  withoutWaiting(read: () => void): ((done: () => void) => void) | undefined {
    const missed = this.#pager.withoutWaiting(read);
    return missed && ((done) => (this.prefetches ? this.#file.prefetch!([missed], done) : done()));
  }

  /** See `PageCache.trim`. */
  trimCache(): void {
    this.#pager.trimCache();
  }

  /** Pins the last committed state until it is closed. */
  beginRead(onClosed?: () => void): ReadTransaction {
    const { txid } = this.meta;
    this.#readers.add(this.meta);
    const isSeen = (id: number): boolean => this.#isSeenBy(txid, id);
    const isListed = (): boolean => this.hasListedFreePages;
    return new ReadTransaction(this.#pager, this.meta, { isSeen, isListed }, () => {
      onClosed?.();
      if (this.#readers.remove(txid)) this.#freelist.readerEnded();
    });
  }

  /** Pins the last committed state for a copy of the file, until the copy is closed. */
  beginImage(): FileImage {
    this.#openImages++;
    return this.beginRead(() => this.#openImages--).image();
  }

  /**
   * Returns true if the page may belong to the state that a reader has pinned at `txid`. It cannot if
   * it is free, lies beyond the high-water mark, or was allocated by a later transaction.
   */
  #isSeenBy(txid: number, id: number): boolean {
    this.listFreePages(Number.POSITIVE_INFINITY);
    const freelist = this.#freelist;
    const highWater = this.#running?.commit?.meta.highWater ?? Number.POSITIVE_INFINITY;
    if (id >= Math.min(highWater, this.meta.highWater)) return false;
    return !freelist.isFree(id) && freelist.allocatedBy(id) <= txid;
  }

  /**
   * Starts committing the batch, which must not be modified afterwards. `step` does the work, and
   * `done` is called once. After an error during page building, the same batch can be retried. Any
   * other error sets the stage to `broken`.
   */
  startCommit(batch: Batch, options: CommitOptions, done: Committed): void {
    assert(this.#stage === "idle", "one commit runs at a time");
    assert(this.#options.readOnly !== true, "a database opened for reading is not written");
    this.#running = { batch, options, done, commit: undefined };
    this.#stage = "listing free pages";
  }

  /** Lets the commit continue without waiting for the freelist. It may then have to grow the file. */
  skipListing(): void {
    assert(this.#stage === "listing free pages", "a commit waits for the free pages");
    this.#stage = "building";
  }

  /** Does about `pages` pages of commit work. Returns true if more can be done right away. */
  step(pages: number, prefetch?: Prefetch): boolean {
    if (this.#stage === "listing free pages") {
      return this.#tryStep(() => {
        if (this.listFreePages(pages, prefetch)) this.#stage = "building";
        return true;
      });
    }
    if (this.#stage !== "building") return false;
    const running = this.#running!;
    const isBuilt = this.#tryStep(() => this.#commitOf(running).build(pages, prefetch));
    if (this.#stage !== "building") return false;
    if (!isBuilt) return true;
    if (this.#sums !== undefined && !this.#tryStep(() => this.#appendSums(running))) return false;
    this.#stage = "syncing pages";
    this.#sync.pages((error) => this.#onPagesSynced(error));
    return false;
  }

  /** Commits at once, on this thread: for tools and tests, and while nothing else is running. */
  commitNow(batch: Batch, options: CommitOptions = {}): void {
    assert(this.#stage === "idle", "one commit runs at a time");
    this.listFreePages(Number.POSITIVE_INFINITY);
    const commit = this.#newCommit(batch, options);
    try {
      commit.buildAll();
    } catch (error) {
      commit.abandon();
      throw error;
    }
    this.#stage = "broken";
    commit.appendSums();
    this.#sync.pagesNow();
    commit.writeMeta();
    this.#sync.metaNow();
    this.#stage = "idle";
    this.#adopt(commit);
  }

  /** Scans about `pages` pages to build the freelist. Returns true when it is complete. */
  listFreePages(pages: number, prefetch?: Prefetch): boolean {
    if (this.#unlisted === undefined) return true;
    const walk =
      this.#listing ?? addUnreachablePages(this.#pager, this.#unlisted, this.#freelist, this.#work);
    // Do not resume a walk that has thrown, because it would look complete.
    this.#listing = undefined;
    this.#work.left = pages;
    this.#work.prefetch = prefetch;
    const step = walk.next();
    if (step.done !== true) {
      this.#listing = walk;
      return false;
    }
    this.#usedPagesAtOpening = this.#unlisted.highWater - step.value;
    this.#unlisted = undefined;
    this.#freelist.readerEnded();
    return true;
  }

  /** Returns up to `problemsMax` invariant violations. An empty list means the file is intact. */
  check(): string[] {
    try {
      if (this.#completeFreelist === undefined) this.listFreePages(Number.POSITIVE_INFINITY);
    } catch (error) {
      // The check finds the same damage and says more about it.
      if (!(error instanceof CorruptFileError)) throw error;
    }
    // The freelist matches this state only while no commit is running.
    const freelist = this.#stage === "idle" ? this.#completeFreelist : undefined;
    return checkFile(this.#pager, this.meta, freelist);
  }

  /** Plans which leaves of the current state to rewrite so that the file can shrink. */
  *planMoves(options: MoveOptions, work: Work): Generator<void, MovePlan> {
    const reader = this.beginRead();
    try {
      return yield* planMoves(this.#pager, reader, options, work);
    } finally {
      reader.close();
    }
  }

  /** See `planSlide`. Its steps must run between commits. */
  planSlide(
    range: { from: number; span: number },
    work: Work,
  ): Generator<void, SlidePlan | undefined> {
    const source = { pager: this.#pager, freelist: this.#freelist, view: () => this.#view };
    return planSlide(source, range, work);
  }

  /**
   * Truncates up to `bytesMax` of the file's unused tail, and returns true if more remains. Pages
   * visible to either meta page or to a reader are kept.
   */
  truncateUnused(bytesMax = Number.POSITIVE_INFINITY): boolean {
    if (this.#stage !== "idle") return true;
    return this.#pager.shrink(this.#unusedFrom(), bytesMax);
  }

  /**
   * Like `truncateUnused`, but off this thread, because the file system's journal may block. No commit
   * can start until `done`, which is not called after a close. Returns false if there is nothing to
   * truncate.
   */
  truncateUnusedInBackground(bytesMax: number, done: Synced): boolean {
    assert(this.#stage === "idle", "no commit runs while the file is truncated");
    const isTruncating = this.#pager.shrinkInBackground(this.#unusedFrom(), bytesMax, (error) => {
      if (this.#stage !== "truncating") return;
      this.#stage = "idle";
      done(error);
    });
    if (isTruncating) this.#stage = "truncating";
    return isTruncating;
  }

  /** The start of the unused tail: the first page beyond both meta pages and all readers. */
  #unusedFrom(): number {
    return Math.max(this.meta.highWater, this.#previousHighWater, this.#readers.highWater);
  }

  /** See `eraseFreePages`. */
  eraseFreePages(from: number, pages: number): number | undefined {
    assert(this.#stage === "idle", "no commit runs while free pages are erased");
    return eraseFreePages(this.#file, this.meta, this.#freelist, { from, pages });
  }

  /** The free space that nodes of this size can use. */
  freeBytesFor(nodeBytes: number): number {
    return nodeBytes * this.#freelist.countFitting(Math.ceil(nodeBytes / this.meta.pageBytes));
  }

  /** See `Freelist.freeAfter`. */
  freePageAfter(skipped: number): number {
    return this.#freelist.freeAfter(skipped);
  }

  /** Stops writing checksums, because another database has replaced this file and now owns the sidecar. */
  detachSums(): void {
    this.#sums?.detach();
  }

  /** Closing twice is harmless. A running commit is abandoned: the file keeps the old state. */
  close(): void {
    this.#stage = "broken";
    this.#running = undefined;
    this.#lock?.release();
    this.#file.close();
    this.#sums?.close();
  }

  #newCommit(batch: Batch, options: CommitOptions): Commit {
    const base = {
      pager: this.#pager,
      freelist: this.#freelist,
      view: this.#view,
      readers: [...this.#readers.txids, ...(this.#unlisted ? [this.#unlisted.txid] : [])],
      sums: this.#sums,
      usedPages: this.#usedPages,
    };
    return new Commit(base, batch, options);
  }

  #commitOf(running: Running): Commit {
    running.commit ??= this.#newCommit(running.batch, running.options);
    return running.commit;
  }

  /** Runs a step. A disk error or corruption aborts the commit and keeps the old state. */
  #tryStep(step: () => boolean): boolean {
    try {
      return step();
    } catch (error) {
      if (!(error instanceof DiskError || error instanceof CorruptFileError)) throw error;
      const running = this.#running!;
      running.commit?.abandon();
      this.#running = undefined;
      this.#stage = "idle";
      running.done(error);
      return false;
    }
  }

  #appendSums({ commit }: Running): boolean {
    commit!.appendSums();
    return true;
  }

  #onPagesSynced(error: Error | undefined): void {
    if (this.#stage !== "syncing pages") return;
    let failure = error;
    try {
      if (failure === undefined) this.#running!.commit!.writeMeta();
    } catch (refused) {
      failure = refused as Error;
    }
    if (failure !== undefined) return this.#break(failure);
    this.#stage = "syncing meta";
    this.#sync.meta((synced) => this.#onMetaSynced(synced));
  }

  #onMetaSynced(error: Error | undefined): void {
    if (this.#stage !== "syncing meta") return;
    if (error !== undefined) return this.#break(error);
    const { commit, done } = this.#running!;
    this.#running = undefined;
    this.#stage = "idle";
    this.#adopt(commit!);
    done(undefined);
  }

  #break(error: Error): void {
    const { done } = this.#running!;
    this.#running = undefined;
    this.#stage = "broken";
    done(error);
  }

  /** Makes a durable commit visible to readers. */
  #adopt(commit: Commit): void {
    this.#addedPages += commit.addedPages;
    this.#isStamped = this.#sums !== undefined;
    this.#previousHighWater = this.meta.highWater;
    this.#view = new DatabaseView(this.#pager, commit.meta);
  }
}
