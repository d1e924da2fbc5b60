// Tells the writes of a copy from writes that the cluster has lost, when a running writer finds them in its
// timeline. The writer's memory cannot tell, because a revert to a snapshot of a virtual machine restores that
// too. The writes are a copy's only if this writer was running and using the storage when they began.
import type { Clock } from "../../io/host/index.ts";
import { jitterMs } from "../archive/names.ts";
import type { Timeline } from "../archive/timeline.ts";
import { type Instant, instantOf } from "./lag-tracker.ts";

/** The cluster is probed every second and the storage every five. A longer silence is an interruption. */
const silenceMsMax = { cluster: 3000, storage: 15_000 };
type Counterpart = keyof typeof silenceMsMax;

export class Presence {
  readonly #clock: Clock;
  readonly #contacts: Record<Counterpart, Instant>;
  /** When the last interruption ended, on the wall clock. */
  #sinceMs: number;

  constructor(clock: Clock) {
    const now = instantOf(clock);
    this.#clock = clock;
    this.#contacts = { cluster: now, storage: now };
    this.#sinceMs = now.wallMs;
  }

  /** Records a response. */
  noteContact(counterpart: Counterpart): void {
    const now = instantOf(this.#clock);
    const last = this.#contacts[counterpart];
    // The monotonic clock of a virtual machine skips a pause. Only the correction of its wall clock shows it.
    const silenceMs = Math.max(now.nowMs - last.nowMs, Math.abs(now.wallMs - last.wallMs));
    if (silenceMs > silenceMsMax[counterpart]) this.#sinceMs = now.wallMs;
    this.#contacts[counterpart] = now;
  }

  /**
   * Returns true if a copy explains the fork in `timeline`, which has just been listed. `reviewed` is the last
   * listing without a fork, and `revision` is the one that the cluster has just reported.
   */
  isForkOfCopy(
    timeline: Timeline,
    reviewed: Timeline | undefined,
    own: { runId: string; revision: number },
  ): boolean {
    // After a pause, the review may run before the regular checks do.
    this.noteContact("cluster");
    this.noteContact("storage");
    // A reverted machine had continued this very run.
    if (
      timeline.objects.some(({ run, revision }) => run.id === own.runId && revision > own.revision)
    )
      return false;
    const known = new Set(reviewed?.objects.map(({ name }) => name));
    const firstMs = timeline.objects
      .filter(({ run, name }) => run.id !== own.runId && !known.has(name))
      .reduce((earliestMs, { timeMs }) => Math.min(earliestMs, timeMs), Infinity);
    // A reverted machine whose clock has not been corrected finds the writes in its future.
    return this.#sinceMs <= firstMs && firstMs <= this.#clock.wallMs() + jitterMs;
  }
}
