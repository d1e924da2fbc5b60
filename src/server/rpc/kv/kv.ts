// etcdserverpb.KV. A handler checks the shape of its request. A read then waits for the read index, and a
// write is proposed.
import { ownBytes } from "../../../base/index.ts";
import {
  checkDeleteRangeRequest,
  checkPutAuth,
  checkPutRequest,
  checkRangeRequest,
  checkRangeStreamRequest,
  checkTxnAuth,
  checkTxnRequest,
  encodeChunkHead,
  encodeHead,
  encodeResponse,
  isReadOnlyTxn,
  isSerializableTxn,
  type KvResponse,
  readShortRange,
  readShortTxn,
  SlicedTxn,
} from "../../../core/apply/index.ts";
import type { AuthStore } from "../../../core/auth/index.ts";
import { Code, errors, EtcdError } from "../../../core/errors/index.ts";
import {
  choosePathInSteps,
  comparesRange,
  comparisonSteps,
  RangeStream,
  SlicedRange,
  SlicedSort,
  type Store,
} from "../../../core/mvcc/index.ts";
import {
  decodeCompactionRequest,
  decodeDeleteRangeRequest,
  decodePutRequest,
  decodeRangeRequest,
  decodeTxnRequest,
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  TooDeepError,
  type TxnRequest,
} from "../../../core/proto/index.ts";
import type { MethodHandler, ServerCall } from "../../../io/grpc/index.ts";
import { type Job, stepMs } from "../../load/index.ts";
import type { LargeAnswer as AnswerSize, Settled } from "../../member/index.ts";
import {
  charge,
  drained,
  fail,
  loaded,
  type RpcContext,
  serverStream,
  unary,
  withRecords,
} from "../context.ts";
import { identify, requireAdmin, requireRange, requireReadTxn } from "../auth/identity.ts";
import { rangeBytes, sortBytesOf, storedBytesOf, txnAnswerBytes } from "./answer-size.ts";
import { replying, replyLarge, sendLarge, storeCheck, wholeBytes } from "../large-answer.ts";
import { propose, type Write, type WriteKind } from "./proposals.ts";

export interface KvOptions {
  readonly maxTxnOps: number;
  readonly maxRequestBytes: number;
  readonly quotas?: Quotas;
}

export const kvMethods = (context: RpcContext, options: KvOptions): [string, MethodHandler][] => [
  ["/etcdserverpb.KV/Range", range(context)],
  ["/etcdserverpb.KV/RangeStream", rangeStream(context, options)],
  ["/etcdserverpb.KV/Put", put(context, options)],
  ["/etcdserverpb.KV/DeleteRange", deleteRange(context)],
  ["/etcdserverpb.KV/Txn", txn(context, options)],
  ["/etcdserverpb.KV/Compact", compact(context)],
];

const range = (context: RpcContext): MethodHandler =>
  unary(context, decodeRangeRequest, (call, request) => {
    checkRangeRequest(request);
    read(context, call, { case: "requestRange", value: ownRange(request) }, request.serializable);
  });

const rangeStream = (context: RpcContext, { maxRequestBytes }: KvOptions): MethodHandler =>
  serverStream(context, (call, bytes) => {
    const request = ownRange(decodeRangeRequest(bytes));
    checkRangeStreamRequest(request);
    whenReadable(context, call, request.serializable, () =>
      streaming(context, call, request, maxRequestBytes),
    );
  });

const put = (
  context: RpcContext,
  { quotas }: KvOptions,
  kind = puts(context, quotas),
): MethodHandler =>
  unary(context, decodePutRequest, (call, request, bytes) => {
    checkPutRequest(request);
    propose(context, call, kind, { request, bytes, info: identify(context, call) });
  });

const deleteRange = (context: RpcContext, kind = deletions(context)): MethodHandler =>
  unary(context, decodeDeleteRangeRequest, (call, request, bytes) => {
    checkDeleteRangeRequest(request);
    propose(context, call, kind, { request, bytes, info: identify(context, call) });
  });

const txn = (
  context: RpcContext,
  options: KvOptions,
  kind = txns(context, options.quotas),
): MethodHandler =>
  unary(context, decodeTxn, (call, request, bytes) => {
    checkTxnRequest(request, options.maxTxnOps);
    if (!isReadOnlyTxn(request)) {
      return propose(context, call, kind, { request, bytes, info: identify(context, call) });
    }
    const value = decodeTxnRequest(ownBytes(bytes));
    read(context, call, { case: "requestTxn", value }, isSerializableTxn(request));
  });

const compact = (context: RpcContext): MethodHandler =>
  unary(context, decodeCompactionRequest, (call, { physical }, bytes) => {
    const info = requireAdmin(context, call);
    const reply = replying(context, call);
    const settle = (outcome: Settled): void => {
      if (outcome instanceof EtcdError || !physical) return reply(outcome);
      context.member.compactions.whenDone(() => reply(outcome));
    };
    context.member.loop.propose("compaction", bytes, settle, info);
  });

function read(
  context: RpcContext,
  call: ServerCall,
  operation: Read["operation"],
  isSerializable: boolean,
): void {
  const startedMs = context.member.clock.nowMs();
  whenReadable(context, call, isSerializable, () =>
    reading(context, call, { operation, startedMs, readFromMs: 0 }),
  );
}

/** Starts a read when this member's state is fresh enough for it. */
function whenReadable(
  context: RpcContext,
  call: ServerCall,
  isSerializable: boolean,
  makeJob: () => Job,
): void {
  const { loop } = context.member;
  // Without a quorum the wait is long, and must not keep calls whose clients have given up.
  let waiting: { call: ServerCall; makeJob: () => Job } | undefined = { call, makeJob };
  call.onCancel = () => (waiting = undefined);
  const start = (error?: EtcdError): void => {
    if (waiting === undefined) return;
    if (error === undefined) context.scheduler.start(waiting.call, waiting.makeJob());
    else fail(context, waiting.call, error);
  };
  if (isSerializable) loop.current.read(start);
  else loop.readIndex(start);
}

/** The request outlives the frame it came in. `ownBytes` would make Buffers, which takes longer. */
const ownRange = (request: RangeRequest): RangeRequest => {
  request.key = new Uint8Array(request.key);
  if (request.rangeEnd.length > 0) request.rangeEnd = new Uint8Array(request.rangeEnd);
  return request;
};

/** etcd refuses a transaction that is nested this deeply as having too many operations. */
function decodeTxn(bytes: Uint8Array): TxnRequest {
  try {
    return decodeTxnRequest(bytes);
  } catch (error) {
    if (error instanceof TooDeepError && isDecodedByGo(bytes)) throw errors.tooManyOps();
    throw error;
  }
}

// Handles transactions that are nested deeper than we decode. Go decodes up to 10,000 levels and then
// reports too many operations. Beyond that it reports a decoding error.
const goNestingMax = 10_000;
const nestedTxnTag = 0x22;

/** Whether Go would decode a TxnRequest whose outermost first operations nest like this. */
function isDecodedByGo(bytes: Uint8Array): boolean {
  let [start, end] = [0, bytes.length];
  let level = 0;
  // A transaction's operations are fields 2 and 3, an operation's transaction is field 4.
  for (let inTxn = true; level <= goNestingMax; level++, inTxn = !inTxn) {
    const tags = inTxn ? [0x12, 0x1a] : [nestedTxnTag];
    const inner = firstField(bytes, start, end, tags);
    if (inner === undefined) break;
    [start, end] = inner;
  }
  return level < goNestingMax;
}

/** The content of the first field in [start, end), when it has one of the tags. */
function firstField(
  bytes: Uint8Array,
  start: number,
  end: number,
  tags: readonly number[],
): [start: number, end: number] | undefined {
  if (start >= end || !tags.includes(bytes[start]!)) return undefined;
  let length = 0;
  let at = start + 1;
  for (let shift = 0; at < end && shift < 35; shift += 7) {
    const byte = bytes[at++]!;
    length += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) return at + length <= end ? [at, at + length] : undefined;
  }
  return undefined;
}

// The writes of etcdserverpb.KV: what each reads, and how it is proposed.
interface Quotas {
  /** Throws if a prefix is over its quota. Call the returned function when the write has completed. */
  reserve(write: PutRequest | TxnRequest): (() => void) | undefined;
}

type Settle = (outcome: Settled) => void;

const puts = (context: RpcContext, quotas: Quotas | undefined): WriteKind<PutRequest> => ({
  decode: decodePutRequest,
  reads: { operation: (value) => ({ case: "requestPut", value }), answerBytes: storedBytesOf },
  propose: (write, settle) =>
    context.member.writes.put(write, withinQuotas(context, quotas, write, settle)),
});

const deletions = ({ member }: RpcContext): WriteKind<DeleteRangeRequest> => ({
  decode: decodeDeleteRangeRequest,
  reads: {
    operation: (value) => ({ case: "requestDeleteRange", value }),
    answerBytes: (store, request) => (request.prevKv ? rangeBytes(store, request) : 0),
  },
  propose: ({ bytes, info, origin }, settle) =>
    member.loop.propose("deleteRange", bytes, settle, info, origin),
});

const txns = (context: RpcContext, quotas: Quotas | undefined): WriteKind<TxnRequest> => ({
  decode: decodeTxnRequest,
  reads: {
    operation: (value) => ({ case: "requestTxn", value }),
    answerBytes: (_, request) => txnAnswerBytes(context, request),
    isSlow: hasLongComparisons,
  },
  propose: (write, settle) =>
    context.member.writes.txn(write, withinQuotas(context, quotas, write, settle)),
});

/** Many comparisons of a long range end at their first key. */
function hasLongComparisons(store: Store, request: TxnRequest): boolean {
  if (!comparesRange(request) || comparisonSteps(store, request) <= 1) return false;
  const { ranges } = store.counts;
  const { done } = choosePathInSteps(store, request).next();
  store.counts.ranges = ranges;
  return done !== true;
}

/** Reserves a write's growth against the quotas of its prefixes until it has completed. */
function withinQuotas(
  { member }: RpcContext,
  quotas: Quotas | undefined,
  { request, info }: Write<PutRequest> | Write<TxnRequest>,
  settle: Settle,
): Settle {
  let release: (() => void) | undefined;
  try {
    release = quotas?.reserve(request);
  } catch (error) {
    // Who may not write there must not learn about the prefix.
    if ("success" in request) checkTxnAuth(member, info, request);
    else checkPutAuth(member, info, request);
    throw error;
  }
  if (release === undefined) return settle;
  return (outcome) => {
    release();
    settle(outcome);
  };
}

// The reads of etcdserverpb.KV, as jobs. Stored records are returned unchanged.
/** A range, or a transaction that only reads. It owns its bytes. */
interface Read {
  readonly operation:
    | { readonly case: "requestRange"; readonly value: RangeRequest }
    | { readonly case: "requestTxn"; readonly value: TxnRequest };
  readonly startedMs: number;
  /** When its first step began. */
  readFromMs: number;
}

/** Answers at once if the answer is short, and else reads it again in steps. */
function* reading(context: RpcContext, call: ServerCall, read: Read): Job {
  const { member } = context;
  read.readFromMs = member.clock.nowMs();
  authorize(context, call, read);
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

/** Returns undefined if the answer is longer than `lengthMax`, or has too many keys. */
function readShort(store: Store, { operation }: Read, lengthMax: number): KvResponse | undefined {
  const { ranges } = store.counts;
  const short =
    operation.case === "requestRange"
      ? readShortRange(store, operation.value, lengthMax)
      : readShortTxn(store, operation.value, lengthMax);
  if (short !== undefined && (short.body?.length ?? 0) <= lengthMax) return short;
  short?.body?.release();
  // The read starts over, and counts once.
  store.counts.ranges = ranges;
  return undefined;
}

function* readingInSteps(context: RpcContext, call: ServerCall, read: Read): Job {
  const { member } = context;
  const { case: kind, value } = read.operation;
  const isRange = kind === "requestRange";
  const extraBytes = isRange
    ? SlicedSort.bytesNeeded(member.store, value)
    : sortBytesOf(member.store, value);
  yield* charge(context, call, extraBytes);
  authorize(context, call, read);
  const { auth, clock, store, header } = member;
  const authRevision = auth.revision;
  const sliced = isRange ? SlicedRange.of(store, value) : new SlicedTxn(store, value);
  const { headerRevision: revision, body, ranges } = sliced;
  const step = (): boolean => {
    const endMs = clock.nowMs() + stepMs;
    if (!sliced.step(() => clock.nowMs() > endMs)) return false;
    checkUnchanged(auth, authRevision);
    report(context, read, { revision, bytes: body.length, counts: sliced.counts });
    return true;
  };
  const head = (): Uint8Array => encodeHead(revision, header);
  try {
    yield* replyLarge(context, call, { body, ranges, extraBytes, step, head });
  } finally {
    sliced.close();
  }
}

/** Sends one chunk at a time, as fast as the client reads. */
function* streaming(
  context: RpcContext,
  call: ServerCall,
  request: RangeRequest,
  chunkBytes: number,
): Job {
  requireRange(context, call, request.key, request.rangeEnd);
  const { auth, store, header } = context.member;
  const authRevision = auth.revision;
  const stream = new RangeStream(store, request, chunkBytes);
  const checkStore = storeCheck(context);
  for (;;) {
    checkUnchanged(auth, authRevision);
    checkStore();
    const chunk = stream.nextLoaded();
    if (chunk === undefined) return call.end({ code: Code.OK, message: "" });
    if (chunk === "cold") yield loaded(store);
    else {
      const answer = { ...chunk, head: () => encodeChunkHead(chunk, header) };
      const takesMore = yield* sendLarge(context, call, answer, (whole) => call.send(whole));
      yield takesMore ? undefined : drained(call);
    }
  }
}

function authorize(context: RpcContext, call: ServerCall, { operation }: Read): void {
  if (operation.case === "requestTxn") requireReadTxn(context, call, operation.value);
  else requireRange(context, call, operation.value.key, operation.value.rangeEnd);
}

/** Permissions may have changed since the read began (etcdserver.doSerialize). */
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
