// v3lockpb.Lock (etcd's etcdserver/api/v3lock, built on client/v3/concurrency). Each session
// creates a key under `name/`, and the session with the oldest key holds the lock.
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
import { type ConcurrencyContext, scriptHandler } from "./handler.ts";
import { leaveQueue, type QueueEntry } from "./leave-queue.ts";
import type { Script } from "./script.ts";
import {
  type Caller,
  deleteLock,
  type Found,
  foundIn,
  get,
  getOp,
  oldest,
  prefixOf,
  putOp,
  sessionKey,
  sessionLease,
  txnIfCreatedAt,
  waitForOlder,
} from "./steps.ts";

export const lockHandlers = (context: ConcurrencyContext): Handlers<"v3lockpb.Lock"> => ({
  Lock: scriptHandler(context, lock),
  Unlock: scriptHandler(context, unlock),
});

interface Queued extends QueueEntry {
  /** The response header if the lock was acquired immediately, or undefined if the call must wait. */
  readonly headerIfHeld: ResponseHeader | undefined;
}

function* lock(
  caller: Caller,
  { name, lease }: LockRequest,
): Script<Encoded<"v3lockpb.LockResponse">> {
  const prefix = prefixOf(name);
  const entry = yield* queue(caller, prefix, yield* sessionLease(caller, lease));
  const { key } = entry;
  const header = entry.headerIfHeld ?? (yield* waitForLock(caller, entry));
  return encodeLockResponse({ header, key });
}

function* unlock(
  caller: Caller,
  { key }: UnlockRequest,
): Script<Encoded<"v3lockpb.UnlockResponse">> {
  const header = yield* deleteLock(caller, key);
  return encodeUnlockResponse({ header });
}

function* queue(caller: Caller, prefix: Uint8Array, lease: Id64): Script<Queued> {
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
  return { prefix, key, revision, isNew, headerIfHeld: isHeld ? header : undefined };
}

/**
 * Waits for all earlier keys, then checks that our key is still there: its lease may have expired
 * meanwhile. Jepsen found that bug in etcd 3.4. etcd now checks that the key exists; we also check that
 * it was not recreated.
 */
function* waitForLock(caller: Caller, entry: QueueEntry): Script<ResponseHeader | undefined> {
  const { prefix, key, revision } = entry;
  let own: Found;
  try {
    yield* waitForOlder(caller, prefix, revision);
    own = yield* get(caller, makeRangeRequest({ key }));
  } catch (error) {
    yield* leaveQueue(caller, entry);
    throw error;
  }
  if (own.kv?.createRevision !== revision) throw errors.sessionExpired();
  return own.header;
}
