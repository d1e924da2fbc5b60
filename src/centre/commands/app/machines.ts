// app retry and app forget.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import type { EnvironmentName } from "../../../settings/index.ts";
import { type Centre, forgetMachines, type Plan, retryChange } from "../../operations/index.ts";
import { withCentre } from "../centre.ts";

function runSteps(
  call: Call,
  planFor: (centre: Centre, environment: EnvironmentName) => Promise<Plan>,
  doneText: string,
): Promise<number | void> {
  const { flags } = call;
  if (flags.string("env") === "") throw new ExitError(128, "name the environment with --env");
  return withCentre(call, async (centre) => {
    const plan = await planFor(centre, { app: call.arguments[0]!, env: flags.string("env") });
    const { steps } = plan;
    const isDryRun = flags.bool("dry-run");
    if (!isDryRun) await plan.run();
    call.out(isJson(call) ? jsonLine({ steps }) : steps.map((step) => `${step}\n`).join(""));
    if (steps.length === 0) call.err("nothing to do\n");
    else if (!isDryRun) call.err(`${doneText}\n`);
  });
}

export const retry = (call: Call): Promise<number | void> =>
  runSteps(call, retryChange, "the current settings will be tried again");

export const forget = (call: Call): Promise<number | void> =>
  runSteps(
    call,
    (centre, environment) =>
      forgetMachines(centre, { ...environment, names: call.arguments.slice(1) }),
    "done. A machine that starts again is counted again",
  );
