// quorate promote.
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { revisionOf, withErrorsApart } from "../../command-support/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import { promote } from "../../operations/index.ts";
import { bytesJson } from "../json.ts";
import { changeLine, outcomeJson, outcomeText, submitPlan } from "../present-plan.ts";
import { routeOf } from "./environments.ts";
import { choicesOf, findingsJson } from "./review.ts";
import { checkReasonFlags } from "./submit.ts";
import { type CentreCall, withCentreCall } from "../centre.ts";

function namesOf({ arguments: given, flags }: Call): Uint8Array[] {
  const names = given.slice(2).map((name) => Buffer.from(name));
  if (names.length === 0 && !flags.bool("all"))
    throw new ExitError(128, "specify the keys to promote, without their prefix, or pass --all");
  if (names.length === 0 && flags.bool("delete"))
    throw new ExitError(128, "--delete requires the names of the keys to delete");
  return names;
}

async function runPromotion(call: CentreCall): Promise<void> {
  const { centre, flags } = call;
  checkReasonFlags(call);
  const plan = await promote(centre, {
    ...choicesOf(call),
    route: routeOf(call),
    names: namesOf(call),
    isBulk: flags.bool("all"),
    deletes: flags.bool("delete"),
    at: await revisionOf(call, centre.etcd, "at"),
  });
  const outcome = await submitPlan(call, plan, "promoted");
  const { revision: at, changes, findings } = plan;
  if (isJson(call)) {
    const listed = changes.map(({ key, kind }) => ({
      type: kind === "deleted" ? "delete" : "put",
      ...bytesJson("key", key),
    }));
    call.out(
      jsonLine({ at, ...outcomeJson(outcome), changes: listed, findings: findingsJson(findings) }),
    );
  } else call.out(changes.map((change) => changeLine(call, change)).join(""));
  if (outcome.kind === "planned") call.err(`to promote exactly these changes, use --at ${at}\n`);
  call.err(outcomeText(call, outcome, { ...plan, verb: "promoted" }));
}

export const promoteCommand = (call: Call): Promise<number | void> =>
  withErrorsApart(() => withCentreCall(call, runPromotion));
