// What a call's job can wait for beside the scheduler: the disk, memory, its client, or a gate.
import { type Operation, visitRecordsRead } from "../../core/apply/index.ts";
import { ReadAttempts, type Store, whenLoaded } from "../../core/mvcc/index.ts";
import type { ServerCall } from "../../io/grpc/index.ts";
import type { Job, Suspension } from "../load/index.ts";
import type { RpcContext } from "./context.ts";

/** Ends a step. If that met a cold record, the next one waits until the record is loaded. */
export const loaded =
  (store: Store): Suspension =>
  (task) =>
    whenLoaded(store, () => task.resume());

/** Waits until the transport has taken what was sent. A send must have returned false. */
export const drained =
  (call: ServerCall): Suspension =>
  (task) => {
    call.onDrain = () => {
      call.onDrain = undefined;
      task.resume();
    };
  };

/** Whether this many bytes may be made for the call now. What its client takes at once always may. */
export const fits = (
  { account }: Pick<RpcContext, "account">,
  call: ServerCall,
  bytes: number,
): boolean => !account.isScarce || bytes <= call.room || call.holder?.fits(bytes) !== false;

/** Waits until bytes fit that did not. The job goes on at once, so that it is charged before the next. */
export const memory =
  (call: ServerCall, bytes: number): Suspension =>
  (task) =>
    call.holder!.wait(bytes, () => task.run());

/** Charges bytes that the job is about to make, once they fit. */
export function* charge(context: RpcContext, call: ServerCall, bytes: number): Job {
  if (bytes === 0) return;
  while (!fits(context, call, bytes)) yield memory(call, bytes);
  call.holder?.setHandlerBytes(bytes);
}

/** Waits for work that calls back. */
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
 * Runs `read`, which must change nothing, and runs it again until none of its records is cold. The member
 * serves others meanwhile. `operation` is asked anew each time, because a request that waits is copied.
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
    yield loaded(store);
  }
}
