// Decides how much work a compaction does in each slice.
//
// All members compact at the same moment, so at full speed a compaction would slow down every write
// meanwhile. While there is a light write load, it therefore starts slowly, and doubles its speed
// every second. The file grows until records are deleted, so it also speeds up with the writes. It
// runs at full speed if there are no writes, or if someone is waiting for it.
import type { Clock } from "../../../io/host/index.ts";

/** The time, in about µs, that a slice at full speed may spend for each record of `batchLimit`. */
const recordBudget = 2;
const batchLimitDefault = 1000;
/**
 * A slice's budget grows by this much for each put, and each KiB, since the last slice, so that the
 * compaction keeps up with writers.
 */
const putBudget = 3;
/** The slow start spreads a compaction over at most as many writes as make up this share of the file. */
const growthShareMax = 0.02;
/** Writers lengthen a slice by at most this factor. */
const sliceFactorMax = 4;
/** The budget of the first slice, which is enough to finish a small compaction. */
const firstBudget = 256;
/** The initial budget of the following slices, which doubles every `doublingMs`. */
const slowBudget = 2;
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
  /** The budget that the whole compaction needs. Without it, the compaction is assumed to read the whole file. */
  readonly workUnits?: number | undefined;
  readonly fileBytes?: number | undefined;
}

/** Returns what replaces `putBudget` during the slow start. Reading the file costs one unit for each KiB. */
function slowPutBudget({ workUnits, fileBytes }: CompactionPaceDeps): number {
  if (workUnits === undefined || fileBytes === undefined) return 1 / growthShareMax;
  return Math.min(1, workUnits / Math.max(1, fileBytes / 1024)) / growthShareMax;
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
    if (isFree) return most;
    return Math.min(most, Math.floor(slow) + Math.ceil(slowPutBudget(this.#deps) * written));
  }

  /** The store's puts plus their KiB. */
  writtenSoFar(): number {
    const { puts, putBytes } = this.#deps.counts;
    return puts + Math.floor(putBytes / 1024);
  }
}
