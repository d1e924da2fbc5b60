// Decides how much work a compaction does in each slice.
//
// The first compaction after a startup reads the whole database to compute its hash, and at full
// speed that would slow down every write meanwhile. So while there is a light write load, a
// compaction starts slowly, and doubles its speed every second. It runs at full speed if there are
// no writes, or if someone is waiting for it.
import type { Clock } from "../../../io/host/index.ts";

/** The time, in about µs, that a slice at full speed may spend for each record of `batchLimit`. */
const recordBudget = 2;
const batchLimitDefault = 1000;
/**
 * A slice's budget grows by this much for each put, and each KiB, since the last slice, so that the
 * compaction keeps up with writers.
 */
const putBudget = 3;
/**
 * Replaces `putBudget` during the slow start. The file grows until records are deleted, and this
 * value limits the extra growth to 2 %.
 */
const slowPutBudget = 50;
/** Writers lengthen a slice by at most this factor. */
const sliceFactorMax = 4;
/** The budget of the first slice, which is enough to finish a small compaction. */
const firstBudget = 256;
/** The initial budget of the following slices, which doubles every `doublingMs`. */
const slowBudget = 8;
const doublingMs = 1000;
/** After this long without a put, the member counts as having no writes. */
const quietAfterMs = 200;

export interface CompactionPaceDeps {
  readonly clock: Pick<Clock, "nowMs">;
  /** The store's counts, which only grow. */
  readonly counts: { readonly puts: number; readonly putBytes: number };
  /** etcd's `--compaction-batch-limit`: records looked at between two pauses. */
  readonly batchLimit?: number | undefined;
  readonly isAwaited: () => boolean;
}

export class CompactionPace {
  readonly #deps: CompactionPaceDeps;
  #startedMs: number | undefined;
  /** The puts and their KiB up to the last slice, and when that sum last grew. */
  #written: number;
  #writtenMs: number;

  constructor(deps: CompactionPaceDeps) {
    this.#deps = deps;
    this.#written = this.writtenSoFar();
    this.#writtenMs = deps.clock.nowMs();
  }

  nextBudget(): number {
    const { clock, batchLimit = batchLimitDefault, isAwaited } = this.#deps;
    const nowMs = clock.nowMs();
    const written = this.writtenSoFar() - this.#written;
    this.#written += written;
    if (written > 0) this.#writtenMs = nowMs;
    // An operator who lowers the limit wants short slices, so process no more records than etcd
    // would.
    const full = batchLimit < batchLimitDefault ? batchLimit : recordBudget * batchLimit;
    const slow =
      this.#startedMs === undefined
        ? firstBudget
        : slowBudget * 2 ** ((nowMs - this.#startedMs) / doublingMs);
    this.#startedMs ??= nowMs;
    const most = Math.min(full + putBudget * written, sliceFactorMax * full);
    const isFree = isAwaited() || nowMs - this.#writtenMs >= quietAfterMs;
    return isFree ? most : Math.min(most, Math.floor(slow) + slowPutBudget * written);
  }

  /** The store's puts plus their KiB. */
  writtenSoFar(): number {
    const { puts, putBytes } = this.#deps.counts;
    return puts + Math.floor(putBytes / 1024);
  }
}
