// The writes of etcdserverpb.KV: what each one reads, and how it is proposed.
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
import type { Proposal } from "../../member/index.ts";
import type { RpcContext } from "../context.ts";
import { rangeBytes, storedBytesOf, txnAnswerBytes } from "./answer-size.ts";
import type { Write, WriteKind } from "./proposals.ts";

export interface Quotas {
  /** Throws if a prefix is over its quota. Call the returned function when the write has completed. */
  reserve(write: PutRequest | TxnRequest): (() => void) | undefined;
}

export const puts = (context: RpcContext, quotas: Quotas | undefined): WriteKind<PutRequest> => ({
  name: "put",
  decode: decodePutRequest,
  reads: { operation: (value) => ({ case: "requestPut", value }), answerBytes: storedBytesOf },
  submit: (write, proposal) => {
    reserveQuotas(context, quotas, write, proposal);
    context.member.writes.put(write, proposal);
  },
});

export const deletions: WriteKind<DeleteRangeRequest> = {
  name: "deleteRange",
  decode: decodeDeleteRangeRequest,
  reads: {
    operation: (value) => ({ case: "requestDeleteRange", value }),
    answerBytes: (store, request) => (request.prevKv ? rangeBytes(store, request) : 0),
  },
};

export const txns = (context: RpcContext, quotas: Quotas | undefined): WriteKind<TxnRequest> => ({
  name: "txn",
  decode: decodeTxnRequest,
  reads: {
    operation: (value) => ({ case: "requestTxn", value }),
    answerBytes: (_, request) => txnAnswerBytes(context, request),
    isSlow: hasLongComparisons,
  },
  submit: (write, proposal) => {
    reserveQuotas(context, quotas, write, proposal);
    context.member.writes.txn(write, proposal);
  },
});

/**
 * Returns true if the comparisons take more than one step. A comparison over a long range often
 * fails at its first key, so this runs the first step to find out.
 */
function hasLongComparisons(store: Store, request: TxnRequest): boolean {
  if (!comparesRange(request) || comparisonSteps(store, request) <= 1) return false;
  return choosePathInSteps(store, request).next().done !== true;
}

/** Reserves a write's growth against the quotas of its prefixes until it has completed. */
function reserveQuotas(
  { member }: RpcContext,
  quotas: Quotas | undefined,
  { request, info }: Write<PutRequest> | Write<TxnRequest>,
  proposal: Proposal,
): void {
  try {
    const release = quotas?.reserve(request);
    if (release !== undefined) proposal.hold({ release });
  } catch (error) {
    // Check permissions, so that a quota error does not reveal the prefix to a user who cannot write to it.
    if ("success" in request) checkTxnAuth(member, info, request);
    else checkPutAuth(member, info, request);
    throw error;
  }
}
