// The prefixes that an application gets unless its maker chooses others.
import { isDeepStrictEqual } from "node:util";
import { escapeForTerminal, OperationError } from "../../base/index.ts";
import type { Environment } from "../../settings/index.ts";
import { secretsPrefixOf } from "../applications/index.ts";

const conventionalPrefixesOf = (application: string, environment: string): string[] => [
  `${application}/shared/`,
  `${application}/${environment}/`,
];

export interface WantedEnvironment {
  readonly name: string;
  /** If it is empty, an environment keeps its prefixes, and a new one gets those of the convention. */
  readonly prefixes: readonly string[];
}

function conventionalEnvironment(
  application: string,
  name: string,
  earlier: readonly Environment[],
): Environment {
  const isConventional = (each: Environment): boolean =>
    isDeepStrictEqual(each.prefixes, conventionalPrefixesOf(application, each.name));
  if (!earlier.every(isConventional))
    throw new OperationError(
      `this application has prefixes of its own, so ${escapeForTerminal(name)} needs its prefixes too`,
    );
  if (name === "shared")
    throw new OperationError('"shared" names the layer that all environments share');
  if (application === "run" || application === "secrets")
    throw new OperationError(
      `other applications keep keys under ${application}/, so choose another name, or other prefixes`,
    );
  // With only the shared settings, production could start with a sandbox's. So its own prefix is not optional.
  const prefixes = conventionalPrefixesOf(application, name);
  return {
    name,
    prefixes,
    optional: prefixes.slice(0, -1),
    secrets: secretsPrefixOf(application, name),
  };
}

/**
 * Completes the environments that a user has listed. A name is an identity, so another name is a new environment.
 * An application that is declared over existing prefixes
 * gets none for secrets, because its machines would not read it.
 *
 * @throws OperationError if a new environment has no prefixes, and the convention does not apply.
 */
export function environmentsOf(
  application: string,
  wanted: readonly WantedEnvironment[],
  earlier: readonly Environment[],
): Environment[] {
  return wanted.map(({ name, prefixes }) => {
    const same = earlier.find((each) => each.name === name);
    if (prefixes.length === 0) return same ?? conventionalEnvironment(application, name, earlier);
    if (same !== undefined) return { ...same, prefixes };
    if (earlier.every(({ secrets }) => secrets === undefined)) return { name, prefixes };
    const optional = prefixes
      .slice(0, -1)
      .filter((each) => earlier.some((old) => old.optional?.includes(each)));
    return { name, prefixes, optional, secrets: secretsPrefixOf(application, name) };
  });
}
