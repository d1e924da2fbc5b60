// How much history is kept (embed.parseCompactionRetention).
import { durationProblem, parseDuration } from "../../base/index.ts";

const nsPerMs = 1e6;
const intMax = 2n ** 63n - 1n;

/**
 * A bare number means hours or revisions. In revision mode, a duration counts one revision per nanosecond.
 */
export function retention(mode: "periodic" | "revision", text: string): number {
  const isRevision = mode === "revision";
  if (/^\+?\d+$/.test(text) && BigInt(text.replace("+", "")) <= intMax) {
    return Number(text) * (isRevision ? 1 : 3_600_000);
  }
  const ms = parseDuration(text);
  if (ms === undefined) {
    throw new Error(`error parsing CompactionRetention: time: ${durationProblem(text)}`);
  }
  return isRevision ? Math.round(ms * nsPerMs) : ms;
}

/** Reads --quorate-history-retention. A bare number is refused, because it could mean hours or days. */
export function historyRetentionMs(text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= 0) return ms;
  throw new Error(
    `--quorate-history-retention must be a duration, such as 720h for 30 days, not ${JSON.stringify(text)}`,
  );
}
