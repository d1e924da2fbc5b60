// Some code runs only above a size that no simulated run would reach. The simulator therefore scales
// these sizes down, and records which thresholds its runs have crossed. A real member sets none of them.

/** Each replaces a constant in the file that reads it, where its purpose is explained. */
export interface ThresholdSizes {
  readonly diskReservedBytes: number;
  /** Prefetching begins when the database file has twice this size. */
  readonly fileGrowBytes: number;
  readonly batchBytesMax: number;
  readonly backlogBytesMax: number;
  readonly commitStepPages: number;
  readonly compactionCopiedBytesMin: number;
  readonly compactionCopiedBytesMax: number;
  readonly compactionSortedRecordsMax: number;
  readonly checkpointKeysMin: number;
  readonly checkpointLargeBytesMin: number;
  readonly checkpointRevisionsBehindMax: number;
  readonly checkpointStepKeys: number;
  readonly receivedStepRecords: number;
}

export const thresholdNames = [
  "a write exceeds the quota",
  "a compaction counts leaves",
  "a compaction fills a commit",
  "a compaction waits for a commit near the quota",
  "a late compaction slows the writers",
  "a compaction sorts in several batches",
  "free space falls below the reserve",
  "a commit finds the disk full",
  "a member exits for a full disk",
  "a checkpoint is saved",
  "a checkpoint is loaded",
  "a compaction waits for a checkpoint",
  "pages are prefetched",
  "a read meets a cold page",
  "a batch reaches its limit of operations",
  "a batch reaches its limit of bytes",
  "writes wait for the backlog",
  "a received database is read in steps",
] as const;

export type ThresholdName = (typeof thresholdNames)[number];

export interface Thresholds extends ThresholdSizes {
  /** Reports that the code beyond a threshold runs. */
  crossed(name: ThresholdName): void;
}
