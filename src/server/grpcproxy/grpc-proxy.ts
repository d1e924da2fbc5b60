// The proxy's sockets: gRPC and HTTP on one address, as a member has them.
import { hostname } from "node:os";
import { encodeUtf8, formatDuration, prefixEnd } from "../../base/index.ts";
import * as proto from "../../core/proto/index.ts";
import { ByteAccount } from "../../io/byte-account/index.ts";
import { callUnary } from "../../io/grpc-client/index.ts";
import {
  GrpcServer,
  type MethodCounts,
  type MethodHandler,
  type ServerCall,
} from "../../io/grpc/index.ts";
import type { Clock, Log } from "../../io/host/index.ts";
import {
  withNormalizedRequests,
  gunzip,
  type ListenAddress,
  Mux,
  type RequestListener,
  type ServerTls,
} from "../../io/http/index.ts";
import { forwardingMethods } from "./forwarding.ts";
import { sleep } from "./kv/unary.ts";
import type { ProxyMeters } from "./metrics.ts";
import { coalescedRenewals, keepAlivePath } from "./renewals.ts";
import type { Upstream } from "./upstream.ts";
import { ClientStream } from "./watch/client-stream.ts";
import { WatchGroups } from "./watch/groups.ts";
import { watchPath } from "./watch/upstream-stream.ts";

export interface GrpcProxyOptions {
  readonly channel: Upstream;
  /** Takes the calls that must not be answered from the cache. */
  readonly uncached: Upstream;
  readonly meters: ProxyMeters;
  readonly methodCounts?: ReadonlyMap<string, MethodCounts>;
  /** If set, every call is logged here. */
  readonly callLog?: Log | undefined;
  /** If set, MemberList names all registered proxies. */
  readonly registration?: Registration | undefined;
  /** Bounds what clients have not read. */
  readonly account?: ByteAccount;
  readonly http: RequestListener;
  readonly clock: Clock;
  readonly tls?: ServerTls | undefined;
  /** The URL that MemberList returns. If it is empty, MemberList is forwarded to the cluster. */
  readonly advertiseClientUrl: string;
  readonly sendBytesMax: number;
  readonly maxConcurrentStreams: number;
  readonly keepalive: {
    readonly minTimeMs: number;
    readonly timeMs: number;
    readonly timeoutMs: number;
  };
}

/** grpc-go's own limit for a request. */
const receiveBytesMax = 4 * 1024 * 1024;
const memberList = "/etcdserverpb.Cluster/MemberList";

export class GrpcProxy {
  readonly #mux: Mux;
  readonly #grpc: GrpcServer;

  constructor(options: GrpcProxyOptions) {
    const {
      channel,
      uncached: upstream,
      clock,
      meters,
      advertiseClientUrl,
      sendBytesMax,
    } = options;
    const nowMs = (): number => clock.nowMs();
    const account = options.account ?? new ByteAccount({ clock });
    const methods = forwardingMethods({ channel, account, nowMs, sendBytesMax });
    const watching = {
      upstream,
      clock,
      account,
      blocked: new Set<object>(),
      groups: new WatchGroups(upstream, meters),
    };
    methods.set(watchPath, { kind: "stream", open: (call) => new ClientStream(watching, call) });
    methods.set(keepAlivePath, coalescedRenewals({ upstream, clock, meters }));
    const { registration, methodCounts, callLog } = options;
    // Clients that ask who the members are must continue talking to the proxy.
    if (advertiseClientUrl !== "") {
      methods.set(memberList, proxyMembers(upstream, advertiseClientUrl, registration?.prefix));
    }
    this.#grpc = new GrpcServer({
      methods,
      ...(methodCounts && { methodCounts }),
      ...(callLog && { intercept: (call) => logCall(call, clock, callLog) }),
      maxReceiveBytes: receiveBytesMax,
      clock,
      account,
      gunzip,
      maxConcurrentStreams: options.maxConcurrentStreams,
      connection: { keepalive: { ...options.keepalive, permitWithoutStream: false } },
    });
    // Over TLS a browser or a probe may choose HTTP/2, too.
    const others = options.tls && withNormalizedRequests(options.http);
    this.#mux = new Mux({
      ...(options.tls && { tls: options.tls }),
      onHttp2: (stream, peer, first) => this.#grpc.accept(stream, peer, first, others),
      onHttp1: options.http,
    });
  }

  /** Resolves with the port. Rejects with Node's error if the address cannot be bound. */
  async listen(address: ListenAddress): Promise<number> {
    const bound = await this.#mux.listen(address);
    return typeof bound === "string" ? 0 : bound.port;
  }

  async close(): Promise<void> {
    this.#grpc.close();
    await this.#mux.close();
  }
}

/**
 * For --experimental-enable-grpc-logging: logs one line when a client's call ends, and refuses no call.
 * Messages are logged by size, because they hold values and passwords.
 */
function logCall(call: ServerCall, clock: Clock, log: Log): undefined {
  const startedMs = clock.nowMs();
  let sentBytes = 0;
  call.onEnd(({ code, message }) => {
    const duration = formatDuration(clock.nowMs() - startedMs);
    const outcome = { duration, code, error: message, "response size": sentBytes };
    log.info("finished call", { method: call.path, remote: call.peer.address, ...outcome });
  });
  const counted =
    <Rest extends unknown[], Result>(send: (bytes: Uint8Array, ...rest: Rest) => Result) =>
    (bytes: Uint8Array, ...rest: Rest): Result => {
      sentBytes += bytes.length;
      return send(bytes, ...rest);
    };
  call.reply = counted(call.reply.bind(call));
  call.send = counted(call.send.bind(call));
  if (call.sendPart !== undefined) call.sendPart = counted(call.sendPart.bind(call));
}

// --resolver-prefix: proxies register under a prefix, and MemberList names all that are registered
// (proxy/grpcproxy/register.go). Go's proxies write and read the same keys.
const retryMs = 1000;
const timeoutMs = 5000;

export interface Registration {
  readonly prefix: string;
  readonly address: string;
  readonly ttlSeconds: number;
}

const ask = (upstream: Upstream, method: string, request: Uint8Array): Promise<Uint8Array> =>
  callUnary(upstream, { path: `/etcdserverpb.${method}`, timeoutMs }, request);

/** Keeps this proxy registered for as long as the process lives. */
export async function keepRegistered(
  upstream: Upstream,
  registration: Registration,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
): Promise<never> {
  const { address, ttlSeconds } = registration;
  for (; ; await sleep(clock, retryMs)) {
    try {
      const ID = await register(upstream, registration);
      log.info("registered session with lease", { addr: address, "lease-ttl": ttlSeconds });
      const renewal = proto.encodeLeaseKeepAliveRequest({ ID });
      const renew = async (): Promise<number> =>
        proto.decodeLeaseKeepAliveResponse(await ask(upstream, "Lease/LeaseKeepAlive", renewal))
          .TTL;
      do await sleep(clock, (1000 * ttlSeconds) / 3);
      while ((await renew()) > 0);
      log.warn("session expired; possible network partition or server restart");
    } catch (error) {
      log.warn("failed to create a session", { error });
    }
  }
}

async function register(
  upstream: Upstream,
  { prefix, address, ttlSeconds }: Registration,
): Promise<bigint> {
  const grant = proto.encodeLeaseGrantRequest(proto.makeLeaseGrantRequest({ TTL: ttlSeconds }));
  const { ID: lease } = proto.decodeLeaseGrantResponse(
    await ask(upstream, "Lease/LeaseGrant", grant),
  );
  const endpoint = { Op: 0, Addr: address, Metadata: JSON.stringify({ name: hostname() }) };
  const [key, value] = [encodeUtf8(`${prefix}/${address}`), encodeUtf8(JSON.stringify(endpoint))];
  await ask(
    upstream,
    "KV/Put",
    proto.encodePutRequest(proto.makePutRequest({ key, value, lease })),
  );
  return lease;
}

/** Answers MemberList with the registered proxies, or with this one if none can be read. */
const proxyMembers = (
  upstream: Upstream,
  address: string,
  prefix: string | undefined,
): MethodHandler => ({
  kind: "unary",
  handle: (call) => {
    const reply = (registered: proto.Member[]): void => {
      const itself = proto.makeMember({ name: hostname(), clientURLs: [address] });
      const members = registered.length > 0 ? registered : [itself];
      call.reply(proto.encodeMemberListResponse(proto.makeMemberListResponse({ members })));
    };
    if (prefix === undefined) return reply([]);
    const key = encodeUtf8(`${prefix}/`);
    const range = proto.makeRangeRequest({ key, rangeEnd: prefixEnd(key), serializable: true });
    ask(upstream, "KV/Range", proto.encodeRangeRequest(range))
      .then((answer) => proto.decodeRangeResponse(answer).kvs.flatMap(memberOf))
      .then(reply, () => reply([]));
  },
});

/** Decodes a registration. Keys that no proxy wrote are ignored. */
function memberOf(record: Uint8Array): proto.Member[] {
  try {
    const text = new TextDecoder().decode(proto.decodeKeyValue(record).value);
    const { Addr, Metadata } = JSON.parse(text) as { Addr: unknown; Metadata: string };
    const { name } = JSON.parse(Metadata) as { name: unknown };
    if (typeof Addr !== "string" || typeof name !== "string") return [];
    return [proto.makeMember({ name, clientURLs: [Addr] })];
  } catch {
    return [];
  }
}
