// The record of what `apply` has written to a prefix, which docs/reference/review.md describes. It is a
// released format, and is bound to no cluster and no revision, so it survives a restore.
import { gunzipSync, gzipSync } from "node:zlib";
import * as v from "valibot";
import { groupBy } from "../../../base/index.ts";
import { isPermissionDenied, type Pair } from "../../../client/index.ts";
import { parseRecord } from "../../../settings/index.ts";
import { mayHideKeys } from "../../permissions/index.ts";
import { appliedKeyOf } from "../../ranges/index.ts";
import type { Write } from "../../writes/index.ts";
import type { Knowledge } from "../knowledge.ts";
import { absent, digestOf, type Names, type StoredNames } from "./names.ts";

export interface Entry {
  /** One of the name's keys, without the prefix. */
  readonly keyName: string;
  /** The base name of the file that gave it, or `anyFile`. */
  readonly file: string;
  readonly digest: string;
}

/** By name. In an update, the digest `absent` removes an entry. */
export type Entries = ReadonlyMap<string, Entry>;

/** The first run has adopted the name, for whichever file gives it next. */
export const anyFile = "";

export interface StoredRecord {
  /** 0 if there is no record yet. */
  readonly revision: number;
  /** Empty if it is damaged. */
  readonly entries: Entries;
  readonly isDamaged: boolean;
}

/** A larger record is compressed, because it shares its transaction with up to 10,000 settings. */
const plainBytesMax = 16 * 1024;
const expandedBytesMax = 64 * 1024 * 1024;
const gzipStart = 0x1f;

const shape = v.object({
  version: v.literal(1),
  files: v.array(
    v.object({ name: v.string(), settings: v.array(v.tuple([v.string(), v.string()])) }),
  ),
});

export function encodeEntries(entries: Entries): Uint8Array {
  const files = [...groupBy([...entries.values()], ({ file }) => file)].map(([name, own]) => ({
    name,
    settings: own.map(({ keyName, digest }) => [keyName, digest]),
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
  return new Map(
    parsed.files.flatMap(({ name: file, settings }) =>
      settings.map(([keyName, digest]) => [names.ofKeyName(keyName), { keyName, file, digest }]),
    ),
  );
}

export function recordOf(pair: Pair | undefined, names: Names): StoredRecord {
  const entries = pair === undefined ? new Map() : parseEntries(pair.bytes, names);
  return { revision: pair?.modRevision ?? 0, entries: entries ?? new Map(), isDamaged: !entries };
}

/** Returns undefined if the user may not read it. */
export async function readRecord(
  { etcd, permissions, signal }: Knowledge,
  names: Names,
): Promise<StoredRecord | undefined> {
  const key = appliedKeyOf(names.place.prefix);
  if (mayHideKeys(key, permissions)) return undefined;
  try {
    return recordOf(await etcd.get(key, { signal }), names);
  } catch (error) {
    // The roles behind a token are not known in advance.
    if (!isPermissionDenied(error)) throw error;
    return undefined;
  }
}

/**
 * Merges an update into the record. The update may be older than the record, so it does not replace an entry
 * that describes what is stored, unless it describes that too, and names a file.
 */
export function recordWriteOf(
  { place }: Names,
  record: StoredRecord,
  { update, stored }: { readonly update: Entries; readonly stored: StoredNames },
): Write {
  const entries = new Map(record.entries);
  for (const [name, entry] of update) {
    const digest = digestOf(stored.get(name));
    const isCurrent = entries.get(name)?.digest === digest;
    if (isCurrent && (entry.digest !== digest || entry.file === anyFile)) continue;
    if (entry.digest === absent) entries.delete(name);
    else entries.set(name, entry);
  }
  const key = appliedKeyOf(place.prefix);
  return { key, replaces: record.revision, value: encodeEntries(entries) };
}
