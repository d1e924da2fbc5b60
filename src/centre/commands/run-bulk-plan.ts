// Shows a plan of any size, runs it, and reports what is done and what remains.
import { shellLine } from "../../base/index.ts";
import { isPermissionDenied } from "../../client/index.ts";
import { type Call, ExitError } from "../../io/command-line/index.ts";
import { isJson, jsonLine, withConnection } from "../../terminal/printing/index.ts";
import {
  type BulkChoices,
  type BulkPlan,
  type BulkReport,
  isLeaseReason,
  isOutOfSpace,
  isTooLarge,
  type Obstacle,
  type PlanNote,
  type ShownChange,
} from "../operations/index.ts";
import { escapeBytes, keyCount, leaseText, unescaped } from "../values/index.ts";
import { bytesJson } from "./json.ts";
import { changeJson, changeLine } from "./present-plan.ts";

export const exclusionsOf = ({ flags }: Call): NonNullable<BulkChoices["exclude"]> =>
  flags
    .strings("exclude")
    .map((text) =>
      text.endsWith("*") ? { prefix: unescaped(text.slice(0, -1)) } : unescaped(text),
    );

/** Reads the flags that import and the commands that undo share. */
export function bulkChoicesOf(call: Call): BulkChoices {
  const { flags } = call;
  const leased = flags.isChanged("leased") ? flags.bool("leased") : undefined;
  return {
    includeLeased: leased !== true && flags.bool("live-leases") ? "live" : leased,
    partial: flags.isChanged("partial") && flags.bool("partial"),
    exclude: exclusionsOf(call),
    force: flags.bool("force"),
  };
}

const leaseKinds = { leased: "live", expired: "ended", claim: "lock" } as const;

/** Without a report, each change has the status "planned". */
function planJson(plan: BulkPlan, report?: BulkReport): object {
  const statuses = new Map<ShownChange, string>();
  for (const change of report?.done ?? []) statuses.set(change, "done");
  for (const change of report?.conflicts ?? []) statuses.set(change, "conflict");
  for (const change of report?.uncertain ?? []) statuses.set(change, "uncertain");
  for (const change of report?.remaining ?? []) statuses.set(change, "remaining");
  const { keys, ...otherKeys } = plan.otherKeys;
  return {
    revision: plan.revision,
    changes: plan.changes.map((change) => ({
      ...changeJson(change),
      type: undefined,
      status: statuses.get(change) ?? "planned",
      endedLease: change.endedLease === undefined ? undefined : leaseText(change.endedLease),
      isChangedSince: change.isChangedSince || undefined,
    })),
    unchanged: plan.unchanged,
    leftOut: plan.leftOut.map(({ key, reason }) => ({
      ...bytesJson("key", key),
      ...(isLeaseReason(reason) ? { reason: "leased", leaseKind: leaseKinds[reason] } : { reason }),
    })),
    otherKeys: {
      ...otherKeys,
      keys: keys.map(({ key, revision }) => ({ ...bytesJson("key", key), revision })),
    },
    notes: plan.notes.map(({ text }) => text),
    isComplete: report?.isComplete,
    revisions: report?.revisions,
    error: report?.error?.message,
  };
}

function linesOf(call: Call, changes: readonly ShownChange[], { hasValues = true } = {}): string {
  const lineOf = (change: ShownChange): string => {
    if (hasValues || change.kind === "deleted") return changeLine(call, change);
    const { key, note } = change;
    return `put ${escapeBytes(key)}${note === undefined ? "" : `  (${note})`}\n`;
  };
  return changes.map(lineOf).join("");
}

const hints: Partial<Record<PlanNote["kind"], string>> = {
  leased: "add --live-leases to include them",
  moved: "use `quorate undo REVISION` to undo a whole transaction",
  otherKeys: "use `quorate undo REVISION` to undo a whole transaction",
};

function printNotes(call: Call, { notes, changes, obstacle }: BulkPlan): void {
  // The refusal names those keys, with the exact command.
  const isRefused = obstacle?.transaction !== undefined;
  for (const { kind, text } of notes.filter((each) => !isRefused || each.kind !== "otherKeys"))
    call.err(
      `${text}${hints[kind] === undefined ? "" : ` (${withConnection(call, hints[kind])})`}\n`,
    );
  if (changes.length === 0) call.err("nothing to do\n");
}

/** Shows a plan that does not run, and fails. Its changes stay off standard output, except as JSON. */
export function refusePlan(call: Call, plan: BulkPlan, error: string, hint?: string): never {
  if (isJson(call)) call.out(jsonLine({ ...planJson(plan), isComplete: false, error }));
  else call.err(linesOf(call, plan.changes));
  printNotes(call, plan);
  throw new ExitError(1, error, hint);
}

function undoWordsOf({ obstacle }: BulkPlan): string {
  if (obstacle?.transaction === undefined) return "REVISION";
  const { revision, app, env } = obstacle.transaction;
  return shellLine([String(revision), `--app=${app}`, `--env=${env}`]);
}

const remedyTexts = (plan: BulkPlan): Record<Obstacle["remedy"], string> => ({
  liveLeases: "add --live-leases to include those keys",
  partial: `--partial ${plan.partialText}`,
  revert:
    "later transactions built on this one. To undo them too, " +
    "run `quorate revert PREFIX --prefix --to REVISION`",
  wait: "those keys are in use. Run the command again when their owners have removed them",
  force: "add --force to discard the later changes",
  forceOrExclude:
    "add --force to discard the later changes, or --exclude KEY to leave a key unchanged",
  wholeTransaction: `\`quorate undo ${undoWordsOf(plan)}\` takes both back. To leave those keys as they are, add --partial`,
  namePrefix:
    "to bring those back too, give their prefix and --prefix instead of --app and --env. To go on without them, add --partial",
  chooseDeletion: "choose one of the commands above",
  fixExclusion: String.raw`specify a whole key, or 'PREFIX*'. An import also takes a setting's name. Commas separate keys; write \x2c for a comma in a key`,
});

/** Call it before the findings are printed, because they may be about the key that was to be excluded. */
export function refuseWrongExclusion(call: Call, plan: BulkPlan): void {
  if (plan.obstacle?.remedy !== "fixExclusion") return;
  const hint = withConnection(call, remedyTexts(plan).fixExclusion);
  throw new ExitError(1, `nothing was changed, because ${plan.obstacle.reason}`, hint);
}

/** A dry run fails wherever the real one would, apart from the permission to write. */
function checkRunnable(call: Call, plan: BulkPlan): void {
  const { obstacle, refusal } = plan;
  if (refusal === undefined) return;
  refuseWrongExclusion(call, plan);
  const error = `nothing was changed, because ${refusal.reason}`;
  if (obstacle === undefined) {
    if (refusal.kind === "impossible") refusePlan(call, plan, error);
    if (call.flags.bool("dry-run")) return call.err(`${refusal.reason}\n`);
    refusePlan(call, plan, `permission denied: ${error}`);
  }
  const hint = withConnection(call, remedyTexts(plan)[obstacle.remedy]);
  refusePlan(call, plan, error, hint);
}

function failureHint({ conflicts, error }: BulkReport): string {
  if (error instanceof Error && isTooLarge(error.cause))
    return "make that value smaller, leave it out, or raise the server's limit. Then run the command again";
  if (isOutOfSpace(error))
    return "the database is full, and `quorate doctor` says how to recover space. Then run the command again";
  if (isPermissionDenied(error))
    return "ask for permission to write the remaining keys, or skip the forbidden keys with --exclude KEY";
  return conflicts.length > 0
    ? "run the command again. For a key that keeps changing, " +
        "add --exclude KEY to skip it, or --force to overwrite it"
    : "run the same command again to apply the remaining changes";
}

interface RunOptions {
  /** The user overrides a failed check. */
  readonly overrides?: boolean;
  /** Lists the changes only in a dry run, and their values only with `--full`. */
  readonly isQuiet?: boolean;
  /** A key that somebody else wrote meanwhile is not a failure. */
  readonly acceptsConflicts?: boolean;
  /** The last line. Default: "N keys changed". */
  readonly summary?: (report: BulkReport) => string;
  /** The command's own fields of the JSON output. */
  readonly json?: object;
}

async function showPlan(call: Call, plan: BulkPlan, { isQuiet, json }: RunOptions): Promise<void> {
  const hasValues = isQuiet !== true || call.flags.bool("full");
  call.out(
    isJson(call)
      ? jsonLine({ ...planJson(plan), ...json })
      : linesOf(call, plan.changes, { hasValues }),
  );
  printNotes(call, plan);
  await plan.checkLimits();
}

/** Returns the exit code. With `--dry-run` it only shows the plan. */
export async function runPlan(
  call: Call,
  plan: BulkPlan,
  options: RunOptions = {},
): Promise<number> {
  checkRunnable(call, plan);
  for (const step of plan.steps) call.err(`${step}\n`);
  if (call.flags.bool("dry-run")) {
    await showPlan(call, plan, options);
    return 0;
  }
  // Neither a closed pipe nor a signal may terminate the process before the report.
  using trap = call.trapSignals?.();
  printNotes(call, plan);
  const { overrides, isQuiet = false, summary } = options;
  const report = await plan.run({
    overrides,
    signal: trap?.signal,
    onSplit: () =>
      call.err("this does not pass as one transaction, so clients may see intermediate states\n"),
    onProgress: isQuiet || isJson(call) ? undefined : (done) => call.out(linesOf(call, done)),
  });
  if (isJson(call)) call.out(jsonLine({ ...planJson(plan, report), ...options.json }));
  if (report.revisionsText !== undefined) call.err(`${report.revisionsText}\n`);
  for (const remark of report.remarks) call.err(`${remark}\n`);
  if (summary !== undefined) call.err(`${summary(report)}\n`);
  else if (plan.changes.length > 0) call.err(`${keyCount(report.done.length)} changed\n`);
  if (report.isComplete || (options.acceptsConflicts === true && report.error === undefined))
    return 0;
  const [cause, ...more] = report.failures;
  call.err(
    [`Error: ${cause}`, ...more, `hint: ${withConnection(call, failureHint(report))}\n`].join("\n"),
  );
  // As with apply, 1 must not stand for a write that may have happened.
  return trap?.exitCode() ?? (report.uncertain.length > 0 ? 2 : 1);
}
