// The member's interface to its database.
import type { Backend, IndexCheckpoint } from "../../core/mvcc/index.ts";
import type { Defragmented, FileImage, LeafSpace } from "../../io/backend/index.ts";

export type BackendDone = (error: Error | undefined) => void;

/** A copy of the database as of one commit. Closing it releases the pages that it holds. */
export type BackendCopy = FileImage;

/** An incremental hash, which the host provides. */
export interface Digest {
  update(bytes: Uint8Array): unknown;
  digest(): Uint8Array;
}

/** The commits, copies and defragmentation of the database file. */
export interface DurableBackend {
  /** True if so many changes are waiting for a commit that the member must stop accepting writes. */
  readonly isBacklogged: boolean;
  /** Whether the backlog is close to that limit. */
  readonly isNearBacklog: boolean;
  /**
   * The number of open copies and prefetches. Each keeps a version of the database from being
   * freed.
   */
  readonly openReaders: number;
  /** The number of open copies, without the prefetches. */
  readonly openSnapshots: number;
  readonly leaves: LeafSpace;
  readonly isDefragmenting: boolean;
  /**
   * The size that counts against the quota: the file's size, or the size in use during a
   * defragmentation.
   */
  readonly chargedBytes: number;
  /** The bytes in use. Undefined until the free pages are known, and while a snapshot is being read. */
  readonly measuredInUseBytes: number | undefined;
  /** True if the commit in progress is long and nothing is waiting for it, so it can be slowed down. */
  readonly mayPause: boolean;
  /** See `FileBackend.fullError`. */
  readonly fullError?: Error | undefined;
  /** See `FileBackend.authorsStamp`. */
  authorsStamp?: Uint8Array | undefined;
  /**
   * Starts or advances a commit. Call it once per turn. Returns true if it should be called again
   * soon.
   */
  maybeCommit(nowMs: number): boolean;
  commit(done: BackendDone): void;
  /** See `FileBackend.commitThrottling`. */
  commitThrottling(done: BackendDone): void;
  snapshot(done: (copy: BackendCopy | Error) => void): void;
  /** Frees cached pages that were not used since the last call. */
  trimCaches(): void;
  defragment(done: Defragmented): void;
  /** Commits, then closes. */
  stop(done: BackendDone): void;
  close(): void;
}

/** Writes a checkpoint's blocks in order. The previous checkpoint stays until `finish` returns true. */
export interface CheckpointWriter {
  append(block: Uint8Array): void;
  finish(revision: number, compacted: number): boolean;
  abandon(): void;
}

/** Where a checkpoint of the index is kept. */
export interface CheckpointFile {
  /** Returns undefined unless an intact checkpoint of this database exists. */
  load(): IndexCheckpoint | undefined;
  begin(): CheckpointWriter | undefined;
}

export interface BackendHost {
  readonly backend: Backend;
  /** Path of the database file, if there is one. */
  readonly path?: string;
  /** The allocated size, which Status reports as `dbSize`. */
  sizeBytes(): number;
  inUseBytes(): number;
  /** Whether the database's disk is full or nearly full. `ageMsMax` limits the result's age. */
  isDiskFull?(ageMsMax?: number): boolean;
  readonly durable: DurableBackend;
  readonly checkpoints?: CheckpointFile | undefined;
}

/** A received database that is opened for reading and not yet installed. */
export interface ReceivedReader {
  readonly backend: Backend;
  close(): void;
}

/** The file member/snap/db. Unlike a `BackendHost`, this stays valid when a snapshot replaces the file. */
export interface DatabaseFile {
  /** The database that is there now. */
  readonly host: BackendHost;
  /** Sets the hook that runs before each commit of this database and its successors. */
  setBeforeCommit(hook: () => void): void;
  /** Opens the database received for the snapshot at `index`. It must be closed before `install`. */
  openReceived(index: number): ReceivedReader;
  /** Puts the database received for the snapshot at `index` in place. The caller closes the old one. */
  install(index: number): BackendHost;
}
