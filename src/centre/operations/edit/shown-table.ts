// An application's settings by environment, as a machine would get them, and with the secrets hidden.
import { isSameValue, typeNames } from "../../../settings/index.ts";
import {
  type Application,
  type Cell,
  definitionKeyOf,
  type Environment,
  helpOf,
  missingSettings,
  ownPrefixOf,
  readSchema,
  type Row,
  schemaKeyOf,
  SchemaReader,
  type SettingHelp,
  type SettingsTable,
  type StoredSchema,
} from "../../applications/index.ts";
import { escapeBytes, escapeText, shortValue } from "../../values/index.ts";
import type { Centre } from "../centre.ts";
import { readShow, type Show } from "../shown-versions.ts";
import { findApplication, readSettingsTable, rowsMax, tableLimit } from "./table.ts";

/** A table with more cells or bytes than this is too expensive to read again every few seconds. */
const polledCellsMax = 2000;
const polledBytesMax = 1024 * 1024;

interface CellFacts {
  readonly environment: Environment;
  readonly keyName: string;
  readonly isMissing: boolean;
  /** What the schema of this environment says. */
  readonly help: SettingHelp | undefined;
}

/** `ownKey` is the key in the environment's own prefix, which an edit writes. */
function shownCell(show: Show, cell: Cell, { environment, keyName, isMissing, help }: CellFacts) {
  const own = ownPrefixOf(environment);
  if (cell.state !== "set") {
    const isSecret = cell.state === "not-readable" && cell.isSecret === true;
    return { state: cell.state, ownKey: escapeText(own + keyName), isMissing, isSecret, help };
  }
  const key = escapeBytes(cell.key);
  return {
    state: cell.state,
    key,
    ownKey: cell.isInherited ? escapeText(own + cell.keyName) : key,
    inheritedFrom: cell.isInherited ? escapeText(cell.prefix) : undefined,
    revision: cell.modRevision,
    markedType: cell.type && typeNames[cell.type],
    /** Undefined for a secret. */
    value: show({ keys: [cell.key], after: cell.value }).isSecret
      ? undefined
      : shortValue(cell.value),
  };
}

/** Returns true only if they are known to differ. */
function areDifferent(one: Cell, other: Cell): boolean {
  if (one.state === "set" && other.state === "set") return !isSameValue(one, other);
  return (
    one.state !== other.state && one.state !== "not-readable" && other.state !== "not-readable"
  );
}

/** Adds a row for each required setting that no environment has. */
function withMissing(
  { definition }: Application,
  table: SettingsTable,
  schemas: readonly StoredSchema[],
) {
  const missing = table.environments.map((effective, column) => {
    const stored = schemas[column]!;
    // A required setting may be among the secrets.
    if (stored.state !== "fine" || effective.hasUnreadSecrets) return [];
    if (!definition.environments.includes(effective.environment)) return [];
    return missingSettings(stored.schema, definition, effective) ?? [];
  });
  const rows = new Map(table.rows.map((row) => [row.name, row]));
  const cells = table.environments.map(({ unread, hasUnreadSecrets }): Cell => ({
    state: unread.length === 0 && !hasUnreadSecrets ? "absent" : "not-readable",
  }));
  const comparison = table.isComplete ? "same" : "unknown";
  for (const setting of missing.flat())
    if (!rows.has(setting.name))
      rows.set(setting.name, {
        ...setting,
        cells,
        comparison,
        differsOnPurpose: false,
        isFile: false,
      });
  return {
    rows: [...rows.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    missingNames: missing.map((settings) => new Set(settings.map(({ name }) => name))),
  };
}

function isSmall({ rows, environments }: SettingsTable): boolean {
  if (rows.length * environments.length > polledCellsMax) return false;
  const sizes = rows.flatMap(({ cells }) =>
    cells.map((cell) => (cell.state === "set" ? cell.value.length : 0)),
  );
  return sizes.reduce((sum, size) => sum + size, 0) <= polledBytesMax;
}

/** `schemas` has one for each column. */
function shownRows(
  show: Show,
  application: Application,
  table: SettingsTable,
  schemas: readonly StoredSchema[],
) {
  const { definition } = application;
  const { rows, missingNames } = withMissing(application, table, schemas);
  const distinct = [...new Set(schemas)];
  function rowOf({ name, keyName, path, cells, comparison, differsOnPurpose }: Row) {
    const helps = distinct.map((each) =>
      each.state === "fine" ? helpOf(each.schema, definition, path) : undefined,
    );
    return {
      id: name,
      name: escapeText(keyName),
      comparison,
      differsOnPurpose,
      help: helps.find((help) => help !== undefined),
      cells: cells.map((cell, column) => ({
        differsFromPrevious: column > 0 && areDifferent(cells[column - 1]!, cell),
        ...shownCell(show, cell, {
          environment: table.environments[column]!.environment,
          keyName,
          isMissing: missingNames[column]!.has(name),
          help: helps[distinct.indexOf(schemas[column]!)],
        }),
      })),
    };
  }
  return { rows: rows.slice(0, rowsMax).map(rowOf), rowCount: rows.length };
}

async function readShownTable(centre: Centre, application: Application, at: number) {
  const { definition } = application;
  const { etcd, permissions, signal } = await centre.knowledge();
  const [table, stored] = await Promise.all([
    readSettingsTable(centre, application, at),
    readSchema(etcd, application.name, { permissions, signal }),
  ]);
  const reader = new SchemaReader(etcd, { permissions, signal });
  const schemas: StoredSchema[] = [];
  for (const { environment } of table.environments)
    schemas.push(await reader.read(application, environment));
  const ownSchemaOf = (key: string, schema: StoredSchema) =>
    key === schemaKeyOf(application.name)
      ? undefined
      : {
          key: escapeText(key),
          revision: application.schemas.get(key)?.modRevision,
          problem: schema.state === "broken" ? schema.problem : undefined,
        };
  return {
    definition,
    /** The columns are shared prefixes, and not environments. */
    isShared: !definition.environments.includes(table.environments[0]!.environment),
    environments: table.environments.map(
      ({ environment, unread, emptyPrefixes, refusal, hasUnreadSecrets }, column) => ({
        name: environment.name,
        prefixes: environment.prefixes.map(escapeText),
        secrets: environment.secrets && escapeText(environment.secrets),
        unread: unread.map(({ prefix, why }) => ({ prefix: escapeText(prefix), why })),
        emptyPrefixes: emptyPrefixes.map(escapeText),
        refusal,
        hasUnreadSecrets,
        /** Undefined if the application's schema applies. */
        ownSchema: ownSchemaOf(reader.keyOf(application, environment), schemas[column]!),
      }),
    ),
    schema: {
      state: stored.state,
      problem: stored.state === "broken" ? stored.problem : undefined,
      revision: application.schemas.get(schemaKeyOf(application.name))?.modRevision ?? 0,
    },
    ...shownRows(await readShow(centre), application, table, schemas),
    keysMax: tableLimit.keys,
    isSmall: isSmall(table),
  };
}

export type ShownTable = Awaited<ReturnType<typeof readShownTable>>;

/** Undefined if there is no such application that the user may read. It has a `problem` or a `table`. */
export async function readShownApplication(centre: Centre, name: string) {
  const found = await findApplication(centre, name);
  if (found === undefined) return undefined;
  return {
    name,
    definitionKey: escapeText(definitionKeyOf(name)),
    schemaKey: escapeText(schemaKeyOf(name)),
    modRevision: found.modRevision,
    problem: "problem" in found ? found.problem : undefined,
    table: "problem" in found ? undefined : await readShownTable(centre, found, found.revision),
  };
}

/** An application whose definition can be read. */
export type ShownApplication = NonNullable<Awaited<ReturnType<typeof readShownApplication>>> & {
  readonly table: ShownTable;
};
