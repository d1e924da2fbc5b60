// Reads an application's settings by environment, and answers questions about their stored values.
import { typeNames, type ValueType } from "../../../settings/index.ts";
import {
  type Application,
  checkChanges,
  type Definition,
  ownPrefixOf,
  readApplication,
  readSnapshotOfChanges,
  readTable,
  type SettingsTable,
  withinTime,
} from "../../applications/index.ts";
import { mayHideKeys, type Permissions } from "../../permissions/index.ts";
import { escapeBytes, valueMentions } from "../../values/index.ts";
import type { Centre } from "../centre.ts";

/** A member's console shares that member's memory. */
export const tableLimit = { keys: 40_000, bytes: 32 * 1024 * 1024 };
export const rowsMax = 10_000;

/** Undefined if the application does not exist, or the user may not read its definition. */
export async function findApplication(centre: Centre, name: string) {
  const { etcd, permissions, signal } = await centre.knowledge();
  return readApplication(etcd, name, { permissions, signal });
}

/**
 * A user who may read only shared prefixes gets a column for each. What an environment makes of them is
 * unknown, because its own prefix may override any setting.
 */
function columnsOf(definition: Definition, permissions: Permissions): Definition {
  const isReadable = (prefix: string): boolean => !mayHideKeys({ prefix }, permissions);
  if (definition.environments.map(ownPrefixOf).some(isReadable)) return definition;
  const shared = new Set(definition.environments.flatMap(({ prefixes }) => prefixes));
  const environments = [...shared]
    .filter(isReadable)
    .map((prefix) => ({ name: prefix, prefixes: [prefix], optional: [prefix] }));
  return environments.length === 0 ? definition : { ...definition, environments };
}

export async function readSettingsTable(
  centre: Centre,
  application: Application,
  at: number,
): Promise<SettingsTable> {
  const { etcd, secrets, permissions, signal } = await centre.knowledge();
  const options = { at, permissions, limit: tableLimit, signal };
  const columns = columnsOf(application.definition, permissions);
  return readTable(etcd, columns, options, secrets.listedIn(application));
}

/** Undefined if the user knows no such application with a valid definition. */
async function findTable(centre: Centre, name: string): Promise<SettingsTable | undefined> {
  const found = await findApplication(centre, name);
  if (found === undefined || "problem" in found) return undefined;
  return readSettingsTable(centre, found, found.revision);
}

/** Returns the name of each row that has the text anywhere in a value, even in a hidden one. */
export async function searchTable(centre: Centre, name: string, text: string): Promise<string[]> {
  const rows = (await findTable(centre, name))?.rows ?? [];
  return rows
    .filter(({ cells }) =>
      cells.some((cell) => cell.state === "set" && valueMentions(cell.value, text)),
    )
    .map((row) => row.name);
}

export interface TableCheck {
  readonly failed: readonly {
    readonly key: string;
    readonly reason: string;
    /** The type with which the value would fit. */
    readonly fix: { readonly type: ValueType; readonly label: string } | undefined;
  }[];
  readonly uncheckedCount: number;
}

/** Finds the stored values that do not fit the schema, as after an override or a change of the schema. */
export async function checkTable(centre: Centre, name: string): Promise<TableCheck> {
  const table = await findTable(centre, name);
  if (table === undefined) return { failed: [], uncheckedCount: 0 };
  const { etcd, known, permissions, signal } = await centre.knowledge();
  const settings = table.environments.flatMap((effective) => [...effective.settings.values()]);
  const changes = new Map(
    settings.map(({ key, value }) => [escapeBytes(key), { key, wanted: { value } }]),
  );
  const options = { at: table.revision, permissions, signal };
  const stored = [...changes.values()];
  const snapshot = await readSnapshotOfChanges(etcd, known, stored, options);
  const check = await withinTime((run) => checkChanges(snapshot, stored, run));
  const keys = check.keys.filter((each) => each.application === name);
  return {
    failed: keys
      .filter((each) => each.outcome === "failed")
      .slice(0, rowsMax)
      .map(({ key, reason, fittingType: type }) => ({
        key: escapeBytes(key),
        reason,
        fix: type && { type, label: typeNames[type] },
      })),
    uncheckedCount: keys.filter(({ outcome }) => outcome === "not-checked").length,
  };
}
