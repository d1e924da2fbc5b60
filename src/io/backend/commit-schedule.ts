// Decides when the open batch is committed. Its writes are already durable in the Raft log, so a
// later commit risks no data: it only leaves more to replay after a crash.
import type { BucketName } from "../../core/mvcc/index.ts";
import type { Batch } from "../bbolt/index.ts";
import type { BackendOptions } from "./backend-options.ts";

/** A batch is committed early when it holds this many bytes. */
const batchBytesMax = 16 * 1024 * 1024;
/** A larger open batch means that the disk cannot keep up with the writes. */
const backlogBytesMax = 32 * 1024 * 1024;
/** The share of that limit that writers get while they are slowed down. */
const throttledShare = 1 / 8;
/**
 * A commit takes three syncs and rewrites the tree's upper pages. For a batch smaller than this,
 * that fixed cost dominates.
 */
const smallBatchBytesMax = 1024 * 1024;
/**
 * Small batches are committed less often only once writes have kept arriving for this long.
 * Delaying the commits of a short burst would save little.
 */
const flowMsMin = 5000;
/**
 * etcd commits most changes to these buckets immediately. They are too rare for a delay to save
 * anything.
 */
const urgentBuckets = new Set<BucketName>([
  "auth",
  "authUsers",
  "authRoles",
  "alarm",
  "members_removed",
]);

export class CommitSchedule {
  /** A batch is committed early when it holds this many operations. */
  readonly batchLimit: number;
  readonly batchBytesMax: number;
  /** See `FileBackend.commitThrottling`. */
  isThrottled = false;
  readonly #backlogBytesMax: number;
  readonly #thresholds: BackendOptions["thresholds"];
  readonly #intervalMs: number;
  readonly #smallIntervalMs: number;
  #committedMs: number | undefined;
  /** The batch's operation count at the last `observe`, and the time at which it last changed. */
  #operationCount = 0;
  #grownMs = -Infinity;
  /** When the current period of continuous writes began. */
  #flowBeganMs = 0;
  #isUrgent = false;
  #hasDeletion = false;
  /** Whether the last closed batch had an urgent change or a deletion. */
  #wasPressing = false;

  constructor(options: BackendOptions) {
    this.batchLimit = options.batchLimit ?? 10_000;
    this.batchBytesMax = options.thresholds?.batchBytesMax ?? batchBytesMax;
    this.#backlogBytesMax = options.thresholds?.backlogBytesMax ?? backlogBytesMax;
    this.#thresholds = options.thresholds;
    this.#intervalMs = options.batchIntervalMs ?? 100;
    this.#smallIntervalMs = options.smallBatchIntervalMs ?? this.#intervalMs;
  }

  /** During a commit, writers wait while the open batch holds more than this. */
  get backlogBytesMax(): number {
    return this.#backlogBytesMax * (this.isThrottled ? throttledShare : 1);
  }

  /** Notes whether the open batch has grown. */
  observe({ operationCount }: Batch, nowMs: number): void {
    this.#committedMs ??= nowMs;
    if (operationCount === this.#operationCount) return;
    if (nowMs - this.#grownMs > this.#smallIntervalMs) this.#flowBeganMs = nowMs;
    this.#grownMs = nowMs;
    this.#operationCount = operationCount;
  }

  bucketChanged(bucket: BucketName): void {
    if (urgentBuckets.has(bucket)) this.#isUrgent = true;
  }

  /**
   * Notes a deletion, which must not be delayed: a copy of our file should not contain a deleted
   * key for longer than a copy of etcd's file would.
   */
  keyDeleted(): void {
    this.#hasDeletion = true;
  }

  isDue({ operationCount, bytes }: Batch, nowMs: number): boolean {
    if (operationCount === 0) return false;
    if (this.#isUrgent) return true;
    if (operationCount >= this.batchLimit) {
      this.#thresholds?.crossed("a batch reaches its limit of operations");
      return true;
    }
    if (bytes >= this.batchBytesMax) {
      this.#thresholds?.crossed("a batch reaches its limit of bytes");
      return true;
    }
    const isFlowing =
      nowMs - this.#flowBeganMs >= flowMsMin && nowMs - this.#grownMs < this.#intervalMs;
    const mayWait = isFlowing && bytes < smallBatchBytesMax && !this.#hasDeletion;
    return nowMs - this.#committedMs! >= (mayWait ? this.#smallIntervalMs : this.#intervalMs);
  }

  /**
   * Whether the running commit must finish promptly, because of its own content or the open
   * batch's.
   */
  isPressing({ operationCount }: Batch): boolean {
    const isFull = operationCount >= this.batchLimit;
    return this.#wasPressing || this.#isUrgent || this.#hasDeletion || isFull;
  }

  batchClosed(nowMs: number): void {
    this.#wasPressing = this.#isUrgent || this.#hasDeletion;
    this.#committedMs = nowMs;
    this.#operationCount = 0;
    this.#isUrgent = false;
    this.#hasDeletion = false;
  }
}
