// The guarded transaction, through which undo, import, promotion, requests and the console's table write.
//
// It compares each key's modification revision with the one that the user reviewed, and writes everything or
// nothing.
import { hasPrefix } from "../../base/index.ts";
import {
  type Condition,
  type Etcd,
  EtcdError,
  isOutcomeUnknown,
  isPermissionDenied,
  op,
  type Operation,
  type Pair,
  when,
} from "../../client/index.ts";
import type { Change } from "../changes/index.ts";
import {
  flatOperationsMax,
  groupLengthMax,
  isOutOfSpace,
  isTooLarge,
  isTooManyOperations,
  withPairs,
} from "../ranges/index.ts";
import { type Guard, isFailedGuard, nest } from "./nested-txn.ts";
import { changedKeysError, explainDeniedWrite, serverLimitError } from "./refusals.ts";

export interface Write extends Guard {
  /** Undefined deletes the key. */
  readonly value: Uint8Array | undefined;
  /** Default: none. Unlike a lease's ID, `keep` needs no permission to write the lease's other keys. */
  readonly lease?: bigint | "keep" | undefined;
}

/** A record that several writers share. If another was faster, it is merged again, and nobody is refused. */
export interface RecordWrite extends Write {
  /** Returns the same update for the record as it is stored now. Undefined if nothing is left to write. */
  readonly mergedWith: (stored: Pair | undefined) => RecordWrite | undefined;
  /** The transaction is sent without it if the user turns out to lack the permission. */
  readonly isOptional?: boolean;
}

export interface Transaction {
  readonly writes: readonly Write[];
  readonly records?: readonly RecordWrite[] | undefined;
  /** Keys that must be unchanged, although they are not written. */
  readonly guards?: readonly Guard[];
  /** No key with this prefix may have been written after this revision, at which the new ones were absent. */
  readonly unchanged?: { readonly prefix: Uint8Array; readonly revision: number };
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

const conditionOf = ({ key, replaces }: Guard) => when.modRevision(key, "=", replaces);

interface Request {
  readonly writes: readonly Write[];
  readonly padding: Uint8Array | undefined;
  readonly guards: readonly Guard[];
  /** The guards and the padding. */
  readonly conditions: readonly Guard[];
  readonly ofPrefix: readonly Condition[];
}

/** The other branch reads the keys at the same revision, so those that differ there stopped the write. */
async function sendFlat(
  etcd: Etcd,
  { writes, guards, conditions, ofPrefix }: Request,
): Promise<Outcome> {
  const response = await etcd
    .txn()
    .if(...conditions.map(conditionOf), ...ofPrefix)
    .then(...writes.map(operationOf))
    .else(...guards.map(({ key }) => op.list(key, { keysOnly: true })))
    .commit();
  if (response.succeeded) return { revision: response.revision };
  const changed = guards.filter(
    ({ replaces }, at) => (response.results[at]?.[0]?.modRevision ?? 0) !== replaces,
  );
  return { changed };
}

async function readChanged(etcd: Etcd, guards: readonly Guard[]): Promise<Guard[]> {
  const changed: Guard[] = [];
  for await (const [guard, pair] of withPairs(etcd, guards, { keysOnly: true }))
    if ((pair?.modRevision ?? 0) !== guard.replaces) changed.push(guard);
  return changed;
}

const concurrentRequestsMax = 32;

/** Sends the items in groups that any server accepts which accepts the nested transaction. */
async function inGroups<Item>(
  items: readonly Item[],
  send: (group: readonly Item[]) => Promise<unknown>,
): Promise<void> {
  let requests: Promise<unknown>[] = [];
  for (let at = 0; at < items.length; at += groupLengthMax) {
    requests.push(send(items.slice(at, at + groupLengthMax)));
    if (requests.length < concurrentRequestsMax) continue;
    await Promise.all(requests);
    requests = [];
  }
  await Promise.all(requests);
}

/**
 * Lets the server refuse a user who may not write all of the keys. Before 3.5.30 and 3.6.11, etcd checks no
 * permissions in a nested transaction, but every version checks both branches of a flat one. These
 * transactions have no condition, so their other branch never runs, and they create no revision.
 *
 * The guards need no such check, because they have just been read.
 */
async function checkPermissions(etcd: Etcd, { writes, padding }: Request): Promise<void> {
  const operations: Operation<unknown>[] = writes.map(({ key }) => op.delete(key));
  if (padding !== undefined) operations.push(op.list(padding));
  await inGroups(operations, (group) =>
    etcd
      .txn()
      .else(...group)
      .commit({ idempotent: true }),
  );
}

/**
 * Go's gRPC proxy drops a key from its cache when a transaction writes or compares it at the outer level, but
 * overlooks nested writes. One comparison of the whole range would need permission for the keys in between.
 */
async function clearProxyCache(etcd: Etcd, { writes }: Request): Promise<void> {
  try {
    await inGroups(writes, (group) =>
      etcd
        .txn()
        .if(...group.map(({ key }) => when.version(key, "<", 0)))
        .commit(),
    );
  } catch (error) {
    // The change is written, and must be reported as such.
    if (!(error instanceof EtcdError)) throw error;
  }
}

/**
 * The first put stays at the outer level, because before 3.5.33 and 3.6.14 the NOSPACE alarm stops only such
 * a put. It keeps its place in the order. etcd evaluates all nested conditions before it writes anything.
 */
function nestedOperationsOf({ writes, conditions }: Request): readonly Operation<unknown>[] {
  const operations = writes.map(operationOf);
  const at = writes.findIndex(({ value }) => value !== undefined);
  if (at < 0) return nest(operations, conditions);
  return [
    ...nest(operations.slice(0, at), conditions.slice(0, at)),
    operations[at]!,
    ...nest(operations.slice(at + 1), conditions.slice(at)),
  ];
}

/** A refusal names no key, and makes Go's etcd log the whole request. So the keys are read before and after. */
async function sendNested(etcd: Etcd, request: Request): Promise<Outcome> {
  const { guards, ofPrefix } = request;
  const changed = await readChanged(etcd, guards);
  if (changed.length > 0) return { changed };
  await checkPermissions(etcd, request);
  try {
    const response = await etcd
      .txn()
      // The client recognizes a guarded write by its outer conditions.
      .if(...guards.slice(0, 1).map(conditionOf), ...ofPrefix)
      .then(...nestedOperationsOf(request))
      .commit();
    if (response.succeeded) {
      await clearProxyCache(etcd, request);
      return { revision: response.revision };
    }
  } catch (error) {
    if (!isFailedGuard(error)) throw error;
  }
  return { changed: await readChanged(etcd, guards) };
}

/** A full database gives the same error for a write that it refuses and for the one that crosses its quota. */
async function settled(etcd: Etcd, { writes }: Request, error: unknown): Promise<unknown> {
  if (!isOutOfSpace(error) || !isOutcomeUnknown(error)) return error;
  const changed = await readChanged(etcd, writes).catch(() => undefined);
  return changed?.length === 0 ? error.with({ isOutcomeUnknown: false }) : error;
}

async function send(
  etcd: Etcd,
  { writes: own, records = [], guards: others = [], unchanged, padding }: Transaction,
  { overwrites }: { readonly overwrites: boolean },
): Promise<Outcome> {
  const writes = [...own, ...records];
  const guards = [...(overwrites ? records : writes), ...others];
  // The prefix's condition covers its new keys, and a server may allow only a few conditions.
  const compared = guards.filter(
    ({ key, replaces }) => !(unchanged && replaces === 0 && hasPrefix(key, unchanged.prefix)),
  );
  const conditions =
    padding === undefined ? compared : [...compared, { key: padding, replaces: 0 }];
  const ofPrefix = unchanged
    ? [when.modRevision({ prefix: unchanged.prefix }, "<", unchanged.revision + 1)]
    : [];
  const isFlat = Math.max(writes.length, conditions.length + ofPrefix.length) <= flatOperationsMax;
  const request = { writes, padding, guards, conditions, ofPrefix };
  const outcome = await (isFlat ? sendFlat : sendNested)(etcd, request).catch(
    async (error: unknown) => {
      throw await settled(etcd, request, error);
    },
  );
  // A caller that retries without the changed keys would loop forever if there were none.
  return "changed" in outcome && outcome.changed.length === 0 ? { changed: guards } : outcome;
}

/** In each round, at least one of the writers that compete for a record succeeds. */
const roundsMax = 100;

/** Returns undefined if none of the records has changed. */
async function mergedAgain(
  etcd: Etcd,
  records: readonly RecordWrite[],
): Promise<RecordWrite[] | undefined> {
  const merged: RecordWrite[] = [];
  let hasChanged = false;
  for await (const [record, pair] of withPairs(etcd, records, {})) {
    hasChanged ||= (pair?.modRevision ?? 0) !== record.replaces;
    const again = record.mergedWith(pair);
    if (again !== undefined) merged.push(again);
  }
  return hasChanged ? merged : undefined;
}

/**
 * Sends the transaction, for a caller that handles conflicts and the client's errors itself. With
 * `overwrites`, the written keys are not compared.
 */
export async function tryCommit(
  etcd: Etcd,
  transaction: Transaction,
  options = { overwrites: false },
): Promise<Outcome> {
  let { records = [] } = transaction;
  for (let round = 1; ; round++) {
    let outcome: Outcome;
    try {
      outcome = await send(etcd, { ...transaction, records }, options);
    } catch (error) {
      // The roles behind a token are not known in advance.
      if (!isPermissionDenied(error) || !records.some(({ isOptional }) => isOptional)) throw error;
      records = records.filter(({ isOptional }) => isOptional !== true);
      continue;
    }
    const isOver = "revision" in outcome || records.length === 0 || round >= roundsMax;
    const merged = isOver ? undefined : await mergedAgain(etcd, records);
    if (merged === undefined) return outcome;
    records = merged;
  }
}

/**
 * Writes everything or nothing, and returns the revision. It never splits the transaction, not even for a
 * server with lower limits.
 *
 * @throws OperationError if a key has changed, or the server's limits or the user's roles forbid it.
 */
export async function commit(etcd: Etcd, transaction: Transaction): Promise<number> {
  const required = transaction.records?.filter(({ isOptional }) => isOptional !== true) ?? [];
  const outcome = await tryCommit(etcd, transaction).catch((error: unknown) => {
    if (isTooManyOperations(error) || isTooLarge(error)) throw serverLimitError(error as Error);
    return explainDeniedWrite([...transaction.writes, ...required], error);
  });
  if ("changed" in outcome) throw changedKeysError(outcome.changed);
  return outcome.revision;
}
