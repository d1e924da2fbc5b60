// Checks the quota and the disk for writes that make the database larger, before they are proposed.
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
import type { Proposal } from "./turn/proposal.ts";
import { fullDiskRefusal } from "./upkeep/full-disk.ts";
import type { MemberState } from "./member-state.ts";

type Guarded = Pick<
  MemberState,
  "loop" | "log" | "options" | "memberId" | "isOverQuota" | "fullDisk"
>;

interface EncodedWrite {
  readonly bytes: Uint8Array;
  readonly info?: AuthInfo | undefined;
}

/** A request in both forms: decoded, and in its original bytes. */
interface ClientWrite<Request> extends EncodedWrite {
  readonly request: Request;
}

export class GuardedWrites {
  readonly #member: Guarded;

  constructor(member: Guarded) {
    this.#member = member;
  }

  /** Submits a put if there is room for it. Exceeding the quota also raises NOSPACE. */
  put(write: ClientWrite<PutRequest>, proposal: Proposal): void {
    this.#submit(write, proposal, putCost(write.request.key, write.request.value));
  }

  txn(write: ClientWrite<TxnRequest>, proposal: Proposal): void {
    this.#submit(write, proposal, putBytes(write.request));
  }

  grantLease(write: EncodedWrite, proposal: Proposal): void {
    this.#submit(write, proposal, leaseGrantBytes);
  }

  #submit({ bytes, info }: EncodedWrite, proposal: Proposal, cost: number): void {
    const { fullDisk, loop } = this.#member;
    if (cost > 0 && fullDisk.refusesWrites()) proposal.finish(fullDiskRefusal);
    else if (cost > 0 && this.#member.isOverQuota(cost))
      this.raiseNoSpace(() => proposal.finish(errors.noSpace()));
    else loop.proposer.submit(proposal, bytes, info);
  }

  /** Proposes the NOSPACE alarm, and calls `then` when that has succeeded or failed. */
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
    this.#member.loop.propose("upkeep", "alarm", bytes, then);
  }
}
