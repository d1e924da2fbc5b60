// Finds the transactions that a plan takes back only in part.
import { latin1FromBytes } from "../../base/index.ts";
import { type Etcd, isCompacted, isPermissionDenied, type WatchEvent } from "../../client/index.ts";
import { noOtherKeys } from "./plan-builder.ts";
import type { Change, OtherKeys } from "./plan.ts";
import { contains, type KeyRange } from "./ranges.ts";

const listedKeysMax = 1000;
/** The search reads the history of all keys, so it is bounded. */
const eventsMax = 100_000;
const bytesMax = 64 * 1024 * 1024;

interface Search {
  readonly range: KeyRange;
  readonly changes: readonly Change[];
  readonly first: number;
  readonly last: number;
  /** The revisions from `first` to `last` that the plan takes back. Default: all of them. */
  readonly only?: ReadonlySet<number>;
  readonly signal: AbortSignal | undefined;
}

export async function otherKeysOf(etcd: Etcd, search: Search): Promise<OtherKeys> {
  const { range, changes, first, last, only, signal } = search;
  if (changes.length === 0) return noOtherKeys;
  const planned = new Set(changes.map(({ key }) => latin1FromBytes(key)));
  const found = new Map<string, OtherKeys["keys"][number]>();
  let transaction: WatchEvent[] = [];
  const endTransaction = (): void => {
    if (transaction.some(({ keyBytes }) => planned.has(latin1FromBytes(keyBytes)))) {
      for (const { keyBytes: key, modRevision: revision } of transaction)
        if (!contains(range, key)) found.set(latin1FromBytes(key), { key, revision });
    }
    transaction = [];
  };
  let [isComplete, events, bytes] = [true, 0, 0];
  try {
    const history = etcd.history({ prefix: "" }, { revision: first, previous: false, signal });
    for await (const event of history) {
      if (event.modRevision > last) break;
      if (event.modRevision !== transaction[0]?.modRevision) endTransaction();
      if (only?.has(event.modRevision) !== false) transaction.push(event);
      bytes += event.type === "put" ? event.bytes.length : 0;
      isComplete = ++events <= eventsMax && bytes <= bytesMax;
      if (!isComplete) break;
    }
  } catch (error) {
    if (!isPermissionDenied(error) && !isCompacted(error)) throw error;
    isComplete = false;
  }
  endTransaction();
  return { keys: [...found.values()].slice(0, listedKeysMax), count: found.size, isComplete };
}
