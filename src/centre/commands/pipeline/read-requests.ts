// quorate request list and show.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { momentOf } from "../../command-support/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import {
  absenceError,
  listRequests,
  type RequestSummary,
  showRequest,
  summaryKeysText,
} from "../../operations/index.ts";
import { escapeBytes, escapeText } from "../../values/index.ts";
import { reasonText } from "../keys/reasons.ts";
import { choicesOf, findingsJson, printFindings } from "../keys/review.ts";
import { changeJson } from "../present-plan.ts";
import { namedRequest, requestCommand, requestText } from "./stored-request.ts";

function printSummary(call: Call, summary: RequestSummary): void {
  const { state, requestRevision, revision, lines, problem, failedCanaries } = summary;
  const request = escapeBytes(summary.id);
  if (isJson(call)) {
    const keys = summary.keys.map(({ key }) => escapeBytes(key));
    const hiddenKeyCount = summary.hiddenCount || undefined;
    const fields = { keys, hiddenKeyCount, reasons: lines, problem, failedCanaries };
    return call.out(jsonLine({ request, state, requestRevision, revision, ...fields }));
  }
  const keys = summaryKeysText(summary);
  call.out(`${request}  ${state}  revision ${revision ?? requestRevision}  ${keys}\n`);
  call.out(lines.map(reasonText).join(""));
  if (problem !== undefined) call.out(`    ${problem}\n`);
  for (const label of failedCanaries ?? []) call.out(`    its canary has failed on ${label}\n`);
}

function scopeOf({ flags, arguments: [prefix] }: Call) {
  const env = flags.isChanged("env") ? flags.string("env") : undefined;
  if (!flags.isChanged("app")) {
    if (env !== undefined) throw new ExitError(128, "--env requires --app");
    return { prefix: prefix ?? "" };
  }
  if (prefix !== undefined) throw new ExitError(128, "name either a prefix or --app");
  return { app: flags.string("app"), env };
}

export const list = requestCommand(async (call, centre) => {
  const limit = call.flags.integer("limit");
  if (limit < 1) throw new ExitError(128, "--limit must be at least 1");
  const { items, next, hiddenFolder, advice } = await listRequests(centre, {
    list: call.flags.bool("decided") ? "decided" : "open",
    scope: scopeOf(call),
    since: momentOf(call, "since"),
    limit,
  });
  const hidden = hiddenFolder && escapeText(hiddenFolder);
  if (advice !== undefined) throw new ExitError(2, `permission denied: you may not read ${hidden}`);
  if (hidden) call.err(`some may be missing, because you may not read all of ${hidden}\n`);
  for (const summary of items) printSummary(call, summary);
  if (next !== undefined) call.err("there are more; raise --limit to list them\n");
});

/** Exits with 1 if the request is open, but cannot be approved as it is. */
export const show = requestCommand(async (call, centre) => {
  const { id } = namedRequest(call);
  const shown = await showRequest(centre, { ...choicesOf(call), id });
  if (shown.state === "absent") throw absenceError(id, shown);
  if (shown.state === "decided") return printSummary(call, shown.summary);
  const { approval } = shown;
  const { summary, changes, findings } = approval;
  const refusal = approval.refusal?.kind === "impossible" ? approval.refusal.reason : undefined;
  if (isJson(call))
    call.out(
      jsonLine({
        request: escapeBytes(id),
        requestRevision: summary.requestRevision,
        state: "open",
        reasons: summary.lines,
        refusal,
        changes: changes.map(changeJson),
        findings: findingsJson(findings),
      }),
    );
  else call.out(requestText(call, approval));
  printFindings(call, findings);
  if (refusal !== undefined) call.err(`this request cannot be approved, because ${refusal}\n`);
  return refusal !== undefined || findings.some(({ blocks }) => blocks) ? 1 : 0;
});
