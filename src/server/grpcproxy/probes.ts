// The proxy's HTTP endpoints: health checks of the cluster and of the proxy, and a member's
// metrics.
import { BytePieces, errorText, httpUrlOf } from "../../base/index.ts";
import {
  encodeRangeRequest,
  encodeWatchRequest,
  makeRangeRequest,
  makeWatchCreateRequest,
} from "../../core/proto/index.ts";
import { errors } from "../../core/errors/index.ts";
import type { PeerDialer, RequestListener, ServerResponse } from "../../io/http/index.ts";
import type { GrpcChannel } from "../../io/grpc-client/index.ts";
import { callMethod } from "./upstream.ts";
import { watchPath } from "./watch/upstream-stream.ts";

export interface ProbeDeps {
  readonly cluster: GrpcChannel;
  /** A channel to this proxy's own address; undefined when it has none to advertise. */
  readonly self: GrpcChannel | undefined;
  /** Makes HTTP requests to members. */
  readonly dialer: PeerDialer;
  /** Whether endpoints without a scheme use TLS. */
  readonly isTls?: boolean;
  readonly proxyMetrics?: RequestListener;
}

const readTimeoutMs = 1_000;
const watchTimeoutMs = 3_000;
const metricsBytesMax = 16 * 1024 * 1024;
const probeKey = new TextEncoder().encode("a");

/** `/health`, `/proxy/health`, `/metrics` and `/proxy/metrics`; anything else is not found. */
export function probes(deps: ProbeDeps): RequestListener {
  return (request, response) => {
    const [path] = (request.url ?? "").split("?", 1);
    const checks: Readonly<Record<string, () => Promise<string>>> = {
      "/health": () => readFault(deps.cluster),
      "/proxy/health": () => selfFault(deps.self),
    };
    const check = checks[path ?? ""];
    if (check !== undefined) {
      if (request.method !== "GET") return replyText(response, 405, "Method Not Allowed\n");
      return void check().then((fault) => replyHealth(response, fault));
    }
    if (path === "/metrics") return replyMetrics(response, deps, 0);
    if (path === "/proxy/metrics" && deps.proxyMetrics) return deps.proxyMetrics(request, response);
    replyText(response, 404, "404 page not found\n");
  };
}

/**
 * Tries a linearizable read. Returns the problem, or "" if a member responded, even with
 * "permission denied".
 */
async function readFault(channel: GrpcChannel): Promise<string> {
  const request = encodeRangeRequest(makeRangeRequest({ key: probeKey }));
  try {
    const call = { path: "/etcdserverpb.KV/Range", timeoutMs: readTimeoutMs } as const;
    await callMethod(channel, call, request);
    return "";
  } catch (error) {
    const message = errorText(error);
    return message === errors.permissionDenied().message ? "" : `GET ERROR:${message}`;
  }
}

/** Returns why clients of this proxy cannot read or watch, or "" if they can. */
async function selfFault(channel: GrpcChannel | undefined): Promise<string> {
  if (channel === undefined) return "no connection to proxy";
  const fault = await readFault(channel);
  return fault === "" && !(await canWatch(channel)) ? "WATCH TIMEOUT" : fault;
}

function canWatch(channel: GrpcChannel): Promise<boolean> {
  return new Promise((resolve) => {
    const request = { path: watchPath, timeoutMs: watchTimeoutMs };
    const call = channel.open(request, {
      onMessage: () => {
        resolve(true);
        call.cancel();
      },
      onEnd: () => resolve(false),
    });
    const value = makeWatchCreateRequest({ key: probeKey });
    const requestUnion = { case: "createRequest", value } as const;
    call.send(encodeWatchRequest({ requestUnion }));
  });
}

function replyHealth(response: ServerResponse, fault: string): void {
  response.statusCode = fault === "" ? 200 : 503;
  response.setHeader("Content-Type", "application/json");
  response.end(JSON.stringify({ health: fault === "" ? "true" : "false", reason: fault }));
}

function replyText(response: ServerResponse, status: number, text: string): void {
  response.statusCode = status;
  response.setHeader("Content-Type", "text/plain; charset=utf-8");
  response.end(text);
}

/** Replies with the metrics of the first endpoint that responds. */
function replyMetrics(response: ServerResponse, deps: ProbeDeps, at: number): void {
  const endpoint = deps.cluster.endpoints[at];
  if (endpoint === undefined) return replyText(response, 500, "no member is responding\n");
  const base = httpUrlOf(endpoint, deps.isTls === true);
  const chunks = new BytePieces();
  let status = 0;
  const call = deps.dialer.open(
    { method: "GET", url: `${base}/metrics`, headers: {}, connection: "pooled" },
    {
      onHead: (head) => (status = head.status),
      onBytes: (chunk) => {
        chunks.push(chunk);
        if (chunks.length <= metricsBytesMax) return;
        call.abort();
        replyText(response, 500, "too many metrics\n");
      },
      onDrain: () => {},
      onEnd: () => {
        response.statusCode = status;
        response.setHeader("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
        response.end(chunks.take());
      },
      onError: () => replyMetrics(response, deps, at + 1),
    },
  );
}
