// A lease that is kept alive until it is revoked or released. Its keys are deleted when it expires.
import { Code } from "../../core/errors/index.ts";
import { channels } from "../diagnostics.ts";
import { isLeaseNotFound } from "../error.ts";
import { type CallOptions, callRules, checkOptions, is } from "../options.ts";
import { sentOnce, type Session } from "../session.ts";
import { CallError, isClosed, methods } from "../wire/index.ts";
import { type KeptLease, renewalsPerTtl } from "./keeper.ts";

/** The options of `lease`. */
export interface LeaseOptions extends CallOptions {
  /** The lease's time to live: how long its keys remain after this process stops renewing it. */
  readonly ttlSeconds: number;
  /** If false, the client does not renew the lease, so it expires after `ttlSeconds`. */
  readonly keepAlive?: boolean | undefined;
  /** The lease's id. By default the cluster chooses it. */
  readonly id?: bigint | undefined;
}

const leaseRules = { ttlSeconds: is.finite, keepAlive: is.boolean, id: is.bigint, ...callRules };

/** The longest wait for the revocation when the lease is disposed of. */
const revokeTimeoutMsMax = 5000;

/** A granted lease. Keys that are put with it are deleted when it expires or is revoked. */
export class Lease implements AsyncDisposable {
  readonly id: bigint;
  /** The granted time to live. It may be longer than the one requested. */
  readonly ttlSeconds: number;
  readonly #session: Session;
  readonly #kept: KeptLease;
  readonly #lost = new AbortController();
  /**
   * True if the program chose the ID. It may then grant that ID again, and a delayed revocation
   * would hit the new lease.
   */
  readonly #hasChosenId: boolean;

  private constructor(
    session: Session,
    { ttlSeconds, hasChosenId }: { readonly ttlSeconds: number; readonly hasChosenId: boolean },
    kept: Omit<KeptLease, "onLost">,
  ) {
    this.#hasChosenId = hasChosenId;
    this.id = kept.id;
    this.ttlSeconds = ttlSeconds;
    this.#session = session;
    const onLost = (error: CallError): void => {
      this.#lost.abort(error);
      if (kept.renewsMs === Infinity || isClosed(error)) return;
      channels.leaseLost.publish({ id: this.id, error });
    };
    this.#kept = { ...kept, onLost };
    session.leases.keep(this.#kept);
  }

  static async grant(session: Session, options: LeaseOptions): Promise<Lease> {
    if (options?.ttlSeconds === undefined) {
      throw new TypeError("a lease needs a time to live, as in lease({ ttlSeconds: 10 })");
    }
    checkOptions("lease", options, leaseRules);
    const { ttlSeconds, id = 0n, keepAlive = true, signal } = options;
    const { host } = session;
    let sinceMs = host.nowMs();
    const request = { TTL: Math.ceil(ttlSeconds), ID: id };
    const hasChosenId = id !== 0n;
    // A retry is normally harmless: a delayed attempt creates an empty lease, which expires. With a
    // chosen ID, however, it could bring back a lease that was revoked.
    const method = hasChosenId ? sentOnce(methods.leaseGrant) : methods.leaseGrant;
    const { ID, TTL } = await session.send(method, request, options);
    const ttlMs = TTL * 1000;
    const nowMs = host.nowMs();
    // The TTL is counted from the request, so a grant that waited for an election would look nearly
    // expired. Renewing it restarts the count.
    if (keepAlive && nowMs - sinceMs > ttlMs / 2) {
      const leftMs = sinceMs + (session.limitOf(options.timeoutMs) ?? Infinity) - nowMs;
      const limits = { signal, timeoutMs: Math.min(leftMs, ttlMs / 3), failover: true };
      const renewed = await session.leases.renewOnce(ID, limits).catch(() => undefined);
      if (renewed !== undefined && renewed.TTL > 0) sinceMs = nowMs;
    }
    const renewsMs = keepAlive ? sinceMs + ttlMs / renewalsPerTtl : Infinity;
    return new Lease(
      session,
      { ttlSeconds: TTL, hasChosenId },
      { id: ID, renewsMs, endsMs: sinceMs + ttlMs },
    );
  }

  /**
   * A signal that aborts when the lease has expired or been revoked, or may have. Work that relies
   * on its keys must then stop. The signal's reason is an `EtcdError` that explains why. `revoke`
   * and `release` also abort it.
   */
  get lost(): AbortSignal {
    if (!this.#lost.signal.aborted) this.#session.leases.checkExpiry(this.id);
    return this.#lost.signal;
  }

  /**
   * False once the lease is lost. This checks the clock, so it is accurate even after the event
   * loop was blocked.
   */
  get isAlive(): boolean {
    return !this.lost.aborted;
  }

  /**
   * Revokes the lease, which deletes its keys. It is not an error if the lease is already gone.
   * @throws {EtcdError} If the cluster does not respond. The lease then expires after its TTL.
   */
  async revoke(options: CallOptions = {}): Promise<void> {
    checkOptions("revoke", options, callRules);
    this.release();
    const method = this.#hasChosenId ? sentOnce(methods.leaseRevoke) : methods.leaseRevoke;
    try {
      await this.#session.send(method, { ID: this.id }, options);
    } catch (error) {
      if (!isLeaseNotFound(error)) throw error;
    }
  }

  /** Stops renewing the lease. Its keys remain until it expires. */
  release(): void {
    this.#session.leases.forget(this.#kept);
    if (this.#lost.signal.aborted) return;
    this.#lost.abort(new CallError(Code.NotFound, "the lease was released"));
  }

  /**
   * Revokes the lease, and never throws. If the cluster is unreachable, the lease expires after its
   * TTL.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    const timeoutMs = Math.min(this.ttlSeconds * 1000, revokeTimeoutMsMax);
    await this.revoke({ timeoutMs }).catch(() => {});
  }
}
