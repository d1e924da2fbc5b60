// Reads and watches the keys that settings come from.
import { escapeForTerminal } from "../../base/index.ts";
import { type Etcd, EtcdError, isPermissionDenied, op, type Target } from "../index.ts";
import { explainDenied, OperationError } from "../../connection/index.ts";

export interface Source {
  readonly kind: "prefix" | "key";
  readonly key: string;
  /** An optional source may be empty. */
  readonly isOptional: boolean;
}

export interface StoredKey {
  readonly key: Uint8Array;
  /** The key without its prefix. */
  readonly name: Uint8Array;
  readonly value: Uint8Array;
}

/** The keys of one source. A later layer overrides an earlier one. */
export type Layer = readonly StoredKey[];

/**
 * Distinguishes two reads of the same sources: a put raises the revision, and a deletion lowers the
 * count.
 */
export interface KeysVersion {
  /** The number of keys of each source. */
  readonly keyCounts: readonly number[];
  readonly modRevisionMax: number;
}

/** A source that is not optional has no keys. */
export class NoKeysError extends OperationError {}

const keysMax = 100_000;
const bytesMax = 64 * 1024 * 1024;
const slash = 0x2f;

/** Returns true if the prefix ends in a letter or digit. "prod" is refused, because it also matches "prod2/". */
export const lacksSeparator = (prefix: string): boolean => /[\p{L}\p{N}]$/u.test(prefix);

const targetOf = ({ kind, key }: Source): Target => (kind === "prefix" ? { prefix: key } : key);

/** Consul and some editors store a folder as an empty key whose name ends in a slash. */
export const isFolder = ({ key, value }: Omit<StoredKey, "name">): boolean =>
  key.at(-1) === slash && value.length === 0;

/** One transaction reads all sources, so no write or compaction can come between two of them. */
export async function readLayers(
  etcd: Etcd,
  sources: readonly Source[],
  signal?: AbortSignal,
): Promise<{ revision: number; layers: Layer[]; version: KeysVersion }> {
  const reads = sources.map((source) => op.list(targetOf(source), { limit: keysMax + 1 }));
  const { revision, results } = await etcd
    .txn()
    .then(...reads)
    .commit({ signal })
    .catch(async (error: unknown) => {
      if (isPermissionDenied(error)) await checkReadable(etcd, sources, signal);
      throw error;
    });
  const layers = sources.map((source, index) => {
    const prefixBytes = Buffer.byteLength(source.key);
    const keys = results[index]!.map(({ keyBytes, bytes }) => ({
      key: keyBytes,
      name: keyBytes.subarray(prefixBytes),
      value: bytes,
    }));
    return layerOf(source, keys);
  });
  const pairs = results.flat();
  const modRevisionMax = pairs.reduce((max, { modRevision }) => Math.max(max, modRevision), 0);
  const keyCounts = results.map(({ length }) => length);
  return { revision, layers, version: { keyCounts, modRevisionMax } };
}

/**
 * Finds the source that the user may not read, because etcd does not say which part of a
 * transaction it has rejected.
 */
async function checkReadable(
  etcd: Etcd,
  sources: readonly Source[],
  signal?: AbortSignal,
): Promise<void> {
  for (const source of sources)
    await etcd
      .count(targetOf(source), { signal })
      .catch(explainDenied(`read all of ${escapeForTerminal(source.key)}`));
}

function layerOf(source: Source, keys: readonly StoredKey[]): Layer {
  const subject = `the ${source.kind} "${escapeForTerminal(source.key)}"`;
  const bytes = keys.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
  if (keys.length > keysMax || bytes > bytesMax)
    throw new OperationError(`${subject} has more than 100,000 keys or 64 MiB`);
  const layer = keys.filter((key) => !isFolder(key));
  if (layer.length > 0 || source.isOptional) return layer;
  throw new NoKeysError(`${subject} ${source.kind === "key" ? "does not exist" : "is empty"}`);
}

/**
 * Calls `onChange` whenever the source may have changed, with the revision if it is known to have changed.
 * Returns when the watch has failed or was aborted.
 * The failure is not reported, because only a read can tell whether the file is stale.
 */
export async function watchSource(
  etcd: Etcd,
  source: Source,
  onChange: (revision?: number) => void,
  signal: AbortSignal,
): Promise<void> {
  try {
    await using watch = etcd.watch(targetOf(source), { signal });
    await watch.ready;
    // A write may have come between the last read and the start of this watch.
    onChange();
    for await (const { revision } of watch.batches()) onChange(revision);
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
  }
}
