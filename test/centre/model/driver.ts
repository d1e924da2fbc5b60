// The one way in which a scenario reaches the product.
import type { Subject } from "./state.ts";
import { definitionKey, type Login, type Operation, type User } from "./steps.ts";

export interface Caller {
  readonly user: User;
  readonly login: Login;
  /** The connection breaks once, between the next write and its response. */
  readonly losesResponse?: boolean;
}

/**
 * `refused` is the answer no. `unknown` is a refusal because the product cannot tell who the user is.
 * `failed` is any other error, such as a missing permission or a lost connection.
 */
export type Verdict = "passed" | "refused" | "unknown" | "failed";

export type PlannedChange =
  | { readonly type: "delete"; readonly key: string }
  /** A put whose value is not shown. */
  | { readonly type: "hidden"; readonly key: string }
  | { readonly type: "put"; readonly key: string; readonly text: string };

export interface Finding {
  readonly kind: string;
  readonly blocks: boolean;
  /** It says that something could not be checked or compared. */
  readonly isUnknown: boolean;
}

/** `kind` may also be the text of a note. */
export const findingOf = (kind: string, blocks: boolean): Finding => ({
  kind,
  blocks,
  isUnknown: /unchecked|not.compared|could not check|may hide keys/.test(kind),
});

export interface Outcome {
  readonly verdict: Verdict;
  readonly findings: readonly Finding[];
  /** Everything that the user gets to see. */
  readonly output: string;
}

export interface Plan extends Outcome {
  readonly through: "library" | "commands" | "console";
  readonly changes: readonly PlannedChange[];
  /** True if `run` carries out this plan. False if it plans again, as a repeated command does. */
  readonly isBinding: boolean;
  run(caller: Caller): Promise<Outcome>;
  request(caller: Caller): Promise<Outcome>;
}

export interface History extends Outcome {
  /** The first few keys of each revision. */
  readonly listed: ReadonlyMap<number, readonly string[]>;
}

/** After the undo of a definition, the manual has root update the roles. */
export const needsRoleUpdate = (
  { user }: Caller,
  { kind }: Operation,
  changes: readonly PlannedChange[],
): boolean =>
  user === "root" && kind === "undo" && changes.some(({ key }) => key === definitionKey);

export interface Driver {
  plan(caller: Caller, operation: Operation, subject: Subject): Promise<Plan>;
  /** Whether an environment equals the file of an `apply`, as with `--check`. */
  check(caller: Caller, operation: Operation & { kind: "apply" }): Promise<Outcome>;
  /** The history of one environment, back to the last compaction. */
  history(caller: Caller, env: string): Promise<History>;
}
