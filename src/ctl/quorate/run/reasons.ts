// The options that record a reason or a request, and that print reasons.
import { randomUUID } from "node:crypto";
import type { Etcd } from "../../../client/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { type ClusterAccess, explainDenied, userNameOf } from "../../../connection/index.ts";
import {
  type Change,
  decisionsPrefix,
  mayHideKeys,
  readableParts,
  readPermissions,
  type Transaction,
} from "../../../configuration/history/index.ts";
import {
  decisionKeyOf,
  decisionLines,
  decisionsOfChanges,
  type ListPosition,
  missingGrants,
  newId,
  planReasonedChange,
  planRequest,
  type ReasonLine,
  targetOf,
} from "../../../configuration/requests/index.ts";
import { escapeBytes } from "../../../values/index.ts";

export function checkReasonFlags({ flags }: Call): void {
  if (flags.string("reason").trim() !== "") return;
  if (flags.bool("request")) throw new ExitError(128, "--request requires a --reason");
  if (flags.isChanged("reason")) throw new ExitError(128, "--reason must not be empty");
}

/** Returns undefined if there is nothing to record. `request` is the ID of a request. */
export async function planRecord(
  { flags }: Call,
  etcd: Etcd,
  access: ClusterAccess,
  changes: readonly Change[],
): Promise<{ transaction: Transaction; request?: string } | undefined> {
  const reason = flags.string("reason");
  if (reason === "" || changes.length === 0) return undefined;
  const statement = { by: await userNameOf(access), time: new Date().toISOString(), reason };
  const id = newId(changes, { time: statement.time, uuid: randomUUID() });
  const step = flags.bool("request") ? "request" : "reason";
  const missing = missingGrants(step, targetOf(id), await readPermissions(etcd, statement.by));
  if (missing !== undefined)
    throw new ExitError(
      1,
      `permission denied: nothing was written, because --${step} needs ${missing}`,
    );
  if (step === "reason") return { transaction: planReasonedChange(id, changes, statement) };
  return { transaction: planRequest(id, changes, statement), request: escapeBytes(id) };
}

type ReasonReader = (changes: readonly ListPosition[]) => Promise<(ReasonLine[] | undefined)[]>;

/** Without `--reasons`, the reader finds none and sends no request. */
export async function reasonReader(
  call: Call,
  etcd: Etcd,
  access: ClusterAccess,
): Promise<ReasonReader> {
  if (!call.flags.bool("reasons")) return async () => [];
  const permissions = await readPermissions(etcd, await userNameOf(access));
  const ranges = readableParts({ prefix: decisionsPrefix }, permissions);
  const wanted = decisionKeyOf(Buffer.from(call.arguments[0] ?? ""));
  if (mayHideKeys({ prefix: wanted }, permissions))
    call.err(`reasons may be missing, because you may not read all of ${escapeBytes(wanted)}\n`);
  return async (changes) => {
    const decisions = await decisionsOfChanges(etcd, ranges, changes).catch(
      explainDenied(`read the reasons in ${decisionsPrefix}`),
    );
    return decisions.map((decision) => decision && decisionLines(decision));
  };
}

export function reasonText({ verb, name, isVerified, remarks, reason }: ReasonLine): string {
  const notes = [isVerified ? "verified" : "unverified", ...remarks].join(", ");
  return `    ${verb.toLowerCase()} by ${name} (${notes})${reason && `: ${reason}`}\n`;
}
