// An application's settings by environment.
import type { Etcd } from "../../client/index.ts";
import { type Definition, type Environment, isSameValue, pathOf } from "../../settings/index.ts";
import { type Cell, cellOf, readEffective, type EffectiveSettings } from "./effective.ts";
import { markRuleOf } from "./marks.ts";
import { isWholeFile, settingNameOf, stemNameOf } from "./naming.ts";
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

/** The names that an environment lists as secrets, as keys without their prefix. */
export type ListedNames = (environment: Environment) => readonly string[];

function cellsOf(
  environments: readonly EffectiveSettings[],
  name: string,
  isListed: (column: number) => boolean,
): Cell[] {
  const isSecret = environments.some(({ settings }) => settings.get(name)?.isStoredAsSecret);
  return environments.map((effective, column): Cell => {
    const cell = cellOf(effective, name);
    if (cell.state !== "absent" || !effective.hasUnreadSecrets) return cell;
    if (isListed(column)) return { state: "not-readable", isSecret: true };
    // The secrets of an earlier release are not listed.
    return isSecret ? { state: "not-readable" } : cell;
  });
}

export function rowsOf(
  definition: Definition,
  environments: readonly EffectiveSettings[],
  listedIn: ListedNames,
): Row[] {
  const firsts = new Map<string, Pick<Row, "name" | "keyName" | "path">>();
  const unread = environments.map(({ environment, hasUnreadSecrets }) =>
    hasUnreadSecrets ? listedIn(environment) : [],
  );
  for (const keyName of unread.flat()) {
    const name = settingNameOf(definition, keyName);
    firsts.set(name, { name, keyName, path: pathOf(keyName, definition.separator) });
  }
  for (const { settings } of environments.toReversed())
    for (const [name, setting] of settings) firsts.set(name, setting);
  const listed = unread.map((names) => new Set(names.map((each) => stemNameOf(definition, each))));
  const isMarked = markRuleOf(definition);
  return [...firsts.values()]
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, keyName, path }) => {
      const cells = cellsOf(
        environments,
        name,
        (column) =>
          listed[column]!.size > 0 && listed[column]!.has(stemNameOf(definition, keyName)),
      );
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
  listedIn: ListedNames = () => [],
): Promise<SettingsTable> {
  const reader = new PrefixReader(etcd, options);
  const environments: EffectiveSettings[] = [];
  for (const environment of definition.environments)
    environments.push(await readEffective(reader, definition, environment));
  const rows = rowsOf(definition, environments, listedIn);
  const unexpected = rows.filter((row) => row.comparison === "different" && !row.differsOnPurpose);
  return {
    revision: options.at,
    environments,
    rows,
    unexpectedCount: unexpected.length,
    isComplete: environments.every(({ unread }) => unread.length === 0),
  };
}
