// What the schemas say about a single key.
import { pathOf, propertyOf } from "../../../settings/index.ts";
import {
  helpOf,
  keyNameIn,
  type Reader,
  readersOf,
  SchemaReader,
  type SettingHelp,
} from "../../applications/index.ts";
import type { Centre } from "../centre.ts";

/** Hundreds of applications may share a prefix, and each schema is a request. */
const askedSchemasMax = 8;

async function helpIn(
  schemas: SchemaReader,
  { application, environment, prefix }: Reader,
  key: Uint8Array,
): Promise<SettingHelp | undefined> {
  const stored = await schemas.read(application, environment);
  const keyName = keyNameIn(prefix, key);
  if (stored.state !== "fine" || keyName === undefined) return undefined;
  const { definition } = application;
  const path = pathOf(keyName, definition.separator);
  // The key `db.pool` may override `db/pool`, and is then the same setting.
  return (
    helpOf(stored.schema, definition, path) ??
    helpOf(stored.schema, definition, pathOf(propertyOf(path), "."))
  );
}

/** Returns the help of the first schema that describes the key, with the choices that all of them allow. */
export async function readHelp(centre: Centre, key: Uint8Array): Promise<SettingHelp | undefined> {
  const { etcd, known, permissions, signal } = await centre.knowledge();
  const schemas = new SchemaReader(etcd, { permissions, signal });
  const bySchema = new Map(
    readersOf(known.applications, key)
      .filter(({ application }) => application.schemas.size > 0)
      .map((reader) => [schemas.keyOf(reader.application, reader.environment), reader]),
  );
  const helps: SettingHelp[] = [];
  for (const reader of [...bySchema.values()].slice(0, askedSchemasMax)) {
    const help = await helpIn(schemas, reader, key);
    if (help !== undefined) helps.push(help);
  }
  const lists = helps.flatMap(({ choices }) => (choices === undefined ? [] : [choices]));
  const choices = lists[0]?.filter((choice) => lists.every((each) => each.includes(choice)));
  return helps[0] && { ...helps[0], choices };
}
