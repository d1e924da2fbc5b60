// Reads of many keys.
import {
  compareBytes,
  equalBytes,
  isOpenEnd,
  keyAfter,
  openEnd,
  prefixEnd,
} from "../../base/index.ts";
import {
  type Etcd,
  EtcdError,
  isCompacted,
  op,
  type Pair,
  type Target,
  type WatchEvent,
} from "../../client/index.ts";
import { errors } from "../../core/errors/index.ts";
import { kubernetesMetadata } from "../values/index.ts";
import type { Change } from "./plan.ts";

/** From `from` up to, not including, `to`, which may be the open end. */
export interface KeyRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

export function rangeOf(target: Target): KeyRange {
  if (typeof target === "string" || ArrayBuffer.isView(target)) {
    const key = Buffer.from(target);
    return { from: key, to: keyAfter(key) };
  }
  const from = Buffer.from("prefix" in target ? target.prefix : target.from);
  const to = "prefix" in target ? prefixEnd(from) : Buffer.from(target.to ?? "");
  return { from: from.length === 0 ? openEnd : from, to: to.length === 0 ? openEnd : to };
}

export const contains = ({ from, to }: KeyRange, key: Uint8Array): boolean =>
  compareBytes(from, key) <= 0 && (isOpenEnd(to) || compareBytes(key, to) < 0);

export const isOneKey = ({ from, to }: KeyRange): boolean => equalBytes(keyAfter(from), to);

/** Asks for one key of the target, so that the user needs no other permission. */
export const currentRevision = async (etcd: Etcd, target: Target): Promise<number> =>
  (await etcd.list(rangeOf(target).from, { keysOnly: true }).first()).revision;

interface ReadOptions {
  readonly revision?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Yields each item with the pair of its key, reading many keys in one request. */
export async function* withPairs<Item extends { readonly key: Uint8Array }>(
  etcd: Etcd,
  items: readonly Item[],
  { revision, signal }: ReadOptions,
): AsyncGenerator<[Item, Pair | undefined]> {
  for (let [at, size] = [0, changesMax]; at < items.length;) {
    const batch = items.slice(at, at + size);
    const reads = etcd.txn().then(...batch.map(({ key }) => op.list(key, { revision })));
    const answer = await reads.commit({ signal }).catch((error: unknown) => {
      if (batch.length === 1 || !isTooManyOperations(error)) throw error;
    });
    if (answer === undefined) size = Math.ceil(batch.length / 2);
    else {
      for (const [index, item] of batch.entries()) yield [item, answer.results[index]?.[0]];
      at += batch.length;
    }
  }
}

/**
 * Lists a target page by page. If a compaction overtakes the listing, it calls `onCompacted` and reads
 * the remaining keys at the current revision.
 */
export async function* scan(
  etcd: Etcd,
  target: Target,
  options: ReadOptions & { readonly onCompacted?: () => void } = {},
): AsyncGenerator<readonly Pair[]> {
  let range = rangeOf(target);
  for (let { revision } = options; ; revision = undefined) {
    try {
      for await (const { pairs } of etcd
        .list(range, { revision, signal: options.signal })
        .pages()) {
        yield pairs;
        const last = pairs.at(-1);
        if (last !== undefined) range = { ...range, from: keyAfter(last.keyBytes) };
      }
      return;
    } catch (error) {
      if (!isCompacted(error)) throw error;
      options.onCompacted?.();
    }
  }
}

// What is left of history after compactions.
interface EventOptions {
  /** The first revision of interest. Default: the oldest that is left. */
  readonly since?: number | undefined;
  readonly previous?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called with the oldest revision left whenever revisions of interest turn out to be compacted. */
  readonly onCompacted: (oldest: number) => void;
}

/**
 * Yields the events of a target up to now. If a compaction overtakes it, it continues at the oldest
 * revision left.
 */
export async function* storedEvents(
  etcd: Etcd,
  target: Target,
  { since = 0, previous, signal, onCompacted }: EventOptions,
): AsyncGenerator<WatchEvent, void, undefined> {
  for (let revision = Math.max(1, since); ;) {
    try {
      return yield* etcd.history(target, { revision, previous, signal });
    } catch (error) {
      if (!isCompacted(error)) throw error;
      const oldest =
        error.compactRevision ?? (await etcd.maintenance.oldestRevision(rangeOf(target).from));
      // A watch is cancelled as compacted only before events that it has not sent, so no event comes
      // twice.
      if (oldest <= revision) throw error;
      onCompacted((revision = oldest));
    }
  }
}

/**
 * Like `storedEvents`, but it begins with the versions that outlived the compaction, which no
 * watch reports.
 */
export async function* storedVersions(
  etcd: Etcd,
  target: Target,
  options: EventOptions,
): AsyncGenerator<Pair | WatchEvent, void, undefined> {
  const { since = 0, signal, onCompacted } = options;
  const oldest = await etcd.maintenance.oldestRevision(rangeOf(target).from);
  if (oldest > Math.max(1, since)) {
    onCompacted(oldest);
    for await (const pairs of scan(etcd, target, { revision: oldest, signal }))
      yield* pairs.filter(({ modRevision }) => since <= modRevision && modRevision < oldest);
  }
  yield* storedEvents(etcd, target, { ...options, since: Math.max(since, oldest) });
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

// Splits changes into transactions that a server accepts.
/** The default of --max-txn-ops. */
const changesMax = 128;
/** Well below the default of --max-request-bytes. A larger change goes alone. */
const bytesMax = 1024 * 1024;

/** Estimates a change's size. Its key appears three times: in the condition and in both branches. */
export const requestBytesOf = ({ key, wanted }: Change): number =>
  3 * key.length + (wanted?.value.length ?? 0);

/** The transactions for a server with default limits. */
export function* batchesOf(changes: readonly Change[]): Generator<Change[]> {
  let batch: Change[] = [];
  let bytes = 0;
  for (const change of changes) {
    const size = requestBytesOf(change);
    if (batch.length === changesMax || (batch.length > 0 && bytes + size > bytesMax)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(change);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

export const isTooManyOperations = (error: unknown): boolean =>
  error instanceof EtcdError && error.message === errors.tooManyOps().message;

/** Far above its limit, a request is refused by gRPC before etcd sees it. */
export const isTooLarge = (error: unknown): error is EtcdError =>
  error instanceof EtcdError &&
  (error.message === errors.requestTooLarge().message ||
    error.message.includes("message larger than max"));
