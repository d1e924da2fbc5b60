/** The part of the server's clock that pacing needs. */
export interface RoundClock {
  nowMs(): number;
  /** Calls `fn` after input that waits has been handled. */
  later(fn: () => void): void;
}

/** Time for heavy work in one round of the event loop. The last step may overrun it. */
const sliceMs = 3;
const contendedSliceMs = 0.5;

/** Says how long heavy work may run, and when it continues. Light calls wait for at most one slice. */
export class TimeSlices implements RoundClock {
  /** Whether some clients ask much less than others. Among equals, short slices would only cost time. */
  isContended = false;
  /** Called when a client's proposal has its outcome. */
  onSettled: (() => void) | undefined;
  readonly #clock: RoundClock;

  constructor(clock: RoundClock) {
    this.#clock = clock;
  }

  get sliceMs(): number {
    return this.isContended ? contendedSliceMs : sliceMs;
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  /**
   * A call that arrived during a slice needs one round for raft's turn and one to write its answer. Under
   * contention both are left free. An empty round takes a few microseconds.
   */
  later(fn: () => void): void {
    const clock = this.#clock;
    if (this.isContended) clock.later(() => clock.later(() => clock.later(fn)));
    else clock.later(fn);
  }
}
