// Implements --quorate-history-retention: keeps history for a time, or as long as there is room for
// it.
//
// A revision is compacted for its age only if two clocks agree that it is old enough: the times of
// revisions, and the member's running time (running-ages.ts). Both can only underestimate an age
// that they do not know. So every member may compact by its own evidence, and a new leader changes
// nothing.
//
// History is compacted early once the data takes half of the quota, or the index a quarter of the
// memory. The member then compacts the oldest quarter of the revisions, measures again, and repeats
// that as needed. It spares the newest history, whose writes took about a twentieth of that room.
// Otherwise live keys that fill half of the quota by themselves would leave no history at all, and
// break every watch that resumes. Free pages in the file cost no history:
// server/extensions/space removes them.
import { formatDuration, type Id64, id64Low } from "../../../base/index.ts";
import type { Clock, Disk, Log } from "../../../io/host/index.ts";
import { RunningAges } from "./running-ages.ts";
import { emptyRevision, type RevisionTimeline } from "./timeline.ts";
import { TimesFile } from "./times-file.ts";

/** The member's store, as the retention rule sees it. */
export interface RetainedStore {
  readonly currentRevision: number;
  readonly compactedRevision: number;
  /** False while a compaction runs, or the member may not start one. */
  readonly mayCompact: boolean;
  /** The larger of the used shares of the quota and of the index's memory, as far as they are measured. */
  readonly usedShare: number;
  /**
   * The share of the same limits that all writes so far have used. It returns to 0 when the store
   * is replaced.
   */
  readonly writtenShare: number;
  /** Calls back when `usedShare` shows the effect of all finished compactions. */
  measure(done: () => void): void;
  /** Calls back with an error's text, or undefined. */
  compact(revision: number, done: (error: string | undefined) => void): void;
}

interface Deps {
  readonly retentionMs: number;
  readonly store: RetainedStore;
  readonly timeline: RevisionTimeline;
  /** The file of the running time. */
  readonly path: string;
  readonly clusterId: Id64;
  readonly clock: Clock;
  readonly disk: Disk;
  readonly log: Log;
}

/** With 30 days, history is compacted once an hour. */
const stepsPerRetention = 720;
const stepMsMin = 1000;
/** A crash loses at most this much of the running time. */
const sampleMsMax = 60_000;
const retryMs = 1000;

/** Above this used share, the oldest quarter of the revisions is compacted. */
const earlyShare = 0.5;
/** Above this used share, everything but the spared history is compacted at once. */
const urgentShare = 0.65;
/** Above this used share, only the newest chunk of writes is spared. */
const criticalShare = 0.85;
/**
 * Recent writes are counted in "chunks", each of which uses this share of the limits. An early
 * compaction spares the newest two or three chunks.
 */
const chunkShare = 0.025;

export class HistoryRetention {
  /** The compactions that this member has made for lack of room. */
  earlyCompactions = 0;
  readonly #deps: Deps;
  readonly #ages: RunningAges;
  readonly #stepMs: number;
  #sampleDueMs = 0;
  #ageDueMs = 0;
  #retryMs = 0;
  #isBusy = false;
  /** The last compaction that `usedShare` is known to reflect. */
  #measuredRevision: number | undefined;
  /**
   * The revisions at which the last three chunks began, oldest first. The history from before this
   * member's start counts as two chunks.
   */
  readonly #chunkStarts: number[];
  #chunkWrittenShare: number;
  #hasWarned = false;

  constructor(deps: Deps) {
    const { disk, path, clusterId, clock, store, retentionMs } = deps;
    this.#deps = deps;
    const file = new TimesFile(disk, path, id64Low(clusterId));
    this.#ages = new RunningAges(file, clock, (error) => this.#warnOfFile(error));
    this.#stepMs = Math.max(stepMsMin, retentionMs / stepsPerRetention);
    this.#chunkStarts = [emptyRevision, emptyRevision, store.currentRevision];
    this.#chunkWrittenShare = store.writtenShare;
  }

  /** Call this several times a second, because a busy cluster fills a small quota fast. */
  check(): void {
    const { store, clock } = this.#deps;
    const nowMs = clock.nowMs();
    this.#noteWrites();
    if (nowMs >= this.#sampleDueMs) {
      this.#sampleDueMs = nowMs + Math.min(sampleMsMax, this.#stepMs);
      this.#ages.sample(store.currentRevision, this.#stepMs);
    }
    if (this.#isBusy || !store.mayCompact || nowMs < this.#retryMs) return;
    this.#compactForRoom();
    if (!this.#isBusy && nowMs >= this.#ageDueMs) this.#compactForAge();
  }

  close(): Promise<void> {
    return this.#ages.close();
  }

  #noteWrites(): void {
    const { writtenShare, currentRevision } = this.#deps.store;
    this.#chunkWrittenShare = Math.min(this.#chunkWrittenShare, writtenShare);
    const chunks = Math.floor((writtenShare - this.#chunkWrittenShare) / chunkShare);
    if (chunks === 0) return;
    this.#chunkWrittenShare = writtenShare;
    // A burst counts as several chunks, but its own revisions are always spared.
    const count = Math.min(chunks, 2);
    this.#chunkStarts.splice(0, count);
    while (this.#chunkStarts.length < 3) this.#chunkStarts.push(currentRevision);
  }

  #compactForAge(): void {
    const { store, timeline, clock, retentionMs, log } = this.#deps;
    const revision = Math.min(
      this.#ages.revisionOfAge(retentionMs),
      timeline.revisionAt(clock.wallMs() - retentionMs).revision,
      store.currentRevision,
    );
    const isDue = revision > Math.max(emptyRevision, store.compactedRevision);
    this.#ageDueMs = clock.nowMs() + (isDue ? this.#stepMs : Math.min(sampleMsMax, this.#stepMs));
    if (!isDue) return;
    log.info("compacting history that is older than the retention", {
      "compact-revision": revision,
      retention: formatDuration(retentionMs),
    });
    this.#compact(revision, () => {});
  }

  #compactForRoom(): void {
    const { store, log } = this.#deps;
    const { usedShare, compactedRevision } = store;
    if (usedShare <= earlyShare) return;
    const oldest = Math.max(emptyRevision, compactedRevision);
    const sparedFrom = this.#chunkStarts.at(usedShare > criticalShare ? -1 : 0)!;
    if (sparedFrom <= oldest) return;
    if (compactedRevision !== this.#measuredRevision) {
      this.#measuredRevision = compactedRevision;
      this.#isBusy = true;
      return store.measure(() => (this.#isBusy = false));
    }
    const quarter = oldest + Math.ceil((store.currentRevision - oldest) / 4);
    const revision = usedShare > urgentShare ? sparedFrom : Math.min(quarter, sparedFrom);
    log.warn("compacting history early, because the quota or the memory is filling up", {
      "compact-revision": revision,
      "used-percent": Math.round(100 * usedShare),
    });
    this.#compact(revision, () => this.earlyCompactions++);
  }

  #compact(revision: number, onCompacted: () => void): void {
    const { store, clock, log } = this.#deps;
    this.#isBusy = true;
    store.compact(revision, (error) => {
      this.#isBusy = false;
      if (error === undefined) return onCompacted();
      // Another member has already compacted this revision.
      if (error.includes("compacted")) return;
      this.#retryMs = clock.nowMs() + retryMs;
      log.warn("failed to compact history", { "compact-revision": revision, error });
    });
  }

  #warnOfFile(error: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const { log, path } = this.#deps;
    log.warn(
      "cannot use the file that records running time; history may be kept longer after a restart",
      {
        path,
        error,
      },
    );
  }
}
