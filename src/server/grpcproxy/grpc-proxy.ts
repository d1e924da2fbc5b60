// The proxy's sockets: gRPC and HTTP on one address, as a member has them.
import { formatDuration } from "../../base/index.ts";
import type { MethodPath } from "../../core/proto/index.ts";
import { ByteAccount } from "../../io/byte-account/index.ts";
import { GrpcServer, type MethodCounts, type ServerCall } from "../../io/grpc/index.ts";
import type { Clock, Log } from "../../io/host/index.ts";
import { duplicateDescriptor } from "../../io/host/node/index.ts";
import {
  withNormalizedRequests,
  gunzip,
  type ListenAddress,
  Mux,
  type RequestListener,
  type ServerTls,
} from "../../io/http/index.ts";
import { forwardingLogins, forwardingMethods } from "./forwarding.ts";
import type { ProxyMeters } from "./metrics.ts";
import { coalescedRenewals, keepAlivePath } from "./renewals.ts";
import type { Upstream } from "./upstream.ts";
import { ProxyWatchStream } from "./watch/proxy-watch-stream.ts";
import { WatchGroups } from "./watch/groups.ts";
import { Logins } from "./watch/logins.ts";
import { watchPath } from "./watch/upstream-stream.ts";
import { proxyMembers, type Registration } from "./registry.ts";

export interface GrpcProxyOptions {
  readonly channel: Upstream;
  /** Takes the calls that must not be served from the cache. */
  readonly uncached: Upstream;
  readonly meters: ProxyMeters;
  readonly methodCounts?: ReadonlyMap<string, MethodCounts>;
  /** If set, every call is logged here. */
  readonly callLog?: Log | undefined;
  /** If set, MemberList names all registered proxies. */
  readonly registration?: Registration | undefined;
  /** Limits the memory for responses that clients have not read yet. */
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
const authenticate: MethodPath = "/etcdserverpb.Auth/Authenticate";
const memberList: MethodPath = "/etcdserverpb.Cluster/MemberList";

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
    const forwarding = { channel, account, nowMs, sendBytesMax };
    const methods = forwardingMethods(forwarding);
    const logins = new Logins();
    methods.set(authenticate, forwardingLogins(forwarding, logins));
    const watching = {
      upstream,
      clock,
      account,
      logins,
      blocked: new Set<object>(),
      groups: new WatchGroups(upstream, meters),
    };
    methods.set(watchPath, {
      kind: "stream",
      open: (call) => new ProxyWatchStream(watching, call),
    });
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
      duplicate: duplicateDescriptor,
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
 * For --experimental-enable-grpc-logging: logs one line when a client's call ends, and never
 * rejects a call. Messages are logged by size, because they hold values and passwords.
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
