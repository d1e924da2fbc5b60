// The synchronous, read-only port to raft's durable state (storage.go). Writes leave through each
// Ready.
import type { ConfState, Entry, HardState, Snapshot } from "../messages.ts";

export interface Storage {
  /** The last saved state, read once at the start. A missing hard state counts as zero. */
  initialState(): { readonly hardState: HardState | undefined; readonly confState: ConfState };

  /**
   * Returns the entries [low, high), limited to `sizeMax` encoded bytes (which may be Infinity) but
   * always at least one. Returns undefined if `low` is compacted. The caller owns the array but
   * must not modify the entries.
   */
  entries(low: number, high: number, sizeMax: number): Entry[] | undefined;

  /** The term of an entry in [firstIndex - 1, lastIndex]; undefined outside. */
  term(index: number): number | undefined;

  lastIndex(): number;

  /**
   * Returns the first index that `entries` can return, or the last index plus one if the log is
   * empty.
   */
  firstIndex(): number;

  /** The newest snapshot, or undefined if none is available yet. Raft then retries later. */
  snapshot(): Snapshot | undefined;
}

/** Storage errors, with the texts of etcd's raft. */
export const storageRefusals = {
  compacted: "requested index is unavailable due to compaction",
  snapshotOutOfDate: "requested index is older than the existing snapshot",
} as const;
export type StorageRefusal = (typeof storageRefusals)[keyof typeof storageRefusals];
