// What a machine stores when a canary fails on it, in the folder of its statuses.
//
//   FOLDER/~failed-canary-DIGEST   the last failure of these changes. It has no lease.
//
// Other teams can read that folder, so it has no name of a key, and no value.
import { createHash } from "node:crypto";
import * as v from "valibot";
import { compareBytes } from "../base/index.ts";
import type { KeyChanges } from "./canary.ts";
import { isEnvironmentSchemaKey } from "./request-check.ts";
import { isName, reportsPrefix } from "./status.ts";
import { parseObject } from "./stored-json.ts";

export const canaryFailuresIn = (folder: string): string => `${folder}~failed-canary-`;

/** For each folder. The oldest are dropped. */
export const canaryFailuresMax = 100;
const failureBytesMax = 4096;

/** It covers only what machines get, so a renewal or another request with the same values has the same digest. */
export function digestOfChanges(changes: KeyChanges): string {
  const hash = createHash("sha256");
  const settings = changes.filter(({ key }) => !isEnvironmentSchemaKey(key));
  for (const { key, value } of settings.toSorted((a, b) => compareBytes(a.key, b.key)))
    hash
      .update(`${key.length} ${value?.length ?? "deleted"} `)
      .update(key)
      .update(value ?? "");
  return hash.digest("base64url");
}

const name = v.pipe(v.string(), v.check(isName));

const failureShape = v.object({
  version: v.literal(1),
  /** The machine. */
  name,
  group: v.optional(name),
  /** Identifies one start of the canary. */
  canary: v.string(),
  /** The state that the machine's status had, such as `went-back` or `reload-failed`. */
  cause: v.string(),
});

export type CanaryFailure = Omit<v.InferOutput<typeof failureShape>, "version">;

export interface StoredCanaryFailure extends CanaryFailure {
  readonly slot: string;
  readonly digest: string;
  readonly modRevision: number;
}

export const encodeCanaryFailure = (failure: CanaryFailure): string =>
  JSON.stringify({ version: 1, ...failure });

/** Returns undefined for any other key. An environment's slot is taken from the key, which permissions protect. */
export function parseCanaryFailure(stored: {
  readonly key: string;
  readonly bytes: Uint8Array;
  readonly modRevision: number;
}): StoredCanaryFailure | undefined {
  const { key, bytes, modRevision } = stored;
  const [, folder, digest] = /^(.*\/)~failed-canary-([\w-]+)$/s.exec(key) ?? [];
  if (folder === undefined || digest === undefined || bytes.length > failureBytesMax)
    return undefined;
  const parsed = parseObject(bytes);
  const result = v.safeParse(failureShape, "fields" in parsed && parsed.fields);
  if (!result.success) return undefined;
  const path = folder.slice(reportsPrefix.length);
  const slot = path.startsWith("+") ? `${path}canary` : result.output.group;
  return slot === undefined ? undefined : { ...result.output, slot, digest, modRevision };
}
