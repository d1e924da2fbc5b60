// Detects when the writer reads changes late, so that their time stamps do not tell when they
// happened.
//
// A change is stamped when the watch delivers it. That can be much later than the write: the watch
// pauses while a full batch cannot be uploaded, and the writer may be frozen or cut off.
//
// The probe keeps asking for the cluster's revision, so two consecutive probes bound an interval
// whose first and last revisions are known. The intervals during which the writer was behind are
// stored in the batch as lags. For example, the backup storage is down from 10:00 to 10:30, and
// every probe from 10:05 on returns revision 15. A restore to 10:20 then gives revision 15,
// although that revision was stamped 10:30.
import type { Clock } from "../../io/host/index.ts";
import { type Lag, takeOverMs } from "../archive/batch.ts";
import { jitterMs, type Point } from "../archive/names.ts";

/** The writer is behind if it has not read a revision this long after a probe reported it. */
const lateMs = 1000;
/** The writer is also behind if the watch has been paused this long for an upload. */
const pausedMs = 100;
/** When a batch has this many lags, adjacent ones are merged in pairs. */
const lagsMax = 10_000;

/** A time on the wall clock and on the monotonic one. */
export interface Instant {
  readonly wallMs: number;
  readonly nowMs: number;
}

export const instantOf = (clock: Clock): Instant => ({
  wallMs: clock.wallMs(),
  nowMs: clock.nowMs(),
});

/** A revision that the cluster reported, and when the request for it was sent. */
export interface Probe {
  readonly revision: number;
  readonly asked: Instant;
}

export class LagTracker {
  readonly #clock: Clock;
  #last: Probe;
  /** The oldest probed revision that is not read yet. */
  #awaited: { revision: number; sinceMs: number } | undefined;
  /** The writer stays behind until it has read this revision. */
  #lateRevision: number;
  /** The writer has been behind at some time since the last probe. */
  #wasBehind: boolean;
  #pausedAtMs = Infinity;
  /** The intervals since `#awaited` was probed. They become lags if that revision is read late. */
  #recent: Lag[] = [];
  #lags: Lag[] = [];
  /** They are kept apart, so that no other lag is merged with them. */
  #redated: Lag[] = [];

  /** `stored` is the point at which the previous writer stopped. */
  constructor(clock: Clock, first: Probe, stored: Point) {
    this.#clock = clock;
    this.#last = first;
    this.#lateRevision = first.revision;
    this.#wasBehind = stored.revision < first.revision;
    if (this.#wasBehind)
      this.#lags.push({ from: stored, untilMs: first.asked.wallMs, last: first.revision });
  }

  get hasLags(): boolean {
    return this.#lags.length > 0;
  }

  /** Waits for `upload`, and records that the watch is paused meanwhile. */
  async pauseFor(upload: Promise<void>): Promise<void> {
    this.#pausedAtMs = this.#clock.nowMs();
    await upload;
    this.#wasBehind ||= this.#isPaused();
    this.#pausedAtMs = Infinity;
  }

  /**
   * Records a probe. Must be called as soon as its response arrives. `read` is the last revision
   * that the watch has delivered.
   */
  add(probe: Probe, read: number): void {
    const nowMs = this.#clock.nowMs();
    if (read >= (this.#awaited?.revision ?? 0)) this.#awaited = undefined;
    if (nowMs - (this.#awaited?.sinceMs ?? nowMs) >= lateMs || this.#isPaused())
      this.#lateRevision = probe.revision;
    const isBehind = read < this.#lateRevision;
    if (this.#awaited === undefined) this.#recent = [];
    for (const [at, lag] of this.#sinceLastProbe().entries()) {
      const isRedated = at > 0 && lag.from.revision === probe.revision;
      this.#recent.push(isRedated ? { ...lag, isRedated } : { ...lag, last: probe.revision });
    }
    if (isBehind || this.#isInDoubt()) for (const lag of this.#recent.splice(0)) this.#keep(lag);
    if (read < probe.revision) this.#awaited ??= { revision: probe.revision, sinceMs: nowMs };
    [this.#last, this.#wasBehind] = [probe, isBehind];
  }

  /** Returns the lags for the batch that is being closed. The last may have no end revision yet. */
  take(): Lag[] {
    const open = this.#isInDoubt() ? this.#sinceLastProbe() : [];
    return [...this.#lags.splice(0), ...this.#redated.splice(0), ...open];
  }

  #isPaused(): boolean {
    return this.#clock.nowMs() - this.#pausedAtMs >= pausedMs;
  }

  #isInDoubt(): boolean {
    if (this.#wasBehind || this.#isPaused()) return true;
    return this.#clock.nowMs() - this.#last.asked.nowMs > takeOverMs;
  }

  /** If the wall clock has jumped meanwhile, either of its readings may be right, so both get a lag. */
  #sinceLastProbe(): Lag[] {
    const { revision, asked } = this.#last;
    // Measure the length on the monotonic clock, so that a jump of the wall clock has no effect.
    const lengthMs = Math.ceil(this.#clock.nowMs() - asked.nowMs);
    const lagFrom = (timeMs: number): Lag => ({
      from: { revision, timeMs },
      untilMs: timeMs + lengthMs,
    });
    const beganMs = this.#clock.wallMs() - lengthMs;
    const hasJumped = Math.abs(beganMs - asked.wallMs) > jitterMs;
    return [lagFrom(asked.wallMs), ...(hasJumped ? [lagFrom(beganMs)] : [])];
  }

  #keep(lag: Lag): void {
    if (lag.isRedated === true) {
      if (this.#redated.length < lagsMax) this.#redated.push(lag);
      return;
    }
    const before = this.#lags.at(-1);
    const isIdle = before !== undefined && before.from.revision === lag.last;
    if (isIdle && overlapOrAdjoin(before, lag))
      this.#lags[this.#lags.length - 1] = joined(before, lag);
    else this.#lags.push(lag);
    if (this.#lags.length < lagsMax) return;
    this.#lags = this.#lags.flatMap((each, at, all) =>
      at % 2 === 1 ? [] : joined(each, all[at + 1] ?? each),
    );
  }
}

const overlapOrAdjoin = (first: Lag, second: Lag): boolean =>
  first.from.timeMs <= second.from.timeMs && second.from.timeMs <= first.untilMs + 1;

const joined = ({ from }: Lag, second: Lag): Lag => ({ ...second, from });
