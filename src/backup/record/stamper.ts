// Gives a run its timestamps, and notes the jumps of the wall clock between them. From the
// timestamps alone, a restore could not tell a forward jump from an outage of the backup storage.
import type { Clock } from "../../io/host/index.ts";
import { type ClockJump, takeOverMs } from "../archive/batch.ts";
import { type Instant, instantOf } from "./lag-tracker.ts";

/** A batch records at most this many jumps. */
const jumpsMax = 1000;

export class Stamper {
  readonly #clock: Clock;
  #last: Instant;
  #jumps: ClockJump[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#last = instantOf(clock);
  }

  /** Reads the wall clock. `revision` is the last one that has a timestamp already. */
  read(revision: number): number {
    const [last, now] = [this.#last, instantOf(this.#clock)];
    const fromMs = last.wallMs + Math.round(now.nowMs - last.nowMs);
    if (Math.abs(now.wallMs - fromMs) > takeOverMs && this.#jumps.length < jumpsMax)
      this.#jumps.push({ revision, fromMs, toMs: now.wallMs });
    this.#last = now;
    return now.wallMs;
  }

  /** Returns the jumps for the batch that is being closed, if there are any. */
  takeJumps(): ClockJump[] | undefined {
    return this.#jumps.length === 0 ? undefined : this.#jumps.splice(0);
  }
}
