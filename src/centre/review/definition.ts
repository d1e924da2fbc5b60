// Reviews a change of a definition, whether `quorate app` makes it or somebody writes the key.
import { escapeForTerminal } from "../../base/index.ts";
import {
  applicationsPrefix,
  type Definition,
  definitionKeyOf,
  type Invalid,
  parseDefinition,
} from "../../settings/index.ts";
import {
  type Accounts,
  accountsAfter,
  differingRoles,
  newlyShared,
  readAccountsIfRoot,
  type RoleDifference,
  scopeOf,
  stepsOf,
  withoutRevived,
} from "../access/index.ts";
import {
  checkApplicationsKnown,
  type DefinitionEffect,
  type DefinitionVersions,
  type KnownApplications,
  type ReadAtOptions,
  readDefinitionEffects,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { escapeBytes } from "../values/index.ts";
import type { ReviewContext } from "./context.ts";
import { findingsOf } from "./definition-findings.ts";
import { readGainedSecrets } from "./definition-secrets.ts";
import type { Finding } from "./finding.ts";

/** Each needs several reads, and an import may bring those of a whole cluster. */
const writtenDefinitionsMax = 20;

export interface DefinitionReview {
  readonly effects: readonly DefinitionEffect[];
  readonly findings: readonly Finding[];
  /** How the roles must change. It is empty unless the user is root. */
  readonly roles: readonly RoleDifference[];
}

/** Returns the differences of the application's own roles, and of those of the applications that it reaches. */
function rolesOf(
  accounts: Accounts | undefined,
  known: KnownApplications,
  name: string,
  { before, after }: Pick<DefinitionVersions, "before" | "after">,
): Record<"own" | "foreign", RoleDifference[]> {
  if (accounts === undefined) return { own: [], foreign: [] };
  const others = known.applications.filter((each) => each.name !== name);
  const state = {
    accounts,
    applications: after === undefined ? others : [...others, { name, definition: after }],
    invalid: known.invalid.filter((each) => each.name !== name),
  };
  const earlier = { ...state, applications: known.applications };
  return {
    own: withoutRevived(earlier, differingRoles(state, scopeOf(name, before, after))),
    foreign: newlyShared(state, name),
  };
}

/** For a change that also updates the roles. `versions.changes` are moves of secrets. */
export async function reviewDefinition(
  { etcd, known }: ReviewContext,
  { name, versions }: { readonly name: string; readonly versions: DefinitionVersions },
  options: ReadAtOptions,
): Promise<DefinitionReview> {
  const effects = await readDefinitionEffects(etcd, versions, options);
  checkApplicationsKnown(known, "review the definition");
  const accounts = await readAccountsIfRoot(etcd);
  const { own, foreign } = rolesOf(accounts, known, name, versions);
  const roles = [...own, ...foreign];
  const access = accounts && { before: accounts, after: accountsAfter(accounts, stepsOf(roles)) };
  const facts = { name, versions, effects, known, roles, access };
  return { effects, roles, findings: await findingsOf(etcd, facts, options) };
}

interface WrittenDefinition {
  readonly name: string;
  readonly key: Uint8Array;
  /** Undefined if the key is deleted. */
  readonly wanted: Definition | Invalid | undefined;
}

export function writtenDefinitions(changes: readonly Change[]): WrittenDefinition[] {
  return changes.flatMap(({ key, wanted }) => {
    const text = Buffer.from(key).toString();
    const name = text.slice(applicationsPrefix.length).split("/", 1)[0]!;
    if (text !== definitionKeyOf(name)) return [];
    return [{ name, key, wanted: wanted && parseDefinition(wanted.value) }];
  });
}

function staleRoleFindings(
  name: string,
  { own, foreign }: Record<"own" | "foreign", readonly RoleDifference[]>,
): Finding[] {
  const roles = [...own, ...foreign].filter((role) => stepsOf([role]).length > 0);
  if (roles.length === 0) return [];
  const names = roles.map(({ role }) => role).join(", ");
  const text = `the roles ${names} would not fit the definition of ${name}. \`quorate app create\` and \`edit\` change them too, and \`quorate app update-roles\` does it afterwards`;
  // Another application's releasers would not see this one, and could prune its keys.
  return [{ kind: "definition", blocks: foreign.length > 0, text: escapeForTerminal(text) }];
}

/** For changes that write the key of a definition like any other. Only a restore narrows roles. */
export async function writtenDefinitionFindings(
  { etcd, known }: ReviewContext,
  changes: readonly Change[],
  options: ReadAtOptions & { readonly isRestore: boolean },
): Promise<Finding[]> {
  const written = writtenDefinitions(changes);
  if (written.length === 0) return [];
  if (written.length > writtenDefinitionsMax) {
    const text = `the definitions were not reviewed, because more than ${writtenDefinitionsMax} change. Write fewer at a time, or check who gets which secrets yourself`;
    // New applications can gain no secret where none is stored, so a whole cluster's can be imported.
    const isAnyKnown = written.some(({ name }) =>
      known.applications.some((each) => each.name === name),
    );
    let blocks = isAnyKnown;
    for (const { wanted: after } of written) {
      if (blocks || after === undefined || "problem" in after) continue;
      const versions = { before: undefined, after, changes: [] };
      blocks = (await readGainedSecrets(etcd, known, versions, options)).length > 0;
    }
    return [{ kind: "definition", blocks, text }];
  }
  const accounts = await readAccountsIfRoot(etcd);
  const access = accounts && { before: accounts, after: accounts };
  const findings: Finding[] = [];
  for (const { name, key, wanted: after } of written) {
    if (after !== undefined && "problem" in after) {
      const text = `${escapeBytes(key)} would not be a valid definition: ${after.problem}`;
      findings.push({ kind: "definition", key, blocks: true, text });
      continue;
    }
    const before = known.applications.find((each) => each.name === name)?.definition;
    const versions = { before, after, changes: [] };
    const effects = await readDefinitionEffects(etcd, { ...versions, changes }, options);
    const { own, foreign } = rolesOf(accounts, known, name, versions);
    findings.push(
      ...(await findingsOf(etcd, { name, versions, effects, known, roles: own, access }, options)),
      ...staleRoleFindings(name, { own, foreign: options.isRestore ? [] : foreign }),
    );
  }
  return findings;
}
