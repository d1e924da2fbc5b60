// The sentences about plans and reports that the commands and the console both show.
import { errorText, escapeForTerminal } from "../../base/index.ts";
import { OperationError } from "../../connection/index.ts";
import { keyCount, keyList, kubernetesMetadata, leaseText } from "../values/index.ts";
import type { Change, LeftOutReason, KeyPlan, Report } from "./plan.ts";
import { batchesOf } from "../ranges/index.ts";

import { withoutOwnedMarks } from "./owned-marks.ts";

export const unreadHistory =
  "part of the cluster's history is compacted, unreadable or too long to search";
export const hiddenHistory = "your roles may hide keys, and hidden keys are not changed";

/**
 * The warning for a plan that proceeds although later transactions built on the one that it undoes.
 */
export const laterChangesStay = (keys: readonly { readonly key: Uint8Array }[]): string =>
  `later transactions built on this one, and their changes to ${keyList(keys)} are kept`;

/** What a change does to the key's lease. Undefined if no lease is involved. */
export function leaseNote({ current, wanted, endedLease }: Change): string | undefined {
  const [now, next] = [current?.lease ?? 0n, wanted?.lease ?? 0n];
  if (wanted === undefined) return now === 0n ? undefined : `has lease ${leaseText(now)}`;
  if (next !== 0n)
    return `${next === now ? "keeps" : "with"} lease ${leaseText(next)}: the key expires with that lease`;
  if (now !== 0n) return `detached from lease ${leaseText(now)}: it will not expire`;
  return endedLease === undefined ? undefined : "without its lease: it will not expire";
}

const leftOutReasons: Readonly<Record<LeftOutReason, string>> = {
  leased: "because leased keys, such as locks, belong to a running process",
  expired: "because the lease has expired or been revoked",
  claim: "as part of a lock or an election",
  excluded: "as requested",
  record:
    "because canaries, change requests and decisions are changed only if you name their prefix, and a list of secrets only if you name its key",
  secret:
    "because a secret changes only if you name it, and a setting that has become a secret stays one",
  exists: "to avoid overwriting existing values",
  moved: "as part of a move (the same transaction also put a key)",
  earlier: "as part of an earlier deletion",
  compacted: "because the last value has been compacted",
  terminating: "because every remaining version has a deletionTimestamp",
  controlled: "for Kubernetes to recreate",
};

export interface PlanNote {
  readonly kind: LeftOutReason | "otherKeys" | "changedSince" | "transactions" | "warning";
  /** One line, safe to print, without a capital or a full stop. */
  readonly text: string;
}

/** Everything about a plan that its list of changes does not show. */
export function planNotes(plan: KeyPlan): PlanNote[] {
  const { changes, otherKeys } = plan;
  const notes: PlanNote[] = plan.warnings.map((text) => ({ kind: "warning", text }));
  const add = (kind: PlanNote["kind"], text: string): void => void notes.push({ kind, text });
  for (const [reason, why] of Object.entries(leftOutReasons)) {
    const keys = plan.leftOut.filter((each) => each.reason === reason);
    if (keys.length > 0)
      add(reason as LeftOutReason, `${keyCount(keys.length)} left out ${why}: ${keyList(keys)}`);
  }
  const later = withoutOwnedMarks(changes.filter(({ isChangedSince }) => isChangedSince === true));
  if (later.length > 0)
    add(
      "changedSince",
      `${keyList(later)} ${later.length === 1 ? "was" : "were"} changed again later. Undo ` +
        `also discards those later changes`,
    );
  const permanent = changes.filter(({ endedLease }) => endedLease !== undefined);
  if (permanent.length > 0)
    add(
      "warning",
      `${keyCount(permanent.length)} will never expire, although the owner may be gone: ${keyList(permanent)}`,
    );
  const terminating = changes.filter(
    ({ wanted }) => wanted && kubernetesMetadata(wanted.value)?.isTerminating,
  );
  if (terminating.length > 0)
    add(
      "warning",
      "Kubernetes will delete these objects again, " +
        `because they have a deletionTimestamp: ${keyList(terminating)}`,
    );
  if (otherKeys.count > 0) {
    const revisions = [...new Set(otherKeys.keys.map(({ revision }) => revision))];
    const which = revisions.length === 1 ? `revision ${revisions[0]}` : "the same transactions";
    add(
      "otherKeys",
      `${which} also changed ${keyCount(otherKeys.count)} that will not be reverted: ` +
        keyList(otherKeys.keys, { count: otherKeys.count }),
    );
  }
  const unread = otherKeys.mayBeHidden === true ? hiddenHistory : unreadHistory;
  if (!otherKeys.isComplete)
    add(
      "warning",
      `could not check whether the changes being undone also affected other keys: ${unread}`,
    );
  const transactions = [...batchesOf(changes)].length;
  if (transactions > 1)
    add(
      "transactions",
      `this requires ${transactions} transactions, and clients may see the intermediate states. ` +
        "An undo takes back only one of them",
    );
  return notes;
}

/**
 * Explains that a plan is refused because it would undo only part of a transaction. Returns
 * undefined if it would not.
 */
export const splitText = ({ splitKeys }: KeyPlan): string | undefined =>
  splitKeys.length === 0
    ? undefined
    : `leaving out ${keyList(splitKeys)} could undo only part of a transaction`;

/** Describes the effect of continuing without the split keys. */
export const partialText = ({ splitKeys }: KeyPlan): string =>
  splitKeys.some(({ reason }) => reason === "unknown")
    ? "leaves those keys unchanged. Their history has been compacted, " +
      "so check that they do not depend on the other keys"
    : "continues without those keys, as if they had since expired or been deleted";

/** Why a report is not complete, and which keys that concerns. Each line is safe to print. */
export function reportNotes(report: Report): string[] {
  const { error } = report;
  const conflicts = withoutOwnedMarks(report.conflicts);
  const uncertain = withoutOwnedMarks(report.uncertain);
  const remaining = withoutOwnedMarks(report.remaining);
  const cause =
    error instanceof OperationError ? error.message : escapeForTerminal(errorText(error));
  return [
    error !== undefined && cause,
    conflicts.length > 0 &&
      `another client changed ${keyCount(conflicts.length)} in the meantime: ${keyList(conflicts)}`,
    uncertain.length > 0 &&
      `${keyCount(uncertain.length)} may or may not have been changed: ${keyList(uncertain)}`,
    remaining.length > 0 && `${keyCount(remaining.length)} not yet changed: ${keyList(remaining)}`,
  ].filter((line) => line !== false);
}

/** How to take back a change that took several transactions. Undefined if it took at most one. */
export function revisionsText({ revisions }: Pick<Report, "revisions">): string | undefined {
  const [first = 0, ...later] = revisions;
  if (later.length === 0) return undefined;
  return (
    `this created ${revisions.length} revisions, from ${first} to ${later.at(-1)}. ` +
    `To undo all of them, revert the keys to revision ${first - 1}`
  );
}
