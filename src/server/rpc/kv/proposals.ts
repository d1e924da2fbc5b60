// The way of a client's write from its handler to the log. Its bytes go into the log unchanged. It waits
// here for all that it needs, because in the log it would hold up everybody's writes.
import { ownBytes } from "../../../base/index.ts";
import { mayReadRecords, type Operation, readRecordsOf } from "../../../core/apply/index.ts";
import type { AuthInfo } from "../../../core/auth/index.ts";
import type { Store } from "../../../core/mvcc/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import type { Job } from "../../load/index.ts";
import type { Origin, Settled } from "../../member/index.ts";
import { fits, memory, withRecords } from "../waits.ts";
import type { RpcContext } from "../context.ts";
import { replyOutcome } from "../large-answer.ts";

/** One write. Its request is borrowed until the handler returns, and is replaced by a copy if it waits. */
export interface Write<Request> {
  request: Request;
  bytes: Uint8Array;
  readonly info: AuthInfo | undefined;
  /** The only part that is kept after the proposal. Decoded requests would fill V8's old generation. */
  origin?: Origin;
}

export interface WriteKind<Request> {
  readonly decode: (bytes: Uint8Array) => Request;
  /** For a write of keys: what it reads when it is applied. */
  readonly reads?: {
    operation(request: Request): Operation;
    /** Estimates the bytes of its answer. */
    answerBytes(store: Store, request: Request): number;
    /** Whether applying it takes many steps, for which later writes wait. */
    isSlow?(store: Store, request: Request): boolean;
  };
  /** Either throws, or calls `settle` once. */
  propose(write: Write<Request>, settle: (outcome: Settled) => void): void;
}

/** A write takes as much time in the log as this many bytes more would. */
const entryBytes = 2048;

/** Proposes a checked write at its turn, and answers its call. */
export function propose<Request>(
  context: RpcContext,
  call: ServerCall,
  kind: WriteKind<Request>,
  write: Write<Request>,
): void {
  const task = context.scheduler.start(call, proposing(context, call, kind, write));
  if (task === undefined) return;
  const { clock, loop } = context.member;
  const sinceMs = clock.nowMs();
  write.bytes = ownBytes(write.bytes);
  write.request = kind.decode(write.bytes);
  write.origin = { sinceMs, isAbandoned: false };
  task.cancelTimeout = clock.after(loop.settings.requestTimeoutMs, () => {
    task.close();
    call.end(loop.timeOut(sinceMs));
  });
}

function* proposing<Request>(
  context: RpcContext,
  call: ServerCall,
  kind: WriteKind<Request>,
  write: Write<Request>,
): Job {
  const { writes } = context.scheduler;
  const { reads } = kind;
  const mayRead = reads !== undefined && mayReadRecords(reads.operation(write.request));
  const answerBytes = mayRead ? yield* measuring(context, reads, write) : 0;
  const isSlow = reads?.isSlow?.(context.member.store, write.request) === true;
  // The answer is made when the write is applied, and cannot wait then.
  for (;;) {
    if (!writes.admits(call)) yield writes.enqueue;
    if (fits(context, call, answerBytes)) break;
    yield memory(call, answerBytes);
  }
  const weight = isSlow ? 2 * writes.limit : entryBytes + write.bytes.length + answerBytes;
  writes.take(weight);
  const origin = (write.origin ??= { sinceMs: undefined, isAbandoned: false });
  // A program may send its last write and exit, so a closed connection does not withdraw it.
  call.onCancel = (reason) => (origin.isAbandoned = reason !== "connection");
  try {
    kind.propose(write, (outcome) => {
      writes.release(weight);
      replyOutcome(context, call, outcome);
    });
  } catch (error) {
    writes.release(weight);
    throw error;
  }
}

/** Loads the records that the write reads, and estimates its answer. */
function measuring<Request>(
  context: RpcContext,
  reads: NonNullable<WriteKind<Request>["reads"]>,
  write: Write<Request>,
): Job<number> {
  // Not a getter: V8 makes those in its old generation, where they keep the request until a full collection.
  const operation = (): Operation => reads.operation(write.request);
  return withRecords(context, operation, (store) => {
    if (store.loader !== undefined) readRecordsOf(store, operation());
    return reads.answerBytes(store, write.request);
  });
}
