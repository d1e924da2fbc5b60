// Reads a schema as it is now.
import type { Etcd } from "../../../client/index.ts";
import { schemaKeyOf } from "../../../settings/index.ts";
import { mayHideKeys } from "../../history/index.ts";
import { environmentSchemaKeyOf } from "../environment-keys.ts";
import type { Application } from "../list.ts";
import { asDenied, type ReadOptions } from "../read-options.ts";
import { parseSchema, type Schema } from "./parse.ts";

export type StoredSchema =
  | { readonly state: "absent" }
  /** The user may not read the key, so it is unknown whether there is a schema. */
  | { readonly state: "not-readable" }
  | { readonly state: "broken"; readonly problem: string; readonly modRevision: number }
  | { readonly state: "fine"; readonly schema: Schema; readonly modRevision: number };

export function storedSchemaOf(bytes: Uint8Array | undefined, modRevision: number): StoredSchema {
  if (bytes === undefined) return { state: "absent" };
  const schema = parseSchema(bytes);
  if ("problem" in schema) return { state: "broken", problem: schema.problem, modRevision };
  return { state: "fine", schema, modRevision };
}

export async function readSchemaKey(
  etcd: Etcd,
  key: string,
  { permissions, signal }: ReadOptions = {},
): Promise<StoredSchema> {
  if (mayHideKeys(key, permissions)) return { state: "not-readable" };
  const page = await etcd.list(key, { signal }).first().catch(asDenied);
  if (page === "denied") return { state: "not-readable" };
  const [pair] = page.pairs;
  return storedSchemaOf(pair?.bytes, pair?.modRevision ?? 0);
}

/** An environment's own schema replaces the application's. */
export function schemaKeyFor({ name, schemaRevisions }: Application, environment: string): string {
  const own = environmentSchemaKeyOf(name, environment);
  return schemaRevisions.has(own) ? own : schemaKeyOf(name);
}

/** Reads the application's schema, which applies to each environment without one of its own. */
export const readSchema = (
  etcd: Etcd,
  name: string,
  options?: ReadOptions,
): Promise<StoredSchema> => readSchemaKey(etcd, schemaKeyOf(name), options);
