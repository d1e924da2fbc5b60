// Paces the sending of a database, so that it does not starve writers.
import type { Clock } from "../../../io/host/index.ts";

/** Writes come in bursts, so the member counts as busy this long after applying an entry. */
const quietAfterMs = 50;
const pauseBesideWritesMs = 2;

interface Applying {
  readonly appliedIndex: number;
}

/** Decides the pause after each piece of a snapshot, so that writes get most of the CPU. */
export class SnapshotPace {
  readonly #loop: () => Applying;
  readonly #clock: Pick<Clock, "nowMs">;
  #appliedIndex: number;
  #quietFromMs = 0;

  constructor(loop: () => Applying, clock: Pick<Clock, "nowMs">) {
    this.#loop = loop;
    this.#clock = clock;
    this.#appliedIndex = loop().appliedIndex;
  }

  /** Returns the pause before the next piece, which is 0 while there are no writes. */
  pauseMs(): number {
    const nowMs = this.#clock.nowMs();
    const { appliedIndex } = this.#loop();
    if (appliedIndex !== this.#appliedIndex) {
      this.#appliedIndex = appliedIndex;
      this.#quietFromMs = nowMs + quietAfterMs;
    }
    return nowMs < this.#quietFromMs ? pauseBesideWritesMs : 0;
  }
}

/** From 2,000 writes a second on, the pauses are as long as those of `SnapshotPace`. */
const pausePerEntryMs = 0.5;

/**
 * The pace of a snapshot for a member, which the cluster is waiting for. It pauses in proportion to the
 * writes, because a few hundred per second leave most of the time unused.
 */
export class MemberSnapshotPace {
  readonly #loop: () => Applying;
  #appliedIndex: number;
  #owedMs = 0;

  constructor(loop: () => Applying) {
    this.#loop = loop;
    this.#appliedIndex = loop().appliedIndex;
  }

  pauseMs(): number {
    const { appliedIndex } = this.#loop();
    const addedMs = (appliedIndex - this.#appliedIndex) * pausePerEntryMs;
    this.#appliedIndex = appliedIndex;
    this.#owedMs = Math.min(quietAfterMs, this.#owedMs + addedMs);
    if (this.#owedMs < pauseBesideWritesMs) return 0;
    this.#owedMs -= pauseBesideWritesMs;
    return pauseBesideWritesMs;
  }
}
