// Judges a program by its health checks so far. It does no I/O.
import type { Health } from "./program.ts";

/** A program is down after this many failed checks in a row. */
const failedChecksMax = 3;

export interface HealthRecord {
  readonly failedChecks: number;
  /** Undefined after a delivery or a failed check. */
  readonly healthySinceMs: number | undefined;
  readonly checkedAtMs: number;
}

export const uncheckedHealth: HealthRecord = {
  failedChecks: 0,
  healthySinceMs: undefined,
  checkedAtMs: 0,
};

export function withCheck(record: HealthRecord, { kind }: Health, nowMs: number): HealthRecord {
  if (kind === "healthy")
    return { failedChecks: 0, healthySinceMs: record.healthySinceMs ?? nowMs, checkedAtMs: nowMs };
  const failedChecks = kind === "exited" ? failedChecksMax : record.failedChecks + 1;
  return { failedChecks, healthySinceMs: undefined, checkedAtMs: nowMs };
}

export const isDown = ({ failedChecks }: HealthRecord): boolean => failedChecks >= failedChecksMax;

export const isHealthy = ({ healthySinceMs }: HealthRecord): boolean =>
  healthySinceMs !== undefined;

export const hasStayedHealthy = (record: HealthRecord, ms: number): boolean =>
  record.checkedAtMs - (record.healthySinceMs ?? Infinity) >= ms;
