// The plan of a step that gives a request's values to machines: its approval, or a canary.
import type { Change } from "../../changes/index.ts";
import type { RequestReview } from "../../requests/index.ts";
import type { ChangeReview, Finding } from "../../review/index.ts";
import { escapeBytes } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import { jsonWarnings } from "../edit/warnings.ts";
import { type Outcome, type Plan, planOf, type Refusal } from "../plan.ts";
import { type Choices, reviewChange } from "../reviewed-change.ts";
import { type NamedRequest, overwritesOf, refusalsOf, requestWarning } from "./stored.ts";
import { openSummaryOf, type RequestSummary } from "./summary.ts";

export interface Releasing extends NamedRequest, Omit<Choices, "at" | "isRequest"> {
  /** The step is refused while one of the values is hidden. */
  readonly mustSeeValues?: boolean | undefined;
}

export interface RequestPlan extends Plan {
  readonly summary: RequestSummary;
}

interface Release {
  readonly verb: string;
  readonly findings: readonly Finding[];
  readonly refusal?: Refusal | undefined;
  /** Gets the findings that the user overrides, and returns the revision that it has written. */
  readonly write: (overridden: readonly Finding[], review: ChangeReview) => Promise<number>;
}

const unseenValues = (verb: string): Refusal => ({
  kind: "impossible",
  reason: `some values are hidden. Show the secrets before you ${verb}, so that you see every value that you write`,
});

export const jsonFindings = (changes: readonly Change[]): Finding[] =>
  changes
    .flatMap((change) => jsonWarnings(change, "the requested one"))
    .map(({ key, text }) => requestWarning(`${escapeBytes(key)}: ${text.slice(0, -1)}`));

export async function planRelease(
  centre: Centre,
  request: RequestReview,
  asked: Releasing,
  { verb, findings, refusal, write }: Release,
): Promise<RequestPlan> {
  const { permissions } = await centre.identify();
  const review = await reviewChange(
    centre,
    { kind: "requested", changes: request.changes },
    { ...asked, overwrites: overwritesOf(request) },
  );
  const planWith = (found: Refusal | undefined): Promise<Plan> =>
    planOf<Outcome>(centre, {
      revision: request.revision,
      review,
      findings: [...findings, ...jsonFindings(request.changes)],
      refusal: found,
      write: async () => ({
        kind: "written",
        revision: await write(
          [...findings, ...review.findings].filter(({ blocks }) => blocks),
          review,
        ),
      }),
    });
  const plan = await planWith(refusalsOf(request, permissions).approve ?? refusal);
  const isUnseen =
    asked.mustSeeValues === true && plan.refusal === undefined && plan.writes() === undefined;
  return {
    ...(isUnseen ? await planWith(unseenValues(verb)) : plan),
    summary: openSummaryOf(request),
  };
}
