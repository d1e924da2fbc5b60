// An application's settings by environment.
import type { Etcd } from "../../client/index.ts";
import { isSameValue } from "../../settings/index.ts";
import type { Definition } from "../../settings/index.ts";
import {
  type Cell,
  cellOf,
  readEffective,
  type EffectiveSetting,
  type EffectiveSettings,
} from "./effective.ts";
import { markRuleOf } from "./marks.ts";
import { isWholeFile } from "./naming.ts";
import { PrefixReader } from "./prefixes.ts";
import type { ReadAtOptions } from "./read-options.ts";

export interface Row {
  readonly name: string;
  /** The spelling and the path are those of the first environment that has the setting. */
  readonly keyName: string;
  readonly path: readonly string[];
  /** One for each environment, in the definition's order. */
  readonly cells: readonly Cell[];
  /** An absent setting counts as a value. It is "unknown" if the readable cells agree, but one is not readable. */
  readonly comparison: "same" | "different" | "unknown";
  readonly differsOnPurpose: boolean;
  readonly isFile: boolean;
}

export interface SettingsTable {
  readonly revision: number;
  readonly environments: readonly EffectiveSettings[];
  /** Sorted by name. */
  readonly rows: readonly Row[];
  /** The number of rows that differ, but not on purpose. There may be more unless `isComplete` is true. */
  readonly unexpectedCount: number;
  readonly isComplete: boolean;
}

export const hasSameValue = (one: Cell, other: Cell): boolean =>
  one.state === "set" && other.state === "set"
    ? isSameValue(one, other)
    : one.state === other.state;

function comparisonOf(cells: readonly Cell[]): Row["comparison"] {
  const known = cells.filter(({ state }) => state !== "not-readable");
  if (!known.every((cell) => hasSameValue(cell, known[0]!))) return "different";
  return known.length === cells.length ? "same" : "unknown";
}

/** A name that is a secret in one environment may be among the unread secrets of another. */
function cellsOf(environments: readonly EffectiveSettings[], name: string): Cell[] {
  const isSecret = environments.some(({ settings }) => settings.get(name)?.isStoredAsSecret);
  return environments.map((effective): Cell => {
    const cell = cellOf(effective, name);
    const mayBeSecret = isSecret && effective.hasUnreadSecrets && cell.state === "absent";
    return mayBeSecret ? { state: "not-readable" } : cell;
  });
}

export function rowsOf(definition: Definition, environments: readonly EffectiveSettings[]): Row[] {
  const firsts = new Map<string, EffectiveSetting>();
  for (const { settings } of environments.toReversed())
    for (const [name, setting] of settings) firsts.set(name, setting);
  const isMarked = markRuleOf(definition);
  return [...firsts.values()]
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, keyName, path }) => {
      const cells = cellsOf(environments, name);
      const marks = {
        differsOnPurpose: isMarked(keyName),
        isFile: isWholeFile(definition, keyName),
      };
      return { name, keyName, path, cells, comparison: comparisonOf(cells), ...marks };
    });
}

export async function readTable(
  etcd: Etcd,
  definition: Definition,
  options: ReadAtOptions,
): Promise<SettingsTable> {
  const reader = new PrefixReader(etcd, options);
  const environments: EffectiveSettings[] = [];
  for (const environment of definition.environments)
    environments.push(await readEffective(reader, definition, environment));
  const rows = rowsOf(definition, environments);
  const unexpected = rows.filter((row) => row.comparison === "different" && !row.differsOnPurpose);
  return {
    revision: options.at,
    environments,
    rows,
    unexpectedCount: unexpected.length,
    isComplete: environments.every(({ unread }) => unread.length === 0),
  };
}
