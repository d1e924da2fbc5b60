// A lease is kept alive until it is revoked or released. Its keys are deleted when it ends.
import { errors } from "../../core/errors/index.ts";
import type { CallOptions, Session } from "../session.ts";
import { CallError, methods } from "../wire/index.ts";
import type { KeptLease } from "./keeper.ts";

export interface LeaseOptions extends CallOptions {
  /** How long the keys stay after this process has fallen silent. */
  readonly ttlSeconds: number;
  /** With false the client does not renew the lease, so it ends after `ttlSeconds`. */
  readonly keepAlive?: boolean | undefined;
  /** The lease's id. By default the cluster chooses it. */
  readonly id?: bigint | undefined;
}

/** The longest wait for the revocation when the lease is disposed of. */
const revokeTimeoutMsMax = 5000;

export class Lease implements AsyncDisposable {
  readonly id: bigint;
  /** What the cluster granted: it may be more than was asked for. */
  readonly ttlSeconds: number;
  /**
   * Aborts when the lease has ended, or may have: its keys are gone, and whatever relied on them must
   * stop. Its reason says why. Giving the lease back aborts it, too.
   */
  readonly lost: AbortSignal;
  readonly #session: Session;
  readonly #abort = new AbortController();

  private constructor(session: Session, kept: Omit<KeptLease, "onLost">) {
    this.id = kept.id;
    this.ttlSeconds = kept.ttlMs / 1000;
    this.lost = this.#abort.signal;
    this.#session = session;
    session.leases.keep({ ...kept, onLost: (error) => this.#abort.abort(error) });
  }

  static async grant(
    session: Session,
    { ttlSeconds, id = 0n, keepAlive = true, ...limits }: LeaseOptions,
  ): Promise<Lease> {
    if (!Number.isFinite(Math.ceil(ttlSeconds))) {
      throw new TypeError("a lease needs a time to live, as in lease({ ttlSeconds: 10 })");
    }
    let sinceMs = session.host.nowMs();
    const request = { TTL: Math.ceil(ttlSeconds), ID: id };
    const granted = await session.call(methods.leaseGrant, request, limits);
    const ttlMs = granted.TTL * 1000;
    const nowMs = session.host.nowMs();
    // A grant that waited for an election would count as nearly over. A renewal starts the count again.
    if (keepAlive && nowMs - sinceMs > ttlMs / 2) {
      const renewal = session.leases.renewOnce(granted.ID, {
        signal: limits.signal,
        timeoutMs: ttlMs / 3,
      });
      sinceMs = await renewal.then(
        () => nowMs,
        () => sinceMs,
      );
    }
    return new Lease(session, { id: granted.ID, ttlMs, keepAlive, endsMs: sinceMs + ttlMs });
  }

  /** Ends the lease now, and deletes its keys. */
  async revoke(limits: CallOptions = {}): Promise<void> {
    this.release();
    try {
      await this.#session.call(methods.leaseRevoke, { ID: this.id }, limits);
    } catch (error) {
      // Gone is gone.
      if ((error as Error).message !== errors.leaseNotFound().message) throw error;
    }
  }

  /** Lets the lease end by itself, in its own time: its keys stay until then. */
  release(): void {
    this.#session.leases.forget(this.id);
    this.#abort.abort(new CallError(errors.leaseNotFound().code, "the lease was given back"));
  }

  /** Gives the lease back. A cluster that cannot be reached ends it by itself, so this does not fail. */
  async [Symbol.asyncDispose](): Promise<void> {
    const timeoutMs = Math.min(this.ttlSeconds * 1000, revokeTimeoutMsMax);
    await this.revoke({ timeoutMs }).catch(() => {});
  }
}
