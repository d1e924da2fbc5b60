// A commit copies every leaf that has lost a record, and only the next commit can reuse the old leaves.
// So a compaction that deletes too much in one commit makes the file grow, which can raise NOSPACE.

/** A generous estimate of what one deletion copies, unless the records are very large. */
const leafBytesMin = 256 * 1024;
const recordsPerLargeLeaf = 4;
/** Even without any room, a commit may delete records of about this total size. */
const batchBytes = 2 * 1024 * 1024;
const batchRecordsMin = 16;
/** etcd commits after this many records. */
const batchRecordsMax = 1000;
/** For each put and each KiB. This keeps the compaction ahead of the writers. */
const deletionsPerPut = 3;

interface Space {
  /** Zero or less means that there is no quota. */
  readonly quotaBytes: number;
  readonly inUseBytes: number;
  readonly records: number;
  /** The puts, plus their KiB, that were applied while the compaction waited for its last commit. */
  readonly written: number;
}

/** How many records a compaction may delete before it waits for a commit. */
export function deletionsPerCommit({ quotaBytes, inUseBytes, records, written }: Space): number {
  if (quotaBytes <= 0) return Infinity;
  const recordBytes = inUseBytes / Math.max(1, records);
  const leafBytes = Math.max(leafBytesMin, recordsPerLargeLeaf * recordBytes);
  const fitting = (quotaBytes - inUseBytes) / leafBytes;
  const batch = Math.min(batchBytes / recordBytes, batchRecordsMax);
  return Math.floor(Math.max(fitting, batch, batchRecordsMin)) + deletionsPerPut * written;
}
