// The changes of one run: collected into batches, and uploaded in order.
import { BatchWriter, type Facts } from "../archive/batch.ts";
import type { Change } from "../archive/change.ts";
import { changesName, type Run } from "../archive/names.ts";
import type { Context } from "./context.ts";
import type { Beginning } from "./lineage.ts";
import { Merger } from "./merger.ts";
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
  readonly #merger: Merger;

  constructor(context: Context, { run, position, authVersion }: Beginning) {
    this.#context = context;
    this.#merger = new Merger(context);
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

  async #upload(): Promise<void> {
    const { host, archive, status } = this.#context;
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
    const bytes = await archive.write(changesName(changes), pieces);
    status.uploadedBytes += bytes;
    this.storedRevision = revision;
    this.storedBytes += bytes;
    this.#merger.add({ changes, pieces, bytes });
  }
}
