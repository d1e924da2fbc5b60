// How much a compaction does in one slice. The first one after a start reads the whole database for its hash. At
// full speed, every write in that time is slow. So beside light writers a compaction starts slowly, and doubles its
// speed every second. It runs at full speed when nobody writes, and when somebody waits for it.
import type { Clock } from "../../../io/host/index.ts";

/** The time, in about µs, that a slice at full speed may spend for each record of `batchLimit`. */
const recordBudget = 2;
const batchLimitDefault = 1000;
/** A slice gets this much more for each put since the last one, and for each KiB. It thus outruns writers. */
const putBudget = 3;
/** The same during the slow start. The file grows until records are deleted, so this limits its growth to 2 %. */
const slowPutBudget = 50;
/** Writers lengthen a slice by at most this factor. */
const sliceFactorMax = 4;
/** Enough to finish a small compaction at once. */
const firstBudget = 256;
/** The budget of the slices after the first. */
const slowBudget = 8;
const doublingMs = 1000;
/** After this long without a put, nobody writes. */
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
    // An operator who lowers the limit wants short slices, and gets no more records than in etcd.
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
