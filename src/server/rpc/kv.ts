// etcdserverpb.KV. Only the shape of a request is checked here. Stored records are returned unchanged.
import { ownBytes } from "../../base/index.ts";
import type { AuthStore } from "../../core/auth/index.ts";
import { EtcdError, errors } from "../../core/errors/index.ts";
import {
  checkRangeRequest,
  checkRangeStreamRequest,
  checkTxnRequest,
  encodeResponse,
  encodeStreamChunk,
  isReadOnlyTxn,
  isSerializableTxn,
  type KvResponse,
  readShortRange,
  readShortTxn,
  SlicedTxn,
} from "../../core/apply/index.ts";
import {
  PiecedWriter,
  RangeStream,
  ReadAttempts,
  SlicedRange,
  SlicedSort,
  whenLoaded,
} from "../../core/mvcc/index.ts";
import {
  decodeCompactionRequest,
  decodeRangeRequest,
  decodeTxnRequest,
  type RangeRequest,
  TooDeepError,
  type TxnRequest,
} from "../../core/proto/index.ts";
import type { MethodHandler, ServerCall } from "../../io/grpc/index.ts";
import type { Permit } from "./admission.ts";
import { sortBytesOf } from "./answer-size.ts";
import { attemptRead, cold, unaryWrite } from "./cold-reads.ts";
import { isDecodedByGo } from "./deep-txn.ts";
import type { LargeAnswer as AnswerSize, Settled } from "../member/index.ts";
import { fail, type RpcContext, serverStream, unary } from "./context.ts";
import { requireAdmin, requireRange, requireReadTxn } from "./identity.ts";
import { KvWrites, type Quotas } from "./kv-writes.ts";
import { replying, replyLarge, replyWhenMade, wholeBytesMax } from "./large-answer.ts";

export interface KvOptions {
  readonly maxTxnOps: number;
  readonly maxRequestBytes: number;
  readonly quotas?: Quotas;
}

/** The time of reading a longer value counts against its round. */
const shortValueBytesMax = 16 * 1024;

export function kvMethods(context: RpcContext, options: KvOptions): [string, MethodHandler][] {
  const writes = new KvWrites(context, options.quotas);
  return [
    ["/etcdserverpb.KV/Range", unary(context, decodeRangeRequest, range(context))],
    ["/etcdserverpb.KV/RangeStream", rangeStream(context, options)],
    ["/etcdserverpb.KV/Put", writes.put()],
    ["/etcdserverpb.KV/DeleteRange", writes.deleteRange()],
    ["/etcdserverpb.KV/Txn", txn(context, options, writes)],
    ["/etcdserverpb.KV/Compact", compact(context)],
  ];
}

/**
 * Runs `read` when this member's state is fresh enough for the request, and, when it may read much, at
 * its turn. After `cold` it is run again, once its records are loaded.
 */
function whenReadable(
  context: RpcContext,
  call: ServerCall,
  isSerializable: boolean,
  read: () => typeof cold | void,
  pace?: RpcContext["pace"],
): void {
  const attempt = (): void => {
    if (call.ended) return;
    // Reads that became readable together must not all be answered to a client that reads none.
    if (call.isBacklogged === true) return call.afterBacklog!(go);
    try {
      if (read() === cold) whenLoaded(context.server.store, go);
    } catch (error) {
      fail(context, call, error);
    }
  };
  const go = (): void => {
    if (pace !== undefined) pace.run(attempt, call);
    else if (context.keyPace.isFull) context.keyPace.run(attempt, call);
    else attempt();
  };
  if (isSerializable) return context.server.member.current.read(go);
  context.server.member.readIndex((error) => {
    if (error === undefined) go();
    else fail(context, call, error);
  });
}

const range =
  (context: RpcContext) =>
  (call: ServerCall, borrowed: RangeRequest): void => {
    checkRangeRequest(borrowed);
    const { server, pace, keyPace } = context;
    const isOne = borrowed.rangeEnd.length === 0;
    const mayWait = !borrowed.serializable || keyPace.isFull || call.isBacklogged === true;
    let isNow = !mayWait && isOne && server.member.current.isNow;
    const request = isNow ? borrowed : ownRange(borrowed);
    const startedMs = server.clock.nowMs();
    const attempts = new ReadAttempts();
    const read = (): typeof cold | void => {
      requireRange(context, call, request.key, request.rangeEnd);
      const readFromMs = isNow ? startedMs : server.clock.nowMs();
      const times = { startedMs, readFromMs };
      try {
        const { store } = server;
        const { ranges } = store.counts;
        const short = attemptRead(context, attempts, { case: "requestRange", value: request }, () =>
          readShortRange(store, request, wholeBytesMax),
        );
        if (short === cold) {
          if (isNow) ownRange(request);
          isNow = false;
          return cold;
        }
        if (short !== undefined) {
          reportRange(server, request, short, times);
          const isLongValue = isOne && (short.body?.length ?? 0) > shortValueBytesMax;
          replyShort(context, call, short);
          if (isLongValue) keyPace.spend(server.clock.nowMs() - readFromMs);
          return;
        }
        // The range starts over, and counts once.
        store.counts.ranges = ranges;
        const report = (outcome: ReadOutcome): void => reportRange(server, request, outcome, times);
        const own = isNow ? ownRange(request) : request;
        replySliced(context, call, SlicedSort.bytesNeeded(store, own), report, () => {
          requireRange(context, call, own.key, own.rangeEnd);
          return SlicedRange.of(server.store, own);
        });
      } catch (error) {
        if (error instanceof EtcdError) reportRange(server, request, error, times);
        throw error;
      }
    };
    whenReadable(context, call, request.serializable, read, isOne ? undefined : pace);
  };

/** One key's value may make even such an answer long. */
function replyShort(context: RpcContext, call: ServerCall, response: KvResponse): void {
  const { revision, body } = response;
  if (body === undefined || body.length <= wholeBytesMax) {
    call.reply(encodeResponse(response, context.server.header));
    return body?.release();
  }
  replyLarge(context, call, { revision, body: new PiecedWriter(body), close: () => {} });
}

type ReadOutcome = KvResponse | AnswerSize | EtcdError;

interface ReadTimes {
  readonly startedMs: number;
  /** When the read barrier passed. */
  readonly readFromMs: number;
}

function reportRange(
  { clock, member }: RpcContext["server"],
  request: RangeRequest,
  outcome: ReadOutcome,
  { startedMs, readFromMs }: ReadTimes,
): void {
  const nowMs = clock.nowMs();
  member.meters.ranged(request, outcome, nowMs - startedMs, nowMs - readFromMs);
}

/** Permissions may have changed since the read began (etcdserver.doSerialize). */
const hasChanged = ({ isEnabled, revision }: AuthStore, since: number): boolean =>
  isEnabled && revision !== since;

type SlicedRead = SlicedRange | SlicedSort | SlicedTxn;

/** Runs a large read in steps once it is admitted, and stops if its client leaves. */
function replySliced(
  context: RpcContext,
  call: ServerCall,
  sortBytes: number,
  report: (outcome: ReadOutcome) => void,
  begin: () => SlicedRead,
): void {
  context.admission.admit(call, { kind: "read", bytes: sortBytes }, (permit) => {
    let sliced: SlicedRead;
    try {
      sliced = begin();
    } catch (error) {
      permit.release();
      if (error instanceof EtcdError) report(error);
      return fail(context, call, error);
    }
    readInSteps(context, call, sliced, permit, report);
  });
}

function readInSteps(
  context: RpcContext,
  call: ServerCall,
  sliced: SlicedRead,
  permit: Permit,
  report: (outcome: ReadOutcome) => void,
): void {
  const { auth, clock } = context.server;
  const authRevision = auth.revision;
  const { headerRevision: revision, body } = sliced;
  body.heldBytesMax = permit.heldBytesMax;
  replyWhenMade(context, call, { revision, body, permit, close: () => sliced.close() }, () => {
    const endMs = clock.nowMs() + context.slices.sliceMs;
    if (!sliced.step(() => clock.nowMs() > endMs)) return false;
    if (hasChanged(auth, authRevision)) {
      report(errors.authOldRevision());
      throw errors.authOldRevision();
    }
    report({ revision, bytes: body.length, counts: sliced.counts });
    return true;
  });
}

/** The request outlives the frame it came in. `ownBytes` would make Buffers, which takes longer. */
const ownRange = (request: RangeRequest): RangeRequest => {
  request.key = new Uint8Array(request.key);
  if (request.rangeEnd.length > 0) request.rangeEnd = new Uint8Array(request.rangeEnd);
  return request;
};

function rangeStream(context: RpcContext, options: KvOptions): MethodHandler {
  return serverStream(context, (call, bytes) => {
    const request = ownRange(decodeRangeRequest(bytes));
    checkRangeStreamRequest(request);
    whenReadable(
      context,
      call,
      request.serializable,
      () => {
        requireRange(context, call, request.key, request.rangeEnd);
        const stream = new RangeStream(context.server.store, request, options.maxRequestBytes);
        sendChunks(context, call, stream, context.server.auth.revision);
      },
      context.pace,
    );
  });
}

/** Sends one chunk at a time, as fast as the client reads. */
function sendChunks(
  context: RpcContext,
  call: ServerCall,
  stream: RangeStream,
  authRevision: number,
): void {
  const { auth } = context.server;
  const next = (): void => sendChunks(context, call, stream, authRevision);
  const resume = (): void => context.pace.run(next, call);
  call.onDrain = undefined;
  try {
    if (call.ended) return;
    if (hasChanged(auth, authRevision)) throw errors.authOldRevision();
    if (call.isBacklogged === true) return call.afterBacklog!(resume);
    const chunk = stream.nextLoaded();
    if (chunk === "cold") return stream.whenLoaded(resume);
    if (chunk === undefined) return call.end({ code: 0, message: "" });
    if (call.send(encodeStreamChunk(chunk, context.server.header))) context.pace.later(next, call);
    else call.onDrain = resume;
  } catch (error) {
    fail(context, call, error);
  }
}

/** etcd refuses a transaction that is nested this deeply as having too many operations. */
function decodeTxn(bytes: Uint8Array): TxnRequest {
  try {
    return decodeTxnRequest(bytes);
  } catch (error) {
    if (error instanceof TooDeepError && isDecodedByGo(bytes)) throw errors.tooManyOps();
    throw error;
  }
}

function txn(context: RpcContext, options: KvOptions, writes: KvWrites): MethodHandler {
  const { server, pace } = context;
  return unaryWrite(context, decodeTxn, (call, request, bytes, load) => {
    checkTxnRequest(request, options.maxTxnOps);
    if (!isReadOnlyTxn(request)) return writes.txn(call, request, bytes, load);
    const isSerializable = isSerializableTxn(request);
    const own = decodeTxnRequest(ownBytes(bytes));
    const startedMs = server.clock.nowMs();
    const report = (outcome: ReadOutcome): void =>
      server.member.meters.readTxn(own, outcome, server.clock.nowMs() - startedMs);
    const attempts = new ReadAttempts();
    const read = (): typeof cold | void => {
      requireReadTxn(context, call, own);
      try {
        const { store } = server;
        const { ranges } = store.counts;
        const short = attemptRead(context, attempts, { case: "requestTxn", value: own }, () =>
          readShortTxn(store, own, wholeBytesMax),
        );
        if (short === cold) return cold;
        if (short !== undefined) {
          report(short);
          return replyShort(context, call, short);
        }
        store.counts.ranges = ranges;
        replySliced(context, call, sortBytesOf(store, own), report, () => {
          requireReadTxn(context, call, own);
          return new SlicedTxn(server.store, own);
        });
      } catch (error) {
        if (error instanceof EtcdError) report(error);
        throw error;
      }
    };
    whenReadable(context, call, isSerializable, read, pace);
  });
}

const compact = (context: RpcContext): MethodHandler =>
  unary(context, decodeCompactionRequest, (call, { physical }, bytes) => {
    const info = requireAdmin(context, call);
    const reply = replying(context, call);
    const settle = (outcome: Settled): void => {
      if (outcome instanceof EtcdError || !physical) return reply(outcome);
      context.server.compactions.whenDone(() => reply(outcome));
    };
    context.server.member.propose("compaction", bytes, settle, info);
  });
