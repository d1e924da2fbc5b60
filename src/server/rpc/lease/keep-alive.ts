// Serves one LeaseKeepAlive stream. etcd handles a stream's requests one at a time, and on a
// follower each takes a round trip to the leader, so a client with hundreds of leases can fall
// behind and lose them. We run many renewals concurrently, and send the responses in order.
import type { Id64 } from "../../../base/index.ts";
import { checkLeaseWrite } from "../../../core/apply/index.ts";
import { EtcdError } from "../../../core/errors/index.ts";
import {
  decodeLeaseKeepAliveRequest,
  encodeLeaseKeepAliveResponse,
} from "../../../core/proto/index.ts";
import {
  okStatus,
  type RequestSink,
  type ServerCall,
  type Status,
} from "../../../io/grpc/index.ts";
import { fail, headerOf, type ServerContext } from "../context.ts";
import { requireUser } from "../auth/identity.ts";
import { RenewalTimes } from "./renewal-times.ts";

/** The most renewals in flight on one stream. At the limit, the stream is not read. */
const renewalsMax = 1000;
/**
 * After this many requests, the stream pauses until the next iteration of the event loop. It does
 * not go through the scheduler, because renewals must not queue behind other clients.
 */
const renewalsPerStep = 100;

/** A stream that should end waits at most this long for its next renewal. */
const lastRenewalWaitMsMax = 7000;
/** It then stays open for this long, because a client renews the leases that are due together. */
const burstMs = 50;

/** A queued request. `answer` is set when its renewal has completed. */
interface Renewal {
  answer: (() => void) | undefined;
}

export class KeepAliveStream implements RequestSink {
  readonly #context: ServerContext;
  readonly #call: ServerCall;
  readonly #ended: () => void;
  readonly #times = new RenewalTimes();
  #renewals: Renewal[] = [];
  /** Whether the client has stopped reading. */
  #isUnread = false;
  #stepRenewals = 0;
  /** Set by `endAfterRenewal`. */
  #lastStatus: Status | undefined;

  constructor(context: ServerContext, call: ServerCall, ended: () => void) {
    this.#context = context;
    this.#call = call;
    this.#ended = ended;
    call.onDrain = () => {
      this.#isUnread = false;
      this.#pace();
    };
  }

  message(bytes: Uint8Array): void {
    const renewal = this.#enqueue();
    try {
      this.#renew(renewal, decodeLeaseKeepAliveRequest(bytes).ID);
    } catch (error) {
      this.#failIn(renewal, error);
    }
    if (this.#lastStatus !== undefined) this.#endIn(burstMs, this.#lastStatus);
    if (++this.#stepRenewals === renewalsPerStep) {
      this.#context.member.clock.later(() => {
        this.#stepRenewals = 0;
        this.#pace();
      });
    }
    this.#pace();
  }

  halfClose(): void {
    this.endAfterAnswers(okStatus);
  }

  /** Ends the stream after responding to all the renewals received so far. */
  endAfterAnswers(status: Status): void {
    this.#settle(this.#enqueue(), () => this.#end(status));
  }

  /** Like `endAfterAnswers`, but first waits for the next renewal if that is expected soon. */
  endAfterRenewal(status: Status): void {
    const waitMs = this.#times.untilExpected(this.#context.member.clock.nowMs());
    this.#lastStatus = status;
    if (this.#renewals.length > 0 || waitMs > lastRenewalWaitMsMax) this.endAfterAnswers(status);
    else this.#endIn(waitMs, status);
  }

  get endsAfterRenewal(): boolean {
    return this.#lastStatus !== undefined;
  }

  #endIn(ms: number, status: Status): void {
    this.#context.member.clock.after(ms, () => this.endAfterAnswers(status));
  }

  #enqueue(): Renewal {
    const renewal: Renewal = { answer: undefined };
    this.#renewals.push(renewal);
    return renewal;
  }

  /**
   * Renews a lease. An unknown or expired lease gets a response with TTL 0, and the stream stays
   * open.
   */
  #renew(renewal: Renewal, ID: Id64): void {
    // Take the header before renewing. A later revision could suggest that the lease was still
    // alive at a revision at which it had already been revoked.
    const header = headerOf(this.#context);
    this.#check(ID);
    const { leases, clock } = this.#context.member;
    const requestedMs = clock.nowMs();
    leases.renew(
      ID,
      (outcome) => {
        if (outcome instanceof EtcdError) return this.#failIn(renewal, outcome);
        this.#times.renewed(ID, outcome, { requestedMs, nowMs: clock.nowMs() });
        const response = { header, ID, TTL: outcome };
        this.#settle(renewal, () => {
          this.#isUnread = !this.#call.send(encodeLeaseKeepAliveResponse(response));
        });
        this.#pace();
      },
      () =>
        this.#call.ended || renewal.answer !== undefined || !this.#isStillPermitted(renewal, ID),
      this.#times.requested(ID, requestedMs),
    );
  }

  /** Renewing needs write permission for all keys of the lease (EtcdServer.checkLeaseRenew). */
  #check(id: Id64): void {
    const { member } = this.#context;
    if (member.auth.isEnabled) checkLeaseWrite(member, requireUser(this.#context, this.#call), id);
  }

  /** Checked while a renewal waits, because the lease's keys and the permissions may change. */
  #isStillPermitted(renewal: Renewal, id: Id64): boolean {
    try {
      this.#check(id);
      return true;
    } catch (error) {
      this.#failIn(renewal, error);
      return false;
    }
  }

  #failIn(renewal: Renewal, error: unknown): void {
    this.#settle(renewal, () => {
      this.#ended();
      fail(this.#context, this.#call, error);
    });
  }

  #end(status: Status): void {
    this.#ended();
    this.#call.end(status);
  }

  /** Records a renewal's outcome, and sends all the responses that are ready, in order. */
  #settle(renewal: Renewal, answer: () => void): void {
    renewal.answer = answer;
    while (this.#renewals[0]?.answer !== undefined && !this.#call.ended)
      this.#renewals.shift()!.answer!();
    if (this.#call.ended) this.#renewals = [];
  }

  #pace(): void {
    const isBusy = this.#renewals.length >= renewalsMax || this.#stepRenewals >= renewalsPerStep;
    if (this.#isUnread || isBusy) this.#call.pause();
    else this.#call.resume();
  }
}
