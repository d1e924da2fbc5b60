// Saves checkpoints of the key index next to the database, so that the next startup need not read
// every record. A checkpoint is written at shutdown, when the member is idle, and often enough
// under load to keep the startup after a crash short.
import { Budget, type Job, runToEnd } from "../../../base/index.ts";
import { checkpointing, finishedCompaction, type Store } from "../../../core/mvcc/index.ts";
import {
  type Cancel,
  type Clock,
  drive,
  type Log,
  type Thresholds,
} from "../../../io/host/index.ts";
import type { BackendHost } from "../backend-host.ts";

const MiB = 1024 * 1024;
/** Below both of these sizes, the index is rebuilt quickly enough without a checkpoint. */
const keysMin = 20_000;
const databaseBytesMin = 256 * MiB;
/** Above this size, a startup without a valid checkpoint would take many seconds. */
const largeBytesMin = 1024 * MiB;
/** A checkpoint is due after this many bytes were put, or this multiple of its own size if that is more. */
const putBytesMax = 256 * MiB;
const putBytesPerIndexByte = 8;
/**
 * A checkpoint is not rewritten until it is this many revisions, or this many bytes of puts,
 * behind.
 */
const revisionsBehindMax = 1000;
const bytesBehindMax = 32 * MiB;
/** Interval between checkpoints under continuous writes. */
const busyIntervalMs = 300_000;
/** The keys written in one step, which takes a few tenths of a millisecond. */
const keysPerStep = 500;
/**
 * A very large index uses longer steps to stay within this number, because compaction waits for the
 * checkpoint.
 */
const stepsMax = 1000;
/** Keys per step during a stop, when no requests wait. */
const keysPerStepAtStop = 10_000;

interface Deps {
  readonly store: Store;
  readonly backend: BackendHost;
  readonly clock: Clock;
  readonly log: Log;
  readonly thresholds?: Thresholds | undefined;
}

/**
 * Decides when to write a checkpoint. Here the word means a saved copy of the key index, and has
 * nothing to do with lease checkpoints.
 */
export class Checkpoints {
  readonly #deps: Deps;
  readonly #largeBytesMin: number;
  readonly #keysMin: number;
  readonly #revisionsBehindMax: number;
  readonly #keysPerStep: number;
  /** The revision of the checkpoint that is being written. */
  #writing: number | undefined;
  #cancel: Cancel = () => {};
  #lastPutBytes: number;
  #lastRevision: number;
  /** Undefined if there is no checkpoint. */
  #lastCompacted: number | undefined;
  #lastMs: number;
  #seenRevision = 0;

  /** `previous` belongs to the database that this one has replaced. Its interval continues. */
  constructor(deps: Deps, previous?: Checkpoints) {
    const { thresholds } = deps;
    this.#deps = deps;
    this.#largeBytesMin = thresholds?.checkpointLargeBytesMin ?? largeBytesMin;
    this.#keysMin = thresholds?.checkpointKeysMin ?? keysMin;
    this.#revisionsBehindMax = thresholds?.checkpointRevisionsBehindMax ?? revisionsBehindMax;
    this.#keysPerStep = thresholds?.checkpointStepKeys ?? keysPerStep;
    this.#lastRevision = deps.store.checkpointRevision;
    this.#lastCompacted = deps.store.checkpointCompacted;
    this.#lastPutBytes = deps.store.counts.putBytes;
    this.#lastMs = previous === undefined ? deps.clock.nowMs() : previous.#lastMs;
    if (this.#lastRevision === 0) return;
    thresholds?.crossed("a checkpoint is loaded");
    deps.log.debug("loaded the index from a checkpoint", { revision: this.#lastRevision });
  }

  /** Writes a last checkpoint synchronously, if the existing one is outdated. */
  stop(): void {
    this.#cancel();
    if (this.#isWanted()) runToEnd(this.#saving(keysPerStepAtStop));
  }

  /**
   * If a compaction would invalidate the checkpoint of a large database, starts a new one, for
   * which the compaction then waits. Must be called before the compaction's first step.
   */
  compactionAccepted(): void {
    const { store } = this.#deps;
    if (!this.#isOvertaken() || (this.#writing ?? 0) >= store.compactedRevision) return;
    this.#cancel();
    if (store.pendingCompactions !== 1) return;
    this.#deps.thresholds?.crossed("a compaction waits for a checkpoint");
    this.#start();
  }

  /** Abandons the checkpoint that is being written. */
  cancel(): void {
    this.#cancel();
  }

  /**
   * Returns true if the database is large and has no usable checkpoint, so that a startup after a
   * crash would have to read all of it.
   */
  #isOvertaken(): boolean {
    const { store, backend } = this.#deps;
    const isLarge = backend.sizeBytes() >= this.#largeBytesMin;
    if (backend.checkpoints === undefined || !isLarge) return false;
    return this.#lastRevision === 0 || store.compactedRevision > this.#lastRevision;
  }

  #isWanted(): boolean {
    const { store, backend } = this.#deps;
    // During a compaction, the index is partly updated.
    if (backend.checkpoints === undefined || store.pendingCompactions > 0) return false;
    if (this.#lastCompacted === undefined)
      return store.index.size >= this.#keysMin || backend.sizeBytes() >= databaseBytesMin;
    // Even if the database has shrunk, or each start would load the keys that were deleted.
    return (
      this.#lastRevision === 0 ||
      store.currentRevision - this.#lastRevision > this.#revisionsBehindMax ||
      store.counts.putBytes - this.#lastPutBytes > bytesBehindMax ||
      store.compactedRevision !== this.#lastCompacted
    );
  }

  /** Begins a checkpoint if one is due. Call it every few seconds. */
  consider(): void {
    const { store, clock } = this.#deps;
    const isQuiet = store.currentRevision === this.#seenRevision;
    this.#seenRevision = store.currentRevision;
    if (this.#writing !== undefined || !this.#isWanted()) return;
    const bytesMax = Math.max(putBytesMax, putBytesPerIndexByte * store.index.memoryBytes);
    const isBehind = store.counts.putBytes - this.#lastPutBytes > bytesMax || this.#isOvertaken();
    if (!isQuiet && !isBehind && clock.nowMs() - this.#lastMs < busyIntervalMs) return;
    this.#start();
  }

  #start(): void {
    const { store, clock } = this.#deps;
    const keys = Math.max(this.#keysPerStep, Math.ceil(store.index.size / stepsMax));
    this.#cancel = drive(clock, this.#saving(keys));
  }

  *#saving(stepKeys: number): Job {
    const { store, backend, clock, log } = this.#deps;
    const writer = backend.checkpoints!.begin();
    if (writer === undefined) return;
    const [revision, putBytes] = [store.currentRevision, store.counts.putBytes];
    const compacted = finishedCompaction(store.backend);
    let isWhole = false;
    this.#writing = revision;
    try {
      isWhole = yield* checkpointing(store, writer, new Budget(() => stepKeys));
    } finally {
      this.#writing = undefined;
      if (!isWhole) writer.abandon();
    }
    if (isWhole && writer.finish(revision, compacted)) {
      this.#deps.thresholds?.crossed("a checkpoint is saved");
      log.debug("saved a checkpoint of the index", { revision });
    }
    this.#lastRevision = revision;
    this.#lastPutBytes = putBytes;
    this.#lastCompacted = compacted;
    this.#lastMs = clock.nowMs();
  }
}
