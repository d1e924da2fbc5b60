// Reads and watches the keys that settings come from.
import { escapeForTerminal, OperationError } from "../../base/index.ts";
import type { Target } from "../keys.ts";
import type { Kv } from "../kv.ts";
import type { Pair } from "../pair.ts";
import type { Batch } from "../watch/watch.ts";
import { Code, errors } from "../../core/errors/index.ts";
import {
  type KeysVersion,
  type Layer,
  layerBytesMax,
  layerKeysMax,
  NoKeysError,
  type Source,
  type StoredKey,
  tooLargeError,
} from "../../settings/index.ts";
import { EtcdError, isPermissionDenied, op } from "./client.ts";
import { explainDenied } from "./denied.ts";
import { DefinitionError, layersOf } from "./layout.ts";
import type { RenderFailure } from "./schedule.ts";

const overloadRetryMs = 1000;

export const targetOfSource = ({ kind, key }: Source): Target =>
  kind === "prefix" ? { prefix: key } : key;

/** The keys of each source at one revision, before any rule has been applied to them. */
export interface StoredRead {
  readonly revision: number;
  readonly keys: readonly (readonly StoredKey[])[];
  readonly version: KeysVersion;
}

export async function readLayers(
  etcd: Kv,
  sources: readonly Source[],
  signal?: AbortSignal,
): Promise<{ revision: number; layers: Layer[] }> {
  const { revision, keys } = await readKeys(etcd, sources, signal);
  return { revision, layers: layersOf({ sources }, keys) };
}

/** A response has some bytes for each key besides its name and value. */
const receiveBytesMax = layerBytesMax + 64 * layerKeysMax;

/** gRPC gives this error the same code as an overload, so only its standard text tells them apart. */
const isResponseTooLarge = (error: unknown): boolean =>
  error instanceof EtcdError && error.message.includes("message larger than max");

interface Pairs {
  readonly revision: number;
  readonly results: readonly (readonly Pair[])[];
}

function readPairs(
  etcd: Kv,
  sources: readonly Source[],
  { revision, signal }: { revision?: number | undefined; signal: AbortSignal | undefined },
): Promise<Pairs> {
  const options = { limit: layerKeysMax + 1, revision };
  const reads = sources.map((source) => op.list(targetOfSource(source), options));
  return etcd
    .txn()
    .then(...reads)
    .commit({ signal, receiveBytesMax });
}

/** Reads sources that are too large for one response, at the revision of the first. */
async function readSeparately(
  etcd: Kv,
  sources: readonly Source[],
  signal: AbortSignal | undefined,
): Promise<Pairs> {
  let revision: number | undefined;
  const results: (readonly Pair[])[] = [];
  for (const source of sources) {
    const read = await readPairs(etcd, [source], { revision, signal }).catch((error: unknown) => {
      throw isResponseTooLarge(error) ? tooLargeError(source) : error;
    });
    revision ??= read.revision;
    results.push(read.results[0]!);
  }
  return { revision: revision!, results };
}

/** One transaction reads all sources, so no write or compaction can come between two of them. */
export async function readKeys(
  etcd: Kv,
  sources: readonly Source[],
  signal?: AbortSignal,
): Promise<StoredRead> {
  const { revision, results } = await readPairs(etcd, sources, { signal }).catch(
    async (error: unknown) => {
      if (isResponseTooLarge(error)) return readSeparately(etcd, sources, signal);
      if (isPermissionDenied(error)) await checkReadable(etcd, sources, signal);
      throw error;
    },
  );
  const keys = sources.map((source, index) => {
    const prefixBytes = Buffer.byteLength(source.key);
    return results[index]!.map(({ keyBytes, bytes }) => ({
      key: keyBytes,
      name: keyBytes.subarray(prefixBytes),
      value: bytes,
    }));
  });
  const pairs = results.flat();
  const modRevisionMax = pairs.reduce((max, { modRevision }) => Math.max(max, modRevision), 0);
  const keyCounts = results.map(({ length }) => length);
  return { revision, keys, version: { keyCounts, modRevisionMax } };
}

/**
 * Finds the source that the user may not read, because etcd does not say which part of a
 * transaction it has rejected.
 */
async function checkReadable(
  etcd: Kv,
  sources: readonly Source[],
  signal?: AbortSignal,
): Promise<void> {
  for (const source of sources)
    await etcd
      .count(targetOfSource(source), { signal })
      .catch(explainDenied(`read all of ${escapeForTerminal(source.key)}`));
}

/** Classifies an error of `readLayers`, or of the rules for settings. Any other error is thrown again. */
export function readFailureOf(error: unknown, endpoints: readonly string[]): RenderFailure {
  if (error instanceof NoKeysError) return { outcome: "no-keys", reason: error.message };
  if (error instanceof DefinitionError) return { outcome: "no-definition", reason: error.message };
  if (error instanceof OperationError) {
    const outcome = error.cause instanceof EtcdError ? "read-refused" : "invalid-settings";
    return { outcome, reason: error.message };
  }
  if (!(error instanceof EtcdError)) throw error;
  if (
    error.code === Code.ResourceExhausted ||
    error.message === errors.requestTooManyRequests().message
  ) {
    const reason = `the cluster is overloaded (${escapeForTerminal(error.message)})`;
    return { outcome: "unreachable", reason, retryMs: overloadRetryMs };
  }
  const isOutage =
    error.isRetryable || error.code === Code.Unavailable || error.code === Code.DeadlineExceeded;
  if (!isOutage) return { outcome: "read-refused", reason: escapeForTerminal(error.message) };
  // A missing login is retried like an outage, because scripts rely on a watcher that waits instead of exiting.
  const problem =
    error.message === errors.userEmpty().message ? "needs a login" : "does not respond";
  const reason = `the cluster at ${endpoints.join(", ")} ${problem} (${error.message})`;
  return { outcome: "unreachable", reason: escapeForTerminal(reason) };
}

/**
 * Calls `onChange` whenever the target may have changed, with the events if it is known to have changed.
 * Returns when the watch has failed or was aborted.
 * The failure is not reported, because only a read can tell whether the file is stale.
 */
export async function watchTarget(
  etcd: Pick<Kv, "watch">,
  target: Target,
  onChange: (batch?: Batch) => void,
  signal: AbortSignal,
): Promise<void> {
  try {
    await using watch = etcd.watch(target, { signal });
    await watch.ready;
    // A write may have come between the last read and the start of this watch.
    onChange();
    for await (const batch of watch.batches()) onChange(batch);
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
  }
}
