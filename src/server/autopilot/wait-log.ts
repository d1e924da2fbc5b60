// Tracks what the autopilot waits for, and logs each long wait.
import { type AutopilotOptions, timeouts } from "./options.ts";
import type { Wait } from "./waits.ts";

const reminderMs = 60_000;

export class WaitLog {
  readonly #options: AutopilotOptions;
  /** When each wait is logged next. */
  #dueMs = new Map<string, number>();
  current: readonly Wait[] = [];

  constructor(options: AutopilotOptions) {
    this.#options = options;
  }

  update(waits: readonly Wait[]): void {
    const { clock, electionMs, isInChart, log } = this.#options;
    const nowMs = clock.nowMs();
    const before = this.#dueMs;
    this.#dueMs = new Map();
    this.current = [...new Map(waits.map((one) => [one.what, one])).values()].map((one) =>
      isInChart ? { ...one, advice: one.chartAdvice ?? one.advice } : one,
    );
    for (const { reason, what, advice } of this.current) {
      const dueMs = before.get(what) ?? nowMs + timeouts.notice * electionMs;
      this.#dueMs.set(what, nowMs < dueMs ? dueMs : nowMs + reminderMs);
      if (nowMs < dueMs) continue;
      const level = reason === "quorum-lost" || reason === "conflict" ? "error" : "warn";
      log[level]("autopilot waits", { reason, what, advice });
    }
  }
}
