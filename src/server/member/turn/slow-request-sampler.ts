// Limits the log lines about slow requests. On a member that is short of CPU time every request is
// slow, and a line for each would make it slower still.
import { formatDuration } from "../../../base/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";

const intervalMs = 10_000;
const linesPerInterval = 10;
/** A faster request is reported only if the operator has lowered a threshold in order to see it. */
const sampledMsMin = 100;

export class SlowRequestSampler {
  readonly #message: string;
  readonly #log: Log;
  readonly #clock: Clock;
  #endMs = -Infinity;
  #logged = 0;
  #slowestLoggedMs = 0;
  #omitted = 0;
  #slowestOmittedMs = 0;

  /** `message` is that of the sampled lines. */
  constructor(message: string, log: Log, clock: Clock) {
    this.#message = message;
    this.#log = log;
    this.#clock = clock;
  }

  /** Returns true if the caller should log this request. Otherwise a later summary counts it. */
  take(tookMs: number): boolean {
    if (tookMs < sampledMsMin || this.#log.debugging) return true;
    const nowMs = this.#clock.nowMs();
    if (nowMs >= this.#endMs) {
      this.#endMs = nowMs + intervalMs;
      this.#logged = 0;
      this.#slowestLoggedMs = 0;
    }
    // A request that is far slower than the others may be their cause, so it is always logged.
    if (this.#logged < linesPerInterval || tookMs >= 2 * this.#slowestLoggedMs) {
      this.#logged++;
      this.#slowestLoggedMs = Math.max(this.#slowestLoggedMs, tookMs);
      return true;
    }
    if (this.#omitted === 0) this.#clock.after(this.#endMs - nowMs, () => this.#summarize());
    this.#omitted++;
    this.#slowestOmittedMs = Math.max(this.#slowestOmittedMs, tookMs);
    return false;
  }

  #summarize(): void {
    this.#log.warn("omitted log lines of further slow requests", {
      "omitted-message": this.#message,
      count: this.#omitted,
      slowest: formatDuration(this.#slowestOmittedMs),
    });
    this.#omitted = 0;
    this.#slowestOmittedMs = 0;
  }
}
