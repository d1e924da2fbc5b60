// What is left of history after compactions.
import {
  type Bytes,
  type Etcd,
  type EtcdError,
  isCompacted,
  type Pair,
  type Target,
} from "../../client/index.ts";

/** The oldest revision that can be read. `key` is one that the user may read: only a watch tells. */
export async function oldestRevision(etcd: Etcd, key: Bytes = ""): Promise<number> {
  const readable = key || "\0";
  try {
    await etcd.get(readable, { revision: 1 });
    return 1;
  } catch (error) {
    if (!isCompacted(error)) throw error;
  }
  const events = etcd.history(readable, { revision: 1 })[Symbol.asyncIterator]();
  try {
    await events.next();
    await events.return?.();
    return 1;
  } catch (error) {
    if (!isCompacted(error)) throw error;
    return (error as EtcdError).compactRevision ?? 1;
  }
}

/** Versions that were current at the compaction. They are still stored, but no watch tells of them. */
export async function* survivors(
  etcd: Etcd,
  target: Target,
  oldest: number,
): AsyncGenerator<Pair, void, undefined> {
  for await (const pair of etcd.list(target, { revision: oldest })) {
    if (pair.modRevision < oldest) yield pair;
  }
}
