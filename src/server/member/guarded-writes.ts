// Checks the quota for writes that make the database larger, before they are proposed.
import { humanSize } from "../../base/index.ts";
import { leaseGrantBytes, putBytes, putCost } from "../../core/apply/index.ts";
import type { AuthInfo } from "../../core/auth/index.ts";
import { errors } from "../../core/errors/index.ts";
import {
  AlarmAction,
  AlarmType,
  encodeAlarmRequest,
  makeAlarmRequest,
  type PutRequest,
  type TxnRequest,
} from "../../core/proto/index.ts";
import type { Settled } from "./turn/raft-loop.ts";
import type { Origin } from "./turn/wait.ts";
import type { MemberState } from "./member-state.ts";

type Guarded = Pick<MemberState, "loop" | "log" | "options" | "memberId" | "isOverQuota">;

/** A request, decoded and as it came. `RaftLoop.propose` describes the rest. */
interface ClientWrite<Request> {
  readonly request: Request;
  readonly bytes: Uint8Array;
  readonly info?: AuthInfo | undefined;
  readonly origin?: Origin | undefined;
}

export class GuardedWrites {
  readonly #member: Guarded;

  constructor(member: Guarded) {
    this.#member = member;
  }

  /** Proposes a put that the quota allows; else raises the alarm and refuses. */
  put(
    { request, bytes, info, origin }: ClientWrite<PutRequest>,
    settle: (outcome: Settled) => void,
  ): void {
    if (this.#member.isOverQuota(putCost(request.key, request.value))) return this.#noSpace(settle);
    this.#member.loop.propose("put", bytes, settle, info, origin);
  }

  txn(
    { request, bytes, info, origin }: ClientWrite<TxnRequest>,
    settle: (outcome: Settled) => void,
  ): void {
    const cost = putBytes(request);
    if (cost > 0 && this.#member.isOverQuota(cost)) return this.#noSpace(settle);
    this.#member.loop.propose("txn", bytes, settle, info, origin);
  }

  grantLease(
    { bytes, info, origin }: Omit<ClientWrite<unknown>, "request">,
    settle: (outcome: Settled) => void,
  ): void {
    if (this.#member.isOverQuota(leaseGrantBytes)) return this.#noSpace(settle);
    this.#member.loop.propose("leaseGrant", bytes, settle, info, origin);
  }

  #noSpace(settle: (outcome: Settled) => void): void {
    this.raiseNoSpace(() => settle(errors.noSpace()));
  }

  /** Raises the alarm through the log, and continues when that is done or has failed. */
  raiseNoSpace(then: () => void): void {
    if (this.#member.options.isObserver === true) return then();
    this.#member.log.warn("message exceeded backend quota; raising alarm", {
      "quota-size-bytes": this.#member.options.quotaBackendBytes,
      "quota-size": humanSize(this.#member.options.quotaBackendBytes),
      error: errors.noSpace(),
    });
    const action = AlarmAction.ACTIVATE;
    const request = { action, memberID: this.#member.memberId, alarm: AlarmType.NOSPACE };
    const bytes = encodeAlarmRequest(makeAlarmRequest(request));
    this.#member.loop.propose("alarm", bytes, then);
  }
}
