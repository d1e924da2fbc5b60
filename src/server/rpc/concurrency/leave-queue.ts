// The one write that is made for a client after it has given up: its waiting key is deleted, so that others
// do not wait behind it (Mutex.Lock and Election.Campaign in client/v3/concurrency).
//
// The key belongs to the lease, not to the call. A repeated call with that lease finds the same key, and may
// get the lock before this deletion is applied. The lock then has two holders. etcd has that race, and these
// rules keep ours within it:
//
// - Nothing is deleted for a call that ends during its first transaction.
// - The deletion goes to the current leader at once, or nowhere (`server/member/turn/owner.ts`).
// - Unless this call created the key, the key stays if it has become the oldest.
// - With auth on, the same holds for every call. etcd's deletion has no user then, and is refused.
import { prefixEnd } from "../../../base/index.ts";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  CompareResult,
  CompareTarget,
  makeCompare,
  makeTxnRequest,
  type RequestOp,
} from "../../../core/proto/index.ts";
import type { Script } from "./script.ts";
import { type Caller, deleteOp, txnIfCreatedAt } from "./steps.ts";

/** A session's key in the queue of a lock or an election. */
export interface QueueEntry {
  readonly prefix: Uint8Array;
  readonly key: Uint8Array;
  /** When the key was created. */
  readonly revision: number;
  /** Whether this call created the key. */
  readonly isNew: boolean;
}

export function* leaveQueue(caller: Caller, entry: QueueEntry): Script<void> {
  const { key, revision, isNew } = entry;
  const deletion = isNew && !caller.isAuthEnabled() ? deleteOp(key) : deleteUnlessOldest(entry);
  yield* ignoringFailure(
    txnIfCreatedAt(caller, key, revision, { success: [deletion], purpose: "cleanUp" }),
  );
}

/** The client is told why its call failed, and not what became of the deletion. */
export function* ignoringFailure(script: Script<unknown>): Script<void> {
  try {
    yield* script;
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
  }
}

function deleteUnlessOldest({ prefix, key, revision }: QueueEntry): RequestOp {
  const noneIsOlder = makeCompare({
    key: prefix,
    rangeEnd: prefixEnd(prefix),
    target: CompareTarget.CREATE,
    result: CompareResult.GREATER,
    targetUnion: { case: "createRevision", value: revision - 1 },
  });
  const value = makeTxnRequest({ compare: [noneIsOlder], failure: [deleteOp(key)] });
  return { request: { case: "requestTxn", value } };
}
