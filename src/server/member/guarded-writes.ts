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

type Guarded = Pick<MemberState, "member" | "log" | "options" | "memberId" | "isOverQuota">;

/** A request, decoded and as it came. `RaftLoop.propose` describes the rest. */
interface ClientWrite<Request> {
  readonly request: Request;
  readonly bytes: Uint8Array;
  readonly info?: AuthInfo | undefined;
  readonly origin?: Origin | undefined;
}

export class GuardedWrites {
  readonly #server: Guarded;

  constructor(server: Guarded) {
    this.#server = server;
  }

  /** Proposes a put that the quota allows; else raises the alarm and refuses. */
  put(
    { request, bytes, info, origin }: ClientWrite<PutRequest>,
    settle: (outcome: Settled) => void,
  ): void {
    if (this.#server.isOverQuota(putCost(request.key, request.value))) return this.#noSpace(settle);
    this.#server.member.propose("put", bytes, settle, info, origin);
  }

  txn(
    { request, bytes, info, origin }: ClientWrite<TxnRequest>,
    settle: (outcome: Settled) => void,
  ): void {
    const cost = putBytes(request);
    if (cost > 0 && this.#server.isOverQuota(cost)) return this.#noSpace(settle);
    this.#server.member.propose("txn", bytes, settle, info, origin);
  }

  grantLease(
    { bytes, info, origin }: Omit<ClientWrite<unknown>, "request">,
    settle: (outcome: Settled) => void,
  ): void {
    if (this.#server.isOverQuota(leaseGrantBytes)) return this.#noSpace(settle);
    this.#server.member.propose("leaseGrant", bytes, settle, info, origin);
  }

  #noSpace(settle: (outcome: Settled) => void): void {
    this.raiseNoSpace(() => settle(errors.noSpace()));
  }

  /** Raises the alarm through the log, and continues when that is done or has failed. */
  raiseNoSpace(then: () => void): void {
    if (this.#server.options.isObserver === true) return then();
    this.#server.log.warn("message exceeded backend quota; raising alarm", {
      "quota-size-bytes": this.#server.options.quotaBackendBytes,
      "quota-size": humanSize(this.#server.options.quotaBackendBytes),
      error: errors.noSpace(),
    });
    const action = AlarmAction.ACTIVATE;
    const request = { action, memberID: this.#server.memberId, alarm: AlarmType.NOSPACE };
    const bytes = encodeAlarmRequest(makeAlarmRequest(request));
    this.#server.member.propose("alarm", bytes, then);
  }
}
