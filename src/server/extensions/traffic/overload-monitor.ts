// Decides whether a member is overloaded, and logs the heaviest client.
import { formatDuration, humanSize, quoteBytes } from "../../../base/index.ts";
import type { TrafficRow } from "../../../core/proto/index.ts";
import type { Log } from "../../../io/host/index.ts";

/** The share of time that the event loop is active when it is saturated, also under a CPU limit. */
const busyShare = 0.8;
/** If calls cost less than these shares, a saturated loop is busy with something else. */
const cpuShareMin = 0.2;
const timeShareMin = 0.03;
/** A state must last this long before it counts. */
const steadyMs = 2000;
const logIntervalMs = 60_000;

/** What happened since the last tick. */
export interface Load {
  readonly elapsedMs: number;
  readonly activeMs: number;
  readonly cpuMs: number;
  readonly costMs: number;
  readonly waitMs: number;
  /** Calls wait for memory, or clients leave much unread. */
  readonly isShortOfMemory: boolean;
}

export class OverloadMonitor {
  isOverloaded = false;
  readonly #log: Log;
  /** Rises with each tick under strain and falls with each other, between 0 and `steadyMs`. */
  #strainMs = 0;
  #sinceLogMs = Infinity;

  constructor(log: Log) {
    this.#log = log;
  }

  tick(load: Load, heaviest: () => { row: TrafficRow | undefined; windowMs: number }): void {
    const { elapsedMs, activeMs, cpuMs, costMs, waitMs, isShortOfMemory } = load;
    const isByClients = costMs >= Math.max(cpuShareMin * cpuMs, timeShareMin * elapsedMs);
    const isBusy = activeMs >= busyShare * elapsedMs && isByClients;
    // If the total wait exceeds the elapsed time, more than one call was waiting on average.
    const isStrained = isBusy || waitMs > elapsedMs || isShortOfMemory;
    // One stall of the process must not count as lasting strain.
    const stepMs = Math.min(elapsedMs, steadyMs / 2);
    this.#strainMs = Math.max(
      0,
      Math.min(steadyMs, this.#strainMs + (isStrained ? 1 : -1) * stepMs),
    );
    if (this.#strainMs === steadyMs) this.isOverloaded = true;
    if (this.#strainMs === 0 && this.isOverloaded) {
      this.isOverloaded = false;
      // The next overload may have another cause, and is logged at once.
      this.#sinceLogMs = Infinity;
    }
    this.#sinceLogMs += elapsedMs;
    if (!this.isOverloaded || !isStrained || this.#sinceLogMs < logIntervalMs) return;
    this.#sinceLogMs = 0;
    const { row, windowMs } = heaviest();
    if (row === undefined) return;
    this.#log.warn("member is overloaded; heaviest client", {
      client: row.user || row.host,
      remote: row.address,
      connections: row.connections,
      method: row.method,
      prefix: quoteBytes(row.prefix).slice(1, -1),
      calls: row.calls,
      received: humanSize(row.receivedBytes),
      sent: humanSize(row.sentBytes),
      unread: humanSize(row.unreadBytes),
      cpu: formatDuration(Math.round(row.cpuUs / 1000)),
      window: formatDuration(Math.round(windowMs)),
    });
  }
}
