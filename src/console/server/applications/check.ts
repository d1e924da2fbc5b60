// Checks the keys of a plan against the schemas of the applications that read them.
import {
  checkChanges,
  type Check,
  type KeyChange,
  prefixesOf,
  readersOf,
} from "../../../configuration/applications/index.ts";
import { intersect, listRanges, rangeOf, unionOf } from "../../../configuration/history/index.ts";
import { escapeBytes } from "../../../values/index.ts";
import type { Plan, Writes } from "../actions/plan.ts";
import { fingerprintOf } from "../actions/review.ts";
import { type Context, currentRevision } from "../context.ts";
import { type Known, knownApplications } from "./known.ts";

const deletedKeysMax = 200_000;

/** The changes of a plan that some known environment reads. */
export interface Reach {
  readonly known: Known;
  /** Undefined if there are too many. */
  readonly changes: readonly KeyChange[] | undefined;
  readonly at: number;
}

async function changesOf(
  { etcd, signal }: Context,
  writes: Writes,
  { known, at }: { known: Known; at: number | undefined },
): Promise<KeyChange[] | undefined> {
  if ("changes" in writes)
    return writes.changes.filter(({ key }) => readersOf(known.applications, key).length > 0);
  const prefixes = known.applications.flatMap(({ definition }) => prefixesOf(definition));
  const read = unionOf(prefixes.map((prefix) => rangeOf({ prefix })));
  const ranges = writes.deleted.flatMap((range) => intersect(read, range));
  const changes: KeyChange[] = [];
  for await (const pair of listRanges(etcd, ranges, { revision: at, keysOnly: true, signal }))
    if (changes.push({ key: Uint8Array.from(pair.keyBytes), wanted: undefined }) > deletedKeysMax)
      return undefined;
  return changes;
}

/** Undefined if the plan writes no keys, or if the user knows of no application. */
export async function reachOf(
  context: Context,
  plan: Pick<Plan, "writes" | "at">,
): Promise<Reach | undefined> {
  if (plan.writes === undefined) return undefined;
  const known = await knownApplications(context);
  if (known.applications.length + known.invalid.length === 0) return undefined;
  const changes = await changesOf(context, plan.writes, { known, at: plan.at });
  const first = changes?.[0];
  // A plan may come from an old comparison, but it takes effect on the settings as they are now.
  const at = first === undefined ? 0 : await currentRevision(context, { from: first.key });
  return { known, changes, at };
}

export interface PlanCheck extends Check {
  /** The argument `override` must be this. It is undefined if the plan needs no override. */
  readonly overrideToken: string | undefined;
}

/** An override covers the values and schemas that the user saw. If either changes, they must decide again. */
function overrideTokenOf({ schemas }: Check, changes: readonly KeyChange[]): string {
  const versions = schemas.map(({ application, schema }) =>
    JSON.stringify([application, "modRevision" in schema && schema.modRevision]),
  );
  return fingerprintOf([
    ...versions,
    ...changes.flatMap(({ key, wanted }) => [key, wanted?.value ?? ""]),
  ]);
}

export async function checkOf(
  { etcd, signal }: Context,
  { known, changes = [], at }: Reach,
  { restores }: Pick<Plan, "restores">,
): Promise<PlanCheck | undefined> {
  if (changes.length === 0) return undefined;
  const check = await checkChanges(etcd, known, changes, {
    at,
    permissions: known.permissions,
    signal,
  });
  const needsOverride = check.hasFailed && restores !== true;
  return { ...check, overrideToken: needsOverride ? overrideTokenOf(check, changes) : undefined };
}

export function failedCheckError({ keys }: Check): Error {
  const first = keys.find(({ outcome }) => outcome === "failed")!;
  const reason = "reason" in first ? first.reason.replace(/[^?]$/, "$&.") : "";
  return new Error(
    `Nothing was written, because the schema of ${first.application} says that ${escapeBytes(first.key)} ${reason} Change the value, or override the check.`,
  );
}
