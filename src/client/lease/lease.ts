// A lease is kept alive until it is revoked or released. Its keys are deleted when it ends.
import { Code } from "../../core/errors/index.ts";
import { channels } from "../diagnostics.ts";
import { isLeaseNotFound } from "../error.ts";
import { type CallOptions, callRules, checkOptions, is } from "../options.ts";
import { sentOnce, type Session } from "../session.ts";
import { CallError, isClosed, methods } from "../wire/index.ts";
import { type KeptLease, renewalsPerTtl } from "./keeper.ts";

/** The options of `lease`. */
export interface LeaseOptions extends CallOptions {
  /** How long the keys stay after this process has stopped renewing the lease. */
  readonly ttlSeconds: number;
  /** With false the client does not renew the lease, so it ends after `ttlSeconds`. */
  readonly keepAlive?: boolean | undefined;
  /** The lease's id. By default the cluster chooses it. */
  readonly id?: bigint | undefined;
}

const leaseRules = { ttlSeconds: is.finite, keepAlive: is.boolean, id: is.bigint, ...callRules };

/** The longest wait for the revocation when the lease is disposed of. */
const revokeTimeoutMsMax = 5000;

/** A granted lease. Keys that are put with it are deleted when it ends. */
export class Lease implements AsyncDisposable {
  readonly id: bigint;
  /** The granted time to live. It may be longer than the one asked for. */
  readonly ttlSeconds: number;
  readonly #session: Session;
  readonly #kept: KeptLease;
  readonly #lost = new AbortController();
  /** The program has chosen the id, so it may grant it again. A late revocation would end that lease. */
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
    // A late copy makes an empty lease, which only expires. With a chosen id it would revive a revoked one.
    const method = hasChosenId ? sentOnce(methods.leaseGrant) : methods.leaseGrant;
    const { ID, TTL } = await session.send(method, request, options);
    const ttlMs = TTL * 1000;
    const nowMs = host.nowMs();
    // A grant that waited for an election would count as nearly over. A renewal starts the count again.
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
   * Aborts when the lease has ended, or may have. Work that relies on its keys must stop then. The
   * reason is an `EtcdError` that says why. `revoke` and `release` abort it, too.
   */
  get lost(): AbortSignal {
    if (!this.#lost.signal.aborted) this.#session.leases.checkExpiry(this.id);
    return this.#lost.signal;
  }

  /** False once the lease is lost. It reads the clock, so it is right after a blocked event loop. */
  get isAlive(): boolean {
    return !this.lost.aborted;
  }

  /**
   * Ends the lease now, and deletes its keys. A lease that has ended already is no error.
   * @throws {EtcdError} If the cluster does not answer. The lease then ends by its TTL.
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

  /** Stops renewing the lease. Its keys stay until its time is over. */
  release(): void {
    this.#session.leases.forget(this.#kept);
    if (this.#lost.signal.aborted) return;
    this.#lost.abort(new CallError(Code.NotFound, "the lease was released"));
  }

  /** Revokes the lease, and never throws: a cluster that cannot be reached ends it by its TTL. */
  async [Symbol.asyncDispose](): Promise<void> {
    const timeoutMs = Math.min(this.ttlSeconds * 1000, revokeTimeoutMsMax);
    await this.revoke({ timeoutMs }).catch(() => {});
  }
}
