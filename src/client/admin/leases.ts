// Leases of others, by their ids.
import type { Scope } from "../keys.ts";
import type { CallOptions, Session } from "../session.ts";
import { methods } from "../wire/index.ts";

export interface LeaseInfo {
  readonly id: bigint;
  readonly grantedSeconds: number;
  /** Until it ends, unless it is renewed. */
  readonly leftSeconds: number;
  readonly keys: readonly Uint8Array[];
}

export class Leases {
  readonly #session: Session;
  readonly #scope: Scope;

  constructor(session: Session, scope: Scope) {
    this.#session = session;
    this.#scope = scope;
  }

  async ids(options?: CallOptions): Promise<bigint[]> {
    const { leases } = await this.#session.call(methods.leaseLeases, {}, options);
    return leases.map(({ ID }) => ID);
  }

  /** Undefined when there is no such lease. */
  async get(id: bigint, options?: CallOptions): Promise<LeaseInfo | undefined> {
    const request = { ID: id, keys: true };
    const answer = await this.#session.call(methods.leaseTimeToLive, request, options);
    if (answer.TTL < 0) return undefined;
    const keys = answer.keys.map((key) => this.#scope.strip(key));
    return { id, grantedSeconds: answer.grantedTTL, leftSeconds: answer.TTL, keys };
  }

  /** Ends it, and deletes its keys. */
  async revoke(id: bigint, options?: CallOptions): Promise<void> {
    await this.#session.call(methods.leaseRevoke, { ID: id }, options);
  }

  /** Renews it once, and gives the seconds it has now. */
  renew(id: bigint, options: CallOptions = {}): Promise<number> {
    return this.#session.leases.renewOnce(id, options);
  }
}
