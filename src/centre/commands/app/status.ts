// app status.
import { escapeForTerminal } from "../../../base/index.ts";
import { type Call, ExitError } from "../../../io/command-line/index.ts";
import { isJson, jsonLine } from "../../../terminal/printing/index.ts";
import type { EnvironmentName } from "../../../settings/index.ts";
import {
  type Centre,
  readStatus,
  type Verdict,
  verdictLines,
  waitForEnvironments,
} from "../../operations/index.ts";
import { withCentre } from "../centre.ts";
import { checkWaitFlags, waitOptionsOf } from "../pipeline/wait.ts";

function print(call: Call, { app, env }: EnvironmentName, verdict: Verdict): void {
  if (isJson(call)) return call.out(jsonLine({ app, env, ...verdict }));
  const delivered = verdict.rows.filter(({ outcome }) => outcome === "delivered");
  const lines = [
    ...verdictLines(verdict),
    ...delivered.map(
      ({ name, outcome, reason }) => `  ${name}: ${outcome}${reason && `. ${reason}`}`,
    ),
  ];
  call.out(`${escapeForTerminal(env)}: ${lines.join("\n")}\n`);
}

const askedOf = ({ flags, arguments: [app] }: Call) => ({
  app: app!,
  envs: flags.strings("env"),
  revision: flags.isChanged("revision") ? flags.integer("revision") : undefined,
});

async function wait(call: Call, centre: Centre): Promise<void> {
  const limits = waitOptionsOf(call);
  const { machines = 1 } = limits;
  const results = await waitForEnvironments(centre, askedOf(call), ({ env }) => ({
    ...limits,
    onProgress: ({ headline, endedText }) =>
      call.err(`${escapeForTerminal(env)}: ${`${headline} ${endedText}`.trim()}\n`),
  }));
  for (const each of results) if (each.verdict) print(call, each, each.verdict);
  for (const { env, failure } of results) {
    if (failure === undefined) continue;
    const wanted = machines > 1 ? `${machines} machines` : "the machines";
    throw new ExitError(
      1,
      `it is not confirmed that ${wanted} of ${escapeForTerminal(env)} have the settings, because ${failure.cause}`,
      failure.advice,
    );
  }
}

export function status(call: Call): Promise<number | void> {
  const { flags } = call;
  checkWaitFlags(call);
  if (flags.bool("wait") && flags.strings("env").length === 0)
    throw new ExitError(128, "--wait needs --env");
  if (flags.isChanged("revision") && flags.integer("revision") < 1)
    throw new ExitError(128, "--revision must be at least 1");
  return withCentre(call, async (centre) => {
    if (flags.bool("wait")) return wait(call, centre);
    const { environments } = await readStatus(centre, askedOf(call));
    for (const each of environments) print(call, each, each.verdict);
  });
}
