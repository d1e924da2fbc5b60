// How much history is kept (embed.parseCompactionRetention).
import { durationProblem, parseDuration } from "../../base/index.ts";

export interface CompactionConfig {
  readonly autoCompactionMode: "periodic" | "revision";
  /** Milliseconds in periodic mode, revisions in revision mode; 0 and less is off. */
  readonly autoCompactionRetention: number;
}

const nsPerMs = 1e6;
const intMax = 2n ** 63n - 1n;

/** Throws with etcd's text. */
export function readCompaction(text: (name: string) => string): CompactionConfig {
  const mode = text("auto-compaction-mode") as "periodic" | "revision";
  return {
    autoCompactionMode: mode,
    autoCompactionRetention: retention(mode, text("auto-compaction-retention")),
  };
}

/**
 * A bare number means hours or revisions. In revision mode, a duration counts one revision per nanosecond.
 */
function retention(mode: "periodic" | "revision", text: string): number {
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
