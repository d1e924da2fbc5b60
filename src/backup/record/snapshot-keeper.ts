// Makes sure that a run has a recent "base": a snapshot from which an unbroken sequence of batches
// leads to the run's last one.
//
// It also "reviews" the timeline regularly, which means listing it again. That detects objects that
// have disappeared from the backup storage, and a second cluster that writes to the same timeline.
import { findFork } from "../archive/forks.ts";
import type { Manifest } from "../archive/manifest.ts";
import { DamagedObjectError } from "../archive/envelope.ts";
import {
  byPoint,
  changesName,
  isFromFuture,
  type Snapshot,
  snapshotName,
} from "../archive/names.ts";
import { nextSequence, type Timeline } from "../archive/timeline.ts";
import type { Context, Policy } from "./context.ts";
import type { Journal } from "./journal.ts";
import { type Beginning, writeManifest } from "./beginning.ts";
import { Neighbours } from "./neighbours.ts";
import { LossCounter } from "./loss-counter.ts";
import { finishUpload, hasUnfinishedUpload, prepareUpload, resumeUpload } from "./snapshots.ts";
import { reportGap } from "./status.ts";
import { pauseMsPerObject } from "./pruner.ts";

/** How often the timeline is listed. A large timeline is listed less often. */
const reviewMs = 60_000;
/**
 * After the wall clock jumps by more than a minute, snapshots and pruning pause for this long, in
 * case it jumps back.
 */
const clockJumpPauseMs = 10_000;
const comparedRuns = 8;
const besideMax = 16;
const agreedPairsMax = 10_000;

/** Another cluster writes to the timeline. The session ends, and the next one begins a new timeline. */
export class ForkError extends Error {
  constructor(timeline: string) {
    super(
      `another cluster with the same ID is writing to timeline ${timeline}, or this cluster has lost those writes. ` +
        "Check whether its machines were reverted to a snapshot, and whether clients have written to a copy",
    );
  }
}

export interface SnapshotHooks {
  /** Resolves when every change made so far has been uploaded. */
  storeChanges(): Promise<void>;
  /** Called when a snapshot has been copied from the cluster. */
  onSnapshot(): void;
}

export class SnapshotKeeper {
  /** When the base snapshot was last seen in the backup storage, on the monotonic clock. */
  baseSeenAtMs = -Infinity;
  readonly losses: LossCounter;
  readonly #hooks: SnapshotHooks;
  readonly #context: Context;
  readonly #policy: Policy;
  readonly #journal: Journal;
  readonly #neighbours: Neighbours;
  #manifest: Manifest;
  /** The snapshots that lead to the journal's end; the newest comes last. */
  #bases: Snapshot[];
  /** Pairs of runs, and objects, that showed no fork and need not be read again. */
  readonly #agreedPairs = new Set<string>();
  #reviewAtMs = 0;
  /** The timeline as it was at the last review. */
  #reviewed: Timeline | undefined;
  /** A new snapshot does not trigger a review before this time. */
  #pausedUntilMs = 0;
  #lookAtMs = 0;
  /** The journal's stored bytes when the last snapshot was taken. */
  #baseBytes = 0;

  /** The wall clock minus the monotonic clock. A change in this offset is a jump of the wall clock. */
  #clockOffsetMs: number;
  #leaptAtMs = -Infinity;

  constructor(
    context: Context,
    policy: Policy,
    { journal, beginning }: { journal: Journal; beginning: Beginning },
    hooks: SnapshotHooks,
  ) {
    const { base, manifest } = beginning;
    this.#hooks = hooks;
    this.losses = new LossCounter(context, beginning);
    this.#clockOffsetMs = context.host.clock.wallMs() - context.host.clock.nowMs();
    this.#context = context;
    this.#policy = policy;
    this.#journal = journal;
    this.#manifest = manifest;
    this.#neighbours = new Neighbours(context, { ...journal.run, ...manifest.mark });
    this.#bases = base === undefined ? [] : [base];
  }

  /** The newest snapshot that leads to the journal's end. */
  get base(): Snapshot | undefined {
    return this.#bases.at(-1);
  }

  /** The timeline to apply the retention to. Undefined while nothing should be removed. */
  get prunable(): Timeline | undefined {
    return this.base === undefined || this.#hasClockLeapt() ? undefined : this.#reviewed;
  }

  /**
   * Reviews the backup storage and takes a snapshot, if either is due.
   *  @throws ForkError
   */
  async step(): Promise<void> {
    const context = this.#context;
    if (this.#hasClockLeapt() && this.base !== undefined) return;
    if (context.host.clock.nowMs() >= this.#reviewAtMs) {
      // A run appears in a listing only once it has a batch, so store one first.
      const { storedSequence, run } = this.#journal;
      if (storedSequence === run.sequence || hasUnfinishedUpload(context))
        await this.#hooks.storeChanges();
      await resumeUpload(context);
      await this.#review();
    }
    const journal = this.#journal;
    if (this.base !== undefined) journal.awaitsFirstSnapshot = false;
    if (!this.#isDue()) return;
    const { run, sequence, storedBytes } = journal;
    const upload = await prepareUpload(context, { run, sequence, periodOf: this.#policy.schedule });
    journal.addAuth(upload.auth, upload.snapshot);
    journal.awaitsFirstSnapshot = false;
    journal.touch();
    this.#hooks.onSnapshot();
    // Upload the changes before the snapshot first, or the timeline would show a hole meanwhile.
    await this.#hooks.storeChanges();
    await finishUpload(context, upload);
    this.#baseBytes = storedBytes;
    this.#bases.push(upload.snapshot);
    this.#isDue();
    if (context.host.clock.nowMs() >= this.#pausedUntilMs) await this.#review();
  }

  /**
   * Checks that the base snapshot still exists by reading its mark, which is small. This detects
   * storage that was emptied or unmounted.
   */
  async checkBase(): Promise<void> {
    const { archive, host } = this.#context;
    const { base } = this;
    if (base === undefined) return;
    const askedAtMs = host.clock.nowMs();
    const mark = await archive.find(snapshotName(base)).catch((error: unknown) => {
      if (!(error instanceof DamagedObjectError)) throw error;
      this.#context.checks.reportDamage(this.#context.log, base, error);
    });
    if (base !== this.base) return;
    this.baseSeenAtMs = mark === undefined ? -Infinity : askedAtMs;
    if (mark === undefined) this.#reviewAtMs = 0;
  }

  /** Looks for other clusters in the same folder. The next review records them in the manifest. */
  async lookForNeighbours(): Promise<void> {
    if (this.base === undefined || this.#context.host.clock.nowMs() < this.#lookAtMs) return;
    this.#lookAtMs = this.#context.host.clock.nowMs() + reviewMs;
    await this.#neighbours.refresh();
  }

  #hasClockLeapt(): boolean {
    const { clock } = this.#context.host;
    const offsetMs = clock.wallMs() - clock.nowMs();
    if (Math.abs(offsetMs - this.#clockOffsetMs) > 60_000) this.#leaptAtMs = clock.nowMs();
    this.#clockOffsetMs = offsetMs;
    return clock.nowMs() - this.#leaptAtMs < clockJumpPauseMs;
  }

  /** Whether a snapshot is due. It also updates the snapshot times in the status. */
  #isDue(): boolean {
    const { checks, host, status, sizes } = this.#context;
    const nowMs = host.clock.wallMs();
    // Ignore snapshots that a wrong clock dated in the future, or they would postpone the next one.
    const last = this.#bases.findLast((base) => !isFromFuture(base, nowMs));
    if (last === undefined || checks.needsReplacement) {
      status.snapshotDueMs = Math.min(status.snapshotDueMs || nowMs, nowMs);
      return true;
    }
    status.snapshotMs = last.timeMs;
    status.snapshotDueMs = this.#policy.schedule(last.timeMs);
    const bytesMax = Math.max(sizes.replayBytesMax, last.parts * sizes.partBytes);
    return nowMs >= status.snapshotDueMs || this.#journal.storedBytes - this.#baseBytes > bytesMax;
  }

  async #review(): Promise<void> {
    const { archive, host } = this.#context;
    const journal = this.#journal;
    const listedBefore = archive.listed;
    let found = await this.#list();
    // A listing is not atomic and may overlap with another writer's removals, so confirm a loss.
    if (this.#lossIn(found) !== undefined) found = await this.#list();
    const { timeline, bases, holes } = found;
    if (timeline !== undefined) await this.#refuseFork(timeline);
    const loss = this.#lossIn(found);
    if (loss !== undefined) reportGap(this.#context, loss, { timeline: journal.run.timeline });
    if (bases.length === 0) Object.assign(this.#context.status, { revision: 0, safeUntilMs: 0 });
    else this.baseSeenAtMs = found.askedAtMs;
    this.#bases = bases;
    if (bases.length > 0) this.#isDue();
    await this.#renewManifest(timeline, holes);
    const pauseMs = (archive.listed - listedBefore) * pauseMsPerObject;
    this.#reviewed = timeline;
    this.#pausedUntilMs = host.clock.nowMs() + pauseMs;
    this.#reviewAtMs = host.clock.nowMs() + Math.max(reviewMs, pauseMs);
  }

  async #list() {
    const { archive, host } = this.#context;
    const { run, storedSequence, storedRevision } = this.#journal;
    const askedAtMs = host.clock.nowMs();
    const timeline = await archive.recent(run.timeline);
    const bases = (timeline?.spans() ?? [])
      .filter((span) => span.run.id === run.id && nextSequence(span) >= storedSequence)
      .map(({ snapshot }) => snapshot)
      .filter((snapshot) => !this.#context.checks.isDamaged(snapshot));
    // A listing may miss objects that are uploaded while it runs, so ignore holes at newer
    // revisions.
    const holes = (timeline?.holes() ?? [])
      .map(({ firstRevision }) => firstRevision)
      .filter((revision) => revision <= storedRevision);
    return { askedAtMs, timeline, bases, holes };
  }

  /** Describes what has been lost since the last review, if anything. */
  #lossIn({ bases, holes }: { bases: Snapshot[]; holes: number[] }): string | undefined {
    if (bases.length === 0)
      return (
        this.base &&
        "objects that are needed to restore the newest revision are missing from the backup storage"
      );
    const hole = holes.find((revision) => !this.#manifest.holes.includes(revision));
    return hole === undefined ? undefined : `revision ${hole} cannot be restored`;
  }

  /** Throws a ForkError if the timeline has data that did not come from this cluster. */
  async #refuseFork(timeline: Timeline): Promise<void> {
    const { archive, source } = this.#context;
    if (this.#agreedPairs.size > agreedPairsMax) this.#agreedPairs.clear();
    const { revision } = await source.position();
    const isAhead = timeline.newest.revision > revision || (await this.#hasNewerUsers(timeline));
    if (!isAhead && (await findFork(archive, timeline, this.#agreedPairs)) === undefined) return;
    throw new ForkError(timeline.id);
  }

  /** Reports whether a recent run has stored a newer version of the users than this cluster has. */
  async #hasNewerUsers(timeline: Timeline): Promise<boolean> {
    const { archive, source } = this.#context;
    const ends = timeline.changesOfRuns().map((objects) => objects.at(-1)!);
    for (const last of ends.toSorted(byPoint).slice(-comparedRuns)) {
      if (last.run.id === this.#journal.run.id || this.#agreedPairs.has(changesName(last)))
        continue;
      const batches = await archive.readBatches(last).catch((error: unknown) => {
        if (!(error instanceof DamagedObjectError)) throw error;
      });
      const stored = batches?.at(-1)?.head.authVersion ?? 0;
      if (stored > (await source.authStatus()).version) return true;
      this.#agreedPairs.add(changesName(last));
    }
    return false;
  }

  /** Stores the manifest again if it is gone or outdated. */
  async #renewManifest(timeline: Timeline | undefined, holes: number[]): Promise<void> {
    const { source, status } = this.#context;
    const { run } = this.#journal;
    const beside = [
      ...new Set([...(this.#manifest.beside ?? []), ...this.#neighbours.activeTimelines]),
    ];
    const manifest = {
      ...this.#manifest,
      ...(await source.members()),
      memberIds: this.#context.local?.memberIds(),
      beside: beside.length === 0 ? undefined : beside.slice(-besideMax),
      knownCopies: this.losses.knownCopies,
      lastGapMs: status.lastGapMs,
      holes,
    };
    const isStored = timeline?.manifests.some((each) => each.run.id === run.id) === true;
    if (isStored && JSON.stringify(manifest) === JSON.stringify(this.#manifest)) return;
    this.#manifest = manifest;
    await writeManifest(this.#context, run, manifest);
  }
}
