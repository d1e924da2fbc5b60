// The things that a job can wait for, other than CPU time: the disk, memory, its client, or a
// callback.
import { type Operation, visitRecordsRead } from "../../core/apply/index.ts";
import { ReadAttempts, type Store, whenLoaded } from "../../core/mvcc/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { Job, Suspension } from "../extensions/load/index.ts";
import type { RpcContext } from "./context.ts";

/** Ends the step. If the step needed a cold record, the job resumes once that record is loaded. */
export const untilPagesLoaded =
  (store: Store): Suspension =>
  (task) =>
    whenLoaded(store, () => task.resume());

/**
 * Suspends the job until the transport has flushed its buffer. Use it only after a send has
 * returned false.
 */
export const untilDrained =
  (call: ServerCall): Suspension =>
  (task) => {
    call.onDrain = () => {
      call.onDrain = undefined;
      task.resume();
    };
  };

/**
 * Returns true if the call may allocate this many bytes now. A response that fits into the client's
 * flow-control window is always allowed, because it is sent at once.
 */
export const fits = (
  { account }: Pick<RpcContext, "account">,
  call: ServerCall,
  bytes: number,
): boolean => !account.isScarce || bytes <= call.room || call.holder?.fits(bytes) !== false;

/**
 * Suspends the job until the memory budget has room for `bytes`. The job then resumes
 * synchronously, so that it reserves the bytes before the next waiting job is considered.
 */
export const untilBudgetHasRoom =
  (call: ServerCall, bytes: number): Suspension =>
  (task) =>
    call.holder!.wait(bytes, () => task.run());

/** Waits until `bytes` fit into the budget, and charges them to the call. Call it before allocating. */
export function* charge(context: RpcContext, call: ServerCall, bytes: number): Job {
  if (bytes === 0) return;
  while (!fits(context, call, bytes)) yield untilBudgetHasRoom(call, bytes);
  call.holder?.setHandlerBytes(bytes);
}

/** Starts a callback-style operation, and suspends the job until it delivers its result. */
export function* awaited<Result>(begin: (done: (result: Result) => void) => void): Job<Result> {
  let result: Result | undefined;
  yield (task) =>
    begin((value) => {
      result = value;
      task.resume();
    });
  return result as Result;
}

/**
 * Runs `read` without blocking on the disk. If it needs a cold record, the job is suspended while
 * the record is loaded, and `read` runs again, so it must have no side effects. `operation` is a
 * function because a request that has to wait is replaced by a copy.
 */
export function* withRecords<Result>(
  { member }: RpcContext,
  operation: () => Operation,
  read: (store: Store) => Result,
): Job<Result> {
  const attempts = new ReadAttempts();
  for (;;) {
    const { store } = member;
    let result: Result | undefined;
    const isRead = attempts.run(
      store,
      () => void (result = read(store)),
      ({ add }) => visitRecordsRead(store, operation(), add),
    );
    if (isRead) return result as Result;
    yield untilPagesLoaded(store);
  }
}
