// The decision that an undo writes with its changes, which says what it takes back and why.
import { isPermissionDenied } from "../../../client/index.ts";
import { decisionKeyOf, encodeDecision, textLengthMax } from "../../../settings/index.ts";
import { readersOf } from "../../applications/index.ts";
import type { Change, KeyPlan } from "../../changes/index.ts";
import { readableParts } from "../../permissions/index.ts";
import { decisionsPrefix, isRecordKey } from "../../ranges/index.ts";
import {
  decisionsOfChanges,
  missingGrants,
  newId,
  targetOf,
  undoIdOf,
  whyUnrecordable,
} from "../../requests/index.ts";
import { filingOf } from "../../review/index.ts";
import { type RecordWrite, writeOf } from "../../writes/index.ts";
import type { BulkRecord } from "../bulk/bulk-plan.ts";
import { type Centre, statementOf } from "../centre.ts";
import type { Knowledge } from "../knowledge.ts";

interface Undone {
  readonly revision: number;
  readonly reason?: string | undefined;
}

/** Returns the target of the revision's own decision, if it has one that the user may read. */
async function targetOfUndone(
  { etcd, permissions, signal }: Knowledge,
  changes: readonly Change[],
  revision: number,
): Promise<Uint8Array | undefined> {
  const ranges = readableParts({ prefix: decisionsPrefix }, permissions);
  const undone = [{ key: changes[0]!.key, revision }];
  try {
    const [decided] = await decisionsOfChanges(etcd, ranges, undone, { signal });
    return decided && targetOf(decided.id);
  } catch (error) {
    // The roles behind a token are not known in advance.
    if (!isPermissionDenied(error)) throw error;
    return undefined;
  }
}

function whyNotRecorded(
  { permissions }: Knowledge,
  changes: readonly Change[],
  { target, reason }: { readonly target: Uint8Array; readonly reason: string },
): BulkRecord["refusal"] {
  const subject = "this undo cannot have a reason";
  const missing = missingGrants("reason", target, permissions);
  if (missing !== undefined)
    return { kind: "forbidden", reason: `${subject}: you need ${missing}` };
  const isLong = reason.length > textLengthMax;
  const why = isLong ? `it is limited to ${textLengthMax} characters` : whyUnrecordable(changes);
  return why === undefined ? undefined : { kind: "impossible", reason: `${subject}: ${why}` };
}

/**
 * Without a reason, the record never stands in the way of going back. Nor is it written among keys that have
 * nothing to do with applications or decisions, such as those of Kubernetes.
 */
export async function recordOfUndo(
  centre: Centre,
  { changes, leftOut, otherKeys }: KeyPlan,
  { revision, reason }: Undone,
): Promise<BulkRecord> {
  if (changes.length === 0) return {};
  const knowledge = await centre.knowledge();
  const { known, permissions } = knowledge;
  const statement = await statementOf(centre, { reason });
  const isOptional = statement.reason === "";
  const earlier = await targetOfUndone(knowledge, changes, revision);
  const isOfApplication = changes.some(({ key }) => readersOf(known.applications, key).length > 0);
  if (isOptional && earlier === undefined && !isOfApplication) return {};
  const mayJoin = earlier && missingGrants("reason", earlier, permissions) === undefined;
  const target = mayJoin ? earlier : filingOf(knowledge, changes, "reason");
  const refusal = whyNotRecorded(knowledge, changes, { target, reason: statement.reason });
  if (refusal !== undefined) return isOptional ? {} : { refusal };

  const leavesKeys = otherKeys.count > 0 || leftOut.some(({ key }) => !isRecordKey(key));
  function writeFor(batch: readonly Change[]): RecordWrite {
    const isPartial = leavesKeys || batch.length < changes.length;
    const id = newId([{ key: target }], { time: statement.time, uuid: centre.newUuid() });
    const write: RecordWrite = {
      key: decisionKeyOf(undoIdOf(id, revision)),
      replaces: 0,
      value: encodeDecision({
        ...statement,
        outcome: "applied",
        undoes: { revision, ...(isPartial && { isPartial }) },
        changes: batch.map(writeOf),
      }),
      isOptional,
      mergedWith: () => write,
    };
    return write;
  }
  return { writeFor };
}
