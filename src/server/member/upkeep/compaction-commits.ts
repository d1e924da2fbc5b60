// Limits how much work a compaction adds to one commit.
//
// The database is copy-on-write: a commit copies every leaf that has lost a record, and the old
// leaves can be reused only by the next commit. Deleting a record is cheap, so a compaction could
// give one commit gigabytes to copy. Writers would have to wait for that commit, and the copies
// would grow the file, which can raise NOSPACE. So the compaction counts the leaves that it has
// changed, and waits for a commit when they reach a limit, which is lower near the quota.
import type { Thresholds } from "../../../io/host/index.ts";
import type { BackendHost } from "../backend-host.ts";

const copiedBytesMax = 32 * 1024 * 1024;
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
/** Near the quota, a leaf that is not in the system's cache is assumed to have the largest size. */
const unknownLeafBytesMax = 256 * 1024;
/** Otherwise it is assumed to have this size, which allows about 1,000 records, as in etcd. */
const unknownLeafBytes = 32 * 1024;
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
  readonly #copiedBytesMin: number;
  readonly #copiedBytesMax: number;
  /** The likely size of the changed leaves, and the most space that their copies may need. */
  #copiedBytes = 0;
  #neededBytes = 0;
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
    this.#copiedBytesMin = quota.thresholds?.compactionCopiedBytesMin ?? copiedBytesMin;
    this.#copiedBytesMax = quota.thresholds?.compactionCopiedBytesMax ?? copiedBytesMax;
  }

  /** Counts the leaf of a deleted record, and sets `isDue` if the next commit must take no more. */
  deleted(main: number, sub: number): void {
    const { host, thresholds } = this.#quota;
    const { leaves } = host.durable;
    const growthBytes = this.#growthBytesMax();
    if (host.sizeBytes() <= Math.min(this.#copiedBytesMax, growthBytes)) return;
    thresholds?.crossed("a compaction counts leaves");
    const leaf = leaves.leafOf(main, sub);
    if (leaf !== undefined && leaf.id === this.#lastLeaf) return;
    this.#lastLeaf = leaf?.id;
    const bytes = leaf?.bytes ?? unknownLeafBytesMax;
    this.#copiedBytes += leaf?.bytes ?? unknownLeafBytes;
    this.#neededBytes += bytes;
    if (bytes > this.#largestBytes) {
      this.#largestBytes = bytes;
      this.#freeBytes = undefined;
    }
    const allowance = bytesPerWritten * this.#written;
    if (this.#copiedBytes >= this.#copiedBytesMax + allowance) {
      thresholds?.crossed("a compaction fills a commit");
      this.isDue = true;
      return;
    }
    const excess = this.#neededBytes - growthBytes - allowance;
    if (excess < 0) return;
    this.#freeBytes ??= leaves.freeBytesFor(this.#largestBytes);
    this.isDue = excess >= this.#freeBytes;
    if (this.isDue) thresholds?.crossed("a compaction waits for a commit near the quota");
  }

  /** Returns how much one commit may grow the file. */
  #growthBytesMax(): number {
    const { bytes: quotaBytes, host, isAlarmRaised } = this.#quota;
    const roomBytes = quotaBytes - host.sizeBytes();
    const isFull = roomBytes < fullRoomBytes && isAlarmRaised();
    // The quota ignores free pages during a defragmentation, and a full file needs one anyway.
    if (quotaBytes <= 0 || host.durable.isDefragmenting || isFull) return Infinity;
    return Math.max(this.#copiedBytesMin, roomBytes * roomShare);
  }

  /**
   * Starts counting again after a commit. `written` is the number of puts, plus their size in KiB,
   * during the wait for that commit.
   */
  committed(written: number): void {
    this.#copiedBytes = 0;
    this.#neededBytes = 0;
    this.#lastLeaf = undefined;
    this.#largestBytes = 1;
    this.#freeBytes = undefined;
    this.#written = written;
    this.isDue = false;
  }
}
