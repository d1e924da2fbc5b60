// The read-only interface of the store that the watch hub uses.
import type { RecordLoader } from "../cold-reads.ts";
import type { StoreEvent } from "../store-event.ts";

export interface WatchSource {
  /** Undefined if no read waits for a disk. */
  readonly loader?: RecordLoader | undefined;
  /** The newest main revision. */
  readonly currentRevision: number;
  /** The revision of the last compaction; history is whole from this revision on. */
  readonly compactedRevision: number;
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
  /** The stored KeyValue bytes of one record, borrowed; undefined when it is compacted. */
  readRecord(main: number, sub: number): Uint8Array | undefined;
  /** The stored KeyValue of a key at a main revision, borrowed; undefined when there is none. */
  recordAt(key: Uint8Array, revision: number): Uint8Array | undefined;
}
