// The sockets of a member: gRPC and HTTP on its client addresses, HTTP on its peer addresses, probes
// and metrics on its metrics addresses.
import { joinHostPort } from "../../../base/index.ts";
import type { Log } from "../../../io/host/index.ts";
import { duplicateDescriptor, nodeClock } from "../../../io/host/node/index.ts";
import {
  type HandshakeCounts,
  isEmptyTls,
  type ListenAddress,
  Mux,
  type MuxOptions,
  PeerFailures,
  peerListener,
  type PeerRequest,
  type PeerResponse,
  type RequestListener,
} from "../../../io/http/index.ts";
import { peerHttp } from "../../http/index.ts";
import type { EtcdMember } from "../../member/index.ts";
import { asksForWebSocket } from "./client-http.ts";
import type { Config, ListenUrl } from "../../config/index.ts";
import { watchStartFiles } from "../features/start-files.ts";
import type { ListenContext } from "./listen-context.ts";
import { logRejected, prepareSecurity, tlsOf } from "./security.ts";
import type { Serving } from "./serving.ts";
import { Http2Requests } from "./http2-requests.ts";
import { clientEndpoints } from "./client-endpoints.ts";
import { connectionsMax, EarlyClients } from "./file-limit.ts";

export interface Listeners {
  /** Stops accepting, and resolves when the open connections have ended. */
  drain(): Promise<unknown>;
  close(): Promise<void>;
}

/** Sees a request first, and returns true if it has responded to it. */
export type Interceptor = (...exchange: Parameters<RequestListener>) => boolean;

export async function listenContext(config: Config, log: Log): Promise<ListenContext> {
  const none = (): HandshakeCounts => ({ completed: 0, failed: 0, crowdedOut: 0 });
  const handshakes = { client: none(), peer: none(), metrics: none() };
  const security = await prepareSecurity(config, log);
  const peerFailures = new PeerFailures(() => nodeClock.nowMs());
  const startFiles = await watchStartFiles(config, security, peerFailures);
  return { config, log, security, handshakes, peerFailures, startFiles };
}

export interface PeerListeners extends Listeners {
  /** Routes requests below /raft to `handle` from now on. */
  serve(handle: PeerHandler): void;
}

type PeerHandler = (request: PeerRequest, response: PeerResponse) => void;

// Idle connections are left for the dialer to close, because a new
// handshake is slowest just when the leader is busy.
const peerLimits = {
  http1KeepAliveTimeoutMs: 300_000,
  connectionsMax: 4_096,
};

/** Opens the peer addresses: before the member starts, so that a port in use is known at once. */
export async function listenForPeers(
  { config, security, log, handshakes, peerFailures }: ListenContext,
  member: () => EtcdMember | undefined,
  intercept?: Interceptor,
): Promise<PeerListeners> {
  let raft: RequestListener | undefined;
  let rest: RequestListener | undefined;
  const muxes: Mux[] = [];
  for (const url of config.listenPeerUrls) {
    const tls = tlsOf(url, security.peer, { log, checksRemoteAddress: true });
    const mux = new Mux({
      ...(tls && { tls }),
      limits: peerLimits,
      duplicate: duplicateDescriptor,
      handshakes: handshakes.peer,
      onRejected: (rejection) => {
        peerFailures.noteRejection(rejection);
        logRejected(log, "peer", rejection);
      },
      onHttp1: (request, response) => {
        if (intercept?.(request, response) === true) return;
        const running = member();
        if (raft !== undefined && isRaftPath(request.url)) return raft(request, response);
        if (running !== undefined) {
          rest ??= peerHttp(running);
          return rest(request, response);
        }
        response.statusCode = 503;
        response.end();
      },
    });
    muxes.push(mux);
    const address = addressText(await mux.listen(listenAddressOf(url, config)));
    log.info("serving peer traffic", { address });
  }
  return {
    ...together(muxes),
    serve: (handle) => {
      raft = peerListener(handle);
    },
  };
}

/** The open client listeners. */
export interface ClientListeners extends Listeners {
  /** Logs the last lines of a start. Test suites wait for them. */
  logReady(): void;
}

/**
 * Checks the client addresses and their TLS files, and returns the function that opens them. Clients that
 * connect before the member is ready wait for it.
 */
export function prepareClientListeners(
  { config, security, log, handshakes }: ListenContext,
  ready: Promise<Serving>,
  /** Gets the HTTP requests that come early. */
  earlyProbes: Interceptor,
): () => Promise<ClientListeners> {
  const early = new EarlyClients(ready);
  const answer: RequestListener = (request, response) => {
    if (early.serving === undefined && earlyProbes(request, response)) return;
    early.serve(request, ({ http }) => http.request(request, response));
  };
  const requests = new Http2Requests(answer);
  const serves = {
    http: {
      onHttp1: answer,
      onPlain: (request, body, done) => early.serving?.http.plain(request, body, done),
      onHttp2: requests.accept,
      upgrades: (request) => config.enableGrpcGateway && asksForWebSocket(request),
      onUpgrade: (request, stream, first) =>
        early.serve(stream, ({ http }) => http.upgrade(request, stream, first)),
    } satisfies MuxOptions,
    grpc: {
      onHttp2: (stream, peer, first) =>
        early.serve(stream, ({ grpc }) => grpc.accept(stream, peer, first)),
    } satisfies MuxOptions,
    both: {
      onHttp2: (stream, peer, first) =>
        early.serve(stream, ({ grpc }) =>
          grpc.accept(stream, peer, first, requests.listenerFor(stream)),
        ),
    } satisfies MuxOptions,
  };
  const endpoints = clientEndpoints(config).map((endpoint) => ({
    ...endpoint,
    tls: tlsOf(endpoint.secure ?? endpoint.url, security.client, {
      log,
      checksRemoteAddress: false,
    }),
  }));
  return async () => {
    const muxes: Mux[] = [];
    const lines: (() => void)[] = [];
    for (const { url, secure, insecure, traffic, tls } of endpoints) {
      const mux = new Mux({
        ...(traffic !== "grpc" && serves.http),
        ...(traffic === "grpc" && serves.grpc),
        ...(traffic === "grpc+http" && serves.both),
        ...(tls && { tls, alsoInClear: insecure }),
        limits: { connectionsMax: connectionsMax(log) },
        duplicate: duplicateDescriptor,
        handshakes: handshakes.client,
        onAccepted: () => early.serving?.noteConnection(),
        onRejected: (rejection) => logRejected(log, "client", rejection),
      });
      muxes.push(mux);
      const address = addressText(await mux.listen(listenAddressOf(url, config)));
      lines.push(() => {
        log.info("ready to serve client requests");
        const fields = { traffic, address };
        if (insecure) {
          log.info("serving client traffic insecurely; this is strongly discouraged!", fields);
        }
        if (secure !== undefined) log.info("serving client traffic securely", fields);
      });
    }
    return { ...together(muxes, requests, early), logReady: () => lines.forEach((say) => say()) };
  };
}

/** Opens the metrics addresses: probes and metrics alone, from before the member is ready. */
export async function listenForMetrics(
  { config, security, log, handshakes }: ListenContext,
  answer: RequestListener,
): Promise<Listeners> {
  const muxes: Mux[] = [];
  const requests = new Http2Requests(answer);
  for (const url of config.listenMetricsUrls) {
    if (url.scheme.endsWith("s") && isEmptyTls(security.client)) {
      throw new Error(
        "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url",
      );
    }
    const tls = tlsOf(url, security.client, { log, checksRemoteAddress: true });
    const mux = new Mux({
      ...(tls && { tls }),
      handshakes: handshakes.metrics,
      onRejected: (rejection) => logRejected(log, "client", rejection),
      onHttp1: answer,
      onHttp2: requests.accept,
    });
    muxes.push(mux);
    await mux.listen(listenAddressOf(url, config));
    log.info("serving metrics", { address: url.text });
  }
  return together(muxes, requests);
}

/** Opens the client addresses for HTTP/1 alone. gRPC clients are disconnected and try another member. */
export async function listenForProbes(
  { config, security, log }: ListenContext,
  answer: RequestListener,
): Promise<Listeners> {
  const muxes: Mux[] = [];
  for (const { url, secure, insecure, traffic } of clientEndpoints(config)) {
    if (traffic === "grpc") continue;
    const tls = tlsOf(secure ?? url, security.client, { log, checksRemoteAddress: false });
    const mux = new Mux({ onHttp1: answer, ...(tls && { tls, alsoInClear: insecure }) });
    muxes.push(mux);
    await mux.listen(listenAddressOf(url, config));
  }
  return together(muxes);
}

function listenAddressOf({ scheme, host, port }: ListenUrl, config: Config): ListenAddress {
  if (scheme.startsWith("unix")) return { path: host };
  // Node may resolve localhost to ::1, but etcd listens on 127.0.0.1.
  const address = host === "localhost" ? "127.0.0.1" : host;
  return { host: address, port, reusePort: config.socketReusePort };
}

/** Formats a listener's address as Go does. */
function addressText(address: Awaited<ReturnType<Mux["listen"]>>): string {
  return typeof address === "string" ? address : joinHostPort(address.address, address.port);
}

const together = (
  muxes: readonly Mux[],
  http2?: Http2Requests,
  early?: EarlyClients,
): Listeners => ({
  drain: () => Promise.all([...muxes.map((mux) => mux.drain()), http2?.drain()]),
  close: async () => {
    http2?.close();
    early?.close();
    await Promise.all(muxes.map((mux) => mux.close()));
  },
});

const isRaftPath = (url = ""): boolean => /^\/raft(?:[/?]|$)/.test(url);
