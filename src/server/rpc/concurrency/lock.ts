// v3lockpb.Lock (etcdserver/api/v3lock over client/v3/concurrency): sessions queue under `name/` in the
// order in which their keys were created, and whoever's key is the oldest holds the lock.
import { emptyBytes, type Id64 } from "../../../base/index.ts";
import { errors } from "../../../core/errors/index.ts";
import {
  type Encoded,
  encodeLockResponse,
  encodeUnlockResponse,
  type LockRequest,
  makeRangeRequest,
  type ResponseHeader,
  type UnlockRequest,
} from "../../../core/proto/index.ts";
import type { Handlers } from "../service.ts";
import { type ConcurrencyContext, scripted } from "./answer.ts";
import type { Script } from "./script.ts";
import {
  type Caller,
  deleteKey,
  foundIn,
  get,
  getOp,
  oldest,
  orWithdraw,
  prefixOf,
  putOp,
  sessionKey,
  sessionLease,
  stillAsked,
  txnIfCreatedAt,
  waitForOlder,
} from "./steps.ts";

export const lockHandlers = (context: ConcurrencyContext): Handlers<"v3lockpb.Lock"> => ({
  Lock: scripted(context, lock),
  Unlock: scripted(context, unlock),
});

/** A session's entry in the queue of a lock. */
interface QueueEntry {
  readonly key: Uint8Array;
  /** When its key was created. */
  readonly revision: number;
  /** Whether this call created the key. */
  readonly isNew: boolean;
  /** The header of the answer, if the key was the oldest already. */
  readonly headerIfHeld: ResponseHeader | undefined;
}

function* lock(
  caller: Caller,
  { name, lease }: LockRequest,
): Script<Encoded<"v3lockpb.LockResponse">> {
  const prefix = prefixOf(name);
  const entry = yield* queue(caller, prefix, yield* sessionLease(caller, lease));
  const { key } = entry;
  const header = entry.headerIfHeld ?? (yield* waitForLock(caller, prefix, entry));
  if (entry.isNew) yield* orWithdraw(caller, entry, stillAsked());
  return encodeLockResponse({ header, key });
}

function* unlock(
  caller: Caller,
  { key }: UnlockRequest,
): Script<Encoded<"v3lockpb.UnlockResponse">> {
  const header = yield* deleteKey(caller, key);
  return encodeUnlockResponse({ header });
}

function* queue(caller: Caller, prefix: Uint8Array, lease: Id64): Script<QueueEntry> {
  const key = sessionKey(prefix, lease);
  const owner = getOp(oldest(prefix));
  const entered = yield* txnIfCreatedAt(caller, key, 0, {
    success: [putOp(key, emptyBytes, lease), owner],
    failure: [getOp(makeRangeRequest({ key })), owner],
  });
  const isNew = entered.succeeded;
  const header = entered.header;
  const revision = isNew ? (header?.revision ?? 0) : (foundIn(entered, 0)?.createRevision ?? 0);
  const holder = foundIn(entered, 1);
  const isHeld = holder === undefined || holder.createRevision === revision;
  return { key, revision, isNew, headerIfHeld: isHeld ? header : undefined };
}

/**
 * Waits for all earlier keys, then checks that our key is still there: its lease may have expired
 * meanwhile. Jepsen found that bug in etcd 3.4. etcd now checks that the key exists; we also check that
 * it was not recreated.
 */
function* waitForLock(
  caller: Caller,
  prefix: Uint8Array,
  entry: QueueEntry,
): Script<ResponseHeader | undefined> {
  return yield* orWithdraw(caller, entry, afterOlder(caller, prefix, entry));
}

function* afterOlder(
  caller: Caller,
  prefix: Uint8Array,
  { key, revision }: QueueEntry,
): Script<ResponseHeader | undefined> {
  yield* waitForOlder(caller, prefix, revision);
  const { header, kv } = yield* get(caller, makeRangeRequest({ key }));
  if (kv?.createRevision !== revision) throw errors.sessionExpired();
  return header;
}
