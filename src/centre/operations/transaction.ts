// Plans a reviewed change as one transaction, with or without a reason, or as a request.
import { commonTarget, type Statement } from "../../settings/index.ts";
import type { Change } from "../changes/index.ts";
import { type Permissions, unwritable } from "../permissions/index.ts";
import {
  type Applied,
  missingGrants,
  newId,
  planOpening,
  planReasonedChange,
  whyUnrecordable,
} from "../requests/index.ts";
import { type ChangeReview, filingOf, isOverridable } from "../review/index.ts";
import { keyList } from "../values/index.ts";
import {
  changedKeysError,
  commit,
  type RecordWrite,
  RefusedWrite,
  type Transaction,
  whyTooLarge,
  type Write,
  writeOf,
} from "../writes/index.ts";
import { type Centre, statementOf } from "./centre.ts";
import type { Knowledge } from "./knowledge.ts";
import { type Decided, type Outcome, type Plan, planOf, type Refusal } from "./plan.ts";
import type { Choices } from "./reviewed-change.ts";

export interface TransactionPlan extends Plan {
  /** Set if the change is only requested. The readers of this prefix will see its values. */
  readonly requestTarget: Uint8Array | undefined;
  /** What the user's roles let them do with this change. */
  readonly offers: { readonly write: boolean; readonly reason: boolean; readonly request: boolean };
  /** Why it cannot be requested. */
  readonly whyNoRequest: string | undefined;
  readonly recordsOverride: boolean;
}

interface Parts extends Omit<Decided<Outcome>, "write" | "review"> {
  readonly review: ChangeReview;
  /** Keys that must be unchanged, although they are not written. A request cannot guard them. */
  readonly guards?: Transaction["guards"];
  readonly applied?: Applied | undefined;
  /** Set if the record of `apply` changes too, now or at the approval. */
  readonly recording?: RecordWrite | undefined;
}

type Step = "request" | "reason";

/** Undefined if no key has changed. */
export function outdatedBy(changed: readonly { readonly key: Uint8Array }[]): Refusal | undefined {
  if (changed.length === 0) return undefined;
  const { reason } = changedKeysError(changed);
  return { kind: "outdated", reason, keys: changed.map(({ key }) => key) };
}

/** Undefined unless the server is known to refuse one of the keys. */
export function unwritableOf(
  changes: readonly Change[],
  permissions: Permissions,
): Refusal | undefined {
  const forbidden = unwritable(changes, permissions);
  if (forbidden.length === 0) return undefined;
  return { kind: "unwritable", reason: `your roles do not let you write ${keyList(forbidden)}` };
}

function whyNotGranted(step: Step, knowledge: Knowledge, { review: { changes }, applied }: Parts) {
  const { permissions } = knowledge;
  const target = filingOf(knowledge, changes, step, applied?.prefix);
  const missing = missingGrants(step, target, permissions);
  if (missing === undefined) return undefined;
  // A grant on the common target would be wider than any of the keys needs.
  const shouldSplit = changes
    .map((change) => commonTarget([change]))
    .some(
      (own) =>
        (target.length === 0 && own.length > 0) ||
        missingGrants(step, own, permissions) === undefined,
    );
  return shouldSplit
    ? "its keys are in folders that your roles do not cover together. Split it into one change for each folder"
    : `you need ${missing}`;
}

function refusalToRecord(step: Step, knowledge: Knowledge, parts: Parts): Refusal | undefined {
  const subject = `this change cannot ${step === "request" ? "be requested" : "have a reason"}`;
  const notGranted = whyNotGranted(step, knowledge, parts);
  if (notGranted !== undefined) return { kind: "forbidden", reason: `${subject}: ${notGranted}` };
  const why = whyUnrecordable(parts.review.changes);
  return why === undefined ? undefined : { kind: "impossible", reason: `${subject}: ${why}` };
}

/** Naming a lease would need the permission to write all of its keys. */
function writeKeepingLease(change: Change): Write {
  const write = writeOf(change);
  return write.lease && write.lease === change.current?.lease ? { ...write, lease: "keep" } : write;
}

type Send = () => Promise<Outcome>;

/** @throws RefusedWrite if the request or the decision cannot be stored. */
function prepareWrite(
  { etcd }: Centre,
  { review: { changes, named, records }, guards = [], applied, recording }: Parts,
  record: { step: Step; id: Uint8Array; statement: Statement } | undefined,
): Send {
  if (record?.step === "request") {
    const statement = { ...record.statement, named };
    const open = planOpening({
      ...record,
      statement,
      changes,
      applied,
      recordBytes: recording?.value?.length,
    });
    return async () => {
      const { wasOpen, ...opened } = await open(etcd);
      return { ...opened, kind: wasOpen ? "already-requested" : "requested" };
    };
  }
  const transaction =
    record === undefined
      ? { writes: changes.map(writeKeepingLease) }
      : planReasonedChange(record.id, changes, record.statement);
  const whole = { ...transaction, guards, records: recording ? [...records, recording] : records };
  return async () => ({ kind: "written", revision: await commit(etcd, whole) });
}

export async function planTransaction(
  centre: Centre,
  parts: Parts,
  { isRequest = false, reason = "" }: Choices,
): Promise<TransactionPlan> {
  const knowledge = await centre.knowledge();
  const { changes } = parts.review;
  const step = isRequest ? "request" : "reason";
  const target = filingOf(knowledge, changes, step, parts.applied?.prefix);
  const forbidden = unwritableOf(changes, knowledge.permissions);
  const unrecordable = refusalToRecord(step, knowledge, parts);
  // An override must always be possible, so it is recorded only if nothing stands in the way.
  const recordsOverride = isRequest || unrecordable === undefined;
  const overrides = [...(parts.findings ?? []), ...parts.review.findings].some(isOverridable);
  const statement = await statementOf(centre, { reason, overrides });
  const isRecorded = isRequest || statement.reason !== "" || (overrides && recordsOverride);
  const id = newId([{ key: target }], { time: statement.time, uuid: centre.newUuid() });
  const isEmpty = changes.length === 0 && !(isRequest && parts.recording !== undefined);
  const prepare = (): Send =>
    prepareWrite(centre, parts, isRecorded ? { step, id, statement } : undefined);

  function refusalOf(): Refusal | undefined {
    if (isEmpty) return undefined;
    const tooLarge = whyTooLarge(changes, parts.recording?.value?.length);
    if (tooLarge !== undefined) return { kind: "impossible", reason: `one change ${tooLarge}` };
    if (!isRequest && forbidden !== undefined) return forbidden;
    if (isRecorded && unrecordable !== undefined) return unrecordable;
    // A dialog shows the plan before its user has typed the reason.
    if (statement.reason === "") return undefined;
    try {
      prepare();
      return undefined;
    } catch (error) {
      if (!(error instanceof RefusedWrite)) throw error;
      return { kind: "impossible", reason: error.reason };
    }
  }

  const plan = await planOf<Outcome>(centre, {
    ...parts,
    refusal: parts.refusal ?? refusalOf(),
    write: async () => (isEmpty ? { kind: "unchanged" } : prepare()()),
  });
  const isGranted = (each: Step): boolean => whyNotGranted(each, knowledge, parts) === undefined;
  return {
    ...plan,
    requestTarget: isRequest ? target : undefined,
    offers: {
      write: forbidden === undefined,
      reason: isGranted("reason"),
      request: isGranted("request"),
    },
    whyNoRequest: forbidden && refusalToRecord("request", knowledge, parts)?.reason,
    recordsOverride,
  };
}
