// Lists the keys of a source. A key that has not changed since an earlier read keeps its object, which
// saves decoding it, and everything that is memoized for it.
import { compareBytes, ownBytes } from "../../base/index.ts";
import { Code } from "../../core/errors/index.ts";
import { layerKeysMax, type Source, type StoredKey } from "../../settings/index.ts";
import type { Scope, Target } from "../keys.ts";
import type { Operation } from "../operations.ts";
import { decodeKeyValue, EtcdError, op } from "./client.ts";

interface ListedKey extends StoredKey {
  readonly modRevision: number;
  /** The whole pair, as the server sent it. */
  readonly encoded: Uint8Array;
}

export interface SourceKeys {
  readonly source: Source;
  /** Sorted by key. */
  readonly keys: readonly ListedKey[];
  readonly modRevisionMax: number;
}

export const targetOfSource = ({ kind, key }: Source): Target =>
  kind === "prefix" ? { prefix: key } : key;

function sourceKeysOf(
  source: Source,
  pairs: readonly Uint8Array[],
  scope: Scope,
  earlier: SourceKeys | undefined,
): SourceKeys {
  const known = earlier?.keys ?? [];
  const prefixBytes = Buffer.byteLength(source.key);
  const decode = (encoded: Uint8Array): ListedKey => {
    const pair = decodeKeyValue(encoded);
    const key = scope.strip(pair.key);
    const { value, modRevision } = pair;
    return { key, name: key.subarray(prefixBytes), value, modRevision, encoded };
  };
  let at = 0;
  const isNext = (encoded: Uint8Array): boolean =>
    at < known.length && Buffer.compare(known[at]!.encoded, encoded) === 0;
  const keys = pairs.map((encoded) => {
    if (isNext(encoded)) return known[at++]!;
    // Without a copy, each changed key would keep another whole response in memory.
    const listed = decode(known.length === 0 ? encoded : ownBytes(encoded));
    while (at < known.length && compareBytes(known[at]!.key, listed.key) < 0) at++;
    return isNext(encoded) ? known[at++]! : listed;
  });
  const isSame = keys.length === known.length && keys.every((key, index) => key === known[index]);
  if (isSame && earlier !== undefined) return earlier;
  const modRevisionMax = keys.reduce((max, { modRevision }) => Math.max(max, modRevision), 0);
  return { source, keys, modRevisionMax };
}

/** `earlier` may have any sources. */
export function listSource(
  source: Source,
  revision: number | undefined,
  earlier: readonly SourceKeys[],
): Operation<SourceKeys> {
  const own = earlier.find(
    ({ source: { kind, key } }) => kind === source.kind && key === source.key,
  );
  return {
    request: op.list(targetOfSource(source), { limit: layerKeysMax + 1, revision }).request,
    result: ({ response }, scope) => {
      if (response?.case !== "responseRange")
        throw new EtcdError(Code.Internal, "the transaction response has no responseRange");
      return sourceKeysOf(source, response.value.kvs, scope, own);
    },
  };
}
