// Makes sure that a run has a recent snapshot to be restored from, and applies the retention.
import type { Snapshot } from "../archive/names.ts";
import { expiredScheduled } from "../archive/retention.ts";
import type { Context, Policy } from "./context.ts";
import type { Journal } from "./journal.ts";
import { finishUpload, prepareUpload, resumeUpload } from "./snapshots.ts";

/** The store is listed this often, to notice objects that somebody removed. */
const reviewMs = 600_000;

export class SnapshotKeeper {
  readonly #context: Context;
  readonly #policy: Policy;
  readonly #journal: Journal;
  #base: Snapshot | undefined;
  #reviewAtMs = 0;
  /** The journal's stored bytes when the last snapshot was taken. */
  #baseBytes = 0;

  constructor(context: Context, policy: Policy, journal: Journal, base: Snapshot | undefined) {
    this.#context = context;
    this.#policy = policy;
    this.#journal = journal;
    this.#setBase(base);
  }

  /** The newest snapshot that leads to the journal's end. */
  get base(): Snapshot | undefined {
    return this.#base;
  }

  /** Does what is due. */
  async step(): Promise<void> {
    const context = this.#context;
    if (context.host.clock.nowMs() >= this.#reviewAtMs) {
      await resumeUpload(context);
      await this.#review();
    }
    if (!this.#isDue()) return;
    const journal = this.#journal;
    const { run, sequence, storedBytes } = journal;
    const upload = await prepareUpload(context, { run, sequence, periodOf: this.#policy.schedule });
    // Every restore of a new run begins at or after this snapshot, so its users need no second copy.
    if (this.#base === undefined) journal.authVersion ||= upload.mark.authVersion;
    journal.note();
    await finishUpload(context, upload);
    this.#baseBytes = storedBytes;
    await this.#review();
  }

  #isDue(): boolean {
    const { host, status, sizes } = this.#context;
    if (this.#base === undefined || host.clock.wallMs() >= status.snapshotDueMs) return true;
    const bytesMax = Math.max(sizes.replayBytesMax, this.#base.parts * sizes.partBytes);
    return this.#journal.storedBytes - this.#baseBytes > bytesMax;
  }

  async #review(): Promise<void> {
    const { archive, host, log } = this.#context;
    const { run } = this.#journal;
    await this.#journal.flush();
    const { storedRevision } = this.#journal;
    const timeline = await archive.timeline(run.timeline);
    const span = timeline
      ?.spans()
      .findLast((each) => each.run.id === run.id && each.end.revision >= storedRevision);
    this.#setBase(span?.snapshot);
    this.#reviewAtMs = host.clock.nowMs() + reviewMs;
    if (timeline === undefined || span === undefined) return;
    const expired = expiredScheduled(timeline, {
      count: this.#policy.retention,
      nowMs: host.clock.wallMs(),
    });
    await archive.removeAll(expired);
    if (expired.length > 0) log.info("backup removed expired objects", { count: expired.length });
  }

  #setBase(base: Snapshot | undefined): void {
    this.#base = base;
    if (base === undefined) return;
    this.#context.status.snapshotMs = base.timeMs;
    this.#context.status.snapshotDueMs = this.#policy.schedule(base.timeMs);
  }
}
