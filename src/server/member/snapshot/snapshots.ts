// Takes snapshots. A snapshot records that the database contains everything up to an entry, so a
// restart can begin there, and older log files can be removed (etcdserver's
// snapshotIfNeededAndCompactRaftLog).
import { assert, type Id64, id64Hex } from "../../../base/index.ts";
import type { WalSnapshot } from "../../../core/proto/index.ts";
import {
  type ConfState,
  type MemoryStorage,
  type Snapshot,
  snapshotConfState,
  snapshotIndex,
  snapshotTerm,
} from "../../../core/raft/index.ts";
import {
  type Cancel,
  type Clock,
  type Failpoint,
  isOutOfSpace,
  type Log,
} from "../../../io/host/index.ts";
import { encodeV2Store, type Snapshotter, type StoredMembership } from "../../../io/snap/index.ts";
import type { PurgeLimits, Wal } from "../../../io/wal/index.ts";
import type { DurableBackend } from "../backend-host.ts";

export interface SnapshotDeps {
  readonly wal: Wal;
  readonly storage: MemoryStorage;
  readonly snapshotter: Snapshotter;
  /** Returns the current database, which an installed snapshot replaces. */
  readonly durable: () => DurableBackend;
  readonly clock: Clock;
  readonly log: Log;
  readonly failpoint?: Failpoint | undefined;
  /** The configuration at the last applied entry. */
  readonly confState: () => ConfState;
  readonly membership: () => StoredMembership;
  readonly fail: (error: Error) => void;
  readonly memberId: Id64;
  readonly snapshotCount: number;
  readonly maxWalFiles: number;
  readonly purgeLimits?: () => PurgeLimits;
  readonly maxSnapshotFiles: number;
}

/**
 * A snapshot is also taken after this many bytes of log, because a restart must read everything
 * since the last one.
 */
const logBytesMax = 128 * 1024 * 1024;
const purgeIntervalMs = 30_000;
const fullDiskRetryMs = 10_000;

export class Snapshots {
  readonly #deps: SnapshotDeps;
  #lastIndex: number;
  #lastLogBytes = 0;
  #isMaking = false;
  #isForced = false;
  /**
   * The index of the last snapshot from the leader. A snapshot of our own at or below it is
   * abandoned.
   */
  #receivedIndex = 0;
  #isStopped = false;
  #cancelPurge: Cancel = () => {};

  constructor(deps: SnapshotDeps, lastIndex: number) {
    this.#deps = deps;
    this.#lastIndex = lastIndex;
  }

  /**
   * Purges old files now and then periodically. Purging at once covers a member that restarts
   * often.
   */
  start(): void {
    this.purge();
    this.#cancelPurge = this.#deps.clock.after(purgeIntervalMs, () => this.start());
  }

  /** Abandons a snapshot in progress, as a power cut would. The log does not record it. */
  stop(): void {
    this.#isStopped = true;
    this.#cancelPurge();
  }

  purge(): void {
    const { wal, snapshotter, maxWalFiles, maxSnapshotFiles, log } = this.#deps;
    try {
      wal.purge(maxWalFiles, this.#deps.purgeLimits?.());
      snapshotter.purge(maxSnapshotFiles);
    } catch (error) {
      log.error("failed to purge files", { error });
    }
  }

  /** Takes a snapshot if enough has been applied since the last one. */
  applied(index: number): void {
    const { savedBytes } = this.#deps.wal;
    const isLong = savedBytes - this.#lastLogBytes > logBytesMax;
    const isDue = this.#isForced || isLong || index - this.#lastIndex > this.#deps.snapshotCount;
    if (this.#isMaking || !isDue || index === this.#lastIndex || this.#isStopped) return;
    this.#isMaking = true;
    this.#deps.log.info("triggering snapshot", {
      "local-member-id": id64Hex(this.#deps.memberId),
      "local-member-applied-index": index,
      "local-member-snapshot-index": this.#lastIndex,
      "local-member-snapshot-count": this.#deps.snapshotCount,
      "snapshot-forced": this.#isForced,
    });
    this.#isForced = false;
    this.#lastLogBytes = savedBytes;
    const confState = this.#deps.confState();
    const data = encodeV2Store(this.#deps.membership());
    // Read the term now, because the entry may have left the log when the commit ends.
    const term = this.#deps.storage.term(index);
    assert(term !== undefined, "snapshots are made of entries in the log");
    const snapshot: Snapshot = { data, metadata: { confState, index, term } };
    // The database must be durable up to this entry before the snapshot is recorded.
    this.#deps.durable().commit((error) => {
      // Installing a received snapshot closes the old database, so an error is expected then.
      if (this.#isStopped || index <= this.#receivedIndex) return;
      if (error === undefined) this.#save(snapshot, { index, term, confState });
      else this.#deps.fail(error);
    });
  }

  /** Forces a snapshot in the next turn, however little was applied since the last one. */
  force(): void {
    this.#isForced = true;
  }

  /**
   * Makes a received snapshot durable: first its file, then its record in the log. Its database is kept
   * until `installed`. Our own older snapshots are dropped from now on.
   */
  saveReceived(snapshot: Snapshot, done: (error: Error | undefined) => void): void {
    const { snapshotter, wal, failpoint } = this.#deps;
    const index = snapshotIndex(snapshot);
    failpoint?.("raftBeforeSaveSnap");
    this.#receivedIndex = index;
    snapshotter.pinDatabase(index);
    snapshotter.saveSnap(snapshot, (error) => {
      if (this.#isStopped) return;
      if (error !== undefined) return done(error);
      const record = {
        index,
        term: snapshotTerm(snapshot),
        confState: snapshotConfState(snapshot),
      };
      failpoint?.("raftBeforeWALSaveSnaphot");
      wal.saveSnapshot(record, (failed) => {
        if (failed !== undefined) this.#deps.fail(failed);
      });
      failpoint?.("raftAfterSaveSnap");
      failpoint?.("raftBeforeApplySnap");
      done(undefined);
      failpoint?.("raftAfterApplySnap");
    });
  }

  /** Called once a received snapshot has been installed. Releases the files that it makes obsolete. */
  installed(index: number): void {
    const { snapshotter, wal } = this.#deps;
    snapshotter.unpinDatabase(index);
    wal.releaseLockTo(index);
    this.#deps.failpoint?.("raftAfterWALRelease");
    snapshotter.releaseDatabases(index);
    this.#lastIndex = index;
    this.#isMaking = false;
  }

  /** Retries later. Until then, old log files are kept. */
  #makeLater(): void {
    this.#deps.clock.after(fullDiskRetryMs, () => {
      this.#isMaking = false;
    });
  }

  #save(snapshot: Snapshot, record: WalSnapshot): void {
    const { snapshotter, wal, log, failpoint, fail } = this.#deps;
    const { index } = record;
    snapshotter.saveSnap(snapshot, (error) => {
      if (this.#isStopped) return;
      if (isOutOfSpace(error)) return this.#makeLater();
      if (error !== undefined) return fail(error);
      if (index <= this.#receivedIndex) return;
      failpoint?.("raftBeforeWALSaveSnaphot");
      wal.saveSnapshot(record, (failed) => {
        if (this.#isStopped) return;
        if (failed !== undefined) return fail(failed);
        if (index <= this.#receivedIndex) return;
        log.info("saved snapshot to disk", { "snapshot-index": index });
        wal.releaseLockTo(index);
        snapshotter.releaseDatabases(index);
        this.#lastIndex = index;
        this.#isMaking = false;
      });
    });
  }
}
