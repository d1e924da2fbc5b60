// The stored list of the names of an environment's secrets. It is a released format.
import * as v from "valibot";
import type { Pair } from "../../client/index.ts";
import { type Definition, parseRecord } from "../../settings/index.ts";
import { type Place, secretListKeyOf, stemNameOf } from "../applications/index.ts";
import type { RecordWrite } from "../writes/index.ts";

const shape = v.object({ version: v.literal(1), names: v.array(v.string()) });

/** Returns undefined if the list is damaged, or is from a later release. */
export function parseSecretList(bytes: Uint8Array): readonly string[] | undefined {
  const parsed = parseRecord(bytes, shape);
  return "problem" in parsed ? undefined : parsed.names;
}

const encoded = (names: readonly string[]): Uint8Array =>
  Buffer.from(JSON.stringify({ version: 1, names: names.toSorted() }));

/** Returns undefined if `other` adds no name, or one of the lists cannot be read. */
export function mergedLists(stored: Uint8Array, other: Uint8Array): Uint8Array | undefined {
  const names = parseSecretList(stored);
  const added = parseSecretList(other)?.filter((name) => names?.includes(name) === false) ?? [];
  return added.length === 0 ? undefined : encoded([...names!, ...added]);
}

/** The names are keys without their prefix, in any spelling. */
interface ListUpdate extends Place {
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

export type StoredList = Pick<Pair, "bytes" | "modRevision">;

/** A list is one name, so its items are listed once. */
function listedNameOf(definition: Definition, keyName: string): string {
  const [stem = ""] = keyName.split(/\[\d+\]/, 1);
  return stemNameOf(definition, stem) === stemNameOf(definition, keyName) ? stem : keyName;
}

/** Returns undefined if the list needs no change, or cannot be read and must therefore stay as it is. */
export function listWriteOf(
  update: ListUpdate,
  stored: StoredList | undefined,
): RecordWrite | undefined {
  const { application, environment } = update;
  const { definition } = application;
  const before = stored === undefined ? [] : parseSecretList(stored.bytes);
  if (before === undefined) return undefined;
  const idOf = (keyName: string): string => stemNameOf(definition, keyName);
  const removed = new Set(update.removed.map(idOf));
  const kept = before.filter((name) => !removed.has(idOf(name)));
  const keptIds = new Set(kept.map(idOf));
  const missing = update.added.filter((name) => !keptIds.has(idOf(name)));
  if (missing.length === 0 && kept.length === before.length) return undefined;
  const added = new Set(missing.map((name) => listedNameOf(definition, name)));
  return {
    key: Buffer.from(secretListKeyOf(application.name, environment.name)),
    replaces: stored?.modRevision ?? 0,
    value: encoded([...kept, ...added]),
    isOptional: true,
    mergedWith: (now) => listWriteOf(update, now),
  };
}
