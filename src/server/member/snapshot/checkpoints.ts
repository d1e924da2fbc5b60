// Keeps a checkpoint of the index beside the database, so that the next start need not read every record.
// One is written at a stop, when the member is idle, and often enough to keep a start after a kill short.
import { CheckpointJob } from "../../../core/mvcc/index.ts";
import type { CheckpointWriter } from "../backend-host.ts";
import type { MemberState } from "../member-state.ts";

const MiB = 1024 * 1024;
/** A smaller index is read from its records at once, unless they are large. */
const keysMin = 20_000;
const databaseBytesMin = 256 * MiB;
/** A start without a checkpoint would read a larger database for many seconds. */
const largeBytesMin = 1024 * MiB;
/** A checkpoint is due after this many bytes were put, or this multiple of its own size if that is more. */
const putBytesMax = 256 * MiB;
const putBytesPerIndexByte = 8;
/** A checkpoint that is fewer revisions behind is not rewritten. */
const revisionsBehindMax = 1000;
const bytesBehindMax = 32 * MiB;
/** Interval between checkpoints under continuous writes. */
const busyIntervalMs = 300_000;
/** Keys written between two rounds of the event loop: some tenths of a millisecond. */
const keysPerStep = 500;
/** A very large index takes longer steps, because compaction waits for the last. */
const stepsMax = 1000;
/** Keys per step during a stop, when no requests wait. */
const keysPerStepAtStop = 10_000;

type Deps = Pick<MemberState, "store" | "backend" | "clock" | "log">;

interface Running {
  readonly job: CheckpointJob;
  readonly writer: CheckpointWriter;
  readonly putBytes: number;
}

export class Checkpoints {
  readonly #deps: Deps;
  #running: Running | undefined;
  /** The store that the fields below describe. A received snapshot replaces it. */
  #store: Deps["store"];
  #lastPutBytes = 0;
  #lastRevision: number;
  #lastCompacted: number;
  #lastMs: number;
  #seenRevision = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#store = deps.store;
    this.#lastRevision = deps.store.checkpointRevision;
    this.#lastCompacted = deps.store.compactedRevision;
    this.#lastMs = deps.clock.nowMs();
    if (this.#lastRevision === 0) return;
    deps.log.debug("the index begins at a checkpoint", { revision: this.#lastRevision });
  }

  /** Writes a last checkpoint synchronously, if the existing one is outdated. */
  stop(): void {
    this.#abandon();
    if (!this.#isWanted()) return;
    const running = this.#begin(CheckpointJob.begin(this.#deps.store));
    if (running === undefined) return;
    while (!this.#step(running, keysPerStepAtStop));
  }

  /** Makes a compaction that would outdate the checkpoint wait for a new one. Call it before any step. */
  compactionAccepted(): void {
    const { store } = this.#deps;
    if (!this.#isOvertaken() || (this.#running?.job.revision ?? 0) >= store.compactedRevision)
      return;
    this.#abandon();
    this.#run(CheckpointJob.beforeCompaction(store));
  }

  #followStore(): void {
    if (this.#store === this.#deps.store) return;
    this.#store = this.#deps.store;
    this.#lastRevision = 0;
    this.#lastPutBytes = 0;
  }

  /** Whether a start after a kill would have to read all of a large database. */
  #isOvertaken(): boolean {
    const { store, backend } = this.#deps;
    this.#followStore();
    if (backend.checkpoints === undefined || backend.sizeBytes() < largeBytesMin) return false;
    return this.#lastRevision === 0 || store.compactedRevision > this.#lastRevision;
  }

  #isWanted(): boolean {
    const { store, backend } = this.#deps;
    this.#followStore();
    if (backend.checkpoints === undefined) return false;
    if (store.index.size < keysMin && backend.sizeBytes() < databaseBytesMin) return false;
    return (
      this.#lastRevision === 0 ||
      store.currentRevision - this.#lastRevision > revisionsBehindMax ||
      store.counts.putBytes - this.#lastPutBytes > bytesBehindMax ||
      store.compactedRevision !== this.#lastCompacted
    );
  }

  /** Begins a checkpoint if one is due. Call it every few seconds. */
  consider(): void {
    const { store, clock } = this.#deps;
    const isQuiet = store.currentRevision === this.#seenRevision;
    this.#seenRevision = store.currentRevision;
    if (this.#running !== undefined || !this.#isWanted()) return;
    const bytesMax = Math.max(putBytesMax, putBytesPerIndexByte * store.index.memoryBytes);
    const isBehind = store.counts.putBytes - this.#lastPutBytes > bytesMax || this.#isOvertaken();
    if (!isQuiet && !isBehind && clock.nowMs() - this.#lastMs < busyIntervalMs) return;
    this.#run(CheckpointJob.begin(store));
  }

  #run(job: CheckpointJob | undefined): void {
    const { store, clock } = this.#deps;
    const keys = Math.max(keysPerStep, Math.ceil(store.index.size / stepsMax));
    const running = this.#begin(job);
    if (running === undefined) return;
    this.#running = running;
    const step = (): void => {
      if (this.#running !== running) return;
      if (store !== this.#deps.store) return this.#abandon();
      if (!this.#step(running, keys)) return clock.later(step);
      this.#running = undefined;
    };
    clock.later(step);
  }

  #begin(job: CheckpointJob | undefined): Running | undefined {
    const { store, backend } = this.#deps;
    if (job === undefined) return undefined;
    const writer = backend.checkpoints!.begin();
    if (writer !== undefined) return { job, writer, putBytes: store.counts.putBytes };
    job.cancel();
    return undefined;
  }

  /** True when it is over. */
  #step({ job, writer, putBytes }: Running, keys: number): boolean {
    const state = job.step(keys);
    for (const block of job.takeBlocks()) writer.append(block);
    if (state === "again") return false;
    if (state === "failed") writer.abandon();
    else if (writer.finish(job.revision, job.compacted)) {
      this.#deps.log.debug("saved a checkpoint of the index", { revision: job.revision });
    }
    this.#lastRevision = job.revision;
    this.#lastPutBytes = putBytes;
    this.#lastCompacted = job.compacted;
    this.#lastMs = this.#deps.clock.nowMs();
    return true;
  }

  #abandon(): void {
    const running = this.#running;
    if (running === undefined) return;
    this.#running = undefined;
    running.job.cancel();
    running.writer.abandon();
  }
}
