// Prints the plan of an operation, and runs it.
import { type Call, ExitError } from "../../io/command-line/index.ts";
import { Refusal } from "../command-support/index.ts";
import { suggestedCommand } from "../../terminal/printing/index.ts";
import { hasPrefix } from "../../base/index.ts";
import type { Outcome, Plan, ShownChange, ShownVersions } from "../operations/index.ts";
import {
  describeValue,
  escapeBytes,
  furtherDifferences,
  indentedDifference,
  keyCount,
  summarizeValue,
} from "../values/index.ts";
import { bytesJson, stateJson } from "./json.ts";
import { checkFindings } from "./keys/review.ts";

interface VersionsText {
  /** One line each, which is empty for an absent version. */
  readonly before: string;
  readonly after: string;
  /** The lines that follow a change of a long value. */
  readonly lines: string;
}

export function versionsText({ flags }: Call, values: ShownVersions): VersionsText {
  const { before, after, hidden } = values;
  const isFull = flags.bool("full");
  const show = isFull ? describeValue : summarizeValue;
  const summaries = {
    before: before ? show(before, after) : "",
    after: after ? show(after, before) : "",
  };
  if (hidden === "none")
    return { ...summaries, lines: furtherDifferences(before, after, { isFull }) };
  if (hidden === "whole" || before === undefined || after === undefined)
    return { ...summaries, lines: "" };
  return {
    ...summaries,
    lines: indentedDifference(values.difference(isFull ? "whole" : "terminal")),
  };
}

export function changeLine(call: Call, { key, kind, values, note }: ShownChange): string {
  const end = note === undefined ? "\n" : `  (${note})\n`;
  const { before, after, lines } = versionsText(call, values);
  if (kind === "deleted") return `delete ${escapeBytes(key)}  ${before}${end}`;
  const now = kind === "created" ? "" : `  (now ${before})`;
  return `put    ${escapeBytes(key)}  ${after}${now}${end}${lines}`;
}

export const changeJson = ({ key, kind, values, leases }: ShownChange): object => ({
  type: kind === "deleted" ? "delete" : "put",
  ...bytesJson("key", key),
  before: stateJson(values, "before", leases.before),
  after: stateJson(values, "after", leases.after),
});

type Verb = "promoted" | "applied" | "set" | "changed";

export type Submitted<Result = Outcome> = Result | { readonly kind: "planned" };

/** Prints the findings, and runs the plan. A dry run fails wherever the real one would, apart from the permission to write. */
export async function submitPlan<Result>(
  call: Call,
  plan: Plan<Result>,
  verb: Verb,
): Promise<Submitted<Result>> {
  const { refusal } = plan;
  const isDryRun = call.flags.bool("dry-run");
  if (refusal?.kind === "impossible")
    throw new Refusal(`nothing was ${verb}, because ${refusal.reason}`);
  const overrides = checkFindings(call, plan, verb);
  if (refusal?.kind === "forbidden")
    throw new ExitError(1, `permission denied: nothing was written, because ${refusal.reason}`);
  if (isDryRun && plan.changes.length > 0) return { kind: "planned" };
  if (refusal?.kind === "unwritable")
    throw new ExitError(
      1,
      `permission denied: nothing was written, because ${refusal.reason}. To ask for approval, add --request`,
    );
  return plan.run({ overrides });
}

/** Scripts take `revision` to mean that the target has changed. */
export function outcomeJson(outcome: Submitted): object {
  if (outcome.kind === "written") return { revision: outcome.revision };
  return "id" in outcome
    ? { request: escapeBytes(outcome.id), requestRevision: outcome.revision }
    : {};
}

/** Returns the last lines for standard error. A dry run has none. */
export function outcomeText(
  call: Call,
  outcome: Submitted,
  { verb, changes, prefix }: { verb: Verb; changes: readonly ShownChange[]; prefix: Uint8Array },
): string {
  const count = keyCount(changes.length);
  if (outcome.kind === "unchanged") return "nothing to do\n";
  if (outcome.kind === "planned") return "";
  if (outcome.kind === "written") {
    const isWithin = changes.every(({ key }) => hasPrefix(key, prefix));
    const words = ["quorate", "undo", String(outcome.revision)];
    const scope = isWithin ? { key: Buffer.from(prefix).toString() } : { flags: ["--readable"] };
    return `${count} ${verb}; to undo this, run: ${suggestedCommand(call, words, scope)}\n`;
  }
  const id = escapeBytes(outcome.id);
  const what =
    outcome.kind === "requested"
      ? `${changes.length > 0 ? count : "an update of the record is"} requested`
      : "these changes are already requested";
  return (
    `${what}, and nothing was ${verb}. Everybody who may read the request can see its values\n` +
    `to review it, run ${suggestedCommand(call, ["quorate", "request", "show"], { key: id })}\n` +
    `or add this to the console's address: #requests?id=${encodeURIComponent(id)}\n`
  );
}
