// Detects that a cluster was restored from a snapshot while a watch was disconnected. The server
// cannot report this: it accepts any start revision, and a restored cluster may have the same ID.
import { equalBytes, id64Hex } from "../../base/index.ts";
import {
  decodeEvent,
  decodeKeyValue,
  EventType,
  type RangeRequest,
  type WatchResponse,
} from "../../core/proto/codecs/index.ts";
import { isCompacted, isPermissionDenied } from "../error.ts";
import { methods, type Wire } from "../wire/index.ts";
import { revisionOf } from "./event.ts";

/** What one watch has seen of the cluster's history. */
export class SeenHistory {
  /** 0n until it is known. A proxy's responses may lack it. */
  clusterId = 0n;
  /** The highest revision that the cluster is known to have reached, or 0 before the first response. */
  revision = 0;
  lastEvent: Uint8Array | undefined;

  note({ header, events }: WatchResponse): void {
    this.clusterId ||= header?.clusterId ?? 0n;
    this.revision = Math.max(this.revision, header?.revision ?? 0);
    this.lastEvent = events.at(-1) ?? this.lastEvent;
  }
}

type Read = (request: Partial<RangeRequest>) => ReturnType<typeof linearizableRead>;

const linearizableRead = (wire: Wire, request: Partial<RangeRequest>, signal: AbortSignal) =>
  wire.call(methods.range, request, { signal, failover: true });

/**
 * Checks whether the cluster has lost history that the watches have seen, and returns a description
 * of the evidence if so. `key` is any key that the user may read. The reads are linearizable, so a
 * lagging member cannot cause a false alarm.
 */
export async function findRollback(
  wire: Wire,
  histories: readonly SeenHistory[],
  { key, signal }: { readonly key: Uint8Array; readonly signal: AbortSignal },
): Promise<string | undefined> {
  const read: Read = (request) => linearizableRead(wire, request, signal);
  const { header } = await read({ key, countOnly: true });
  const { clusterId = 0n, revision = Infinity } = header ?? {};
  let newest: Uint8Array | undefined;
  for (const seen of histories) {
    if (seen.clusterId !== 0n && clusterId !== 0n && seen.clusterId !== clusterId) {
      return `the cluster ID changed from ${id64Hex(seen.clusterId)} to ${id64Hex(clusterId)}`;
    }
    if (revision < seen.revision)
      return `the revision went back from ${seen.revision} to ${revision}`;
    const event = seen.lastEvent;
    if (event !== undefined && (newest === undefined || revisionOf(event) > revisionOf(newest))) {
      newest = event;
    }
  }
  // New writes may have raised the revision again, so check the newest event too. If the cluster
  // has that one, it has all the earlier ones.
  if (newest === undefined || (await mayHave(newest, read))) return undefined;
  return `revision ${revisionOf(newest)} now contains a different change than before`;
}

/**
 * Returns false if the cluster's history does not contain this event, and true if it does or if
 * that cannot be checked.
 */
async function mayHave(event: Uint8Array, read: Read): Promise<boolean> {
  const { type, kv } = decodeEvent(event);
  const seen = decodeKeyValue(kv!);
  const pairAt = async (revision: number) => {
    const [found] = (await read({ key: seen.key, revision })).kvs;
    return found && decodeKeyValue(found);
  };
  const isSeen = (found: Awaited<ReturnType<typeof pairAt>>): boolean =>
    type === EventType.DELETE
      ? found === undefined
      : found?.modRevision === seen.modRevision && equalBytes(found.value, seen.value);
  try {
    if (!isSeen(await pairAt(seen.modRevision))) return false;
    return type !== EventType.DELETE || (await pairAt(seen.modRevision - 1)) !== undefined;
  } catch (error) {
    if (isPermissionDenied(error)) return true;
    if (!isCompacted(error)) throw error;
  }
  // After a compaction, only a key that has not changed since can contradict the event.
  const current = await pairAt(0);
  return current === undefined || current.modRevision > seen.modRevision || isSeen(current);
}
