// Reads an application's schema as it is now.
import type { Etcd } from "../../../client/index.ts";
import { mayHideKeys } from "../../history/index.ts";
import { schemaKeyOf } from "../../../settings/index.ts";
import { asDenied, type ReadOptions } from "../read-options.ts";
import { parseSchema, type Schema } from "./parse.ts";

export type StoredSchema =
  | { readonly state: "absent" }
  /** The user may not read the key, so it is unknown whether there is a schema. */
  | { readonly state: "not-readable" }
  | { readonly state: "broken"; readonly problem: string; readonly modRevision: number }
  | { readonly state: "fine"; readonly schema: Schema; readonly modRevision: number };

export async function readSchema(
  etcd: Etcd,
  name: string,
  { permissions, signal }: ReadOptions = {},
): Promise<StoredSchema> {
  const key = schemaKeyOf(name);
  if (mayHideKeys(key, permissions)) return { state: "not-readable" };
  const page = await etcd.list(key, { signal }).first().catch(asDenied);
  if (page === "denied") return { state: "not-readable" };
  const [pair] = page.pairs;
  if (pair === undefined) return { state: "absent" };
  const { bytes, modRevision } = pair;
  const schema = parseSchema(bytes);
  if ("problem" in schema) return { state: "broken", problem: schema.problem, modRevision };
  return { state: "fine", schema, modRevision };
}
