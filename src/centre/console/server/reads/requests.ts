// Change requests and their decisions.
import * as v from "valibot";
import {
  listRequests,
  readReasons,
  type Refusal,
  type RequestSummary as Summary,
  showRequest,
  summaryKeysText,
} from "../../../operations/index.ts";
import { escapeBytes, unescaped } from "../../../values/index.ts";
import { editOfChange, sentenceOf } from "../actions/present-plan.ts";
import { arg, checked } from "../arguments.ts";
import { askedChangesMax } from "../authors.ts";
import { centreOf } from "../centre.ts";
import { effectsOf } from "../applications/effects.ts";

const pageLength = 20;

function cardOf(summary: Summary) {
  const { state, problem } = summary;
  const subject = state === "invalid" ? "this record cannot be read, because " : "";
  return {
    id: escapeBytes(summary.id),
    target: escapeBytes(summary.target),
    state: summary.isOutdated === true ? ("outdated" as const) : state,
    isUndone: summary.isUndone,
    keys: summaryKeysText(summary),
    lines: summary.lines,
    problem: problem && sentenceOf(subject + problem),
    failedCanaries: summary.failedCanaries,
  };
}

export type RequestSummary = ReturnType<typeof cardOf>;

const requestsShape = v.object({
  list: v.picklist(["open", "decided"]),
  cursor: v.optional(v.object({ key: arg.text, revision: arg.number })),
});

/** One page of the open requests or of the decisions. */
export const requests = checked(requestsShape, async (context, { list, cursor }) => {
  const { items, next, advice } = await listRequests(centreOf(context), {
    list,
    scope: { prefix: "" },
    limit: pageLength,
    after: cursor && { key: unescaped(cursor.key), revision: cursor.revision },
    readsKeys: true,
  });
  return {
    items: items.map(cardOf),
    next: next && { key: escapeBytes(next.key), revision: next.revision },
    isGranted: advice === undefined,
    advice,
  };
});

function refusalText(refusal: Refusal | undefined): string | undefined {
  const subject = refusal?.kind === "impossible" ? "this request cannot be approved, because " : "";
  return refusal && sentenceOf(subject + refusal.reason);
}

const changeRequestShape = v.object({ id: arg.text, showsSecrets: arg.flag });

/** An open request with its differences from the current values, or else its decision. Null if there is neither. */
export const changeRequest = checked(changeRequestShape, async (context, asked) => {
  const shown = await showRequest(centreOf(context, asked), { id: unescaped(asked.id) });
  if (shown.state === "absent")
    return shown.missingGrants === undefined ? null : { missing: shown.missingGrants };
  if (shown.state === "decided") {
    const { state, evidence, revision } = shown.summary;
    // Undo must not be offered for a revision that only imported or edited the record.
    return {
      summary: cardOf(shown.summary),
      mayUndo: shown.mayUndo,
      revision: state === "applied" && evidence === "confirmed" ? revision : undefined,
      uncheckedRevision: state === "applied" && evidence === "unknown" ? revision : undefined,
    };
  }
  const { approval, digest, refusals, reason } = shown;
  const open = {
    digest,
    revision: approval.revision,
    forbidden: {
      approve: refusalText(refusals.approve),
      reject: refusalText(refusals.reject),
      withdraw: refusalText(refusals.withdraw),
    },
    edits: approval.changes.map((change) => editOfChange(change, "full")),
    effects: await effectsOf(context, approval),
    reason,
    isOutdated: approval.summary.isOutdated === true,
    isRefused: refusals.approve?.kind === "impossible",
  };
  return { summary: cardOf(approval.summary), open };
});

const changeReasonsShape = v.object({
  changes: arg.list(v.object({ key: arg.text, revision: arg.number })),
});

/** Returns those of the changes that have a reason. */
export const changeReasons = checked(changeReasonsShape, async (context, { changes }) => {
  const asked = changes
    .slice(0, askedChangesMax)
    .map(({ key, revision }) => ({ key: unescaped(key), revision }));
  const reasons = (await readReasons(centreOf(context), asked)) ?? [];
  return reasons.flatMap((lines, at) => (lines === undefined ? [] : [{ ...changes[at]!, lines }]));
});
