// Keeps leases alive, all on one stream, and knows when one may have ended without an answer.
import { Code, errors } from "../../core/errors/index.ts";
import type {
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
} from "../../core/proto/codecs/index.ts";
import type { CallOptions, Session } from "../session.ts";
import { type Cancel, CallError, closedError, methods, type WireStream } from "../wire/index.ts";

export interface KeptLease {
  readonly id: bigint;
  readonly ttlMs: number;
  /** False: the keeper only reports the end of the lease. */
  readonly keepAlive: boolean;
  /** The earliest time at which the cluster may expire the lease. */
  endsMs: number;
  /** Called once; the keeper has forgotten the lease by then. */
  onLost(error: CallError): void;
}

interface LeaseRenewal {
  readonly lease: KeptLease;
  /** When the renewal was asked for that has no answer yet. */
  askedMs: number | undefined;
  nextMs: number;
}

type Stream = WireStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>;

/** A lease is renewed when a third of its time is over, and has that long for an answer. */
const renewalsPerTtl = 3;
const retryMs = 100;
/** A member that loses its leader ends the stream instead of falling silent. */
const metadata = { hasleader: "true" };

export class LeaseKeeper {
  readonly #session: Session;
  readonly #renewals = new Map<bigint, LeaseRenewal>();
  #stream: Stream | undefined;
  #cancelTimer: Cancel | undefined;
  /** No new stream before this. */
  #notBeforeMs = 0;

  constructor(session: Session) {
    this.#session = session;
  }

  keep(lease: KeptLease): void {
    const { endsMs, ttlMs, keepAlive } = lease;
    const nextMs = keepAlive ? endsMs - ttlMs + ttlMs / renewalsPerTtl : Infinity;
    this.#renewals.set(lease.id, { lease, askedMs: undefined, nextMs });
    this.#schedule();
  }

  /** Renews any lease once, and answers with the seconds that it has now. */
  async renewOnce(
    id: bigint,
    { signal, timeoutMs = this.#session.timeoutMs }: CallOptions,
  ): Promise<number> {
    const askedMs = this.#nowMs;
    const limits = { signal, timeoutMs: timeoutMs === Infinity ? undefined : timeoutMs };
    await using stream = this.#session.wire.stream(methods.leaseKeepAlive, limits);
    stream.send({ ID: id });
    for await (const { TTL } of stream) {
      if (TTL <= 0) break;
      const lease = this.#renewals.get(id)?.lease;
      if (lease !== undefined) lease.endsMs = Math.max(lease.endsMs, askedMs + TTL * 1000);
      return TTL;
    }
    const { code, message } = errors.leaseNotFound();
    throw new CallError(code, message);
  }

  forget(id: bigint): void {
    if (!this.#renewals.delete(id)) return;
    if (this.#renewals.size === 0) this.#drop();
    this.#schedule();
  }

  /** Stops renewing. Holders can no longer know how long their leases live. */
  close(): void {
    const renewals = [...this.#renewals.values()];
    this.#renewals.clear();
    this.#drop();
    this.#schedule();
    for (const { lease } of renewals) lease.onLost(closedError());
  }

  get #nowMs(): number {
    return this.#session.host.nowMs();
  }

  /** Sleeps until something is due. */
  #schedule(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    let dueMs = Infinity;
    for (const { lease, nextMs } of this.#renewals.values()) {
      dueMs = Math.min(dueMs, lease.endsMs, nextMs);
    }
    if (dueMs === Infinity) return;
    const waitMs = Math.max(1, dueMs - this.#nowMs);
    this.#cancelTimer = this.#session.host.after(waitMs, () => this.#tick());
  }

  #tick(): void {
    const nowMs = this.#nowMs;
    for (const renewal of this.#renewals.values()) {
      const { lease } = renewal;
      if (lease.endsMs <= nowMs) {
        this.#renewals.delete(lease.id);
        lease.onLost(new CallError(Code.DeadlineExceeded, "the lease was not renewed in its time"));
      } else if (renewal.nextMs <= nowMs) this.#renew(renewal, nowMs);
    }
    if (this.#renewals.size === 0) this.#drop();
    this.#schedule();
  }

  #renew(renewal: LeaseRenewal, nowMs: number): void {
    const { id, ttlMs } = renewal.lease;
    // A member that does not answer may never do so: another one is asked.
    if (renewal.askedMs !== undefined) this.#drop();
    if (this.#stream === undefined && nowMs < this.#notBeforeMs) {
      renewal.nextMs = this.#notBeforeMs;
      return;
    }
    renewal.askedMs = nowMs;
    renewal.nextMs = nowMs + ttlMs / renewalsPerTtl;
    this.#stream ??= this.#open();
    this.#stream.send({ ID: id });
  }

  #open(): Stream {
    const stream = this.#session.wire.stream(methods.leaseKeepAlive, { metadata });
    // This never rejects. If the stream breaks, the leases' deadlines decide what follows.
    void this.#listen(stream);
    return stream;
  }

  async #listen(stream: Stream): Promise<void> {
    try {
      for await (const answer of stream) this.#answered(answer);
    } catch {
      // Asked again below; a lease that gets no answer at all is lost by the clock.
    }
    if (this.#stream !== stream) return;
    this.#stream = undefined;
    this.#notBeforeMs = this.#nowMs + retryMs;
    this.#askAgain();
  }

  #answered({ ID, TTL }: LeaseKeepAliveResponse): void {
    const renewal = this.#renewals.get(ID);
    if (renewal === undefined) return;
    if (TTL <= 0) {
      this.#renewals.delete(ID);
      const { code, message } = errors.leaseNotFound();
      if (this.#renewals.size === 0) this.#drop();
      renewal.lease.onLost(new CallError(code, message));
      return this.#schedule();
    }
    // Count the TTL from the request, because the cluster cannot have started it earlier.
    if (renewal.askedMs !== undefined) renewal.lease.endsMs = renewal.askedMs + TTL * 1000;
    renewal.askedMs = undefined;
    this.#schedule();
  }

  /** Renewals that were lost with their stream. */
  #askAgain(): void {
    for (const renewal of this.#renewals.values()) {
      if (renewal.askedMs === undefined) continue;
      renewal.askedMs = undefined;
      renewal.nextMs = this.#notBeforeMs;
    }
    this.#schedule();
  }

  #drop(): void {
    const stream = this.#stream;
    this.#stream = undefined;
    stream?.cancel();
    for (const renewal of this.#renewals.values()) {
      if (renewal.askedMs !== undefined) renewal.nextMs = Math.min(renewal.nextMs, this.#nowMs);
      renewal.askedMs = undefined;
    }
  }
}
