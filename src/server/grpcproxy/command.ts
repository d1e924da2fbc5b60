// `etcd grpc-proxy start`: wires the proxy to sockets, TLS and the log.
import { join } from "node:path";
import {
  invalidEndpointText,
  parseEndpoints,
  parseHostPort,
  redactLogins,
  socketPathOf,
  splitUrl,
  tryParseEndpoint,
} from "../../base/index.ts";
import { budgetBytesFor, ByteAccount, logEvictions } from "../../io/byte-account/index.ts";
import { every, type Log } from "../../io/host/index.ts";
import { memoryLimitBytes, nodeClock, nodeProcessStats } from "../../io/host/node/index.ts";
import {
  clientTls,
  defaultTls,
  Mux,
  noTls,
  PeerClient,
  type RequestListener,
  requireEmptyCommonName,
  selfSignedTls,
  ServerTls,
  type TlsInfo,
  tlsInfoText,
} from "../../io/http/index.ts";
import { GrpcChannel } from "../../io/grpc-client/index.ts";
import { withProfiles } from "../debugging/index.ts";
import { methodCounts } from "../metrics/index.ts";
import { proxyEndpoints, runProxyCommand } from "../tcpproxy/index.ts";
import { firstWindowBytes } from "./answer-pace.ts";
import { type ProxyFlags, proxyFlagSpecs, readProxyFlags } from "./flags.ts";
import { GrpcProxy } from "./grpc-proxy.ts";
import { keepRegistered } from "./registry.ts";
import type { Leasing } from "./leasing/leasing.ts";
import { ProxyMeters, proxyMetrics } from "./metrics.ts";
import { probes } from "./probes.ts";
import { layersOn, syncEndpoints } from "./endpoints.ts";

const dialTimeoutMs = 5_000;

/** Runs `etcd grpc-proxy` until a signal ends it. */
export const runGrpcProxy = (argv: readonly string[]): Promise<void> =>
  runProxyCommand(argv, {
    name: "grpc-proxy",
    short: "start the gRPC proxy, which coalesces watches and caches reads",
    flags: proxyFlagSpecs,
    start: (given, log) => start(readProxyFlags(given), log),
  });

async function start(flags: ProxyFlags, log: Log): Promise<void> {
  const listenInfo = await listenTlsOf(flags, log);
  const tls = listenInfo && ServerTls.load(listenInfo, { log, checksRemoteAddress: false });
  const upstream = upstreamOf(flags, log);
  const endpoints = await proxyEndpoints(flags.discovery, flags.endpoints, log);
  const urls = endpoints.map(({ url }) => url);
  const channel = new GrpcChannel({
    endpoints: parseEndpoints(urls, (problem) => log.warn(`cannot use the ${problem}`)),
    tls: upstream,
    loadDefaultTls: () => Promise.resolve(defaultTls),
    dialTimeoutMs,
    receiveBytesMax: flags.receiveBytesMax,
    firstWindowBytes,
    ...(flags.dialKeepalive && { keepalive: flags.dialKeepalive }),
  });
  const meters = new ProxyMeters();
  const calls = methodCounts({ isTimed: false });
  const health = probes({
    proxyMetrics: proxyMetrics(meters, calls, nodeProcessStats(), log),
    isTls: upstream !== undefined,
    cluster: channel,
    self: selfChannel(flags, listenInfo, log),
    dialer: new PeerClient({ dialTimeoutMs, ...(upstream && { tls: upstream }) }),
  });
  const http = withProfiles({ enablePprof: flags.enablePprof, logLevel: "info" }, log, health);
  const budgetBytes = budgetBytesFor(memoryLimitBytes());
  const account = new ByteAccount({ clock: nodeClock, budgetBytes, onEviction: logEvictions(log) });
  const { outer, inner, leasing } = layersOn(channel, flags, {
    clock: nodeClock,
    log,
    meters,
    account,
  });
  if (leasing !== undefined) closeOnSignal(leasing);
  const proxy = new GrpcProxy({
    ...flags,
    channel: outer,
    uncached: inner,
    account,
    meters,
    methodCounts: calls,
    callLog: flags.logsCalls ? log : undefined,
    http,
    clock: nodeClock,
    tls,
  });
  const address = flags.listenAddress;
  await proxy.listen(listenAddressOf(address));
  log.info("listening for gRPC proxy client requests", { address });
  if (flags.autoSyncMs > 0) {
    every(nodeClock, flags.autoSyncMs, () => void syncEndpoints(channel, log));
  }
  if (flags.registration) void keepRegistered(inner, flags.registration, { clock: nodeClock, log });
  await listenForMetrics(flags, tls, health, log);
  log.info("started gRPC proxy", { address });
}

/**
 * On SIGTERM or SIGINT, gives up the leased keys, and then lets the signal terminate the process.
 */
function closeOnSignal(leasing: Leasing): void {
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    // A signal that has a listener already is one that the process ignores.
    if (process.listenerCount(signal) > 0) continue;
    process.once(signal, () => void leasing.close().then(() => process.kill(process.pid, signal)));
  }
}

/** Returns the TLS settings for the proxy's clients, if the flags enable TLS. */
async function listenTlsOf(flags: ProxyFlags, log: Log): Promise<TlsInfo | undefined> {
  const given = flags.listenTls;
  if (given === undefined) return undefined;
  const isMade = given.certFile === "" && given.keyFile === "" && given.trustedCaFile === "";
  const made = isMade
    ? await selfSignedTls({
        directory: join(flags.dataDirectory, "fixtures", "proxy"),
        hosts: [listenAddressOf(flags.listenAddress).host],
        validityYears: flags.selfSignedCertValidityYears,
        nowMs: Date.now(),
        log,
      })
    : given;
  const { cipherSuites, minVersion, maxVersion, crlFile } = given;
  const info = { ...made, cipherSuites, minVersion, maxVersion, crlFile };
  log.info("gRPC proxy server TLS", { "tls-info": tlsInfoText(info) });
  return info;
}

/**
 * A member may treat a certificate's common name as the user, so the proxy's certificate must have none.
 */
function upstreamOf(
  { upstreamTls }: ProxyFlags,
  log: Log,
): ReturnType<typeof clientTls> | undefined {
  if (upstreamTls === undefined) return undefined;
  requireEmptyCommonName(upstreamTls);
  if (upstreamTls.insecureSkipVerify) {
    log.warn(
      "--insecure-skip-tls-verify was given, this grpc proxy process skips authentication of " +
        "etcd server TLS certificates. This option should be enabled only for testing purposes.",
    );
  }
  log.info("gRPC proxy client TLS", { "tls-info": tlsInfoText(upstreamTls) });
  return clientTls(upstreamTls, log);
}

/** A channel to this proxy itself, for /proxy/health. */
function selfChannel(
  { advertiseClientUrl }: ProxyFlags,
  info: TlsInfo | undefined,
  log: Log,
): GrpcChannel | undefined {
  if (advertiseClientUrl === "") return undefined;
  const endpoint = tryParseEndpoint(advertiseClientUrl);
  if (endpoint === undefined) {
    const error = invalidEndpointText(advertiseClientUrl);
    log.warn("/proxy/health cannot use --advertise-client-url, and will report a failure", {
      error,
    });
    return undefined;
  }
  log.info("create proxy client", { grpcProxyAdvertiseClientURL: endpoint.text });
  const { certFile = "", keyFile = "", trustedCaFile = "", isSelfSigned = false } = info ?? {};
  const own = { ...noTls, certFile, keyFile, trustedCaFile, isSelfSigned };
  return new GrpcChannel({
    endpoints: [endpoint],
    tls: info && clientTls(own, log),
    dialTimeoutMs,
    receiveBytesMax: 4 * 1024 * 1024,
  });
}

async function listenForMetrics(
  { metricsAddress }: ProxyFlags,
  tls: ServerTls | undefined,
  http: RequestListener,
  log: Log,
): Promise<void> {
  if (metricsAddress === "") return;
  const shown = redactLogins(metricsAddress);
  const { scheme, hostPort } = splitUrl(metricsAddress);
  if (scheme === "") throw new Error(`cannot parse ${JSON.stringify(shown)}`);
  const secure = /^(?:https|unixs)$/.test(scheme) && tls !== undefined ? { tls } : {};
  const path = socketPathOf(metricsAddress);
  const address = path ? { path } : listenAddressOf(hostPort, shown);
  await new Mux({ ...secure, onHttp1: http }).listen(address);
  log.info("gRPC proxy listening for metrics", { address: shown });
}

function listenAddressOf(text: string, shown = redactLogins(text)): { host: string; port: number } {
  const address = parseHostPort(text);
  if (address !== undefined) return address;
  const problem = /:\d+$/.test(text) ? "invalid address" : "missing port in address";
  throw new Error(`listen tcp: address ${shown}: ${problem}`);
}
