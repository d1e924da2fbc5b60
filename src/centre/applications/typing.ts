// Gives the values of a change the types that their applications' schemas ask for.
import { groupBy } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import {
  type AllowedTypes,
  type Environment,
  type TypedWrite,
  typeForSchema,
  typeNames,
  typeOf,
  type ValueType,
  valueTypes,
} from "../../settings/index.ts";
import { keyList, textOf } from "../values/index.ts";
import type { KeyChange } from "./changed-environments.ts";
import type { Application } from "./list.ts";
import type { ReadOptions } from "./read-options.ts";
import { rangeOf } from "../ranges/index.ts";
import { applicationsAmong, placesIn, readersOf } from "./readers.ts";
import type { Schema } from "./schema/parse.ts";
import { SchemaReader } from "./schema/read.ts";
import { allowedTypesAt } from "./schema/types.ts";
import type { SettingsSnapshot } from "./snapshot.ts";

/** A key that several environments read must fit them all. */
function allowedTypesBy(
  applications: readonly Application[],
  schemaOf: (application: Application, environment: Environment) => Schema | undefined,
): AllowedTypes {
  return (key, inner, text) => {
    const readers = readersOf(applications, key);
    const lists = readers.flatMap(({ application, environment, prefix }) => {
      const keyName = textOf(key.subarray(Buffer.byteLength(prefix))) ?? "";
      const schema = schemaOf(application, environment);
      const allowed = allowedTypesAt({ ...application, schema }, keyName, inner, text);
      return allowed === undefined ? [] : [allowed];
    });
    if (readers.length > 0 && lists.length === 0) return undefined;
    return valueTypes.filter((type) => lists.every((allowed) => allowed.includes(type)));
  };
}

/** An unusable schema allows every type. */
export const allowedTypesIn = ({ known, schemas }: SettingsSnapshot): AllowedTypes =>
  allowedTypesBy(known.applications, (_, environment) => {
    const stored = schemas.get(environment)?.after.stored;
    return stored?.state === "fine" ? stored.schema : undefined;
  });

/** Reads the schemas of the applications that read keys below `prefix`. One that is unusable allows every type. */
export async function readAllowedTypes(
  etcd: Etcd,
  applications: readonly Application[],
  prefix: Uint8Array,
  options: ReadOptions & { readonly changes?: readonly KeyChange[] },
): Promise<AllowedTypes> {
  const reached = applicationsAmong(placesIn(applications, rangeOf({ prefix })));
  const reader = new SchemaReader(etcd, options, options.changes);
  const schemas = new Map<Environment, Schema>();
  for (const application of reached)
    for (const environment of application.definition.environments) {
      const stored = await reader.read(application, environment);
      if (stored.state === "fine") schemas.set(environment, stored.schema);
    }
  return allowedTypesBy(reached, (_, environment) => schemas.get(environment));
}

/** A value that the schema has given another type. A review shows it. */
interface Retyped {
  readonly key: Uint8Array;
  readonly from: ValueType;
  readonly to: ValueType;
}

/** Gives each value the schema's type, if the schema excludes its own and the spelling allows it. */
export function withSchemaTypes<Write extends TypedWrite>(
  writes: readonly Write[],
  allowedTypes: AllowedTypes,
): { readonly writes: Write[]; readonly retyped: Retyped[] } {
  const retyped: Retyped[] = [];
  const typed = writes.map((write) => {
    const text = write.value && textOf(write.value);
    const allowed = text === undefined ? undefined : allowedTypes(write.key, [], text);
    if (text === undefined || allowed === undefined) return write;
    const from = typeOf({ text, type: write.type });
    const to = typeForSchema({ text, type: write.type }, allowed);
    if (to !== from) retyped.push({ key: write.key, from, to });
    // Where the schema has no opinion, a write without a type leaves a stored mark alone.
    return allowed.length === valueTypes.length ? write : { ...write, type: to };
  });
  return { writes: typed, retyped };
}

/** Returns one line for each kind of change, safe to print. */
export function retypedNotes(retyped: readonly Retyped[]): string[] {
  const groups = groupBy(
    retyped,
    ({ from, to }) => `${typeNames[to]} instead of ${typeNames[from]}`,
  );
  return [...groups].map(
    ([change, keys]) => `the schema makes these values ${change}: ${keyList(keys)}`,
  );
}
