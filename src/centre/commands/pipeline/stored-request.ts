// What the subcommands of quorate request share: naming a request, showing its review, and confirming it.
import { assert } from "../../../base/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { Refusal, withErrorsApart } from "../../command-support/index.ts";
import { askToContinue, isJson } from "../../../terminal/printing/index.ts";
import {
  type Centre,
  findEarlierDecision,
  type NamedRequest,
  type Outcome,
  type Plan,
  type RequestPlan,
  type RequestSummary,
} from "../../operations/index.ts";
import { escapeBytes, unescaped } from "../../values/index.ts";
import { withCentre } from "../centre.ts";
import { reasonText } from "../keys/reasons.ts";
import { checkFindings } from "../keys/review.ts";
import { changeLine } from "../present-plan.ts";

export const requestCommand =
  (run: (call: Call, centre: Centre) => Promise<number | void>) =>
  (call: Call): Promise<number | void> =>
    withErrorsApart(() => withCentre(call, (centre) => run(call, centre)));

export const namedRequest = ({ arguments: [id], flags }: Call): NamedRequest => ({
  id: unescaped(id!),
  revision: flags.isChanged("revision") ? flags.integer("revision") : undefined,
});

export const requestText = (call: Call, { summary, changes }: RequestPlan): string =>
  `${escapeBytes(summary.id)}  revision ${summary.requestRevision}\n` +
  summary.lines.map(reasonText).join("") +
  changes.map((change) => changeLine(call, change)).join("");

/** Returns the decision that an earlier run has made, if there is one. */
export async function earlierDecision(
  call: Call,
  centre: Centre,
  wanted: "applied" | "rejected",
): Promise<RequestSummary | undefined> {
  const earlier = await findEarlierDecision(centre, namedRequest(call), wanted);
  const verb = wanted === "applied" ? "approved" : "rejected";
  if (earlier) call.err(`the request was already ${verb}, in revision ${earlier.revision}\n`);
  return earlier;
}

export function checkRefusal({ refusal }: Plan, hint?: string): void {
  if (refusal?.kind === "forbidden") throw new ExitError(2, `permission denied: ${refusal.reason}`);
  if (refusal) throw new Refusal(`nothing was written, because ${refusal.reason}`, hint);
}

interface Release {
  readonly plan: RequestPlan;
  readonly verb: string;
  /** Makes the plan again for this version of the request. */
  readonly replan: (named: NamedRequest) => Promise<RequestPlan>;
}

/**
 * Shows the review of a request whose values go to machines, and runs the plan. The user has either named the
 * revision that was reviewed, or confirms now. Returns the revision that was written.
 */
export async function release(call: Call, { plan, verb, replan }: Release): Promise<number> {
  checkRefusal(plan);
  if (!isJson(call)) call.out(requestText(call, plan));
  const overrides = checkFindings(call, plan, verb);
  if (call.flags.isChanged("revision")) return revisionOf(await plan.run({ overrides }));
  const { id, requestRevision: revision } = plan.summary;
  const hint = `in a script, pass the revision that was reviewed. It is now --revision ${revision}`;
  if (isJson(call)) throw new ExitError(128, "--json requires --revision", hint);
  await askToContinue(call).catch((error: unknown) => {
    if (!(error instanceof ExitError)) throw error;
    throw new Refusal(`nothing was ${verb}`, hint);
  });
  // The settings, schemas and canaries may have changed while the user was reading.
  const again = await replan({ id, revision });
  return revisionOf(await again.run({ overrides, shown: plan.fingerprints() }));
}

export function revisionOf(outcome: Outcome): number {
  assert(outcome.kind === "written", "a step on a request writes");
  return outcome.revision;
}
