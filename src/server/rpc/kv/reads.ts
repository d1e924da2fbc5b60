// The reads of etcdserverpb.KV, as jobs. Stored records are returned unchanged.
import {
  encodeChunkHead,
  encodeHead,
  encodeResponse,
  type KvResponse,
  readRangeInSteps,
  readShortRange,
  readShortTxn,
  readTxnInSteps,
} from "../../../core/apply/index.ts";
import type { AuthStore } from "../../../core/auth/index.ts";
import { Code, errors, EtcdError } from "../../../core/errors/index.ts";
import { RangeStream, SlicedSort, type Store } from "../../../core/mvcc/index.ts";
import type { RangeRequest, TxnRequest } from "../../../core/proto/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import { type Job, stepMs } from "../../extensions/load/index.ts";
import type { AnswerSize } from "../../member/index.ts";
import { charge, untilDrained, untilPagesLoaded, withRecords } from "../waits.ts";
import type { RpcContext } from "../context.ts";
import { requireRange, requireReadTxn } from "../auth/identity.ts";
import { sortBytesOf } from "./answer-size.ts";
import { replyLarge, sendLarge, wholeBytes } from "../large-answer.ts";

/** A range or a read-only transaction. The request is a private copy. */
export interface Read {
  readonly operation:
    | { readonly case: "requestRange"; readonly value: RangeRequest }
    | { readonly case: "requestTxn"; readonly value: TxnRequest };
  readonly startedMs: number;
  /** When its first step began. */
  readFromMs: number;
}

/**
 * Runs a read. It first tries to respond in one step, and starts again in several steps if the
 * response is too large.
 */
export function* reading(context: RpcContext, call: ServerCall, read: Read): Job {
  const { member } = context;
  read.readFromMs = member.clock.nowMs();
  authorize(context, call, read);
  // For the metrics, count a range once, even if it is retried. A transaction's ranges are counted
  // when its branch is known.
  if (read.operation.case === "requestRange") member.store.counts.ranges++;
  try {
    const authRevision = member.auth.revision;
    const short = yield* withRecords(
      context,
      () => read.operation,
      (store) => readShort(store, read, wholeBytes(context, call)),
    );
    checkUnchanged(member.auth, authRevision);
    if (short === undefined) return yield* readingInSteps(context, call, read);
    report(context, read, short);
    call.reply(encodeResponse(short, member.header));
    short.body?.release();
  } catch (error) {
    if (error instanceof EtcdError) report(context, read, error);
    throw error;
  }
}

/** Returns undefined if the response would be longer than `lengthMax`, or has too many keys. */
const readShort = (store: Store, { operation }: Read, lengthMax: number): KvResponse | undefined =>
  operation.case === "requestRange"
    ? readShortRange(store, operation.value, lengthMax)
    : readShortTxn(store, operation.value, lengthMax);

function* readingInSteps(context: RpcContext, call: ServerCall, read: Read): Job {
  const { member } = context;
  const { case: kind, value } = read.operation;
  const isRange = kind === "requestRange";
  const extraBytes = isRange
    ? SlicedSort.bytesNeeded(member.store, value)
    : sortBytesOf(member.store, value);
  yield* charge(context, call, extraBytes);
  authorize(context, call, read);
  const { auth, clock, header } = member;
  const authRevision = auth.revision;
  let endMs = clock.nowMs() + stepMs;
  const isSliceOver = (): boolean => clock.nowMs() > endMs;
  yield* replyLarge(context, call, (store) => {
    const { revision, body, ranges, rest, counts } = isRange
      ? readRangeInSteps(store, value, isSliceOver)
      : readTxnInSteps(store, value, isSliceOver);
    function* completing(): Job {
      for (const wait of rest) {
        yield wait;
        endMs = clock.nowMs() + stepMs;
      }
      checkUnchanged(auth, authRevision);
      report(context, read, { revision, bytes: body.length, counts });
    }
    return {
      body,
      ranges,
      extraBytes,
      rest: completing(),
      head: () => encodeHead(revision, header),
    };
  });
}

/** Serves a RangeStream, one chunk at a time and as fast as the client reads. */
export function* streaming(
  context: RpcContext,
  call: ServerCall,
  request: RangeRequest,
  chunkBytes: number,
): Job {
  requireRange(context, call, request.key, request.rangeEnd);
  const { auth, header, longReads } = context.member;
  const authRevision = auth.revision;
  yield* longReads.hold(function* (store): Job {
    const stream = new RangeStream(store, request, chunkBytes);
    for (;;) {
      checkUnchanged(auth, authRevision);
      const chunk = stream.nextLoaded();
      if (chunk === undefined) return call.end({ code: Code.OK, message: "" });
      if (chunk === "cold") yield untilPagesLoaded(store);
      else {
        const answer = { ...chunk, head: () => encodeChunkHead(chunk, header) };
        const send = (whole: Uint8Array): boolean => call.send(whole);
        const takesMore = yield* sendLarge(context, call, { store, answer }, send);
        yield takesMore ? undefined : untilDrained(call);
      }
    }
  });
}

function authorize(context: RpcContext, call: ServerCall, { operation }: Read): void {
  if (operation.case === "requestTxn") requireReadTxn(context, call, operation.value);
  else requireRange(context, call, operation.value.key, operation.value.rangeEnd);
}

/** Fails the read if permissions may have changed since it began (etcdserver.doSerialize). */
function checkUnchanged({ isEnabled, revision }: AuthStore, since: number): void {
  if (isEnabled && revision !== since) throw errors.authOldRevision();
}

function report(
  { member: { clock, loop } }: RpcContext,
  { operation, startedMs, readFromMs }: Read,
  outcome: KvResponse | AnswerSize | EtcdError,
): void {
  const nowMs = clock.nowMs();
  const tookMs = nowMs - startedMs;
  if (operation.case === "requestTxn") loop.meters.readTxn(operation.value, outcome, tookMs);
  else loop.meters.ranged(operation.value, outcome, tookMs, nowMs - readFromMs);
}
