// One action that has been planned, and perhaps run, as the properties see it.
import type { Caller, Driver, Outcome, Plan } from "./driver.ts";
import type { Site, Snapshot } from "./site.ts";
import type { Keys, State, Subject } from "./state.ts";
import { type Action, type Operation, ownPrefix, type Settings } from "./steps.ts";

export interface Trial {
  readonly site: Site;
  readonly driver: Driver;
  readonly action: Action;
  readonly caller: Caller;
  readonly subject: Subject;
  readonly plan: Plan;
  /** Whether planning alone has changed a key. */
  readonly hasPlanWritten: boolean;
  /** The same plan for root, and for this user with a password, if those are other callers. */
  readonly rootPlan: Plan | undefined;
  readonly passwordPlan: Plan | undefined;
  /** The library's plan, if this one is a front end's. */
  readonly libraryPlan: Plan | undefined;
  /** What had been observed just before the run. */
  readonly state: State;
  /** A dry run has none. */
  readonly outcome: Outcome | undefined;
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** The revisions in which the run changed settings or secrets. */
  readonly revisions: readonly number[];
  /** The values that have only ever been given as secrets. */
  readonly secrets: readonly string[];
  /** The earlier values of settings that have become secrets. */
  readonly moved: readonly string[];
}

/** A cause, which is the same wherever one bug shows, and the details of this case. */
export type Breach = readonly [cause: string, details: unknown];

export const differingKeys = (one: Keys, other: Keys): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter((key) => one.get(key) !== other.get(key));

export const hasRun = ({ action, outcome }: Trial): boolean =>
  outcome?.verdict === "passed" && action.end === undefined;

export function whyNot({ findings, output }: Outcome): string {
  const kinds = new Set(findings.filter(({ blocks }) => blocks).map(({ kind }) => kind));
  const error = /^Error: (.*)/m.exec(output)?.[1] ?? "";
  return [...kinds].join() || error.replaceAll(/\S*[/\d]\S*/g, "…").slice(0, 70);
}

/** The values that the operation itself gives, and where. */
export function givenBy(operation: Operation): { prefix: string; settings: Settings } {
  if (operation.kind === "import") return { prefix: operation.prefix, settings: operation.file };
  if (operation.kind === "apply")
    return { prefix: ownPrefix(operation.env), settings: operation.file };
  if (operation.kind === "set")
    return { prefix: ownPrefix(operation.env), settings: operation.values };
  return { prefix: "", settings: {} };
}

export const writesOf = ({ changes }: Plan): string =>
  JSON.stringify(changes.toSorted((a, b) => a.key.localeCompare(b.key)));
