// Whether a canary has completed its hold. Green means observed: time counts only if a failure would have shown.
import { aliveTtlSeconds } from "../../settings/index.ts";

/** A process that dies shows as silent after this time. */
const silenceMs = aliveTtlSeconds * 1000;
/** A new leader starts the time of every lease again, and adds an election timeout. */
const electionMarginMs = 3000;
/** Reads follow each other after a second. */
const gapMsMax = 5000;

/** How long a canary must be green. A process that dies at the end of the hold shows only later. */
export const greenMsOf = (holdMs: number): number => (holdMs > 0 ? holdMs + silenceMs : 0);

export interface Reading {
  readonly nowMs: number;
  readonly term: number;
  readonly isGreen: boolean;
  readonly followsFailedRead: boolean;
}

export interface Hold extends Pick<Reading, "nowMs" | "term"> {
  readonly greenSinceMs: number | undefined;
  /** The first read after the last failed read, gap or election. */
  readonly disturbedAtMs: number;
}

export function withReading(hold: Hold | undefined, reading: Reading): Hold {
  const { nowMs, term, isGreen, followsFailedRead } = reading;
  const last = hold ?? { nowMs, term, greenSinceMs: undefined, disturbedAtMs: -Infinity };
  const isDisturbed = followsFailedRead || term > last.term || nowMs - last.nowMs > gapMsMax;
  return {
    nowMs,
    term: Math.max(term, last.term),
    greenSinceMs: isGreen ? (last.greenSinceMs ?? nowMs) : undefined,
    disturbedAtMs: isDisturbed ? nowMs : last.disturbedAtMs,
  };
}

/** A hold of 0 asks only whether the canary has arrived. */
export function isComplete({ nowMs, greenSinceMs, disturbedAtMs }: Hold, holdMs: number): boolean {
  if (greenSinceMs === undefined || nowMs - greenSinceMs < greenMsOf(holdMs)) return false;
  return holdMs === 0 || nowMs - disturbedAtMs >= silenceMs + electionMarginMs;
}
