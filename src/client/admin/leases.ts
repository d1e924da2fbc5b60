// The Lease API, for leases that are identified by their ID.
import { leaseNotFoundError } from "../error.ts";
import type { Scope } from "../keys.ts";
import { type CallOptions, checkOptions, waitRules } from "../options.ts";
import { sentOnce, type Session } from "../session.ts";
import { methods } from "../wire/index.ts";

/** A lease, as the cluster sees it. */
export interface LeaseInfo {
  readonly id: bigint;
  readonly grantedSeconds: number;
  /** The time until the lease expires, unless it is renewed. */
  readonly leftSeconds: number;
  readonly keys: readonly Uint8Array[];
}

/**
 * Inspects, renews or revokes any lease by its ID. Each method throws an `EtcdError` if the request
 * is rejected or gets no response.
 */
export class Leases {
  readonly #session: Session;
  readonly #scope: Scope;

  constructor(session: Session, scope: Scope) {
    this.#session = session;
    this.#scope = scope;
  }

  /** Returns the ids of all leases. */
  async ids(options?: CallOptions): Promise<bigint[]> {
    const { leases } = await this.#session.call(methods.leaseLeases, {}, options);
    return leases.map(({ ID }) => ID);
  }

  /** Returns a lease's TTL, remaining time and keys, or undefined if it does not exist. */
  async get(id: bigint, options?: CallOptions): Promise<LeaseInfo | undefined> {
    const request = { ID: id, keys: true };
    const answer = await this.#session.call(methods.leaseTimeToLive, request, options);
    if (answer.TTL < 0) return undefined;
    const keys = answer.keys.map((key) => this.#scope.strip(key));
    return { id, grantedSeconds: answer.grantedTTL, leftSeconds: answer.TTL, keys };
  }

  /**
   * Revokes a lease, which deletes its keys.
   * @throws {EtcdError} See `isLeaseNotFound` and `isOutcomeUnknown`.
   */
  async revoke(id: bigint, options?: CallOptions): Promise<void> {
    // Do not retry: a delayed attempt could revoke a later lease with the same ID.
    await this.#session.call(sentOnce(methods.leaseRevoke), { ID: id }, options);
  }

  /**
   * Renews a lease once, and returns its new remaining time in seconds.
   * @throws {EtcdError} See `isLeaseNotFound`.
   */
  async renew(id: bigint, options: CallOptions = {}): Promise<number> {
    checkOptions("renew", options, waitRules);
    const timeoutMs = this.#session.limitOf(options.timeoutMs);
    const limits = { signal: options.signal, timeoutMs, failover: true };
    const { TTL } = await this.#session.leases.renewOnce(id, limits);
    if (TTL <= 0) throw leaseNotFoundError();
    return TTL;
  }
}
