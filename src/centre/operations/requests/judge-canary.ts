// Follows a canary to its verdict. Only one that has passed keeps running, until its request is decided.
import {
  type CanaryRun,
  greenMsOf,
  planStop,
  readRuns,
  watchCanaries,
  type WatchResult,
} from "../../canaries/index.ts";
import type { WaitOptions } from "../../delivery/index.ts";
import type { Finding } from "../../review/index.ts";
import { tryCommit } from "../../writes/index.ts";
import type { Centre } from "../centre.ts";
import {
  finalOutcomeOf,
  outcomeOf,
  recordPasses,
  recordSkip,
  recordVerdicts,
} from "./canary-verdicts.ts";
import { readOpen } from "./stored.ts";

interface Judging extends Pick<WaitOptions, "pause" | "onProgress"> {
  readonly id: Uint8Array;
  /** The revision of the start. A pointer that somebody has written since belongs to them. */
  readonly startedAt: number;
  readonly holdMs: number;
  /** How much longer than the hold it may take. */
  readonly timeoutMs: number;
  /** Ends the canary like the timeout. */
  readonly interruption?: AbortSignal | undefined;
}

export interface Judgement extends WatchResult {
  readonly wasStopped: boolean;
  readonly findings: readonly Finding[];
}

async function watch(centre: Centre, asked: Judging) {
  const { holdMs, timeoutMs, interruption, pause } = asked;
  const { permissions } = await centre.identify();
  const end = new AbortController();
  const signal = AbortSignal.any(interruption ? [end.signal, interruption] : [end.signal]);
  void pause(greenMsOf(holdMs) + timeoutMs, signal).then(() => end.abort());
  try {
    const nowMs = (): number => centre.clock.nowMs();
    return await watchCanaries(centre.etcd, asked.id, { ...asked, permissions, nowMs, signal });
  } finally {
    end.abort();
  }
}

/** A canary that was green for less than its hold has not passed, and one that skips a key never will. */
function earlyOutcomeOf(run: CanaryRun): ReturnType<typeof outcomeOf> {
  if (run.status.kind !== "active") return outcomeOf(run);
  return finalOutcomeOf(run) === "failed" || run.verdict.outcome === "partial"
    ? "failed"
    : "unconfirmed";
}

/** The verdict that was seen counts, even if the machines have recovered since. */
async function record(centre: Centre, result: WatchResult, asked: Judging): Promise<Finding[]> {
  const { outcome, runs, whySkipped, hasFailedInHold = false } = result;
  const { startedAt, holdMs } = asked;
  const own = runs.filter((run) => run.startedAt === startedAt);
  if (outcome === "passed") return recordPasses(centre, own, holdMs);
  if (whySkipped !== undefined) {
    const slots = own.map(({ slot }) => slot);
    return recordSkip(centre, { slots, digest: runs[0]!.digest, cause: whySkipped });
  }
  const judged = runs.filter((run) => own.includes(run) || outcomeOf(run) === "failed");
  return recordVerdicts(centre, judged, earlyOutcomeOf, hasFailedInHold ? holdMs : undefined);
}

/** Follows a canary that runs already, by the same rule. It records only a pass, and leaves the canary running. */
export async function holdCanary(centre: Centre, asked: Judging): Promise<Judgement> {
  const result = await watch(centre, asked);
  const own = result.runs.filter(({ startedAt }) => startedAt === asked.startedAt);
  const outcome = own.length === 0 && result.outcome === "passed" ? "ended" : result.outcome;
  const findings = outcome === "passed" ? await recordPasses(centre, own, asked.holdMs) : [];
  return { ...result, outcome, wasStopped: false, findings };
}

export async function judgeCanary(centre: Centre, asked: Judging): Promise<Judgement> {
  const { etcd, signal } = centre;
  const result = await watch(centre, asked);
  const isOwn = ({ startedAt }: CanaryRun): boolean => startedAt === asked.startedAt;
  const findings = await record(centre, result, asked);
  if (result.outcome === "passed") return { ...result, wasStopped: false, findings };
  const { permissions } = await centre.identify();
  const request = await readOpen(centre, asked.id);
  const own = request ? (await readRuns(etcd, request, { permissions, signal })).filter(isOwn) : [];
  const wasStopped = own.length > 0 && "revision" in (await tryCommit(etcd, planStop(own)));
  return { ...result, wasStopped, findings };
}
