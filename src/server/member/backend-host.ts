// The member's interface to its database.
import type { Backend, IndexCheckpoint } from "../../core/mvcc/index.ts";
import type { Defragmented, FileImage, LeafSpace } from "../../io/backend/index.ts";

export type BackendDone = (error: Error | undefined) => void;

/** A copy of the database as it was at one commit; closing it releases the pages it holds. */
export type BackendCopy = FileImage;

/** A running hash over bytes, from the host. */
export interface Digest {
  update(bytes: Uint8Array): unknown;
  digest(): Uint8Array;
}

/** The commits, copies and defragmentation of the database file. */
export interface DurableBackend {
  /** Whether so many changes wait for a commit that the member must accept no more writes. */
  readonly isBacklogged: boolean;
  /** Whether the backlog is close to that limit. */
  readonly isNearBacklog: boolean;
  /** The open copies and prefetches. Each keeps a version of the database from being freed. */
  readonly openReaders: number;
  /** The open copies alone. */
  readonly openSnapshots: number;
  readonly leaves: LeafSpace;
  readonly isDefragmenting: boolean;
  /** What the quota counts: the file's size, or the size in use during a defragmentation. */
  readonly chargedBytes: number;
  /** The bytes in use. Undefined until the free pages are known, and while a snapshot is being read. */
  readonly measuredInUseBytes: number | undefined;
  /** Whether the running commit is long, and nothing waits for it. */
  readonly mayPause: boolean;
  /** Call this once in each turn. Returns true if it has more work and should be called again at once. */
  maybeCommit(nowMs: number): boolean;
  commit(done: BackendDone): void;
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
  /** Bytes allocated, as Status shows them. */
  sizeBytes(): number;
  inUseBytes(): number;
  /** Whether the database's disk is full or nearly full. */
  isDiskFull?(): boolean;
  readonly durable: DurableBackend;
  readonly checkpoints?: CheckpointFile | undefined;
}
