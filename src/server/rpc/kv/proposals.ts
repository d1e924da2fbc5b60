// Takes a client's write from its handler to the Raft log, without re-encoding it. The write first
// waits here for everything that it will need, such as cold records and memory for its response.
// Entries are applied in order, so a write that waited after entering the log would delay all
// others.
import { ownBytes } from "../../../base/index.ts";
import { mayReadRecords, type Operation, readRecordsOf } from "../../../core/apply/index.ts";
import type { AuthInfo } from "../../../core/auth/index.ts";
import { errors } from "../../../core/errors/index.ts";
import type { Store } from "../../../core/mvcc/index.ts";
import { type ServerCall, whenCancelled } from "../../../io/grpc/index.ts";
import type { Job } from "../../extensions/load/index.ts";
import type { Proposal, ProposalKind } from "../../member/index.ts";
import { fits, untilBudgetHasRoom, withRecords } from "../waits.ts";
import { fail, type RpcContext } from "../context.ts";
import { replying } from "../large-answer.ts";

/**
 * One write. Its request points into the transport's buffer, and is replaced by a copy if it has to
 * wait.
 */
export interface Write<Request> {
  request: Request;
  bytes: Uint8Array;
  readonly info: AuthInfo | undefined;
}

export interface WriteKind<Request> {
  readonly name: ProposalKind;
  readonly decode: (bytes: Uint8Array) => Request;
  /** For a write to keys, describes what it reads when it is applied. */
  readonly reads?: {
    operation(request: Request): Operation;
    /** Estimates the size of the response. */
    answerBytes(store: Store, request: Request): number;
    /** Returns true if applying it takes many steps, during which later writes must wait. */
    isSlow?(store: Store, request: Request): boolean;
  };
  /**
   * Replaces the default submission, for a write that needs a last check after queueing. It must
   * throw, submit the proposal, or finish it.
   */
  submit?(write: Write<Request>, proposal: Proposal): void;
}

/** The fixed cost of a log entry, expressed in bytes and added to each write's weight. */
const entryBytes = 2048;

/**
 * Proposes a validated write when the scheduler allows it, and sends the response when it is
 * applied.
 */
export function propose<Request>(
  context: RpcContext,
  call: ServerCall,
  kind: WriteKind<Request>,
  write: Write<Request>,
): void {
  const { member, scheduler } = context;
  const proposal = member.loop.proposer.open(call, kind.name, replying(context, call));
  // The closures below must not capture `write`, or decoded requests would fill V8's old
  // generation.
  const weight = entryBytes + write.bytes.length;
  // A queued write can outlive its call (server/member/turn/owner.ts). The call's memory is no
  // longer counted then, so such writes have a limit of their own.
  whenCancelled(call, () => {
    if (proposal.state !== "queued") return;
    const permit = scheduler.abandonedWrites.tryAcquire(call, weight);
    if (permit === undefined) proposal.finish(errors.contextCanceled());
    else proposal.hold(permit);
  });
  if (proposal.isUrgent) return submit(context, kind, write, proposal);
  const task = scheduler.startDetached(call, proposing(context, call, kind, write, proposal));
  if (task === undefined) return;
  // The job has to wait, and the transport will reuse its buffer, so continue with a copy.
  write.bytes = ownBytes(write.bytes);
  write.request = kind.decode(write.bytes);
  proposal.hold({ release: () => task.close() });
}

function* proposing<Request>(
  context: RpcContext,
  call: ServerCall,
  kind: WriteKind<Request>,
  write: Write<Request>,
  proposal: Proposal,
): Job {
  const { writes } = context.scheduler;
  const { reads } = kind;
  try {
    const mayRead = reads !== undefined && mayReadRecords(reads.operation(write.request));
    const answerBytes = mayRead ? yield* measuring(context, reads, write) : 0;
    const isSlow = reads?.isSlow?.(context.member.store, write.request) === true;
    // A slow write takes the whole limit, so that other writes queue fairly here and not in the
    // log.
    const weight = isSlow ? 2 * writes.limit : entryBytes + write.bytes.length + answerBytes;
    // The response is built when the write is applied, which cannot wait, so wait for its memory
    // now.
    for (;;) {
      proposal.holdPermit(yield* writes.acquire(call, weight));
      if (answerBytes === 0 || fits(context, call, answerBytes)) break;
      if (call.ended) return proposal.finish(errors.contextCanceled());
      proposal.releasePermit();
      yield untilBudgetHasRoom(call, answerBytes);
    }
    submit(context, kind, write, proposal);
  } catch (error) {
    fail(context, call, error);
    proposal.finish(errors.contextCanceled());
  }
}

function submit<Request>(
  { member }: RpcContext,
  kind: WriteKind<Request>,
  write: Write<Request>,
  proposal: Proposal,
): void {
  if (kind.submit === undefined) member.loop.proposer.submit(proposal, write.bytes, write.info);
  else kind.submit(write, proposal);
}

/** Loads the records that the write will read, and estimates the size of its response. */
function measuring<Request>(
  context: RpcContext,
  reads: NonNullable<WriteKind<Request>["reads"]>,
  write: Write<Request>,
): Job<number> {
  // This is a function rather than a getter, because V8 allocates getters in its old generation,
  // where they would keep the request alive until a full collection.
  const operation = (): Operation => reads.operation(write.request);
  return withRecords(context, operation, (store) => {
    if (store.loader !== undefined) readRecordsOf(store, operation());
    return reads.answerBytes(store, write.request);
  });
}
