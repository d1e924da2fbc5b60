// Whether the roles that were made for applications still match their definitions.
import { escapeForTerminal } from "../../base/index.ts";
import { type Finding, notApplicable, type Outcome, unchecked } from "./finding.ts";

/** Returns the names of the roles that differ, and the keys of the secrets that no list names. */
export type ReadRoles = () => Promise<
  Record<"roles" | "unlisted", readonly string[]> | "none made" | "not root"
>;

const namedMax = 20;

export async function checkRoles(read: ReadRoles | undefined): Promise<Outcome> {
  if (read === undefined) return notApplicable("only `quorate doctor` examines roles");
  const found = await read();
  if (found === "none made") return notApplicable("no role was made for an application");
  if (found === "not root") {
    const advice = "log in as a user with the root role";
    return { detail: "", findings: [unchecked("the roles were not checked", advice, "note")] };
  }
  const detail = "compared the roles of applications with their definitions";
  const { roles, unlisted } = found;
  const findings: Finding[] = [];
  if (roles.length > 0) {
    const what = `these roles differ from their application's definition: ${escapeForTerminal(roles.join(", "))}`;
    const advice = "review the difference with `quorate app update-roles --dry-run`";
    findings.push({ severity: "warning", what, advice });
  }
  if (unlisted.length > 0) {
    const more = unlisted.length > namedMax ? ` and ${unlisted.length - namedMax} more` : "";
    const keys = escapeForTerminal(unlisted.slice(0, namedMax).join(", "));
    const what = `these secrets are not listed, so a developer could request a value for them: ${keys}${more}`;
    findings.push({
      severity: "warning",
      what,
      advice: "list them with `quorate app update-roles`",
    });
  }
  return { detail, findings };
}
