// Parses the schedule that says when snapshots are due.
import { Cron } from "croner";
import { parseDuration } from "../../base/index.ts";

/** Returns the first time after `afterMs` at which a snapshot is due. */
export type Schedule = (afterMs: number) => number;

/**
 * Parses a cron expression in UTC, a name such as `@daily`, or `@every 6h`. Returns undefined for
 * anything else.
 */
export function parseSchedule(given: string, nowMs: number): Schedule | undefined {
  const text = given.trim().toLowerCase();
  if (text.startsWith("@every")) {
    const ms = Math.round(parseDuration(text.slice("@every".length).trim()) ?? 0);
    return ms < 1000 ? undefined : (afterMs) => afterMs - (afterMs % ms) + ms;
  }
  try {
    const cron = new Cron(text, { utcOffset: 0 });
    const never = Number.MAX_SAFE_INTEGER;
    const next: Schedule = (afterMs) => cron.nextRun(new Date(afterMs))?.getTime() ?? never;
    return next(next(nowMs)) === never ? undefined : next;
  } catch {
    return undefined;
  }
}
