// The doctor's report: its findings, and the list of what it checked.
import { type Finding, type Outcome, severities } from "./finding.ts";

export const checkNames = [
  "members",
  "leader",
  "progress",
  "data",
  "space",
  "versions",
  "certificates",
  "clocks",
  "sign-on",
  "disks",
  "flags",
  "traffic",
  "repairs",
  "autopilot",
  "backup",
  "backup-store",
  "restart",
  "deletions",
  "roles",
  "rollouts",
] as const;
export type CheckName = (typeof checkNames)[number];

export interface Check {
  readonly name: CheckName;
  /** "unchecked" also covers a check that ran only in part and found nothing else. */
  readonly result: "ok" | "found" | "unchecked" | "skipped" | "not applicable";
  readonly detail: string;
}

export interface Report {
  /** Worst first. */
  readonly findings: readonly (Finding & { readonly check: CheckName })[];
  readonly checks: readonly Check[];
}

/** A check without an outcome was skipped. A finding that several checks share is listed once. */
export function reportOf(outcomes: ReadonlyMap<CheckName, Outcome>): Report {
  const listed = new Set<Finding>();
  const findings = checkNames.flatMap((check) =>
    (outcomes.get(check)?.findings ?? []).flatMap((finding) => {
      if (listed.has(finding)) return [];
      listed.add(finding);
      return { ...finding, check };
    }),
  );
  const rank = ({ severity }: Finding): number => severities.indexOf(severity);
  return {
    findings: findings.toSorted((a, b) => rank(a) - rank(b)),
    checks: checkNames.map((name) => {
      const outcome = outcomes.get(name);
      return { name, result: resultOf(outcome), detail: outcome?.detail ?? "" };
    }),
  };
}

function resultOf(outcome: Outcome | undefined): Check["result"] {
  if (outcome === undefined) return "skipped";
  if (outcome.findings.some(({ isUnchecked }) => !isUnchecked)) return "found";
  if (outcome.findings.length > 0) return "unchecked";
  return outcome.isNotApplicable ? "not applicable" : "ok";
}
