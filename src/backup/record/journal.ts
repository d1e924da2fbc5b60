// The changes of one run: collected into batches, and uploaded in order.
import { BatchWriter, type Facts } from "../archive/batch.ts";
import type { Change } from "../archive/change.ts";
import { type Changes, changesName, type Run } from "../archive/names.ts";
import type { Context } from "./context.ts";
import type { Beginning } from "./lineage.ts";
import type { Position } from "./source.ts";

/** An idle cluster gets an empty batch this often, so that the store shows that the backup is alive. */
export const heartbeatMs = 60_000;

export class Journal {
  readonly run: Run;
  /** The cluster's last known position. */
  position: Position;
  /** Sequence number of the open batch. */
  sequence: number;
  /** The last revision that was added. */
  revision: number;
  authVersion: number;
  /** The last revision that is in the store. */
  storedRevision: number;
  storedBytes = 0;
  readonly #context: Context;
  readonly #writer = new BatchWriter();
  #facts: Facts | undefined;
  #closedAtMs = -Infinity;
  #uploading = Promise.resolve();
  #merging: Promise<void> | undefined;
  /** The uploaded batches that the next merged object replaces. */
  #small: { changes: Changes; pieces: Uint8Array[]; bytes: number }[] = [];

  constructor(context: Context, { run, position, authVersion }: Beginning) {
    this.#context = context;
    this.run = run;
    this.position = position;
    this.sequence = run.sequence;
    this.revision = run.revision;
    this.storedRevision = run.revision;
    this.authVersion = authVersion;
  }

  get isFull(): boolean {
    return this.#writer.bytes >= this.#context.sizes.batchBytesMax;
  }

  /** Returns the facts of the open batch for a change, and makes that batch worth an upload. */
  note(): Facts {
    return (this.#facts ??= { leases: {} });
  }

  /** Adds whole revisions. Every revision has an event, so a gap means that the watch lost one. */
  add(changes: readonly Change[]): void {
    const timeMs = this.#context.host.clock.wallMs();
    for (const { event, revision } of changes) {
      if (revision !== this.revision && revision !== this.revision + 1) {
        throw new Error(`the watch went from revision ${this.revision} to ${revision}`);
      }
      this.revision = revision;
      this.#writer.add(event, timeMs);
    }
  }

  /** Resolves when all that was added is stored. After a failure, nothing more is uploaded. */
  flush(): Promise<void> {
    return (this.#uploading = this.#uploading.then(() => this.#upload()));
  }

  async close(): Promise<void> {
    await this.flush();
    await this.#merging;
  }

  async #upload(): Promise<void> {
    const { host, sizes } = this.#context;
    const isEmpty = this.#writer.bytes === 0 && this.#facts === undefined;
    if (isEmpty && host.clock.nowMs() - this.#closedAtMs < heartbeatMs) return;
    const { run, revision, authVersion } = this;
    const [sequence, timeMs] = [this.sequence++, host.clock.wallMs()];
    const pieces = this.#writer.close({
      ...this.position,
      ...this.note(),
      sequence,
      revision,
      timeMs,
      authVersion,
    });
    this.#facts = undefined;
    this.#closedAtMs = host.clock.nowMs();
    const changes = { run, first: sequence, last: sequence, revision, timeMs };
    const bytes = await this.#write(changes, pieces);
    this.storedRevision = revision;
    this.storedBytes += bytes;
    const isLarge = bytes > sizes.batchBytesMax / 8;
    if (!isLarge) this.#small.push({ changes, pieces, bytes });
    const smallBytes = this.#small.reduce((sum, batch) => sum + batch.bytes, 0);
    if (
      isLarge ||
      smallBytes >= sizes.batchBytesMax ||
      this.#small.length >= sizes.mergedBatchesMax
    )
      this.#startMerge();
  }

  /** Merging only keeps listings and restores short. It is skipped rather than allowed to delay an upload. */
  #startMerge(): void {
    const small = this.#small.splice(0);
    if (small.length < 2 || this.#merging !== undefined) return;
    const merge = async (): Promise<void> => {
      const merged = { ...small.at(-1)!.changes, first: small[0]!.changes.first };
      await this.#write(
        merged,
        small.flatMap(({ pieces }) => pieces),
      );
      for (const { changes } of small) await this.#context.archive.remove(changesName(changes));
    };
    const release = (): void => void (this.#merging = undefined);
    this.#merging = merge().then(release, release);
  }

  async #write(changes: Changes, pieces: readonly Uint8Array[]): Promise<number> {
    const bytes = await this.#context.archive.write(changesName(changes), pieces);
    this.#context.status.uploadedBytes += bytes;
    return bytes;
  }
}
