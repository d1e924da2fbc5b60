// What the canaries of a request mean for its approval. Whatever ends a canary records its verdict first.
import { escapeForTerminal, formatDuration } from "../../../base/index.ts";
import { canaryKeyOf, type CanaryEnding, canaryEndings, slotOf } from "../../../settings/index.ts";
import { readersOf } from "../../applications/index.ts";
import {
  type CanaryRun,
  labelOfSlot,
  type NewVerdict,
  readFailure,
  readRuns,
  type RequestCanaries,
  type SlotVerdict,
  type Trial,
  verdictsKeyOf,
  writeVerdict,
} from "../../canaries/index.ts";
import { verdictLines } from "../../delivery/index.ts";
import { mayHideKeys, unwritable } from "../../permissions/index.ts";
import { readRequest, type RequestReview } from "../../requests/index.ts";
import type { Finding } from "../../review/index.ts";
import { escapeBytes } from "../../values/index.ts";
import { type Centre, statementOf } from "../centre.ts";

type Outcome = NewVerdict["outcome"];

/** It is `passed` while the canary is green, and undefined if it is suspended and has not failed. */
export function outcomeOf({ status, verdict, hasFailed }: CanaryRun): Outcome | undefined {
  if (hasFailed) return "failed";
  if (status.kind !== "active") return undefined;
  if (verdict.outcome === "delivered") return "passed";
  return verdict.outcome === "failed" ? "failed" : "unconfirmed";
}

const causeOf = ({ verdict }: CanaryRun): string =>
  verdictLines(verdict)
    .slice(0, 4)
    .map((line) => line.trim())
    .join(" ")
    .replace(/\.$/, "");

/** What a pass needs to clear this failure. Empty if any pass does. */
const needsOf = ({ processes = 0, holdMs = 0 }: Trial): string =>
  [processes > 1 && `${processes} processes`, holdMs > 0 && `a hold of ${formatDuration(holdMs)}`]
    .filter(Boolean)
    .join(" and ");

/** The machines of a failing canary keep changing their states, which must not void an override. */
function findingOf(slot: string, state: string, detail: string): Finding {
  const blocks = state === "has failed";
  const identity = `the canary on ${labelOfSlot(slot)} ${state}`;
  return { kind: blocks ? "failed-canary" : "canary", blocks, identity, text: identity + detail };
}

const stateOf = (outcome: Outcome): string =>
  outcome === "failed" ? "has failed" : "is not confirmed";

function findingsOfRun(run: CanaryRun): Finding[] {
  const { slot, status } = run;
  if (status.kind !== "active")
    return [findingOf(slot, "is suspended", `, because ${status.reason}`)];
  const outcome = outcomeOf(run)!;
  return outcome === "passed" ? [] : [findingOf(slot, stateOf(outcome), `. ${causeOf(run)}`)];
}

/** A running canary replaces the recorded verdict, but a failure counts until a canary has completed its hold. */
function stillCounts({ slot, outcome }: SlotVerdict, runs: readonly CanaryRun[]): boolean {
  const run = runs.find((each) => each.slot === slot);
  if (run?.status.kind !== "active") return true;
  return outcome === "failed" && outcomeOf(run) !== "failed";
}

function findingOfVerdict(verdict: SlotVerdict, { downSlots }: RequestCanaries): Finding {
  const { slot, outcome, isSkipped, time, cause } = verdict;
  const source = time === undefined ? "as its machine has recorded" : `as recorded at ${time}`;
  let state = isSkipped === true ? "was skipped" : stateOf(outcome);
  if (outcome === "failed" && downSlots.has(slot))
    state = "cannot be repeated while no machine is healthy. It has failed";
  const needs = needsOf(verdict);
  const need = needs && ` To clear that, the same programs must pass with at least ${needs}.`;
  return findingOf(slot, state, escapeForTerminal(`, ${source}.${need} ${cause}`));
}

/** What a decision records: the worst ending in any slot. Undefined if the request has had no canary. */
export function canaryEndingOf(
  request: RequestReview,
  { runs, verdicts, passes }: RequestCanaries,
): CanaryEnding | undefined {
  const ownPasses = passes.filter((pass) => pass.request === request.revision);
  const endingOfRun = (run: CanaryRun): CanaryEnding => {
    const outcome = outcomeOf(run) ?? "unconfirmed";
    const isHeld = ownPasses.some(({ startedAt }) => startedAt === run.startedAt);
    return outcome === "passed" && !isHeld ? "running" : outcome;
  };
  const endings = new Set<CanaryEnding>(runs.map(endingOfRun));
  for (const verdict of verdicts.filter((each) => stillCounts(each, runs)))
    endings.add(verdict.isSkipped === true ? "skipped" : verdict.outcome);
  if (ownPasses.length > 0) endings.add("passed");
  return canaryEndings.find((ending) => endings.has(ending));
}

/** The slots in which a canary of the request may have run. */
export async function slotsOf(
  centre: Centre,
  { changes }: RequestReview,
  { runs, offers }: RequestCanaries,
): Promise<Set<string>> {
  const { applications } = (await centre.knowledge()).known;
  const environments = new Map(
    changes
      .flatMap(({ key }) => readersOf(applications, key))
      .map(({ application, environment }) => [environment, application.name]),
  );
  return new Set([
    ...[...environments].map(([{ name: env }, app]) => slotOf({ environment: { app, env } })!),
    ...[...runs, ...offers].map(({ slot }) => slot),
  ]);
}

export async function canaryFindings(
  centre: Centre,
  request: RequestReview,
  canaries: RequestCanaries,
): Promise<Finding[]> {
  const { runs, verdicts, unreadable, hasHiddenSlots } = canaries;
  const { permissions } = await centre.identify();
  const recorded = verdicts
    .filter((verdict) => stillCounts(verdict, runs))
    .map((verdict) => findingOfVerdict(verdict, canaries));
  const unknown = [...(await slotsOf(centre, request, canaries))].flatMap((slot) => {
    const hidden = [canaryKeyOf(slot), verdictsKeyOf(slot)].filter((key) =>
      mayHideKeys(key, permissions),
    );
    const doubt = (cause: string): Finding => ({
      kind: "canary",
      blocks: false,
      text: `it is unknown whether a canary has failed on ${labelOfSlot(slot)}, because ${cause}`,
    });
    if (hidden.length > 0)
      return doubt(`you may not read ${hidden.map(escapeBytes).join(" and ")}`);
    if (unreadable.includes(slot)) return doubt(`${escapeBytes(verdictsKeyOf(slot))} is damaged`);
    return hasHiddenSlots ? doubt("your roles or a limit hide some canaries") : [];
  });
  return [...runs.flatMap(findingsOfRun), ...recorded, ...unknown];
}

function unrecorded(
  { slot }: { readonly slot: string },
  why: "denied" | "no-space",
  fact = "did not pass",
): Finding {
  const cause =
    why === "denied"
      ? `you may not write ${escapeBytes(verdictsKeyOf(slot))}`
      : "the cluster is full";
  const text = `the approver will not learn that the canary on ${labelOfSlot(slot)} ${fact}, because ${cause}`;
  return { kind: "canary", blocks: false, text };
}

/** The warnings of a step that ends these canaries, and leaves their requests open. */
export async function unrecordedFindings(
  centre: Centre,
  runs: readonly CanaryRun[],
): Promise<Finding[]> {
  const { permissions } = await centre.identify();
  const notPassed = runs
    .filter((run) => (outcomeOf(run) ?? "passed") !== "passed")
    .map((run) => ({ run, key: verdictsKeyOf(run.slot) }));
  return unwritable(notPassed, permissions).map(({ run }) => unrecorded(run, "denied"));
}

/** A canary that ends while a program has yet to stay healthy with it may have kept that program from starting. */
export function finalOutcomeOf(run: CanaryRun): Outcome | undefined {
  const outcome = outcomeOf(run);
  return outcome && run.verdict.rows.some(({ state }) => state === "trying") ? "failed" : outcome;
}

/** A verdict that cannot be written must not keep a canary running, so it only results in a warning. */
export async function recordVerdicts(
  centre: Centre,
  runs: readonly CanaryRun[],
  judge: (run: CanaryRun) => Outcome | undefined = finalOutcomeOf,
  holdMs?: number,
): Promise<Finding[]> {
  const { time } = await statementOf(centre, {});
  const warnings: Finding[] = [];
  for (const run of runs) {
    const outcome = judge(run);
    // Green at one moment is no pass.
    if (outcome === undefined || outcome === "passed") continue;
    const trial = outcome === "failed" && { processes: run.processesAtStart, holdMs };
    const verdict = { digest: run.digest, outcome, time, cause: causeOf(run), ...trial };
    const result = await writeVerdict(centre.etcd, run.slot, verdict);
    if (result !== "written") warnings.push(unrecorded(run, result));
  }
  return warnings;
}

/** Call it before a request is replaced, because its canaries cannot be judged afterwards. */
export async function recordVerdictsOf(centre: Centre, id: Uint8Array): Promise<void> {
  const { etcd, signal } = centre;
  const { permissions } = await centre.identify();
  const facts = await readRequest(etcd, id, { signal });
  if (facts) await recordVerdicts(centre, await readRuns(etcd, facts, { permissions, signal }));
}

/** Only this clears an earlier failure. */
export async function recordPasses(
  { etcd }: Centre,
  runs: readonly CanaryRun[],
  holdMs: number,
): Promise<Finding[]> {
  const warnings: Finding[] = [];
  for (const { slot, digest, pointer, startedAt, seenAt, verdict } of runs) {
    const pass = { digest, request: pointer.revision, startedAt, revision: seenAt };
    const trial = { processes: verdict.rows.length, holdMs };
    const result = await writeVerdict(etcd, slot, { ...pass, ...trial, outcome: "passed" });
    if (result !== "written") warnings.push(unrecorded({ slot }, result, "has passed"));
    const failure = result === "written" && (await readFailure(etcd, slot, digest));
    if (!failure) continue;
    const text = `the earlier failure on ${labelOfSlot(slot)} still counts, because only a pass with at least ${needsOf(failure)} clears it. If you cannot run one, the approver must override the check`;
    warnings.push({ kind: "canary", blocks: false, text });
  }
  return warnings;
}

/** Records for the approval that no canary could begin. */
export async function recordSkip(
  centre: Centre,
  { slots, digest, cause }: { readonly slots: Iterable<string>; digest: string; cause: string },
): Promise<Finding[]> {
  const { time } = await statementOf(centre, {});
  const sentence = cause.charAt(0).toUpperCase() + cause.slice(1);
  const verdict = {
    digest,
    outcome: "unconfirmed",
    isSkipped: true,
    time,
    cause: sentence,
  } as const;
  const warnings: Finding[] = [];
  for (const slot of slots) {
    const result = await writeVerdict(centre.etcd, slot, verdict);
    if (result !== "written") warnings.push(unrecorded({ slot }, result));
  }
  return warnings;
}
