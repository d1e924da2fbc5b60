// The writes of etcdserverpb.KV, from their checks to their proposal. A write's bytes go into the log
// unchanged. Costly writes wait here, because in the log they would hold up everybody's.
import { ownBytes } from "../../base/index.ts";
import {
  checkDeleteRangeRequest,
  checkPutAuth,
  checkPutRequest,
  checkTxnAuth,
} from "../../core/apply/index.ts";
import type { AuthInfo } from "../../core/auth/index.ts";
import { choosePathInSteps, comparesRange, comparisonSteps } from "../../core/mvcc/index.ts";
import {
  decodeDeleteRangeRequest,
  decodePutRequest,
  decodeTxnRequest,
  type PutRequest,
  type TxnRequest,
} from "../../core/proto/index.ts";
import type { MethodHandler, ServerCall } from "../../io/grpc/index.ts";
import type { Settled } from "../member/index.ts";
import { rangeBytes, storedBytesOf, txnAnswerBytes } from "./answer-size.ts";
import { CallTurns } from "./call-turns.ts";
import { cold, type LoadWrite, unaryWrite } from "./cold-reads.ts";
import { fail, type RpcContext } from "./context.ts";
import { identify } from "./identity.ts";
import { replying, wholeBytesMax } from "./large-answer.ts";

export interface Quotas {
  /** Throws if a prefix is over its quota. Call the returned function when the write has completed. */
  reserve(write: PutRequest | TxnRequest): (() => void) | undefined;
}

type Settle = (outcome: Settled) => void;

interface Turn {
  /** Called once the write has an outcome, or is not proposed in this turn. */
  readonly done: () => void;
  /** Asks for another turn. */
  readonly again: () => void;
}

/** The estimated time of reading stored records, and of one step of comparisons. */
const msPerStoredByte = 1e-6;
const msPerStep = 1;

/** The estimated answers of the writes that are proposed without an admission. */
const expectedBytesMax = 16 * 1024 * 1024;

/** Books time that a write takes outside the read pace to its client. */
function charge({ usage }: ServerCall, ms: number): void {
  if (usage !== undefined && ms > 0) usage.readMs += ms;
}

export class KvWrites {
  readonly #context: RpcContext;
  readonly #quotas: Quotas | undefined;
  /** Later writes wait for long comparisons, so the log gets one such transaction at a time. */
  readonly #comparing = new CallTurns(1);
  #expectedBytes = 0;

  constructor(context: RpcContext, quotas: Quotas | undefined) {
    this.#context = context;
    this.#quotas = quotas;
  }

  put(): MethodHandler {
    const context = this.#context;
    const { server } = context;
    return unaryWrite(context, decodePutRequest, (call, request, bytes, load) => {
      checkPutRequest(request);
      const info = identify(context, call);
      const storedBytes = load({ case: "requestPut", value: request }, () =>
        storedBytesOf(server.store, request),
      );
      if (storedBytes === cold) return;
      charge(call, storedBytes * msPerStoredByte);
      if (!this.#needsAdmission(call, storedBytes)) {
        return this.#atOnce(call, storedBytes, (settle) =>
          server.writes.put(request, bytes, this.#withinQuotas(request, info, settle), info),
        );
      }
      const own = ownBytes(bytes);
      this.#whenAdmitted(call, storedBytes, (settle) => {
        const kept = decodePutRequest(own);
        server.writes.put(kept, own, this.#withinQuotas(kept, info, settle), info);
      });
    });
  }

  deleteRange(): MethodHandler {
    const context = this.#context;
    return unaryWrite(context, decodeDeleteRangeRequest, (call, request, bytes, load) => {
      checkDeleteRangeRequest(request);
      const info = identify(context, call);
      const { store, member } = context.server;
      const answerBytes = load({ case: "requestDeleteRange", value: request }, () =>
        request.prevKv ? rangeBytes(store, request) : 0,
      );
      if (answerBytes === cold) return;
      if (!this.#needsAdmission(call, answerBytes)) {
        return this.#atOnce(call, answerBytes, (settle) =>
          member.propose("deleteRange", bytes, settle, info),
        );
      }
      charge(call, msPerStep);
      const own = ownBytes(bytes);
      this.#whenAdmitted(call, answerBytes, (settle) =>
        member.propose("deleteRange", own, settle, info),
      );
    });
  }

  /** Proposes a checked transaction that writes. */
  txn(call: ServerCall, request: TxnRequest, bytes: Uint8Array, load: LoadWrite): void {
    const context = this.#context;
    const { server } = context;
    const info = identify(context, call);
    const answerBytes = load({ case: "requestTxn", value: request }, () =>
      txnAnswerBytes(server, request, call.isBacklogged === true),
    );
    if (answerBytes === cold) return;
    const steps = comparesRange(request) ? this.#longComparisonSteps(request) : 0;
    if (steps === 0 && !this.#needsAdmission(call, answerBytes)) {
      return this.#atOnce(call, answerBytes, (settle) =>
        server.writes.txn(request, bytes, this.#withinQuotas(request, info, settle), info),
      );
    }
    charge(call, msPerStep);
    const own = ownBytes(bytes);
    const propose = (settle: Settle): void => {
      const kept = decodeTxnRequest(own);
      server.writes.txn(kept, own, this.#withinQuotas(kept, info, settle), info);
    };
    if (steps === 0) return this.#whenAdmitted(call, answerBytes, propose);
    const takeTurn = (): void =>
      this.#comparing.take(call, info?.username ?? "", (done) => {
        charge(call, steps * msPerStep);
        this.#whenAdmitted(call, answerBytes, propose, { done, again: takeTurn });
      });
    takeTurn();
  }

  #needsAdmission(call: ServerCall, answerBytes: number): boolean {
    if (answerBytes === 0) return false;
    const isFull = this.#expectedBytes + answerBytes > expectedBytesMax;
    return isFull || answerBytes > wholeBytesMax || call.isBacklogged === true;
  }

  /** Proposes a write whose answer is short, and counts that answer until it is made. */
  #atOnce(call: ServerCall, answerBytes: number, propose: (settle: Settle) => void): void {
    const reply = replying(this.#context, call);
    if (answerBytes === 0) return propose(reply);
    propose((outcome) => {
      this.#expectedBytes -= answerBytes;
      reply(outcome);
    });
    this.#expectedBytes += answerBytes;
  }

  /** Returns 0 if the comparisons take one step now. Many end at their first key. */
  #longComparisonSteps(request: TxnRequest): number {
    const { store } = this.#context.server;
    const steps = comparisonSteps(store, request);
    if (steps <= 1) return 0;
    const { ranges } = store.counts;
    const { done } = choosePathInSteps(store, request).next();
    store.counts.ranges = ranges;
    return done === true ? 0 : steps;
  }

  /**
   * A write's answer is made when it is applied, so a large one is admitted before it is proposed.
   * It also waits while its client leaves other answers unread, and gives up its `turn` meanwhile.
   */
  #whenAdmitted(
    call: ServerCall,
    bytes: number,
    propose: (settle: Settle) => void,
    turn?: Turn,
  ): void {
    const context = this.#context;
    const done = turn?.done;
    context.admission.admit(call, { kind: "write", bytes, onDropped: done }, (permit) => {
      if (call.isBacklogged === true) {
        permit.release();
        if (done !== undefined) context.slices.later(done);
        return call.afterBacklog!(turn?.again ?? (() => this.#whenAdmitted(call, bytes, propose)));
      }
      const reply = replying(context, call, permit);
      try {
        propose((outcome) => {
          reply(outcome);
          if (done !== undefined) context.slices.later(done);
        });
      } catch (error) {
        permit.release();
        fail(context, call, error);
        done?.();
      }
    });
  }

  /** Reserves a write's growth against the quotas of its prefixes until it has completed. */
  #withinQuotas(
    write: PutRequest | TxnRequest,
    info: AuthInfo | undefined,
    settle: Settle,
  ): Settle {
    let release: (() => void) | undefined;
    try {
      release = this.#quotas?.reserve(write);
    } catch (error) {
      // Who may not write there must not learn about the prefix.
      if ("success" in write) checkTxnAuth(this.#context.server, info, write);
      else checkPutAuth(this.#context.server, info, write);
      throw error;
    }
    if (release === undefined) return settle;
    return (outcome) => {
      release();
      settle(outcome);
    };
  }
}
