// What a new version of a definition does to the settings of each environment.
import type { Etcd } from "../../client/index.ts";
import type { Definition } from "../../settings/index.ts";
import { type KeyChange, transitionOf } from "./changed-environments.ts";
import { type Cell, cellOf, type EffectiveSettings } from "./effective.ts";
import { layerPrefixesOf } from "./environment-keys.ts";
import { PrefixReader } from "./prefixes.ts";
import type { ReadAtOptions } from "./read-options.ts";
import { hasSameValue } from "./table.ts";

export interface DefinitionEffect {
  readonly name: string;
  /** Undefined for a new environment. */
  readonly before: EffectiveSettings | undefined;
  /** Undefined for an environment that is removed. */
  readonly after: EffectiveSettings | undefined;
  /** The settings whose value changes in an environment that stays. */
  readonly altered: readonly {
    readonly name: string;
    readonly before: Cell;
    readonly after: Cell;
  }[];
}

export interface DefinitionVersions {
  readonly before: Definition | undefined;
  readonly after: Definition | undefined;
  /** The changes of settings in the same transaction. */
  readonly changes: readonly KeyChange[];
}

function alteredOf(
  before: EffectiveSettings,
  after: EffectiveSettings,
): DefinitionEffect["altered"] {
  return [...new Set([...before.settings.keys(), ...after.settings.keys()])]
    .sort()
    .map((name) => ({ name, before: cellOf(before, name), after: cellOf(after, name) }))
    .filter((cells) => !hasSameValue(cells.before, cells.after));
}

export async function readDefinitionEffects(
  etcd: Etcd,
  versions: DefinitionVersions,
  options: ReadAtOptions,
): Promise<DefinitionEffect[]> {
  const reader = new PrefixReader(etcd, options);
  const read = async (
    definition: Definition | undefined,
    name: string,
    changes: readonly KeyChange[],
  ): Promise<EffectiveSettings | undefined> => {
    const environment = definition?.environments.find((each) => each.name === name);
    if (definition === undefined || environment === undefined) return undefined;
    const contents = await reader.read(layerPrefixesOf(environment));
    return transitionOf(definition, environment, contents, changes).after;
  };
  const environments = [versions.after, versions.before].flatMap(
    (each) => each?.environments ?? [],
  );
  const effects: DefinitionEffect[] = [];
  for (const name of new Set(environments.map((each) => each.name))) {
    const before = await read(versions.before, name, []);
    const after = await read(versions.after, name, versions.changes);
    effects.push({ name, before, after, altered: before && after ? alteredOf(before, after) : [] });
  }
  return effects;
}
