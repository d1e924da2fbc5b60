// Who asked, who decided and why, as the commands and the console both show it.
import { escapeForTerminal } from "../../base/index.ts";
import { describeAuthor } from "../history/index.ts";
import type { Statement } from "../../settings/index.ts";
import type { CheckedDecision } from "./decisions.ts";

/** Each text is one line that is safe to print. */
export interface ReasonLine {
  readonly verb: "Requested" | "Approved" | "Rejected" | "Changed";
  readonly name: string;
  /** The record of authors confirms the name. Otherwise it is what the key's writer stated. */
  readonly isVerified: boolean;
  readonly remarks: readonly string[];
  readonly reason: string;
  readonly time: string;
}

const nameText = (name: string): string =>
  name === "" ? "an unnamed user" : describeAuthor({ kind: "user", name });

function lineOf(
  verb: ReasonLine["verb"],
  { by, reason, time, overridesSchema, overridesCanary, canary }: Statement,
  author: string | undefined,
): ReasonLine {
  const name = author ?? by;
  const remarks = by === "" || by === name ? [] : [`written in the name of ${nameText(by)}`];
  if (overridesSchema) remarks.push("overrode the schema");
  if (overridesCanary) remarks.push("overrode a failed canary");
  if (canary === "unconfirmed") remarks.push("its canary was not confirmed");
  if (canary === "skipped") remarks.push("without a canary, because no machine could take one");
  return {
    verb,
    name: nameText(name),
    isVerified: author !== undefined,
    remarks,
    // A reason is prose that nothing unescapes, so its backslashes stay as they were typed.
    reason: reason.split("\\").map(escapeForTerminal).join("\\"),
    time,
  };
}

export const requestLine = (request: Statement, author: string | undefined): ReasonLine =>
  lineOf("Requested", request, author);

/** Whoever edits or imports a decision writes its key, but has not decided anything. */
function deciderLine(
  verb: ReasonLine["verb"],
  decision: Statement,
  { decider, evidence }: CheckedDecision,
): ReasonLine {
  const hasDecided =
    evidence === "confirmed" || (evidence === "unknown" && decider === decision.by);
  if (decider === undefined || hasDecided) return lineOf(verb, decision, decider);
  return { ...lineOf(verb, decision, undefined), remarks: [`as stated by ${nameText(decider)}`] };
}

export function decisionLines(checked: CheckedDecision): ReasonLine[] {
  const { decision, requester } = checked;
  if ("problem" in decision) return [];
  const { request, outcome, undoes } = decision;
  if (undoes !== undefined) {
    const line = deciderLine("Changed", decision, checked);
    const remark = `undid ${undoes.isPartial ? "a part of " : ""}revision ${undoes.revision}`;
    return [{ ...line, remarks: [remark, ...line.remarks] }];
  }
  if (request === undefined)
    return [deciderLine(outcome === "applied" ? "Changed" : "Rejected", decision, checked)];
  // The author that the decision has copied outlasts the history, but is only the decider's word.
  const asked = {
    ...requestLine(request, requester ?? request.author),
    isVerified: requester !== undefined,
  };
  if (outcome === "rejected") return [asked, deciderLine("Rejected", decision, checked)];
  const approved = deciderLine("Approved", decision, checked);
  const isOwn = approved.name === asked.name && approved.name !== nameText("");
  return [
    asked,
    isOwn ? { ...approved, remarks: [...approved.remarks, "their own request"] } : approved,
  ];
}
