// Lower bounds for the times of changes. If the leader's commit index was C at some time, then every entry
// after C was committed later. A member that replays or catches up has no such observation for what it
// applies.

/**
 * The most observations that are kept. A member that is further behind skips some, which only
 * widens its bounds.
 */
const observationsMax = 1024;

export class CommitObservations {
  #term = 0;
  #observations: { commit: number; timeMs: number }[] = [];

  observe(term: number, commit: number, timeMs: number): void {
    if (term < this.#term) return;
    if (term > this.#term) [this.#term, this.#observations] = [term, []];
    const last = this.#observations.at(-1);
    if (last?.commit === commit) last.timeMs = timeMs;
    else if (commit > (last?.commit ?? -1) && this.#observations.length < observationsMax) {
      this.#observations.push({ commit, timeMs });
    }
  }

  /** The last time at which the leader of `term` had committed nothing after `index`; 0 if unknown. */
  lastTimeAt(term: number, index: number): number {
    const observations = this.#observations;
    while (observations.length > 1 && observations[1]!.commit <= index) observations.shift();
    const first = observations[0];
    return term === this.#term && first !== undefined && first.commit <= index ? first.timeMs : 0;
  }
}
