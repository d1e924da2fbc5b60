// Lets a call wait for records that must come from the disk, while the member serves others.
import { ownBytes } from "../../base/index.ts";
import {
  mayReadRecords,
  type Operation,
  readRecordsOf,
  visitRecordsRead,
} from "../../core/apply/index.ts";
import { ReadAttempts, whenLoaded } from "../../core/mvcc/index.ts";
import type { MethodHandler, ServerCall } from "../../io/grpc/index.ts";
import { fail, type RpcContext, unary } from "./context.ts";

/** The result of a read that met a cold record. */
export const cold = Symbol("cold");

/** Runs a read that changes nothing. After `cold`, the caller must call `whenLoaded` and run it again. */
export function attemptRead<Result>(
  { server: { store } }: RpcContext,
  attempts: ReadAttempts,
  operation: Operation,
  read: () => Result,
): Result | typeof cold {
  if (store.loader === undefined) return read();
  const { ranges } = store.counts;
  let result: Result | typeof cold = cold;
  const run = (): unknown => (result = read());
  if (!attempts.run(store, run, ({ add }) => visitRecordsRead(store, operation, add))) {
    store.counts.ranges = ranges;
  }
  return result;
}

/**
 * Loads the records that a write reads, and runs `measure`, which may read others. It returns `cold` if
 * the handler must return now; it is then called again.
 */
export type LoadWrite = <Result>(
  operation: Operation,
  measure: () => Result,
) => Result | typeof cold;

/**
 * Like `unary`, for a write that waits for its records before it is proposed. Waiting for them when it is
 * applied would hold up all later writes.
 */
export function unaryWrite<Request>(
  context: RpcContext,
  decode: (bytes: Uint8Array) => Request,
  handle: (call: ServerCall, request: Request, bytes: Uint8Array, load: LoadWrite) => void,
): MethodHandler {
  const run = (call: ServerCall, request: Request, bytes: Uint8Array, made?: ReadAttempts): void =>
    handle(call, request, bytes, (operation, measure) => {
      const { store } = context.server;
      if (!mayReadRecords(operation)) return measure();
      const attempts = made ?? new ReadAttempts();
      const result = attemptRead(context, attempts, operation, () => {
        if (store.loader !== undefined) readRecordsOf(store, operation);
        return measure();
      });
      if (result !== cold) return result;
      const own = made === undefined ? ownBytes(bytes) : bytes;
      const again = (): void => {
        try {
          if (!call.ended) run(call, decode(own), own, attempts);
        } catch (error) {
          fail(context, call, error);
        }
      };
      // One load may wake thousands of writes, and each reads its records.
      whenLoaded(store, () => context.keyPace.run(again, call));
      return cold;
    });
  return unary(context, decode, run);
}
