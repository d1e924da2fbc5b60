// The sizes and times of catching up from the log's files.

/** The default of --snapshot-catchup-entries. */
const entriesDefault = 5000;

export interface CatchUpSizes {
  /** With a lower --snapshot-catchup-entries, nothing is sent from the files: tests use that to get snapshots. */
  readonly entriesMin: number;
  /** Applied entries beyond this size leave the memory early. */
  readonly memoryBytesMax: number;
  /** The size of one read, and so of one append. */
  readonly partBytes: number;
  /** Files are kept for a member only while this much is free, besides twice the database. */
  readonly spareBytes: number;
  /** A snapshot counts as this many times its size. */
  readonly snapshotWeight: number;
  /** A member gets a snapshot if a read takes this long. */
  readonly readMsMax: number;
  /** It also gets one if it comes no closer to the leader in this time. */
  readonly progressMs: number;
}

export const catchUpSizesOf = (options: {
  readonly snapshotCatchUpEntries: number;
  readonly catchUpSizes?: CatchUpSizes | undefined;
}): CatchUpSizes =>
  options.catchUpSizes ?? {
    entriesMin: entriesDefault,
    // An operator who has asked for more entries in memory gets them.
    memoryBytesMax: options.snapshotCatchUpEntries === entriesDefault ? 32 * 1024 * 1024 : Infinity,
    partBytes: 512 * 1024,
    spareBytes: 1e9,
    snapshotWeight: 1,
    readMsMax: 10_000,
    progressMs: 30_000,
  };
