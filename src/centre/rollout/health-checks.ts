// Checks a program's health, and judges it by the checks so far.
import type { RolloutOptions } from "./options.ts";
import type { Health } from "./program.ts";

/** A program is down after this many failed checks in a row. */
const failedChecksMax = 3;

export class HealthChecks {
  readonly #options: RolloutOptions;
  #failedChecks = 0;
  /** Undefined after a delivery or a failed check. */
  #healthySinceMs: number | undefined;

  constructor(options: RolloutOptions) {
    this.#options = options;
  }

  get isDown(): boolean {
    return this.#failedChecks >= failedChecksMax;
  }

  get isHealthy(): boolean {
    return this.#healthySinceMs !== undefined;
  }

  /** Each relapse doubles the time, because the checks can miss a crash after which the program restarts quickly. */
  hasStayedHealthy(relapses = 0): boolean {
    const { host, minHealthyMs } = this.#options;
    return host.nowMs() - (this.#healthySinceMs ?? Infinity) >= minHealthyMs * 2 ** relapses;
  }

  /** Call it when the program has been given settings. */
  restart(): void {
    this.#healthySinceMs = undefined;
  }

  async check(): Promise<Health> {
    const { program, host } = this.#options;
    const health = await program.check();
    this.#healthySinceMs =
      health.kind === "healthy" ? (this.#healthySinceMs ?? host.nowMs()) : undefined;
    const counts = { healthy: 0, unhealthy: this.#failedChecks + 1, exited: failedChecksMax };
    this.#failedChecks = counts[health.kind];
    return health;
  }
}
