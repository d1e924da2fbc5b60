// When a client stops waiting for a lock or an election, the member deletes its key, so that others
// do not wait behind it (Mutex.Lock and Election.Campaign in client/v3/concurrency). This is the
// only write that is started for a client after it has given up.
//
// The deletion is risky, because the key belongs to the lease rather than to the call. If the
// client retries with the same lease, it finds the same key, and may get the lock before the
// deletion is applied. The deletion then passes the lock to the next waiter, so it has two holders.
// etcd has this race too. These rules keep our window no wider than etcd's:
//
// - Nothing is deleted for a call that ends during its first transaction.
// - The safe deletion does nothing if the key is the oldest, so it cannot remove a holder. It may
//   wait for a leader like any other write.
// - The unconditional deletion is sent to the current leader immediately or not at all
//   (`server/member/turn/owner.ts`). It is used only if this call created the key and auth is off.
//   With auth on, etcd's deletion carries no user and is rejected.
//
// Both deletions are proposed together. If the safe one waited for the other to fail, the client's
// next call could overtake it, and would then lose its place in the queue.
import { prefixEnd } from "../../../base/index.ts";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  CompareResult,
  CompareTarget,
  makeCompare,
  makeTxnRequest,
  type RequestOp,
} from "../../../core/proto/index.ts";
import { runScript, type Script } from "./script.ts";
import { type Caller, deleteOp, txnIfCreatedAt } from "./steps.ts";

/** A session's key in the queue of a lock or an election. */
export interface QueueEntry {
  readonly prefix: Uint8Array;
  readonly key: Uint8Array;
  /** The key's create revision. */
  readonly revision: number;
  /** Whether this call created the key. */
  readonly isNew: boolean;
}

export function* leaveQueue(caller: Caller, entry: QueueEntry): Script<void> {
  const { key, revision, isNew } = entry;
  if (isNew && !caller.isAuthEnabled()) {
    const deletion = txnIfCreatedAt(caller, key, revision, {
      success: [deleteOp(key)],
      purpose: "cleanUp",
    });
    // Its outcome is ignored, because the safe deletion follows in any case.
    runScript(deletion, () => {});
  }
  const success = [deleteUnlessOldest(entry)];
  yield* ignoringFailure(
    txnIfCreatedAt(caller, key, revision, { success, purpose: "safeCleanUp" }),
  );
}

/** Runs a clean-up script and ignores its etcd errors, so that the client sees the original failure. */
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
