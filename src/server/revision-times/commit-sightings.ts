// Lower bounds for the times of changes. If the leader's commit index was C at some time, then every entry
// after C was committed later. A member that replays or catches up has no such observation for what it
// applies.

/** A member that is further behind skips sightings, which only widens its bounds. */
const sightingsMax = 1024;

export class CommitSightings {
  #term = 0;
  #sightings: { commit: number; timeMs: number }[] = [];

  saw(term: number, commit: number, timeMs: number): void {
    if (term < this.#term) return;
    if (term > this.#term) [this.#term, this.#sightings] = [term, []];
    const last = this.#sightings.at(-1);
    if (last?.commit === commit) last.timeMs = timeMs;
    else if (commit > (last?.commit ?? -1) && this.#sightings.length < sightingsMax) {
      this.#sightings.push({ commit, timeMs });
    }
  }

  /** The last time at which the leader of `term` had committed nothing after `index`; 0 if unknown. */
  lastTimeAt(term: number, index: number): number {
    const sightings = this.#sightings;
    while (sightings.length > 1 && sightings[1]!.commit <= index) sightings.shift();
    const first = sightings[0];
    return term === this.#term && first !== undefined && first.commit <= index ? first.timeMs : 0;
  }
}
