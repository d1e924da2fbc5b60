// Every proposal has an owner, which determines how long the proposal is still wanted.
//
// A client that gives up on a write retries it, often at another member, and then continues. If the
// first copy were applied after that, it could undo the later work. For example, an old Unlock
// would delete a lock that its client has acquired again. So a proposal is dropped when its call
// ends, unless Raft has already accepted it. Three kinds of proposal outlive their call:
//
// - A write whose connection has closed is kept for up to a second, because a program may send its
//   last write and exit immediately.
// - A lease revocation stays queued, for the same reason, and because other clients may be waiting
//   for its keys to be deleted.
// - The deletion of a waiter's key is proposed after the waiter has left a lock or an election.
//
// All three are dropped as soon as the member has no leader, and are passed to Raft only in the
// current term. The exception is a "safeCleanUp" deletion, which is harmless however late it is
// applied.
//
// A request that is read just after a freeze may be of any age, so it never outlives its call.

/**
 * The reason for a write of the Lock or Election service.
 *
 * - unlock: deletes a holder's key. A late copy could delete a lock that the client has acquired
 *   again.
 * - cleanUp: deletes the key of a waiter that has left, even if that key holds the lock by then.
 * - safeCleanUp: deletes such a key unless it holds the lock.
 * - step: any other step of a client's call.
 */
export type Purpose = "unlock" | "cleanUp" | "safeCleanUp" | "step";

/**
 * The part of a client's call that a proposal needs. gRPC, JSON and in-process calls all implement
 * it.
 */
export interface OwningCall {
  readonly ended: boolean;
  readonly deadlineMs?: number | undefined;
  /** Set if the Lock or Election service makes the call. */
  readonly purpose?: Purpose | undefined;
  onEnd(listener: (status: unknown, cancelled?: "reset" | "connection" | "deadline") => void): void;
}

/**
 * "upkeep" marks the member's own work, such as raising an alarm or revoking an expired lease. No
 * client can cancel it.
 */
export type Owner = OwningCall | "upkeep";
