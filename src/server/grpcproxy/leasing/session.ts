import { Code, errors, EtcdError } from "../../../core/errors/index.ts";
import * as proto from "../../../core/proto/index.ts";
import { callUnary } from "../../../io/grpc-client/index.ts";
import type { Clock, Log } from "../../../io/host/index.ts";
import { sleep } from "../kv/unary.ts";
import type { Upstream } from "../upstream.ts";

/** As in etcd. Writers wait this long for the keys of a proxy that has died. */
const sessionTtlSeconds = 60;
/** A refused renewal is how the proxy learns that authentication was enabled. */
const sessionRenewalMs = 5000;
/** The proxy stops trusting its lease this long before the cluster can expire it. */
const sessionMarginMs = 2000;
const sessionRetryMs = 1000;
const timeoutMs = 5000;

/** The lease that this proxy's markers are attached to. The proxy has no token of its own. */
export class Session {
  /** Zero while there is none. */
  lease = 0n;
  readonly #upstream: Upstream;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #onSuspended: () => void;
  #validUntilMs = -Infinity;
  #isClosed = false;

  constructor(upstream: Upstream, clock: Clock, log: Log, onSuspended: () => void) {
    this.#onSuspended = onSuspended;
    this.#upstream = upstream;
    this.#clock = clock;
    this.#log = log;
  }

  /** Whether the lease is certain to exist, and callers without a token may read. */
  get isValid(): boolean {
    return !this.#isClosed && this.#clock.nowMs() < this.#validUntilMs;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  ask(method: string, request: Uint8Array): Promise<Uint8Array> {
    return callUnary(this.#upstream, { path: `/etcdserverpb.${method}`, timeoutMs }, request);
  }

  /** Makes the session invalid until its next renewal. No key that was owned can be trusted again. */
  suspend(): void {
    this.#validUntilMs = -Infinity;
    this.#onSuspended();
  }

  /** Keeps a lease until `close`. */
  async run(): Promise<void> {
    let lastError = "";
    while (!this.#isClosed) {
      let pauseMs = sessionRenewalMs;
      try {
        await this.#renew();
        lastError = "";
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
        if (isRefusal(error)) this.suspend();
        else pauseMs = sessionRetryMs;
        if (error.message !== lastError)
          this.#log.warn("failed to keep the leasing session", { error });
        lastError = error.message;
      }
      await sleep(this.#clock, pauseMs);
    }
  }

  /** Gives up all keys at once, so that writers need not wait for the lease to expire. */
  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.lease === 0n) return;
    try {
      await this.ask("Lease/LeaseRevoke", proto.encodeLeaseRevokeRequest({ ID: this.lease }));
    } catch (error) {
      this.#log.warn("failed to revoke the leasing session", { error });
    }
  }

  async #renew(): Promise<void> {
    const sentMs = this.#clock.nowMs();
    let ttl = 0;
    if (this.lease !== 0n) {
      const renewal = proto.encodeLeaseKeepAliveRequest({ ID: this.lease });
      ttl = proto.decodeLeaseKeepAliveResponse(await this.ask("Lease/LeaseKeepAlive", renewal)).TTL;
    }
    if (ttl <= 0) {
      this.suspend();
      this.lease = 0n;
      const grant = proto.encodeLeaseGrantRequest({ ID: 0n, TTL: sessionTtlSeconds });
      const granted = proto.decodeLeaseGrantResponse(await this.ask("Lease/LeaseGrant", grant));
      [this.lease, ttl] = [granted.ID, granted.TTL];
      this.#log.info("started a leasing session", { "lease-id": granted.ID.toString(16) });
    }
    this.#validUntilMs = sentMs + 1000 * ttl - sessionMarginMs;
  }
}

/** Whether a member refused a call for lack of authentication or permission. */
export const isRefusal = ({ code, message }: EtcdError): boolean =>
  code === Code.PermissionDenied || message === errors.userEmpty().message;
