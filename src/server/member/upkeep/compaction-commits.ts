// Keeps a compaction from growing the database file up to the quota.
//
// The database is copy-on-write: a commit copies every leaf that has lost a record, and the old
// leaves can be reused only by the next commit. A compaction that deletes too much in one commit
// therefore makes the file grow, which can raise NOSPACE. So the compaction counts the leaves that
// it has changed, and waits for a commit before their copies would use too much of the remaining
// space.
import type { Thresholds } from "../../../io/host/index.ts";
import type { BackendHost } from "../backend-host.ts";

/**
 * One commit may use the free pages, plus this fraction of the space between the file's size and
 * the quota.
 */
const roomShare = 1 / 4;
const copiedBytesMin = 1024 * 1024;
/**
 * An extra allowance for each put, and each KiB, that clients wrote during the last commit. It
 * keeps the compaction ahead of the writers.
 */
const bytesPerWritten = 2048;
/** The assumed size of a leaf that is not in the system's cache. */
const unknownLeafBytes = 256 * 1024;
/** A file with less room than the largest usual request counts as full. */
const fullRoomBytes = 1536 * 1024;

export interface Quota {
  /** Zero or less means that there is no quota. */
  readonly bytes: number;
  readonly host: BackendHost;
  readonly thresholds?: Thresholds | undefined;
  readonly isAlarmRaised: () => boolean;
}

/** Counts the leaves that a compaction has changed, and says when it must wait for a commit. */
export class CompactionCommits {
  readonly #quota: Quota;
  #copiedBytes = 0;
  #lastLeaf: number | undefined;
  #written = 0;
  /**
   * The largest leaf since the last commit. `#freeBytes` caches the free space for leaves of that
   * size.
   */
  #largestBytes = 1;
  #freeBytes: number | undefined;
  isDue = false;

  constructor(quota: Quota) {
    this.#quota = quota;
  }

  /**
   * Counts the leaf of a deleted record, and sets `isDue` if the next commit has no room for more.
   */
  deleted(main: number, sub: number): void {
    const { bytes: quotaBytes, host, isAlarmRaised, thresholds } = this.#quota;
    const { leaves, isDefragmenting } = host.durable;
    const size = host.sizeBytes();
    const isFull = quotaBytes - size < fullRoomBytes && isAlarmRaised();
    // The quota ignores free pages during a defragmentation, and a full file needs one anyway.
    if (quotaBytes <= 0 || isDefragmenting || isFull) return;
    const allowedMin = thresholds?.compactionCopiedBytesMin ?? copiedBytesMin;
    const allowed = Math.max(allowedMin, (quotaBytes - size) * roomShare);
    if (size <= allowed) return;
    thresholds?.crossed("a compaction counts leaves near the quota");
    const leaf = leaves.leafOf(main, sub);
    if (leaf !== undefined && leaf.id === this.#lastLeaf) return;
    this.#lastLeaf = leaf?.id;
    const bytes = leaf?.bytes ?? unknownLeafBytes;
    this.#copiedBytes += bytes;
    if (bytes > this.#largestBytes) {
      this.#largestBytes = bytes;
      this.#freeBytes = undefined;
    }
    const excess = this.#copiedBytes - allowed - bytesPerWritten * this.#written;
    if (excess < 0) return;
    this.#freeBytes ??= leaves.freeBytesFor(this.#largestBytes);
    this.isDue = excess >= this.#freeBytes;
    if (this.isDue) thresholds?.crossed("a compaction waits for a commit near the quota");
  }

  /**
   * Starts counting again after a commit. `written` is the number of puts, plus their size in KiB,
   * during the wait for that commit.
   */
  committed(written: number): void {
    this.#copiedBytes = 0;
    this.#lastLeaf = undefined;
    this.#largestBytes = 1;
    this.#freeBytes = undefined;
    this.#written = written;
    this.isDue = false;
  }
}
