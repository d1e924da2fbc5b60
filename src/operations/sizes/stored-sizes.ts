// What keys and their versions take in the database, by prefix.
import type { Etcd } from "../../client/index.ts";
import { shown } from "../values/index.ts";
import { oldestRevision, survivors } from "../history/index.ts";

export interface StoredSize {
  /** The prefix, escaped for display. */
  readonly prefix: string;
  keys: number;
  /** Live values and tombstones among them. */
  versions: number;
  /** Size of all versions. */
  bytes: number;
  /** Size of the versions that a compaction would keep. */
  liveBytes: number;
}

interface Grouping {
  readonly prefix: string;
  readonly separator: string;
  readonly depth: number;
}

/** Overhead of a stored record beyond its key and value. */
const recordBytes = 40;

/** The largest first. */
export async function storedSizes(etcd: Etcd, grouping: Grouping): Promise<StoredSize[]> {
  const sizes = new Map<string, StoredSize>();
  const count = (key: Uint8Array, valueBytes: number, kind: "version" | "live"): void => {
    const prefix = groupOf(key, grouping);
    const size = sizes.get(prefix) ?? { prefix, keys: 0, versions: 0, bytes: 0, liveBytes: 0 };
    sizes.set(prefix, size);
    size[kind === "live" ? "keys" : "versions"]++;
    size[kind === "live" ? "liveBytes" : "bytes"] += recordBytes + key.length + valueBytes;
  };
  const target = { prefix: grouping.prefix };
  // Live keys come first, so that each of them is among the versions that are read later.
  for await (const { keyBytes, bytes } of etcd.list(target)) count(keyBytes, bytes.length, "live");
  const revision = await oldestRevision(etcd, target.prefix);
  for await (const { keyBytes, bytes } of survivors(etcd, target, revision)) {
    count(keyBytes, bytes.length, "version");
  }
  for await (const event of etcd.history(target, { revision, previous: false })) {
    count(event.keyBytes, event.type === "put" ? event.bytes.length : 0, "version");
  }
  return [...sizes.values()].toSorted((a, b) => b.bytes - a.bytes);
}

/** The first `depth` parts of a key. A separator at its very beginning ends no part. */
function groupOf(key: Uint8Array, { separator, depth }: Grouping): string {
  const bytes = Buffer.from(key.buffer, key.byteOffset, key.length);
  let end = 1;
  for (let part = 0; part < depth; part++) {
    const at = bytes.indexOf(separator, end);
    if (at < 0) return shown(key);
    end = at + Buffer.byteLength(separator);
  }
  return shown(key.subarray(0, end));
}
