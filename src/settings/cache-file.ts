// The shape of the file in which a program keeps its last valid keys.
import * as v from "valibot";
import { textOf } from "../io/text/index.ts";
import { type Invalid, jsonOf } from "./stored-json.ts";
import { valueTypes } from "./typed-values.ts";

export const cacheVersion = 1;

const keySchema = v.union([
  v.object({
    name: v.string(),
    value: v.string(),
    // A later release may know more types.
    type: v.fallback(v.optional(v.picklist(valueTypes)), undefined),
  }),
  v.object({ name: v.string(), valueBase64: v.string() }),
]);
export type CachedKey = v.InferOutput<typeof keySchema>;

const fileSchema = v.object({
  // These three are only compared with the reader's own.
  namespaceBase64: v.optional(v.unknown()),
  prefixes: v.optional(v.unknown()),
  environment: v.optional(v.unknown()),
  endpoints: v.optional(v.array(v.string())),
  definition: v.optional(v.string()),
  revision: v.pipe(v.number(), v.safeInteger()),
  layers: v.array(v.array(keySchema)),
});

export function parseCache(bytes: Uint8Array): v.InferOutput<typeof fileSchema> | Invalid {
  const json = jsonOf(textOf(bytes) ?? "");
  if (json !== undefined && !v.is(v.object({ version: v.literal(cacheVersion) }), json))
    return { problem: `its format is not version ${cacheVersion}` };
  const result = v.safeParse(fileSchema, json);
  return result.success ? result.output : { problem: "it is damaged" };
}
