// The writes of etcdserverpb.KV: what each reads, and how it is proposed.
import { checkPutAuth, checkTxnAuth } from "../../../core/apply/index.ts";
import {
  choosePathInSteps,
  comparesRange,
  comparisonSteps,
  type Store,
} from "../../../core/mvcc/index.ts";
import {
  decodeDeleteRangeRequest,
  decodePutRequest,
  decodeTxnRequest,
  type DeleteRangeRequest,
  type PutRequest,
  type TxnRequest,
} from "../../../core/proto/index.ts";
import type { Settled } from "../../member/index.ts";
import type { RpcContext } from "../context.ts";
import { rangeBytes, storedBytesOf, txnAnswerBytes } from "./answer-size.ts";
import type { Write, WriteKind } from "./proposals.ts";

export interface Quotas {
  /** Throws if a prefix is over its quota. Call the returned function when the write has completed. */
  reserve(write: PutRequest | TxnRequest): (() => void) | undefined;
}

type Settle = (outcome: Settled) => void;

export const puts = (context: RpcContext, quotas: Quotas | undefined): WriteKind<PutRequest> => ({
  decode: decodePutRequest,
  reads: { operation: (value) => ({ case: "requestPut", value }), answerBytes: storedBytesOf },
  propose: (write, settle) =>
    context.member.writes.put(write, withinQuotas(context, quotas, write, settle)),
});

export const deletions = ({ member }: RpcContext): WriteKind<DeleteRangeRequest> => ({
  decode: decodeDeleteRangeRequest,
  reads: {
    operation: (value) => ({ case: "requestDeleteRange", value }),
    answerBytes: (store, request) => (request.prevKv ? rangeBytes(store, request) : 0),
  },
  propose: ({ bytes, info, origin }, settle) =>
    member.loop.propose("deleteRange", bytes, settle, info, origin),
});

export const txns = (context: RpcContext, quotas: Quotas | undefined): WriteKind<TxnRequest> => ({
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
