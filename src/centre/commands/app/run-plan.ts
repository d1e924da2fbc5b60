// Shows the review of a change of a definition, and carries the change out.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { isJson, jsonLine, suggestedCommand } from "../../../terminal/printing/index.ts";
import type { DefinitionPlan } from "../../operations/index.ts";
import { withCentre } from "../centre.ts";
import { findingsJson } from "../keys/review.ts";
import { type MakePlan, runConfirmed } from "./confirm.ts";

export const runDefinitionPlan = (
  call: Call,
  make: MakePlan<DefinitionPlan>,
): Promise<number | void> =>
  withCentre(call, async (centre) => {
    const plan = await make(centre);
    const { summary, altered, roleSteps: steps, findings } = plan;
    const report = (revision?: number): void => {
      if (isJson(call))
        call.out(jsonLine({ revision, summary, altered, steps, findings: findingsJson(findings) }));
    };
    if (!isJson(call)) call.out(plan.steps.map((line) => `${line}\n`).join(""));
    for (const { blocks, text } of findings) call.err(`${blocks ? "refused" : "note"}: ${text}\n`);
    if (findings.some(({ blocks }) => blocks) && !call.flags.bool("override-check")) {
      report();
      throw new ExitError(
        1,
        "nothing was changed",
        "to make the change anyway, add --override-check",
      );
    }
    const isEmpty = plan.changes.length + plan.steps.length === 0;
    if (isEmpty) call.err("nothing to do\n");
    if (isEmpty || call.flags.bool("dry-run")) return report();
    const outcome =
      plan.isDestructive || steps.length > 0
        ? await runConfirmed(call, centre, { plan, make })
        : await plan.run({ overrides: true });
    if (outcome.kind !== "written") return report();
    report(outcome.revision);
    if (!plan.isDestructive) return;
    const undo = suggestedCommand(call, ["quorate", "undo", String(outcome.revision)]);
    const roles = steps.length > 0 ? ", and then `quorate app update-roles`" : "";
    const grants = plan.deletesHeldRole
      ? ". Give the deleted roles back to their holders with `quorate app grant`"
      : "";
    call.err(`to undo this, run: ${undo}${roles}${grants}\n`);
  });
