// Plans a change of any size. Unlike a release, it may take several transactions, so it reports its progress.
import { latin1FromBytes } from "../../../base/index.ts";
import type { EnvironmentName } from "../../../settings/index.ts";
import { accessStepText, runAccessStep } from "../../access/index.ts";
import {
  type Change,
  type KeyPlan,
  partialText,
  type PlanNote,
  planNotes,
  type PlanOptions,
  type Report,
  reportNotes,
  revisionsText,
  splitText,
} from "../../changes/index.ts";
import type { Narrowing } from "../../definitions/index.ts";
import {
  keysDifferentSince,
  keysWrittenSince,
  type Remedy,
  remedyOf,
} from "../../history/index.ts";
import { fitsOneTransaction, flatOperationsMax } from "../../ranges/index.ts";
import type { ChangeReview } from "../../review/index.ts";
import { escapeBytes } from "../../values/index.ts";
import { type ApplyOptions, applyPlan, checkLimits } from "../../writes/index.ts";
import type { Centre } from "../centre.ts";
import { type Confirmation, type Plan, planOf, type Refusal } from "../plan.ts";
import type { Choices } from "../reviewed-change.ts";
import type { ShownChange, SourceOf } from "../shown-change.ts";
import { outdatedBy, unwritableOf } from "../transaction.ts";
import type { TypeWarning } from "../type-warnings.ts";
import { checkExclusions, type Exclusion, type NamePrefixes } from "./exclusions.ts";

/** What a user can say about any change of many keys. */
export interface BulkChoices
  extends
    Pick<PlanOptions, "at" | "includeLeased" | "partial" | "limit">,
    Pick<Choices, "isRequest" | "reason"> {
  readonly exclude?: readonly Exclusion[] | undefined;
  /** Overwrites the keys that somebody changes after the plan has read them. */
  readonly force?: boolean | undefined;
  /** Skips those keys, if the plan offers that. */
  readonly skipsChanged?: boolean | undefined;
}

/** Why a plan cannot run, and what the user can do about it. `reason` follows the word "because". */
export interface Obstacle {
  readonly reason: string;
  readonly remedy:
    | Remedy
    | "wait"
    | "force"
    | "forceOrExclude"
    | "chooseDeletion"
    | "wholeTransaction"
    | "namePrefix"
    | "fixExclusion";
  /** The one that the remedy "wholeTransaction" means. */
  readonly transaction?: EnvironmentName & { readonly revision: number };
}

type Outcomes = "done" | "conflicts" | "uncertain" | "remaining";

export interface BulkReport
  extends Omit<Report, Outcomes>, Readonly<Record<Outcomes, readonly ShownChange[]>> {
  /** Why it is not complete, and which keys that concerns. */
  readonly failures: readonly string[];
  /** How to undo it, if it took several transactions. */
  readonly revisionsText: string | undefined;
  /** What the operation has to say about the keys that it wrote. */
  readonly remarks: readonly string[];
}

interface Running extends Confirmation, Pick<ApplyOptions, "signal" | "onSplit"> {
  /** Called after each transaction. */
  readonly onProgress?: ((done: readonly ShownChange[]) => void) | undefined;
}

export interface BulkPlan
  extends Plan<BulkReport>, Pick<KeyPlan, "leftOut" | "otherKeys" | "unchanged"> {
  /** Everything that the list of changes does not show. */
  readonly notes: readonly PlanNote[];
  /** It is the plan's refusal too, unless the plan is outdated. */
  readonly obstacle: Obstacle | undefined;
  /** What `partial` would do. */
  readonly partialText: string;
  readonly offersSkip: boolean;
  /** For a preview. @throws OperationError if the server would not take the values. */
  readonly checkLimits: () => Promise<void>;
  /** Once it has begun to write, it does not throw: the report says what happened. */
  readonly run: (running?: Running) => Promise<BulkReport>;
}

/** The decision of an operation that can have a reason. */
export interface BulkRecord {
  readonly writeFor?: ApplyOptions["recordOf"];
  /** Why the reason cannot be stored. */
  readonly refusal?: Refusal | undefined;
}

interface Parts extends Pick<ApplyOptions, "onConflict" | "acceptsWanted"> {
  readonly planned: KeyPlan;
  /** Its changes are written, because it may have completed the planned ones. */
  readonly review: ChangeReview;
  readonly sourceOf?: SourceOf;
  readonly takenAt?: number | undefined;
  readonly obstacle?: Obstacle | undefined;
  /** Says more than that the user may not write some of the changes. */
  readonly forbidden?: Refusal | undefined;
  readonly namePrefixes?: NamePrefixes;
  readonly roles?: Narrowing;
  readonly record?: BulkRecord | undefined;
  readonly remarksOn?: (report: Report) => readonly string[];
}

export function planOptionsOf({ signal }: Centre, choices: BulkChoices): PlanOptions {
  const { at, includeLeased, partial, limit, exclude } = choices;
  return { at, includeLeased, partial, limit, exclude, signal };
}

/** A change that the user only wants to request must never be written instead. */
export function refusalOfRecord({ isRequest, reason = "" }: Choices): Refusal | undefined {
  if (isRequest !== true && reason.trim() === "") return undefined;
  return { kind: "forbidden", reason: "a request or a reason needs an edit or a promotion" };
}

function obstacleOfSplit(plan: KeyPlan): Obstacle | undefined {
  const reason = splitText(plan);
  return reason === undefined ? undefined : { reason, remedy: remedyOf(plan) ?? "wait" };
}

const changedKeysOf = async ({ etcd }: Centre, { changes, unchangedKeys, revision }: KeyPlan) => [
  ...(await keysWrittenSince(etcd, changes, revision)),
  ...(await keysDifferentSince(etcd, unchangedKeys, revision)),
];

/** Returns a function that finds the listed changes among written ones. A folded mark has none. */
function finderOf(listed: readonly ShownChange[]): (changes: readonly Change[]) => ShownChange[] {
  const byKey = new Map(listed.map((change) => [latin1FromBytes(change.key), change]));
  return (changes) => changes.flatMap(({ key }) => byKey.get(latin1FromBytes(key)) ?? []);
}

/** The values come from elsewhere, so only a stored one that would become text is worth a warning. */
async function lostTypesOf(plan: Plan<void>): Promise<TypeWarning[]> {
  const replaced = plan.changes.filter(({ kind }) => kind === "changed");
  const keys = new Set(replaced.map(({ key }) => escapeBytes(key)));
  const found = keys.size === 0 ? [] : await plan.typeWarnings();
  return found.filter(({ key, isMinor }) => !isMinor && keys.has(key));
}

const showReport = (report: Report, listed: ReturnType<typeof finderOf>) => ({
  ...report,
  done: listed(report.done),
  conflicts: listed(report.conflicts),
  uncertain: listed(report.uncertain),
  remaining: listed(report.remaining),
  failures: reportNotes(report),
  revisionsText: revisionsText(report),
});

/** Returns the plan with the review's changes, and the first reason why it cannot run. */
async function checkedPlanOf({ etcd }: Centre, parts: Parts, { exclude = [] }: BulkChoices) {
  const reviewed = { ...parts.planned, changes: parts.review.changes };
  const { warnings, obstacle } = await checkExclusions(etcd, reviewed, exclude, parts.namePrefixes);
  return {
    planned: { ...reviewed, warnings: [...warnings, ...reviewed.warnings] },
    obstacle: obstacle ?? parts.obstacle ?? obstacleOfSplit(reviewed),
  };
}

export async function planBulk(
  centre: Centre,
  parts: Parts,
  choices: BulkChoices,
): Promise<BulkPlan> {
  const { etcd } = centre;
  const { review, sourceOf, acceptsWanted, roles = { additions: [], removals: [] } } = parts;
  const { changes } = review;
  const { planned, obstacle } = await checkedPlanOf(centre, parts, choices);
  const isSmall = changes.length <= flatOperationsMax && fitsOneTransaction(changes);
  // Without this offer, one busy key would block a large revert for ever.
  const offersSkip = !isSmall && parts.onConflict !== "stop";
  const skips = offersSkip && choices.skipsChanged === true;
  const onConflict = choices.force === true ? "overwrite" : skips ? "skip" : parts.onConflict;
  const changed = choices.at === undefined || skips ? [] : await changedKeysOf(centre, planned);
  const refusal: Refusal | undefined =
    outdatedBy(changed) ??
    (obstacle && { kind: "impossible", reason: obstacle.reason }) ??
    refusalOfRecord(parts.record ? { isRequest: choices.isRequest } : choices) ??
    parts.forbidden ??
    unwritableOf(changes, (await centre.identify()).permissions) ??
    parts.record?.refusal;
  const plan = await planOf(centre, {
    revision: planned.revision,
    review,
    sourceOf,
    takenAt: parts.takenAt,
    refusal,
    steps: [...roles.additions, ...roles.removals].map(accessStepText),
    async write() {
      for (const step of roles.additions) await runAccessStep(etcd, step);
    },
  });

  async function run({ onProgress, onSplit, signal, ...confirmed }: Running = {}) {
    // New values of skipped keys must not stop the plan, so its effects may differ from the preview's.
    await plan.run(
      skips ? { ...confirmed, shown: { writes: confirmed.shown?.writes } } : confirmed,
    );
    const listed = finderOf(plan.changes);
    const report = await applyPlan(etcd, planned, {
      onConflict,
      acceptsWanted,
      records: review.records,
      recordOf: parts.record?.writeFor,
      signal,
      onSplit,
      onProgress: onProgress && ((done) => onProgress(listed(done))),
    });
    if (report.isComplete) for (const step of roles.removals) await runAccessStep(etcd, step);
    return { ...showReport(report, listed), remarks: parts.remarksOn?.(report) ?? [] };
  }

  const { leftOut, otherKeys, unchanged } = planned;
  return {
    ...plan,
    leftOut,
    otherKeys,
    unchanged,
    notes: planNotes(planned),
    obstacle,
    partialText: partialText(planned),
    offersSkip,
    writes: () => (isSmall ? plan.writes() : undefined),
    typeWarnings: () => lostTypesOf(plan),
    checkLimits: () => checkLimits(etcd, planned),
    run,
  };
}
