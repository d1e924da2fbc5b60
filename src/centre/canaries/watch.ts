// Follows the canaries of a request until they pass or fail. It leaves them running.
import type { Etcd } from "../../client/index.ts";
import { polled, type WaitOptions } from "../delivery/index.ts";
import { readRequest } from "../requests/index.ts";
import { type Hold, isComplete, withReading } from "./hold.ts";
import { type CanaryRun, readRuns } from "./runs.ts";

/** A machine stores a failure before its status explains it, so the status gets this many reads to follow. */
const reportReadsMax = 10;

export interface WatchResult {
  /**
   * It is `ended` if the request was closed, or its canaries were stopped or suspended, and `skipped` if its
   * machines have turned out to be unable to take it.
   */
  readonly outcome: "passed" | "failed" | "ended" | "timeout" | "skipped";
  readonly runs: readonly CanaryRun[];
  readonly whySkipped?: string;
  /** True if it has failed after it had been green. */
  readonly hasFailedInHold?: boolean;
}

/** A status can be some seconds old, so an outage may show only after the start. An exit counts against the canary. */
async function whySkippedOf(run: CanaryRun): Promise<string | undefined> {
  const obstacle = run.verdict.exited.length === 0 ? await run.obstacle() : undefined;
  return obstacle?.kind === "lasting" ? obstacle.cause : undefined;
}

export async function watchCanaries(
  etcd: Etcd,
  id: Uint8Array,
  options: Omit<WaitOptions, "machines"> & {
    readonly holdMs: number;
    readonly nowMs: () => number;
  },
): Promise<WatchResult> {
  const { permissions, signal, holdMs, nowMs, onProgress } = options;
  let unfinishedReads = 0;
  let isTried = false;
  let last: readonly CanaryRun[] = [];
  const read = async () => {
    unfinishedReads++;
    const request = await readRequest(etcd, id, { signal });
    const runs = request ? await readRuns(etcd, request, { permissions, signal }) : [];
    const term = await etcd.cluster.term({ signal });
    isTried ||= runs.some((run) => run.isTried);
    const causes = isTried ? [] : await Promise.all(runs.map(whySkippedOf));
    const followsFailedRead = unfinishedReads > 1;
    unfinishedReads = 0;
    return {
      runs,
      term,
      followsFailedRead,
      whySkipped: causes.every(Boolean) ? causes[0] : undefined,
    };
  };
  let hold: Hold | undefined;
  let wasGreen = false;
  let readsSinceFailure = 0;
  for await (const { runs, whySkipped, ...reading } of polled(read, options)) {
    for (const [at, { verdict }] of runs.entries())
      if (verdict.headline !== last[at]?.verdict.headline) onProgress?.(verdict);
    last = runs;
    if (runs.length === 0 || runs.some(({ status }) => status.kind !== "active"))
      return { outcome: "ended", runs };
    if (whySkipped !== undefined) return { outcome: "skipped", runs, whySkipped };
    const outcomes = runs.map(({ verdict }) => verdict.outcome);
    const failed = { outcome: "failed", runs, hasFailedInHold: wasGreen } as const;
    // A machine that skips or overrides a key will continue to do so.
    if (outcomes.includes("failed") || outcomes.includes("partial")) return failed;
    const isGreen = outcomes.every((outcome) => outcome === "delivered");
    if (runs.some(({ hasFailed }) => hasFailed)) {
      if (++readsSinceFailure > reportReadsMax) return failed;
      continue;
    }
    wasGreen ||= isGreen;
    hold = withReading(hold, { ...reading, isGreen, nowMs: nowMs() });
    if (isComplete(hold, holdMs)) return { outcome: "passed", runs };
  }
  return { outcome: "timeout", runs: last };
}
