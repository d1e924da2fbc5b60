// The guarded transaction, through which undo, import, promotion, requests and the console's table write.
//
// It compares each key's modification revision with the one that the user reviewed, and writes everything or
// nothing. If a comparison fails, the other branch reads the same keys. That happens at the same revision, so
// the keys that differ there are exactly those that stopped the write.
import { type Etcd, op, when } from "../../client/index.ts";
import { isTooLarge, isTooManyOperations } from "./batches.ts";
import type { Change } from "./plan.ts";
import { changedKeysError, explainDeniedWrite, serverLimitError } from "./refusals.ts";

export interface Guard {
  readonly key: Uint8Array;
  /** The modification revision that the key must have, or 0 if it must be absent. */
  readonly replaces: number;
}

export interface Write extends Guard {
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  /** Default: none. Unlike a lease's ID, `keep` needs no permission to write the lease's other keys. */
  readonly lease?: bigint | "keep" | undefined;
}

export interface Transaction {
  readonly writes: readonly Write[];
  /** Keys that must be unchanged, although they are not written. */
  readonly guards?: readonly Guard[];
  /** An absent key, which is compared only to make the transaction larger. */
  readonly padding?: Uint8Array;
}

/** `changed` contains the transaction's own objects, and is never empty. */
type Outcome = { readonly revision: number } | { readonly changed: readonly Guard[] };

export const writeOf = ({ key, current, wanted }: Change): Write => ({
  key,
  replaces: current?.modRevision ?? 0,
  value: wanted?.value,
  lease: wanted?.lease,
});

function operationOf({ key, value, lease }: Write) {
  if (value === undefined) return op.delete(key);
  return op.put(key, value, lease === "keep" ? { keepLease: true } : { lease });
}

/**
 * Sends the transaction once, for a caller that handles conflicts and the client's errors itself. With
 * `overwrites`, the written keys are not compared.
 */
export async function tryCommit(
  etcd: Etcd,
  { writes, guards = [], padding }: Transaction,
  { overwrites } = { overwrites: false },
): Promise<Outcome> {
  const guarded = overwrites ? guards : [...writes, ...guards];
  const conditions = guarded.map(({ key, replaces }) => when.modRevision(key, "=", replaces));
  if (padding !== undefined) conditions.push(when.modRevision(padding, "=", 0));
  const response = await etcd
    .txn()
    .if(...conditions)
    .then(...writes.map(operationOf))
    .else(...guarded.map(({ key }) => op.list(key, { keysOnly: true })))
    .commit();
  if (response.succeeded) return { revision: response.revision };
  const changed = guarded.filter(
    ({ replaces }, at) => (response.results[at]?.[0]?.modRevision ?? 0) !== replaces,
  );
  // A caller that retries without the changed keys would loop forever if there were none.
  return { changed: changed.length > 0 ? changed : guarded };
}

/**
 * Writes everything or nothing, and returns the revision. It never splits the transaction, not even for a
 * server with lower limits.
 *
 * @throws OperationError if a key has changed, or the server's limits or the user's roles forbid it.
 */
export async function commit(etcd: Etcd, transaction: Transaction): Promise<number> {
  const outcome = await tryCommit(etcd, transaction).catch((error: unknown) => {
    if (isTooManyOperations(error) || isTooLarge(error)) throw serverLimitError(error as Error);
    return explainDeniedWrite(transaction.writes, error);
  });
  if ("changed" in outcome) throw changedKeysError(outcome.changed);
  return outcome.revision;
}
