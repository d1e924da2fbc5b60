// etcdserverpb.KV. Each handler first validates its request. A linearizable read then waits for the
// read index, and a write is proposed to Raft.
import { ownBytes } from "../../../base/index.ts";
import {
  checkDeleteRangeRequest,
  checkPutRequest,
  checkRangeRequest,
  checkRangeStreamRequest,
  checkTxnRequest,
  isReadOnlyTxn,
  isSerializableTxn,
} from "../../../core/apply/index.ts";
import { errors, EtcdError } from "../../../core/errors/index.ts";
import {
  decodeTxnRequest,
  encodeDeleteRangeRequest,
  encodeTxnRequest,
  type RangeRequest,
  TooDeepError,
  type TxnRequest,
} from "../../../core/proto/index.ts";
import type { ServerCall } from "../../../io/grpc/index.ts";
import type { Job } from "../../extensions/load/index.ts";
import type { Settled } from "../../member/index.ts";
import { fail, type RpcContext } from "../context.ts";
import { identify, requireAdmin } from "../auth/identity.ts";
import { replying } from "../large-answer.ts";
import type { Handlers } from "../service.ts";
import { propose } from "./proposals.ts";
import { type Read, reading, streaming } from "./reads.ts";
import { isDecodedByGo } from "./txn-depth.ts";
import { deletions, puts, type Quotas, txns } from "./writes.ts";

type Kv = Handlers<"etcdserverpb.KV">;

export interface KvOptions {
  readonly maxTxnOps: number;
  readonly maxRequestBytes: number;
  readonly quotas?: Quotas;
}

export const kvHandlers = (context: RpcContext, options: KvOptions): Kv => ({
  Range: range(context),
  RangeStream: rangeStream(context, options),
  Put: put(context, options),
  DeleteRange: deleteRange(context),
  Txn: txn(context, options),
  Compact: compact(context),
});

const range =
  (context: RpcContext): Kv["Range"] =>
  (call, request) => {
    checkRangeRequest(request);
    read(context, call, { case: "requestRange", value: ownRange(request) }, request.serializable);
  };

const rangeStream =
  (context: RpcContext, { maxRequestBytes }: KvOptions): Kv["RangeStream"] =>
  (call, borrowed) => {
    const request = ownRange(borrowed);
    checkRangeStreamRequest(request);
    whenReadable(context, call, request.serializable, () =>
      streaming(context, call, request, maxRequestBytes),
    );
  };

const put =
  (context: RpcContext, { quotas }: KvOptions, kind = puts(context, quotas)): Kv["Put"] =>
  (call, request, bytes) => {
    checkPutRequest(request);
    propose(context, call, kind, { request, bytes, info: identify(context, call) });
  };

/**
 * Returns true if the client's bytes may go into the log without being re-encoded.
 *
 * Go's etcd re-encodes each request, which drops empty fields, and its older versions rely on that:
 * they read an empty range_end in the log as "to the last key". On those members, a deletion of one
 * key would also remove all later keys.
 */
const keepsBytes = ({ member }: RpcContext): boolean => !member.cluster.mayHaveOldMembers;

const deleteRange =
  (context: RpcContext): Kv["DeleteRange"] =>
  (call, request, sent) => {
    checkDeleteRangeRequest(request);
    const bytes = keepsBytes(context) ? sent : encodeDeleteRangeRequest(request);
    propose(context, call, deletions, { request, bytes, info: identify(context, call) });
  };

const txn = (
  context: RpcContext,
  options: KvOptions,
  kind = txns(context, options.quotas),
): Kv["Txn"] => ({
  decode: decodeTxn,
  handle: (call, request, sent) => {
    checkTxnRequest(request, options.maxTxnOps);
    if (!isReadOnlyTxn(request)) {
      const bytes = keepsBytes(context) ? sent : encodeTxnRequest(request);
      return propose(context, call, kind, { request, bytes, info: identify(context, call) });
    }
    const value = decodeTxnRequest(ownBytes(sent));
    read(context, call, { case: "requestTxn", value }, isSerializableTxn(request));
  },
});

const compact =
  (context: RpcContext): Kv["Compact"] =>
  (call, { physical }, bytes) => {
    const info = requireAdmin(context, call);
    const reply = replying(context, call);
    const settle = (outcome: Settled): void => {
      // As in etcd, a call that repeats a running compaction waits for it too.
      const hasFailed = outcome instanceof EtcdError && outcome !== errors.compacted();
      if (hasFailed || !physical) return reply(outcome);
      context.member.compactions.whenDone(() => {
        const { backend } = context.member;
        // Commit first, so that Status reports the new size in use. Skip that on a full disk, where
        // the commit would keep the operator waiting.
        if (backend.isDiskFull?.() === true) reply(outcome);
        else backend.durable.commit(() => reply(outcome));
      });
    };
    context.member.loop.propose(call, "compaction", bytes, settle, info);
  };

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
  // Without a quorum, the wait can be long. The callback reaches the call only through this
  // variable, so that a call whose client has given up can be garbage collected.
  let waiting: { call: ServerCall; makeJob: () => Job } | undefined = { call, makeJob };
  call.onEnd(() => (waiting = undefined));
  const start = (error?: EtcdError): void => {
    if (waiting === undefined) return;
    if (error === undefined) context.scheduler.start(waiting.call, waiting.makeJob());
    else fail(context, waiting.call, error);
  };
  if (isSerializable) loop.serializableReads.read(start);
  else loop.readIndex(start);
}

/**
 * Copies the request's keys, which point into a frame that will be reused. This avoids `ownBytes`,
 * which creates Buffers and is slower.
 */
const ownRange = (request: RangeRequest): RangeRequest => {
  request.key = new Uint8Array(request.key);
  if (request.rangeEnd.length > 0) request.rangeEnd = new Uint8Array(request.rangeEnd);
  return request;
};

/**
 * Decodes a transaction. If it is nested too deeply for our decoder, reports "too many operations",
 * as etcd does.
 */
function decodeTxn(bytes: Uint8Array): TxnRequest {
  try {
    return decodeTxnRequest(bytes);
  } catch (error) {
    if (error instanceof TooDeepError && isDecodedByGo(bytes)) throw errors.tooManyOps();
    throw error;
  }
}
