// Builds a running member's servers: gRPC, the JSON gateway and plain HTTP. They share one table of
// methods, one interceptor and one set of counters.
import { errors } from "../../../core/errors/index.ts";
import type { ByteAccount } from "../../../io/byte-account/index.ts";
import {
  GrpcServer,
  type MethodHandler,
  type ServerCall,
  type Status,
} from "../../../io/grpc/index.ts";
import type { Log } from "../../../io/host/index.ts";
import { nodeClock } from "../../../io/host/node/index.ts";
import { gunzip, type RequestListener } from "../../../io/http/index.ts";
import { Gateway } from "../../gateway/index.ts";
import {
  AccessController,
  clientHttp,
  HealthCounts,
  type HttpOptions,
  metricsHttp,
} from "../../http/index.ts";
import { anonymousUsage } from "../../extensions/load/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { grpcOverheadBytes, type Services, requiresLeader } from "../../rpc/index.ts";
import { type ClientHttp, clientHttpOf } from "./client-http.ts";
import type { Config } from "../../config/index.ts";
import type { ServerMetrics } from "../features/metrics.ts";
import { withProfiles } from "../../debugging/index.ts";
import { requestStats } from "../features/request-stats.ts";

/** About the time of reading and scanning one piece of a long JSON request. */
const uploadStepMs = 0.25;

export interface Serving {
  readonly grpc: GrpcServer;
  readonly http: ClientHttp;
  /** Handles the requests on a metrics port. */
  readonly metricsHttp: RequestListener;
  /** Tells the member that a client port has accepted a connection. */
  readonly noteConnection: () => void;
}

interface ServingDeps {
  readonly config: Config;
  readonly log: Log;
  readonly member: EtcdMember;
  readonly methods: ReadonlyMap<string, MethodHandler>;
  readonly metrics: ServerMetrics;
  readonly account: ByteAccount;
  readonly served: Pick<Services, "scheduler">;
  readonly intercept?: Intercept | undefined;
}

export function servingOf(deps: ServingDeps): Serving {
  const { member, methods, metrics } = deps;
  const intercept = (call: ServerCall): Status | undefined => {
    const kind = methods.get(call.path)?.kind ?? "unary";
    return metrics.count(call, kind)
      ? (refusal(call, member) ?? deps.intercept?.(call))
      : errors.invalidClientAPIVersion();
  };
  const health = new HealthCounts();
  const httpOptions = { health, metrics: metrics.listener, variables: metrics.variables };
  const grpc = makeGrpc(deps, intercept);
  const gateway = makeGateway(deps, intercept);
  metrics.feed(member, () => grpc.stats, health);
  return {
    noteConnection: () => member.loop.freezes.noteConnection(),
    grpc,
    http: makeHttp(deps, gateway, httpOptions),
    metricsHttp: metricsHttp(member, httpOptions),
  };
}

/** The checks that every call passes first (api/v3rpc/interceptor.go). */
function refusal(call: ServerCall, member: EtcdMember): Status | undefined {
  const needsLeader = requiresLeader(call);
  return needsLeader && member.loop.lacksLeader ? errors.noLeader() : undefined;
}

export type Intercept = (call: ServerCall) => Status | undefined;

const faultLogger =
  (log: Log) =>
  (call: ServerCall, error: unknown): void =>
    log.error("a request failed unexpectedly", { path: call.path, error });

function makeGrpc(
  { config, log, methods, metrics, account }: ServingDeps,
  intercept: Intercept,
): GrpcServer {
  return new GrpcServer({
    methods,
    methodCounts: metrics.methods,
    maxReceiveBytes: config.maxRequestBytes + grpcOverheadBytes,
    clock: nodeClock,
    gunzip,
    intercept,
    slowCalls: requestStats(config.warningUnaryRequestMs, log, nodeClock),
    maxConcurrentStreams: config.maxConcurrentStreams,
    account,
    // A call for a lock or an election may wait for days.
    isShortLived: (path) => path.startsWith("/etcdserverpb."),
    connection: {
      keepalive: {
        minTimeMs: config.keepaliveMinTimeMs,
        permitWithoutStream: false,
        // Zero in either flag turns our pings off.
        timeMs:
          config.keepaliveIntervalMs > 0 && config.keepaliveTimeoutMs > 0
            ? config.keepaliveIntervalMs
            : Infinity,
        timeoutMs: config.keepaliveTimeoutMs,
      },
    },
    onFault: faultLogger(log),
  });
}

function makeGateway(
  { config, log, methods, metrics, account, served }: ServingDeps,
  intercept: Intercept,
): Gateway {
  // Uploads are accounted anonymously, because the caller is known only once the request is parsed.
  const uploads = { usage: anonymousUsage() };
  return new Gateway({
    account,
    later: (step) => served.scheduler.later(uploads, step, uploadStepMs),
    methods,
    counts: metrics.methods,
    maxReceiveBytes: config.maxRequestBytes + grpcOverheadBytes,
    maxTxnOps: config.maxTxnOps,
    clock: nodeClock,
    intercept,
    onFault: faultLogger(log),
  });
}

function makeHttp(
  { config, log, member }: ServingDeps,
  gateway: Gateway,
  options: HttpOptions,
): ClientHttp {
  return clientHttpOf({
    access: new AccessController({
      corsOrigins: config.cors,
      refusesOrigins: config.refusesOrigins,
      ownHosts: config.advertiseClientUrls.map(({ host }) => host),
      hostWhitelist: config.hostWhitelist,
      log,
      knowsByCertificate: () => config.clientCertAuth && member.auth.isEnabled,
    }),
    gateway: config.enableGrpcGateway ? gateway : undefined,
    others: withProfiles(config, log, clientHttp(member, options)),
  });
}
