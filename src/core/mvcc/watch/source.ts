// The read-only interface of the store that the watch hub uses.
import type { ChangeSearch } from "../changed-revisions.ts";
import type { RecordLoader } from "../cold-reads.ts";
import type { StoreEvent } from "../store-event.ts";
import type { EventRun } from "./event-run.ts";
import type { WatchId } from "./watch-id.ts";

export interface WatchSource {
  /** Undefined if no read waits for a disk. */
  readonly loader?: RecordLoader | undefined;
  /** The newest main revision. */
  readonly currentRevision: number;
  /** The revision of the last compaction. No watcher may begin below it. */
  readonly compactedRevision: number;
  /** History is whole from this revision on. It is the compacted one, except during `keepHistory`. */
  readonly historyFrom: number;
  /** Keeps later compactions from deleting anything, until the returned function is called. */
  keepHistory(): () => void;
  /**
   * Visits the changes with from <= main revision <= to in (main, sub) order, never half a revision,
   * until about `budget` were visited or `visit` returns false. Returns the first main revision not
   * wholly visited. `fromSub` resumes within revision `from`.
   */
  eventsBetween(
    from: number,
    to: number,
    budget: number,
    visit: (event: StoreEvent) => boolean,
    fromSub?: number,
  ): number;
  /** Finds the revisions that changed some keys, without reading records. Undefined if they are too many. */
  changedRevisions?(search: ChangeSearch): number[] | undefined;
  /** The stored KeyValue bytes of one record, borrowed; undefined when it is compacted. */
  readRecord(main: number, sub: number): Uint8Array | undefined;
  /** The stored KeyValue of a key at a main revision, borrowed; undefined when there is none. */
  recordAt(key: Uint8Array, revision: number): Uint8Array | undefined;
}

/** The watch figures of the etcd_debugging_mvcc_* metrics. */
export interface WatchCounts {
  /** Open streams (watch_stream_total). */
  streams: number;
  /** Live watchers (watcher_total). */
  watchers: number;
  /** Watchers that are not synced (slow_watcher_total). */
  slowWatchers: number;
  /** Events handed to streams (events_total). */
  events: number;
}

/**
 * Carries one stream's responses to its client. The hub checks `ready` first. If it is false, the hub
 * keeps only the revision to resume from.
 *
 * The sink must call `WatchStream.drained()` when `ready` becomes true again.
 */
export interface WatchSink {
  /** Whether the sink takes more events now. */
  readonly ready: boolean;
  /** True if the sink is only waiting for a later scheduler round, and not for its client. */
  readonly awaitsTurn?: boolean;
  /** Whether it takes this run now. A refusal makes `ready` false. */
  takes?(run: EventRun): boolean;
  /**
   * Sends events to one watcher, and never refuses. `run` and its bytes are borrowed, unless
   * `run.isLong`.
   */
  events(watchId: WatchId, run: EventRun, fragment: boolean): void;
  /** Sends a response without events: the sink has received every event up to `revision`. */
  progress(watchId: WatchId, revision: number): void;
  /** The watcher ended, because the history it needs was compacted at `compactedRevision`. */
  compacted(watchId: WatchId, compactedRevision: number): void;
}
