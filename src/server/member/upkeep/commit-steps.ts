// Advances the database's commit by one step per turn, with pauses if nothing is waiting for it.
// The commit after a compaction rewrites thousands of pages. Without pauses, it would occupy a core
// for much of a second, on all members at the same moment.
import type { Clock } from "../../../io/host/index.ts";
import type { DurableBackend } from "../backend-host.ts";

/** A few times as long as a step. */
const pauseMs = 2;

type Commits = Pick<DurableBackend, "maybeCommit" | "mayPause">;

export class CommitSteps {
  readonly #clock: Pick<Clock, "after">;
  readonly #wake: () => void;
  #isPaused = false;

  /** `wake` asks for a turn. */
  constructor(clock: Pick<Clock, "after">, wake: () => void) {
    this.#clock = clock;
    this.#wake = wake;
  }

  endTurn(backend: Commits, nowMs: number): void {
    if (this.#isPaused && backend.mayPause) return;
    if (!backend.maybeCommit(nowMs)) return;
    if (!backend.mayPause) return this.#wake();
    if (this.#isPaused) return;
    this.#isPaused = true;
    this.#clock.after(pauseMs, () => {
      this.#isPaused = false;
      this.#wake();
    });
  }
}
