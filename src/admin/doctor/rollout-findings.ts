// Whether the machines of the applications are healthy, and take their changes.
import { escapeForTerminal, shellLine } from "../../base/index.ts";
import { type Finding, notApplicable, type Outcome, unchecked } from "./finding.ts";

interface Trouble {
  readonly app: string;
  readonly env: string;
  readonly kind: "held" | "refused" | "down";
  readonly summary: string;
}

export type ReadTroubles = () => Promise<readonly Trouble[] | "no applications" | "hidden">;

function findingOf({ app, env, kind, summary }: Trouble): Finding {
  const name = escapeForTerminal(`${app}/${env}`);
  const command = (verb: string): string =>
    `\`${escapeForTerminal(shellLine(["quorate", "app", verb, app, "--env", env]))}\``;
  if (kind === "held")
    return {
      severity: "warning",
      what: `a change of ${name} is held back, and new machines still get it. ${summary}`,
      advice: `see ${command("status")}, and fix or undo the change; if it is not the cause, run ${command("retry")}`,
    };
  if (kind === "refused")
    return {
      severity: "warning",
      what: `the machines of ${name} refuse its settings. ${summary}`,
      advice: `see ${command("status")} and the machines' logs, and fix or undo the change`,
    };
  return {
    severity: "warning",
    what: `${name} has no healthy machine. ${summary}`,
    advice: `see ${command("status")} and the machines' logs; if they are gone for good, use ${command("forget")}`,
  };
}

export async function checkRollouts(read: ReadTroubles | undefined): Promise<Outcome> {
  if (read === undefined) return notApplicable("only `quorate doctor` examines rollouts");
  const troubles = await read();
  if (troubles === "no applications") return notApplicable("no application was found");
  if (troubles === "hidden") {
    const what = "the rollouts were not checked, because your roles or a limit hide some machines";
    return {
      detail: "",
      findings: [unchecked(what, "log in as a user with the root role", "note")],
    };
  }
  return { detail: "read the statuses of the machines", findings: troubles.map(findingOf) };
}
