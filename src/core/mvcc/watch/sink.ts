import type { EventRun } from "./event-run.ts";

/**
 * Carries one stream's responses to its client. The hub checks `ready` first. If it is false, the hub
 * keeps only the revision to resume from.
 *
 * The sink must call `WatchStream.drained()` when `ready` becomes true again.
 */
export interface WatchSink {
  /** Whether the sink takes more events now. */
  readonly ready: boolean;
  /** Whether it takes this run now. A refusal makes `ready` false. */
  takes?(run: EventRun): boolean;
  /**
   * Sends events to one watcher, and never refuses. `run` and its bytes are borrowed, unless
   * `run.isLong`.
   */
  events(watchId: number, run: EventRun, fragment: boolean): void;
  /** Sends a response without events: the sink has received every event up to `revision`. */
  progress(watchId: number, revision: number): void;
  /** The watcher ended, because the history it needs was compacted at `compactedRevision`. */
  compacted(watchId: number, compactedRevision: number): void;
}
