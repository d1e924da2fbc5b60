// Planted bugs in the configuration centre, each against another rule. Its model must find them.
import type { Mutant } from "./mutant.ts";

interface CentreMutant extends Mutant {
  /** The search must shrink its scenario to this many steps. */
  readonly stepsMax: number;
}

const bugs: readonly Omit<CentreMutant, "net">[] = [
  {
    name: "centre-effects-show-secret",
    about: "a plan's effects show a secret",
    file: "src/centre/operations/shown-effects.ts",
    snippet: "values: show({ keys, before",
    instead: "values: show({ keys: [], before",
    invariant: "secretsStayHidden",
    stepsMax: 2,
  },
  {
    name: "centre-apply-takes-back-hotfix",
    about: "apply overwrites a value that somebody else has changed",
    file: "src/centre/review/applied/ownership.ts",
    snippet: '  if (!isRecordedAs(entry.version, stored)) return "changed";\n',
    instead: "",
    invariant: "hotfixesSurvive",
    stepsMax: 4,
  },
  {
    name: "centre-import-drops-type",
    about: "an import writes a key without its type",
    file: "src/centre/changes/plan-builder.ts",
    snippet: "    if (this.changes.length > count) this.changes.push(...marks);\n",
    instead: "",
    invariant: "onlyWhatWasAsked",
    stepsMax: 2,
  },
  {
    name: "centre-forgets-failed-canary",
    about: "a rejection forgets the failed canary of its request",
    file: "src/centre/operations/requests/close.ts",
    snippet: "      await recordVerdicts(centre, runs);\n",
    instead: "",
    invariant: "failedCanariesBlock",
    stepsMax: 6,
  },
  {
    name: "centre-history-lacks-secrets",
    about: "an environment's history leaves out its secrets",
    file: "src/centre/operations/environment.ts",
    snippet: "unionOf([...layers.map(",
    instead: "unionOf([...declared.prefixes.map(",
    invariant: "historyIsComplete",
    stepsMax: 2,
  },
  {
    name: "centre-does-not-list-secret",
    about: "a new secret is not listed, so a developer can request a value for it",
    file: "src/centre/review/secret-lists.ts",
    snippet: "added.push(keyName);",
    instead: "added.length = 0;",
    invariant: "secretsStayHidden",
    stepsMax: 3,
  },
  {
    name: "centre-restores-moved-secret",
    about: "a restore puts a secret back among the settings",
    file: "src/centre/review/secret-verdict.ts",
    snippet: "export const revealsNothing = (state: TypedBytes): boolean =>\n",
    instead:
      "export const revealsNothing = (state: TypedBytes): boolean =>\n  state.value.length > 0 ||\n",
    invariant: "movedValuesStayHidden",
    stepsMax: 3,
  },
  {
    name: "centre-splits-secret-from-setting",
    about: "a revert takes a setting back without the secret that changed with it",
    file: "src/centre/operations/restore/restore-plan.ts",
    snippet: "asked.partial === true ? undefined : obstacleOfSecrets(review)",
    instead: "undefined",
    invariant: "transactionsStayWhole",
    stepsMax: 3,
  },
  {
    name: "centre-inherits-left-secrets",
    about: "a new environment gets the secrets of a removed one",
    file: "src/centre/review/definition-secrets.ts",
    snippet: "if (count !== 0)",
    instead: "if (count !== 0 && earlier !== undefined)",
    invariant: "secretsStayWithTheirRoles",
    stepsMax: 2,
  },
  {
    name: "centre-approval-asks",
    about: "an approval asks again whether a value is a secret",
    file: "src/centre/review/complete.ts",
    snippet: 'asks: kind !== "requested",',
    instead: "asks: true,",
    invariant: "approvalsDoNotAsk",
    stepsMax: 2,
  },
];

export const centreMutants: readonly CentreMutant[] = bugs.map((bug) => ({
  ...bug,
  net: "centre",
}));
