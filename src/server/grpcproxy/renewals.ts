// LeaseKeepAlive: clients that renew the same lease share one renewal. Every response comes from a
// renewal that was sent after its request arrived, so its TTL is accurate. The proxy never renews
// on its own.
import { Code } from "../../core/errors/index.ts";
import * as proto from "../../core/proto/index.ts";
import {
  type MethodHandler,
  type RequestSink,
  type ServerCall,
  whenCancelled,
} from "../../io/grpc/index.ts";
import type { CallStatus, ClientCall } from "../../io/grpc-client/index.ts";
import type { Clock } from "../../io/host/index.ts";
import { Lru } from "./lru.ts";
import type { ProxyMeters } from "./metrics.ts";
import {
  credentialsOf,
  isMemberLost,
  type Metadata,
  metadataOf,
  statusOf,
  type Upstream,
} from "./upstream.ts";

export const keepAlivePath: proto.MethodPath = "/etcdserverpb.Lease/LeaseKeepAlive";
/** A request for a shared lease waits for others for this long, or an eighth of the TTL if that is less. */
const gatherMsMax = 1000;
/** With this many unanswered requests, a client's further requests wait. */
const unansweredMax = 1000;
/** The proxy remembers who renews this many leases. It forgets the least recently renewed first. */
const leasesMax = 65_536;
const leasesBytesMax = 32 * 1024 * 1024;
/** A stream ends when this many upstream streams in a row were lost without a response. */
const lostStreamsMax = 3;

interface RenewalDeps {
  readonly upstream: Upstream;
  readonly clock: Clock;
  readonly meters: ProxyMeters;
}

/** One lease, as renewed with one token. Members check each token's right to renew. */
interface Lease {
  readonly id: bigint;
  ttlMs: number;
  /** When the last answered renewal was sent. */
  renewedMs: number;
  lastRenewer: KeepAliveStream | undefined;
  /** The stream that renewed it before `lastRenewer` took over, and when that was. */
  previous: { readonly stream: KeepAliveStream; readonly atMs: number } | undefined;
  /** The renewal that waits for further clients before it is sent. */
  gathering: Renewal | undefined;
}

/** One request to a member, and the clients that wait for its response. */
interface Renewal {
  readonly lease: Lease;
  readonly waiters: KeepAliveStream[];
  sentMs: number;
}

export function coalescedRenewals(deps: RenewalDeps): MethodHandler {
  const leases = new Lru<Lease>({ entriesMax: leasesMax, bytesMax: leasesBytesMax });
  return { kind: "stream", open: (call) => new KeepAliveStream(deps, leases, call) };
}

/**
 * One stream of a client. A renewal travels on the upstream stream of its first waiter, so that a refusal
 * ends only that client's stream.
 */
class KeepAliveStream implements RequestSink {
  readonly #deps: RenewalDeps;
  readonly #leases: Lru<Lease>;
  readonly #call: ServerCall;
  readonly #metadata: Metadata;
  readonly #credentials: string;
  #upstream: ClientCall | undefined;
  /**
   * The renewals on the upstream stream, by lease. If the upstream is Go's proxy, it responds in
   * any order.
   */
  readonly #sent = new Map<bigint, Renewal[]>();
  #unanswered = 0;
  #lostStreams = 0;
  /** True while the client reads its responses too slowly. */
  #isBackedUp = false;
  #isHalfClosed = false;

  constructor(deps: RenewalDeps, leases: Lru<Lease>, call: ServerCall) {
    this.#deps = deps;
    this.#leases = leases;
    this.#call = call;
    this.#metadata = metadataOf(call);
    this.#credentials = credentialsOf(this.#metadata);
    whenCancelled(call, () => this.#closeUpstream());
    call.onDrain = () => {
      this.#isBackedUp = false;
      this.#pace();
    };
  }

  message(bytes: Uint8Array): void {
    let id: bigint;
    try {
      id = proto.decodeLeaseKeepAliveRequest(bytes).ID;
    } catch (error) {
      return this.#end(statusOf(error));
    }
    this.#unanswered++;
    this.#renew(this.#leaseOf(id));
    this.#pace();
  }

  halfClose(): void {
    this.#isHalfClosed = true;
    this.#pace();
  }

  #leaseOf(id: bigint): Lease {
    const key = `${id}${this.#credentials}`;
    const known = this.#leases.get(key);
    if (known !== undefined) return known;
    const unrenewed = { lastRenewer: undefined, previous: undefined, gathering: undefined };
    const lease = { id, ttlMs: 0, renewedMs: 0, ...unrenewed };
    this.#leases.set(key, lease);
    return lease;
  }

  #renew(lease: Lease): void {
    const { clock } = this.#deps;
    const nowMs = clock.nowMs();
    const { lastRenewer, ttlMs } = lease;
    if (lastRenewer !== undefined && lastRenewer !== this) {
      lease.previous = { stream: lastRenewer, atMs: nowMs };
    }
    lease.lastRenewer = this;
    if (lease.gathering !== undefined) return void lease.gathering.waiters.push(this);
    const renewal = { lease, waiters: [this], sentMs: 0 };
    const { previous } = lease;
    const isShared =
      previous !== undefined && !previous.stream.#call.ended && nowMs < previous.atMs + ttlMs;
    // The delay never lets more than half of the TTL pass.
    const waitMs = Math.min(gatherMsMax, ttlMs / 8, lease.renewedMs + ttlMs / 2 - nowMs);
    if (!isShared || waitMs <= 0) return this.#dispatch(renewal);
    lease.gathering = renewal;
    clock.after(waitMs, () => {
      lease.gathering = undefined;
      this.#dispatch(renewal);
    });
  }

  /** Sends a renewal on the stream of the first waiter that is still there. */
  #dispatch(renewal: Renewal): void {
    const carrier = renewal.waiters.find((waiter) => !waiter.#call.ended);
    if (carrier === undefined) return;
    const { id } = renewal.lease;
    renewal.sentMs = this.#deps.clock.nowMs();
    const sent = carrier.#sent.get(id);
    if (sent === undefined) carrier.#sent.set(id, [renewal]);
    else sent.push(renewal);
    carrier.#upstream ??= carrier.#open();
    carrier.#upstream.send(proto.encodeLeaseKeepAliveRequest({ ID: id }));
  }

  #open(): ClientCall {
    const upstream: ClientCall = this.#deps.upstream.open(
      { path: keepAlivePath, metadata: this.#metadata },
      {
        onMessage: (bytes) => {
          try {
            this.#onRenewed(proto.decodeLeaseKeepAliveResponse(bytes), bytes);
          } catch (error) {
            this.#end(statusOf(error));
          }
        },
        onEnd: (status) => {
          if (this.#upstream !== upstream) return;
          if (isMemberLost(status) && ++this.#lostStreams < lostStreamsMax) this.#closeUpstream();
          else this.#end(status);
        },
      },
    );
    return upstream;
  }

  #onRenewed({ ID, TTL }: proto.LeaseKeepAliveResponse, bytes: Uint8Array): void {
    const sent = this.#sent.get(ID);
    const renewal = sent?.shift();
    if (sent?.length === 0) this.#sent.delete(ID);
    if (renewal === undefined) return;
    this.#lostStreams = 0;
    renewal.lease.ttlMs = 1000 * TTL;
    renewal.lease.renewedMs = renewal.sentMs;
    this.#deps.meters.renewalsCoalescing += renewal.waiters.length - 1;
    for (const waiter of renewal.waiters) {
      waiter.#unanswered--;
      waiter.#isBackedUp = !waiter.#call.send(bytes);
      waiter.#pace();
    }
  }

  #pace(): void {
    if (this.#isHalfClosed && this.#unanswered === 0) this.#end({ code: Code.OK, message: "" });
    else if (this.#isBackedUp || this.#unanswered >= unansweredMax) this.#call.pause();
    else this.#call.resume();
  }

  #end(status: CallStatus): void {
    this.#call.end(status);
    this.#closeUpstream();
  }

  /** Closes the upstream stream, and sends its unanswered renewals again. */
  #closeUpstream(): void {
    const upstream = this.#upstream;
    this.#upstream = undefined;
    upstream?.cancel();
    const unanswered = [...this.#sent.values()].flat();
    this.#sent.clear();
    for (const renewal of unanswered) this.#dispatch(renewal);
  }
}
