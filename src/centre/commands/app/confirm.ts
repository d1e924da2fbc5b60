// The step between showing a plan and carrying it out.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { askToContinue, isJson } from "../../../terminal/printing/index.ts";
import type { Centre, Outcome, Plan } from "../../operations/index.ts";

export type MakePlan<Made extends Plan = Plan> = (centre: Centre, at?: number) => Promise<Made>;

/** Anything may change while a person reads the plan, so it is made again after the question. */
export async function runConfirmed(
  call: Call,
  centre: Centre,
  { plan, make }: { plan: Plan; make: MakePlan },
): Promise<Outcome> {
  const overrides = call.flags.isChanged("override-check") && call.flags.bool("override-check");
  if (call.flags.bool("yes")) return plan.run({ overrides });
  if (isJson(call)) throw new ExitError(128, "with --json, pass --yes or --dry-run");
  await askToContinue(call);
  const current = await make(centre.renewed(), plan.revision);
  return current.run({ overrides, shown: plan.fingerprints() });
}
