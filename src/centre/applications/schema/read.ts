// Reads a schema as it is now.
import type { Etcd } from "../../../client/index.ts";
import { applicationsPrefix, type Environment, schemaKeyOf } from "../../../settings/index.ts";
import { mayHideKeys } from "../../permissions/index.ts";
import { environmentSchemaKeyOf } from "../environment-keys.ts";
import type { Application } from "../list.ts";
import { asDenied, type ReadOptions } from "../read-options.ts";
import { parseSchema, type Schema } from "./parse.ts";
import type { KeyChange } from "../changed-environments.ts";

export type StoredSchema =
  | { readonly state: "absent" }
  /** The user may not read the key, so it is unknown whether there is a schema. */
  | { readonly state: "not-readable" }
  | { readonly state: "broken"; readonly problem: string; readonly modRevision: number }
  | { readonly state: "fine"; readonly schema: Schema; readonly modRevision: number };

function storedSchemaOf(bytes: Uint8Array | undefined, modRevision: number): StoredSchema {
  if (bytes === undefined) return { state: "absent" };
  const schema = parseSchema(bytes);
  if ("problem" in schema) return { state: "broken", problem: schema.problem, modRevision };
  return { state: "fine", schema, modRevision };
}

async function readSchemaKey(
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

/** Reads each schema once. The schemas that `changes` write take the place of the stored ones. */
export class SchemaReader {
  readonly #etcd: Etcd;
  readonly #options: ReadOptions;
  readonly #written = new Map<string, Uint8Array | undefined>();
  readonly #schemas = new Map<string, StoredSchema>();

  constructor(etcd: Etcd, options: ReadOptions, changes: readonly KeyChange[] = []) {
    this.#etcd = etcd;
    this.#options = options;
    for (const { key, wanted } of changes) {
      const text = Buffer.from(key).toString();
      if (text.startsWith(applicationsPrefix)) this.#written.set(text, wanted?.value);
    }
  }

  /** An environment's own schema replaces the application's. */
  keyOf({ name, schemas }: Application, environment: Environment): string {
    const own = environmentSchemaKeyOf(name, environment.name);
    const exists = this.#written.has(own) ? this.#written.get(own) !== undefined : schemas.has(own);
    return exists ? own : schemaKeyOf(name);
  }

  async read(application: Application, environment: Environment): Promise<StoredSchema> {
    const key = this.keyOf(application, environment);
    const schema = this.#schemas.get(key) ?? (await this.#readKey(key));
    this.#schemas.set(key, schema);
    return schema;
  }

  async #readKey(key: string): Promise<StoredSchema> {
    if (this.#written.has(key)) return storedSchemaOf(this.#written.get(key), 0);
    return readSchemaKey(this.#etcd, key, this.#options);
  }
}

/** Reads the application's schema, which applies to each environment without one of its own. */
export const readSchema = (
  etcd: Etcd,
  name: string,
  options?: ReadOptions,
): Promise<StoredSchema> => readSchemaKey(etcd, schemaKeyOf(name), options);
