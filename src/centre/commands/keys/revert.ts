// revert, revert-namespace, undelete and undo.
import { errorText, escapeForTerminal } from "../../../base/index.ts";
import { isPermissionDenied } from "../../../client/index.ts";
import { type Call, ExitError, type FlagSpec } from "../../../io/command-line/index.ts";
import { withConnection } from "../../../terminal/printing/index.ts";
import { neededRevisionOf, revisionOf, sinceOf } from "../../command-support/index.ts";
import {
  type Centre,
  parseMoment,
  type RestorePlan,
  revert,
  revertFromBackup,
  revertNamespace,
  undelete,
  undo,
  UnknownRoles,
} from "../../operations/index.ts";
import { suggestPrefix } from "../arguments.ts";
import { explainHiding, withCentre } from "../centre.ts";
import { deletionList } from "../deletion-list.ts";
import { bulkChoicesOf, refusePlan, runPlan } from "../run-bulk-plan.ts";
import { printFindings } from "./review.ts";
import { environmentOf, type Selection, selectionOf } from "./selection.ts";

type ReadBackup = Parameters<typeof revertFromBackup>[1]["read"];

/** The flags that name the backup storage, and how to read keys from it. */
export interface BackupStorage {
  readonly flags: readonly FlagSpec[];
  readonly read: (call: Call, ...wanted: Parameters<ReadBackup>) => ReturnType<ReadBackup>;
}

const secretsStay =
  "this covers the environment's own settings, and leaves its secrets as they are\n";

async function runRestore(call: Call, centre: Centre, plan: RestorePlan): Promise<number> {
  if (plan.changes.length > 0) await explainHiding(call, centre);
  // Bringing back earlier values is never blocked, so only the failed checks are worth a line.
  printFindings(
    call,
    plan.findings.filter(({ kind }) => kind !== "unchecked"),
  );
  return runPlan(call, plan);
}

export const revertCommand = (given: Call, backups: BackupStorage): Promise<number | void> =>
  withCentre(given, async (centre) => {
    const { call, isPrefix, target } = await selectionOf(given, centre);
    if (call !== given) call.err(secretsStay);
    const { flags } = call;
    const isFromBackup =
      flags.bool("from-backup") ||
      ["dir", "s3-bucket", "timeline"].some((name) => flags.isChanged(name));
    const asked = { ...bulkChoicesOf(call), target, isOfEnvironment: call !== given };
    const plan = isFromBackup
      ? await revertFromBackup(centre, {
          ...asked,
          read: (isWanted) => backups.read(call, isWanted),
          isTimelineNamed: flags.string("timeline") !== "",
        })
      : await revert(centre, { ...asked, to: await neededRevisionOf(call, centre.etcd, "to") });
    const status = await runRestore(call, centre, plan);
    if (plan.changes.length === 0 && !isPrefix) await suggestPrefix(call, centre.etcd);
    return status;
  });

export const revertNamespaceCommand = (call: Call): Promise<number | void> =>
  withCentre(call, async (centre) => {
    const plan = await revertNamespace(centre, {
      ...bulkChoicesOf(call),
      namespace: call.arguments[0] ?? "",
      to: await neededRevisionOf(call, centre.etcd, "to"),
      root: call.flags.string("etcd-prefix"),
    });
    return runRestore(call, centre, plan);
  });

const revertHint = (call: Call): string =>
  withConnection(
    call,
    "to restore an earlier value of an existing key, run `quorate revert KEY --to REVISION`",
  );

async function runUndelete(
  { call, isPrefix, target }: Selection,
  centre: Centre,
  plan: RestorePlan,
): Promise<number> {
  const status = await runRestore(call, centre, plan);
  if (plan.leftOut.some(({ reason }) => reason === "exists"))
    call.err(`hint: ${revertHint(call)}\n`);
  if (plan.changes.length > 0) return status;
  if (plan.leftOut.length > 0) throw new ExitError(1, "every deleted key was left out");
  if (!isPrefix) await suggestPrefix(call, centre.etcd);
  if (!isPrefix && (await centre.etcd.count(target)) > 0) {
    throw new ExitError(1, "no deletion was found: the key exists", revertHint(call));
  }
  throw new ExitError(
    1,
    "no deletion was found: the key never existed, or its history was compacted",
  );
}

export const undeleteCommand = (given: Call): Promise<number | void> =>
  withCentre(given, async (centre) => {
    const selection = await selectionOf(given, centre);
    const { call, isPrefix, target } = selection;
    if (call !== given) call.err(secretsStay);
    const { etcd } = centre;
    const since = call.flags.string("since") === "" ? undefined : await sinceOf(call, etcd);
    const until = await revisionOf(call, etcd, "until");
    if (until !== undefined && until < (since ?? 0))
      throw new ExitError(128, "--until must not be earlier than --since");
    const asked = { ...bulkChoicesOf(call), target, isOfEnvironment: call !== given };
    const plan = await undelete(centre, { ...asked, since, until });
    const listed = isPrefix ? plan.openDeletions : [];
    const list = await deletionList(call, etcd, listed, until);
    try {
      return await runUndelete(selection, centre, plan);
    } finally {
      call.err(list);
    }
  });

function revisionArgumentOf(call: Call): number {
  const [text = ""] = call.arguments;
  const moment = parseMoment(text, 0, "UTC");
  if (moment !== undefined && "revision" in moment) return moment.revision;
  throw new ExitError(
    128,
    `undo requires a revision, not "${escapeForTerminal(text)}"`,
    withConnection(call, "run `quorate history KEY` to list revisions"),
  );
}

function withDeniedHint(call: Call, revision: number, error: unknown): unknown {
  if (!isPermissionDenied(error) && !(error instanceof UnknownRoles)) return error;
  const byPrefix = `specify a prefix that you may read: \`quorate undo ${revision} PREFIX\``;
  const hint =
    call.flags.bool("readable") || error instanceof UnknownRoles
      ? byPrefix
      : `your roles may hide keys of this revision. Add --readable to undo all keys that you may read, or ${byPrefix}`;
  return new ExitError(1, errorText(error), withConnection(call, hint));
}

export const undoCommand = (call: Call): Promise<number | void> =>
  withCentre(call, async (centre) => {
    const { flags } = call;
    const revision = revisionArgumentOf(call);
    const within = environmentOf(call, call.arguments.length - 1);
    const plan = await undo(centre, {
      ...bulkChoicesOf(call),
      revision,
      reason: flags.string("reason"),
      target: { prefix: call.arguments[1] ?? "" },
      listed: within && { target: { prefix: "" }, within },
      narrows: flags.bool("readable") || within !== undefined,
      discardsLater: flags.bool("force") || flags.bool("dry-run"),
    }).catch((error: unknown) => {
      throw withDeniedHint(call, revision, error);
    });
    if (
      within !== undefined &&
      plan.changes.length + plan.leftOut.length === 0 &&
      plan.otherKeys.count > 0
    )
      refusePlan(
        call,
        plan,
        `nothing was changed, because revision ${revision} has nothing to undo in this environment`,
      );
    const isEmpty = plan.changes.length + plan.unchanged === 0;
    if (isEmpty && plan.leftOut.some(({ reason }) => reason !== "excluded"))
      refusePlan(call, plan, "nothing was changed, because every key was left out");
    return runRestore(call, centre, plan);
  });
