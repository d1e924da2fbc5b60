// The client's clock and timer, and how gRPC writes a deadline.

export { type After, after, type Cancel } from "../timer/index.ts";

/** A monotonic clock. The first `performance.now()` of a process loads ten modules of Node. */
export const nowMs = (): number => process.uptime() * 1000;

/** The `grpc-timeout` header allows at most eight digits. */
const timeoutDigitsMax = 99_999_999;
const units = [
  ["m", 1],
  ["S", 1000],
  ["M", 60_000],
  ["H", 3_600_000],
] as const;

/** Formats `grpc-timeout` in the finest unit that fits into eight digits, rounding up. */
export function timeoutText(ms: number): string {
  for (const [unit, length] of units) {
    const count = Math.max(1, Math.ceil(ms / length));
    if (count <= timeoutDigitsMax) return `${count}${unit}`;
  }
  return `${timeoutDigitsMax}H`;
}
