// Forwards lease renewals to the leader, each in its own HTTP request (lease/leasehttp). clientv3
// repeats a renewal twice a second until it gets a response, which would swamp a slow leader, so
// waiting renewals of the same lease are merged.
import type { Id64 } from "../../../base/index.ts";
import type { EtcdError } from "../../../core/errors/index.ts";
import {
  decodeLeaseKeepAliveResponse,
  encodeLeaseKeepAliveRequest,
  makeLeaseKeepAliveRequest,
} from "../../../core/proto/index.ts";
import type { LeaderForwarding } from "../cluster/leader-forwarding.ts";
import { askAboutLease } from "./lease-question.ts";

/** The most leases whose renewals are in flight. Others wait, in order. */
const askedMax = 128;

interface Waiting {
  readonly done: (outcome: number | EtcdError) => void;
  readonly isAbandoned: () => boolean;
}

export class ForwardedRenewals {
  readonly #forwarding: LeaderForwarding;
  /**
   * Renewals that have not been forwarded yet, by lease. One request will serve all of a lease's
   * waiters.
   */
  readonly #waiting = new Map<Id64, Waiting[]>();
  #asked = 0;

  constructor(forwarding: LeaderForwarding) {
    this.#forwarding = forwarding;
  }

  /** The number of renewals in flight. */
  get asked(): number {
    return this.#asked;
  }

  /** If `isAbandoned` returns true, the caller has left and `done` may never be called. */
  renew(id: Id64, done: Waiting["done"], isAbandoned: Waiting["isAbandoned"]): void {
    const others = this.#waiting.get(id);
    if (others === undefined) this.#waiting.set(id, [{ done, isAbandoned }]);
    else others.push({ done, isAbandoned });
    this.#askMore();
  }

  #askMore(): void {
    for (const [id, waiting] of this.#waiting) {
      if (this.#asked >= askedMax) return;
      this.#waiting.delete(id);
      this.#ask(id, waiting);
    }
  }

  #ask(id: Id64, waiting: readonly Waiting[]): void {
    this.#asked++;
    const body = encodeLeaseKeepAliveRequest(makeLeaseKeepAliveRequest({ ID: id }));
    const decode = (answer: Uint8Array): number => decodeLeaseKeepAliveResponse(answer).TTL;
    askAboutLease(this.#forwarding, { path: "/leases", body, decode, notFound: 0 }, (outcome) => {
      this.#asked--;
      for (const one of waiting) if (!one.isAbandoned()) one.done(outcome);
      this.#askMore();
    });
  }
}
