// The oldest etcd that can read a log (storage/wal/version.go).
import { parseVersion } from "../../base/index.ts";
import {
  decodeDowngradeVersionTestRequest,
  decodeInternalRaftRequest,
  type Entry,
  EntryType,
  legacyRequestOf,
  messageDescriptors,
} from "../../core/proto/index.ts";
import { readWal, validSnapshotEntries, type WalLocation } from "../../io/wal/index.ts";
import { isLess, type StorageVersion } from "./storage-version.ts";

const requests = messageDescriptors["etcdserverpb.InternalRaftRequest"]!;
const sinceByCase = new Map(requests.fields.map(({ property, since }) => [property, since]));

/** Reads the entries after the newest snapshot. Throws DiskError and WalError. */
export function oldestReaderOf(options: WalLocation): StorageVersion | undefined {
  const newest = validSnapshotEntries(options).at(-1) ?? { index: 0, term: 0 };
  const { entries, snapshotFound } = readWal(options, newest);
  if (!snapshotFound) throw new Error("failed to read wal: wal: snapshot not found");
  let oldest: StorageVersion | undefined;
  for (const entry of entries) {
    for (const text of versionsIn(entry)) {
      const version = parseVersion(text);
      if (version === undefined) continue;
      if (oldest === undefined || isLess(oldest, version)) oldest = version;
    }
  }
  return oldest;
}

/** The fields inside requests all date from etcd 3.5 or earlier, so only the request's kind counts. */
function versionsIn({ type, data }: Entry): string[] {
  if (type !== EntryType.EntryNormal || data.length === 0) return [];
  // Logs of etcd 3.5 may hold v2 requests, which every version skips.
  if (legacyRequestOf(data) !== undefined) return [];
  const { request } = decodeInternalRaftRequest(data);
  if (request === undefined) return [];
  const since = `${sinceByCase.get(request.case)}.0`;
  if (request.case !== "downgradeVersionTest") return [since];
  return [since, decodeDowngradeVersionTestRequest(request.value).ver];
}
