// Finds the environments that read a key.
import { groupBy, latin1FromBytes } from "../../base/index.ts";
import type { Environment } from "../../settings/index.ts";
import { layerPrefixesOf } from "./environment-keys.ts";
import type { Application } from "./list.ts";
import { markRuleOf } from "./marks.ts";

/** One environment of one application. */
export interface Place {
  readonly application: Application;
  readonly environment: Environment;
}

export interface Reader extends Place {
  /** The last of the environment's prefixes that contains the key. */
  readonly prefix: string;
}

interface Use extends Reader {
  /** The position of the environment among those of all applications. */
  readonly position: number;
  /** The position of the prefix among those of the environment. */
  readonly layer: number;
}

interface Index {
  /** By the Latin-1 text of the prefix. */
  readonly uses: ReadonlyMap<string, readonly Use[]>;
  readonly prefixLengths: readonly number[];
}

const indexes = new WeakMap<readonly Application[], Index>();

function indexOf(applications: readonly Application[]): Index {
  const known = indexes.get(applications);
  if (known !== undefined) return known;
  const all = placesOf(applications).flatMap(({ application, environment }, position) =>
    layerPrefixesOf(environment).map((prefix, layer) => ({
      application,
      environment,
      prefix,
      position,
      layer,
    })),
  );
  const uses = groupBy(all, ({ prefix }) => Buffer.from(prefix).toString("latin1"));
  const index = { uses, prefixLengths: [...new Set([...uses.keys()].map((id) => id.length))] };
  indexes.set(applications, index);
  return index;
}

export const placesOf = (applications: readonly Application[]): Place[] =>
  applications.flatMap((application) =>
    application.definition.environments.map((environment) => ({ application, environment })),
  );

/**
 * Includes the environments in which a later prefix overrides the key. They are in the order of their
 * definitions. The cost does not grow with the number of applications.
 */
export function readersOf(applications: readonly Application[], key: Uint8Array): Reader[] {
  const { uses, prefixLengths } = indexOf(applications);
  const text = latin1FromBytes(key);
  const found: Use[] = [];
  for (const length of prefixLengths) {
    const own = length <= text.length ? uses.get(text.slice(0, length)) : undefined;
    if (own !== undefined) found.push(...own);
  }
  if (found.length <= 1) return found;
  found.sort((a, b) => a.position - b.position || a.layer - b.layer);
  return found.filter((use, at) => found[at + 1]?.position !== use.position);
}

/** Returns true if `differ` covers the key's setting in an application that reads the key. */
export const differsOnPurpose = (applications: readonly Application[], key: Uint8Array): boolean =>
  readersOf(applications, key).some(({ application: { definition }, prefix }) =>
    markRuleOf(definition)(Buffer.from(key).toString().slice(prefix.length)),
  );
