// Makes a request again after somebody has changed its keys.
import { isCompacted } from "../../../client/index.ts";
import { isMark, storedTypeOf } from "../../../settings/index.ts";
import type { Change } from "../../changes/index.ts";
import {
  firstRequesterNote,
  isSameValue,
  planRenewal,
  type RequestReview,
} from "../../requests/index.ts";
import { foldMarkChanges, readMarks } from "../../type-marks/index.ts";
import { keyList, textOf } from "../../values/index.ts";
import { commit } from "../../writes/index.ts";
import { type Centre, statementOf } from "../centre.ts";
import { mergeTexts } from "../edit/merge.ts";
import { type Outcome, planOf, type Refusal } from "../plan.ts";
import { reviewChange } from "../reviewed-change.ts";
import { recordVerdictsOf } from "./canary-verdicts.ts";
import { jsonFindings, type Releasing, type RequestPlan } from "./release.ts";
import { overwritesOf, readReviewed, refusalsOf, requestWarning } from "./stored.ts";
import { openSummaryOf } from "./summary.ts";

interface Renewal {
  readonly changes: readonly Change[];
  /** The changes whose value now contains the newer change too. */
  readonly merged: readonly Change[];
  /** The changes that take back a newer change, or may do so. */
  readonly unmerged: readonly Change[];
}

/**
 * Returns the value that the requester edited, unless it is compacted. It is read at the request's revision
 * first, because the key may have been written long before the oldest revision that remains.
 */
async function readBase(
  { etcd, signal }: Centre,
  key: Uint8Array,
  { replaces, requestedAt }: { replaces: number; requestedAt: number },
): Promise<Uint8Array | undefined> {
  if (replaces === 0 || replaces > requestedAt) return undefined;
  for (const revision of [requestedAt, replaces]) {
    const pair = await etcd.get(key, { revision, signal }).catch((error: unknown) => {
      if (!isCompacted(error)) throw error;
    });
    if (pair?.modRevision === replaces) return pair.bytes;
  }
  return undefined;
}

/** A conflict is not merged, because the dialog has no editor in which to resolve it. */
function mergedValue({ current, wanted }: Change, edited: Uint8Array): Uint8Array | undefined {
  const [ours, base, theirs] = [wanted?.value, edited, current?.value].map(
    (value) => value && textOf(value),
  );
  if (ours === undefined || base === undefined || theirs === undefined) return undefined;
  const merged = mergeTexts({ ours, base, theirs });
  return merged === undefined || merged.hasConflicts ? undefined : Buffer.from(merged.text);
}

/** The newer change may have given a key another type mark, which the request does not know. */
async function withCurrentMarks(
  { etcd, signal }: Centre,
  changes: readonly Change[],
): Promise<Change[]> {
  const settings = foldMarkChanges(changes);
  const marks = await readMarks(etcd, settings, { signal });
  const requested = new Set(changes);
  return settings.flatMap((change) => {
    const { key, wanted } = change;
    // A change is replaced only if the request changes its marks, and so says which type it wants.
    const type = wanted && !requested.has(change) ? storedTypeOf(wanted) : undefined;
    return [change, ...marks.changesOf({ key, value: wanted?.value, type })];
  });
}

async function renewalOf(centre: Centre, review: RequestReview): Promise<Renewal> {
  const { request, revision: requestedAt } = review;
  const changes = [...review.changes];
  const merged: Change[] = [];
  const unmerged: Change[] = [];
  if (!review.isOutdated || "problem" in request) return { changes, merged, unmerged };
  for (const [at, change] of review.changes.entries()) {
    const { replaces } = request.changes[at]!;
    if (isMark({ key: change.key })) continue;
    if (replaces === (change.current?.modRevision ?? 0)) continue;
    if (isSameValue(change.current?.value, change.wanted?.value)) continue;
    const base = await readBase(centre, change.key, { replaces, requestedAt });
    if (base !== undefined && isSameValue(change.current?.value, base)) continue;
    const value = base && mergedValue(change, base);
    if (value === undefined) unmerged.push(change);
    else {
      changes[at] = { ...change, wanted: { value, lease: 0n } };
      merged.push(change);
    }
  }
  return { changes: await withCurrentMarks(centre, changes), merged, unmerged };
}

function warningsOf(request: RequestReview, { merged, unmerged }: Renewal, user: string): string[] {
  const isNamed = firstRequesterNote(request, user) !== "";
  const warnings = [
    `you become the requester${isNamed ? ", and the reason will name the first one" : ""}`,
  ];
  if (merged.length > 0)
    warnings.push(`the request is merged with the newer changes to ${keyList(merged)}`);
  if (unmerged.length > 0)
    warnings.push(
      `the newer changes to ${keyList(unmerged)} cannot be merged. Check that the values do not take back a change that should stay`,
    );
  return warnings;
}

const alreadyStored: Refusal = {
  kind: "impossible",
  reason: "the requested values are already stored. Withdraw the request",
};

export async function renewRequest(centre: Centre, asked: Releasing): Promise<RequestPlan> {
  const request = await readReviewed(centre, asked);
  const { permissions } = await centre.identify();
  const renewal = await renewalOf(centre, request);
  const changes = renewal.changes.filter(({ current, wanted }) => current ?? wanted);
  const isStored = changes.every(({ current, wanted }) =>
    isSameValue(current?.value, wanted?.value),
  );
  const { withdraw, approve } = refusalsOf(request, permissions);
  const invalid = approve?.kind === "impossible" && !request.isOutdated ? approve : undefined;
  const { by } = await statementOf(centre, {});
  const plan = await planOf<Outcome>(centre, {
    revision: request.revision,
    review: await reviewChange(
      centre,
      { kind: "requested", changes },
      { ...asked, overwrites: overwritesOf(request) },
    ),
    findings: [...warningsOf(request, renewal, by).map(requestWarning), ...jsonFindings(changes)],
    refusal: withdraw ?? invalid ?? (isStored ? alreadyStored : undefined),
    async write({ overrides }) {
      const statement = await statementOf(centre, { reason: asked.reason, overrides });
      const renewing = planRenewal(request, changes, statement);
      await recordVerdictsOf(centre, request.id);
      const revision = await commit(centre.etcd, renewing);
      return { kind: "written", revision };
    },
  });
  return { ...plan, summary: openSummaryOf(request) };
}
