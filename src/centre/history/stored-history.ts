// Reads the history that compactions have left.
import { type Etcd, isCompacted, type Pair, type WatchEvent } from "../../client/index.ts";
import { historyOf, type RangeSet, scan } from "../ranges/index.ts";
import { kubernetesMetadata } from "../values/index.ts";

interface EventOptions {
  /** The first revision of interest. Default: the oldest that is left. */
  readonly since?: number | undefined;
  readonly previous?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called with the oldest revision left whenever revisions of interest turn out to be compacted. */
  readonly onCompacted: (oldest: number) => void;
}

/**
 * Yields the events of the ranges up to now. If a compaction overtakes it, it continues at the oldest
 * revision left.
 */
export async function* storedEvents(
  etcd: Etcd,
  ranges: RangeSet,
  { since = 0, previous, signal, onCompacted }: EventOptions,
): AsyncGenerator<WatchEvent, void, undefined> {
  for (let revision = Math.max(1, since); ;) {
    try {
      return yield* historyOf(etcd, ranges, { revision, previous, signal });
    } catch (error) {
      if (!isCompacted(error)) throw error;
      const oldest =
        error.compactRevision ?? (await etcd.maintenance.oldestRevision(ranges[0]!.from));
      // A watch is cancelled as compacted only before events that it has not sent, so no event comes
      // twice.
      if (oldest <= revision) throw error;
      onCompacted((revision = oldest));
    }
  }
}

/**
 * Like `storedEvents`, but it begins with the versions that survived the compaction, which no watch
 * reports.
 */
export async function* storedVersions(
  etcd: Etcd,
  ranges: RangeSet,
  options: EventOptions,
): AsyncGenerator<Pair | WatchEvent, void, undefined> {
  const { since = 0, signal, onCompacted } = options;
  const oldest = await etcd.maintenance.oldestRevision(ranges[0]!.from);
  if (oldest > Math.max(1, since)) {
    onCompacted(oldest);
    for (const range of ranges)
      for await (const pairs of scan(etcd, range, { revision: oldest, signal }))
        yield* pairs.filter(({ modRevision }) => since <= modRevision && modRevision < oldest);
  }
  yield* storedEvents(etcd, ranges, { ...options, since: Math.max(since, oldest) });
}

/** Steps back to the last version that Kubernetes has not marked for deletion. Undefined if none is left. */
export async function beforeTermination(
  etcd: Etcd,
  last: Pair,
  signal: AbortSignal | undefined,
): Promise<Pair | undefined> {
  let version: Pair | undefined = last;
  try {
    while (version !== undefined && kubernetesMetadata(version.bytes)?.isTerminating === true)
      version = await etcd.get(last.keyBytes, { revision: version.modRevision - 1, signal });
  } catch (error) {
    if (!isCompacted(error)) throw error;
    return undefined;
  }
  return version;
}
