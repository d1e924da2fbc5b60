// The record of what `apply` has written to a prefix, which docs/reference/review.md describes. It is a
// released format.
import { posix } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import * as v from "valibot";
import { groupBy } from "../../../base/index.ts";
import { isPermissionDenied, type Pair } from "../../../client/index.ts";
import { parseRecord } from "../../../settings/index.ts";
import { mayHideKeys, type Permissions, unwritable } from "../../permissions/index.ts";
import { appliedKeyOf, decisionsPrefix } from "../../ranges/index.ts";
import { escapeText } from "../../values/index.ts";
import type { RecordWrite } from "../../writes/index.ts";
import type { ReviewContext } from "../context.ts";
import type { FilesPlace } from "../intent.ts";
import {
  absent,
  digestOf,
  isOfSecret,
  type KeysByName,
  type Names,
  unknownRevision,
} from "./names.ts";

export interface Entry {
  /** One of the name's keys, without the prefix. */
  readonly keyName: string;
  /** The file that gave it: `./path`, or a base name. */
  readonly file: string;
  /** The digest of a setting, or the revision of a secret. */
  readonly version: string;
}

/** By name. In an update, the version `absent` removes an entry. */
export type Entries = ReadonlyMap<string, Entry>;

export type RecordPair = Pick<Pair, "bytes" | "modRevision">;

export interface AppliedRecord {
  /** 0 if there is no record yet. */
  readonly revision: number;
  /** Empty if it is missing or damaged. */
  readonly entries: Entries;
  readonly isDamaged: boolean;
}

export const isPath = (file: string): boolean => file.startsWith("./");

/** A base name matches every file with that name. */
export function isSameFile(one: string, other: string): boolean {
  if (one === other) return true;
  return isPath(one) !== isPath(other) && posix.basename(one) === posix.basename(other);
}

/** A larger record is compressed, because it shares its transaction with up to 10,000 settings. */
const plainBytesMax = 16 * 1024;
const expandedBytesMax = 64 * 1024 * 1024;
const gzipStart = 0x1f;

const shape = v.object({
  version: v.literal(1),
  files: v.array(
    v.object({
      name: v.string(),
      path: v.optional(v.string()),
      settings: v.array(v.tuple([v.string(), v.string()])),
    }),
  ),
});

export function encodeEntries(entries: Entries): Uint8Array {
  const files = [...groupBy([...entries.values()], ({ file }) => file)].map(([file, own]) => ({
    // 0.11.0 knows a file by this name alone.
    name: posix.basename(file),
    path: isPath(file) ? file : undefined,
    settings: own.map(({ keyName, version }) => [keyName, version]),
  }));
  const json = Buffer.from(JSON.stringify({ version: 1, files }));
  return json.length <= plainBytesMax ? json : gzipSync(json, { level: 3 });
}

function expanded(bytes: Uint8Array): Uint8Array | undefined {
  if (bytes[0] !== gzipStart) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: expandedBytesMax });
  } catch {
    return undefined;
  }
}

/** Returns undefined if the bytes are damaged. */
export function parseEntries(bytes: Uint8Array, names: Names): Entries | undefined {
  const json = expanded(bytes);
  const parsed = json && parseRecord(json, shape);
  if (parsed === undefined || "problem" in parsed) return undefined;
  const entries = new Map<string, Entry>();
  for (const { name, path: file = name, settings } of parsed.files) {
    // Under the empty name, 0.11.0 listed the settings that no file had given.
    if (file === "") continue;
    for (const [keyName, version] of settings)
      entries.set(names.ofKeyName(keyName), { keyName, file, version });
  }
  return entries;
}

/** A missing record is an empty one. */
export function recordOf(pair: RecordPair | undefined, names: Names): AppliedRecord {
  const entries = pair === undefined ? new Map() : parseEntries(pair.bytes, names);
  return { revision: pair?.modRevision ?? 0, entries: entries ?? new Map(), isDamaged: !entries };
}

export async function readRecord(
  { etcd, permissions, signal }: ReviewContext,
  { prefix }: FilesPlace,
  revision?: number,
): Promise<RecordPair | "denied" | undefined> {
  const key = appliedKeyOf(prefix);
  if (mayHideKeys(key, permissions)) return "denied";
  try {
    return await etcd.get(key, { revision, signal });
  } catch (error) {
    // The roles behind a token are not known in advance.
    if (!isPermissionDenied(error)) throw error;
    return "denied";
  }
}

export const mayWriteRecord = (permissions: Permissions, { prefix }: FilesPlace): boolean =>
  unwritable([{ key: appliedKeyOf(prefix) }], permissions).length === 0;

export const missingGrantText = (access: "read" | "readwrite", { prefix }: FilesPlace): string =>
  `you lack ${access} on the prefix ${escapeText(decisionsPrefix + prefix)}, where apply records what it writes`;

/** An update may be older than the record, such as that of a request which has waited. */
function isOutdated(update: Entry, { version }: Entry, storedDigest: string): boolean {
  if (isOfSecret(update.version)) return update.version === unknownRevision && isOfSecret(version);
  return update.version !== storedDigest && (version === storedDigest || isOfSecret(version));
}

/**
 * Merges an update into the record. `stored` has the settings as they are after the write. Pipelines with
 * separate files share one record, so the update is merged again if another was faster.
 */
export function recordWriteOf(
  names: Names,
  record: AppliedRecord,
  { update, stored }: { readonly update: Entries; readonly stored: KeysByName },
): RecordWrite {
  const entries = new Map(record.entries);
  for (const [name, entry] of update) {
    const recorded = entries.get(name);
    if (recorded !== undefined && isOutdated(entry, recorded, digestOf(stored.get(name)))) continue;
    if (entry.version === absent) entries.delete(name);
    else entries.set(name, entry);
  }
  return {
    key: appliedKeyOf(names.place.prefix),
    replaces: record.revision,
    value: encodeEntries(entries),
    mergedWith: (pair) => recordWriteOf(names, recordOf(pair, names), { update, stored }),
  };
}
