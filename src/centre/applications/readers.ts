// Finds the environments that read a key.
import { isOpenEnd, latin1FromBytes } from "../../base/index.ts";
import type { Environment } from "../../settings/index.ts";
import type { KeyRange } from "../ranges/index.ts";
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

/** A prefix of an environment, and the position of that environment among those of all applications. */
interface Use extends Reader {
  readonly position: number;
}

interface Index {
  /** By the Latin-1 text of the prefix. */
  readonly uses: ReadonlyMap<string, readonly Use[]>;
  readonly prefixLengths: ReadonlySet<number>;
}

const indexes = new WeakMap<readonly Application[], Index>();

/** Every command makes this for all applications, so it allocates little. */
function indexOf(applications: readonly Application[]): Index {
  const known = indexes.get(applications);
  if (known !== undefined) return known;
  const index = { uses: new Map<string, Use[]>(), prefixLengths: new Set<number>() };
  let position = 0;
  for (const application of applications)
    for (const environment of application.definition.environments) {
      for (const prefix of layerPrefixesOf(environment)) {
        const id = latin1Of(prefix);
        const use = { application, environment, prefix, position };
        if (index.uses.get(id)?.push(use) === undefined) index.uses.set(id, [use]);
        index.prefixLengths.add(id.length);
      }
      position++;
    }
  indexes.set(applications, index);
  return index;
}

const latin1Of = (text: string): string =>
  Buffer.byteLength(text) === text.length ? text : Buffer.from(text).toString("latin1");

export const placesOf = (applications: readonly Application[]): Place[] =>
  applications.flatMap((application) =>
    application.definition.environments.map((environment) => ({ application, environment })),
  );

export const applicationsAmong = (places: readonly Place[]): Application[] => [
  ...new Set(places.map(({ application }) => application)),
];

const layerOf = ({ environment, prefix }: Use): number =>
  layerPrefixesOf(environment).indexOf(prefix);

/** Keeps the last prefix of each environment, in the order of the definitions. */
function lastOfEach(found: Use[]): Use[] {
  if (found.length <= 1) return found;
  found.sort((a, b) => a.position - b.position || layerOf(a) - layerOf(b));
  return found.filter((use, at) => found[at + 1]?.position !== use.position);
}

function usesOf({ uses, prefixLengths }: Index, key: string): Use[] {
  const found: Use[] = [];
  for (const length of prefixLengths) {
    const own = length <= key.length ? uses.get(key.slice(0, length)) : undefined;
    if (own !== undefined) found.push(...own);
  }
  return found;
}

/**
 * Includes the environments in which a later prefix overrides the key. They are in the order of their
 * definitions. The cost does not grow with the number of applications.
 */
export const readersOf = (applications: readonly Application[], key: Uint8Array): Reader[] =>
  lastOfEach(usesOf(indexOf(applications), latin1FromBytes(key)));

/** Returns the environments that read any key of the range, in the order of their definitions. */
export function placesIn(applications: readonly Application[], range: KeyRange): Place[] {
  const index = indexOf(applications);
  const from = latin1FromBytes(range.from);
  const to = isOpenEnd(range.to) ? undefined : latin1FromBytes(range.to);
  const found = usesOf(index, from);
  index.uses.forEach((uses, id) => {
    if (from < id && (to === undefined || id < to)) found.push(...uses);
  });
  return lastOfEach(found);
}

/** Returns true if `differ` covers the key's setting in an application that reads the key. */
export const differsOnPurpose = (applications: readonly Application[], key: Uint8Array): boolean =>
  readersOf(applications, key).some(({ application: { definition }, prefix }) =>
    markRuleOf(definition)(Buffer.from(key).toString().slice(prefix.length)),
  );
