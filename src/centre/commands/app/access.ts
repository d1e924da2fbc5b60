// app grant, revoke, access and update-roles.
import { escapeForTerminal } from "../../../base/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { isJson, jsonLine, suggestedCommand } from "../../../terminal/printing/index.ts";
import {
  type Centre,
  changeMembership,
  type Holder,
  type Plan,
  readAccess,
  roleKinds,
  updateRoles,
} from "../../operations/index.ts";
import { choiceOf } from "../arguments.ts";
import { withCentre } from "../centre.ts";
import { type MakePlan, runConfirmed } from "./confirm.ts";

async function runSteps(call: Call, centre: Centre, make: MakePlan): Promise<Plan> {
  const plan = await make(centre);
  const { steps } = plan;
  const notes = plan.findings.map(({ text }) => text);
  if (!isJson(call)) call.out(steps.map((line) => `${line}\n`).join(""));
  for (const note of notes) call.err(`note: ${note}\n`);
  if (steps.length === 0) call.err("nothing to do\n");
  const isApplied = steps.length > 0 && !call.flags.bool("dry-run");
  if (isApplied) await runConfirmed(call, centre, { plan, make });
  if (isJson(call)) call.out(jsonLine({ steps, notes, isApplied }));
  return plan;
}

export const grantOrRevoke = (call: Call, verb: "grant" | "revoke"): Promise<number | void> =>
  withCentre(call, async (centre) => {
    const [application = "", ...users] = call.arguments;
    const kind = choiceOf(call, "as", roleKinds);
    if (kind === undefined)
      throw new ExitError(128, `specify the role with --as: ${roleKinds.join(", ")}`);
    const environments = call.flags.strings("env");
    const prefix = call.flags.string("prefix") || undefined;
    const membership = { verb, application, users, kind, environments, prefix };
    await runSteps(call, centre, (each) => changeMembership(each, membership));
  });

/** Exits with 1 if a role cannot be made to match. */
export const update = (call: Call): Promise<number | void> =>
  withCentre(call, async (centre) => {
    const plan = await runSteps(call, centre, (each) => updateRoles(each, call.arguments[0]));
    return plan.findings.length > 0 ? 1 : 0;
  });

const holderText = ({ user, roles, isPartial }: Holder): string =>
  `${user} (${roles.join(", ")}${isPartial ? "; only some keys" : ""})`;

export const showAccess = (call: Call): Promise<number | void> =>
  withCentre(call, async (centre) => {
    const name = call.arguments[0]!;
    const { isEnabled, environments, differing } = await readAccess(centre, name);
    if (isJson(call)) return call.out(jsonLine({ isEnabled, environments, differing }));
    const lines = environments.flatMap((environment) => [
      environment.name,
      ...environment.prefixes.flatMap(({ prefix, read, write }) => [
        `  ${prefix}`,
        `    read:  ${read.map(holderText).join(", ") || "nobody"}`,
        `    write: ${write.map(holderText).join(", ") || "nobody"}`,
      ]),
    ]);
    call.out(lines.map((line) => `${escapeForTerminal(line)}\n`).join(""));
    for (const { unrotatedSecrets: keys } of environments)
      if (keys.length > 0)
        call.err(
          `developers can read ${keys.join(", ")} in the history of the settings, so rotate them\n`,
        );
    if (!isEnabled) call.err("authentication is off, so everybody may read and write all keys\n");
    if (differing.length === 0) return;
    call.err(
      `these roles differ from the definition: ${escapeForTerminal(differing.join(", "))}\n` +
        `to see how, run: ${suggestedCommand(call, ["quorate", "app", "update-roles"], { key: name })}\n`,
    );
  });
