// Decides when the open batch is committed. The raft log has made its writes durable before that.
import type { Batch } from "../bbolt/index.ts";
import type { BackendOptions } from "./backend-options.ts";

/** A batch is committed early when it holds this many bytes. */
export const batchBytesMax = 16 * 1024 * 1024;
/** A commit takes three syncs and rewrites the tree's upper pages, which outweighs a smaller batch. */
const smallBatchBytesMax = 1024 * 1024;

export class CommitSchedule {
  /** A batch is committed early when it holds this many operations. */
  readonly batchLimit: number;
  readonly #intervalMs: number;
  readonly #smallIntervalMs: number;
  #committedMs: number | undefined;
  /** The batch's operations at the last look, and when that count last changed. */
  #operationCount = 0;
  #grownMs = 0;

  constructor(options: BackendOptions) {
    this.batchLimit = options.batchLimit ?? 10_000;
    this.#intervalMs = options.batchIntervalMs ?? 100;
    this.#smallIntervalMs = options.smallBatchIntervalMs ?? this.#intervalMs;
  }

  /** Notes whether the open batch has grown. */
  observe({ operationCount }: Batch, nowMs: number): void {
    this.#committedMs ??= nowMs;
    if (operationCount !== this.#operationCount) this.#grownMs = nowMs;
    this.#operationCount = operationCount;
  }

  isDue({ operationCount, bytes }: Batch, nowMs: number): boolean {
    if (operationCount === 0) return false;
    if (operationCount >= this.batchLimit || bytes >= batchBytesMax) return true;
    const mayWait = bytes < smallBatchBytesMax && nowMs - this.#grownMs < this.#intervalMs;
    return nowMs - this.#committedMs! >= (mayWait ? this.#smallIntervalMs : this.#intervalMs);
  }

  batchClosed(nowMs: number): void {
    this.#committedMs = nowMs;
    this.#operationCount = 0;
  }
}
