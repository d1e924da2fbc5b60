// Serves everything except gRPC on a client address. Access checks come first, then the JSON
// gateway below /v3/, then the paths of server/http (createMux and accessController in etcd's
// embed/serve.go).
import {
  type IncomingMessage,
  type PlainListener,
  refuseUpgrade,
  type RequestListener,
  type ServerResponse,
  type UpgradeStream,
} from "../../../io/http/index.ts";
import {
  type Gateway,
  HttpExchange,
  openApi,
  PlainExchange,
  serveWebSocket,
} from "../../gateway/index.ts";
import { type AccessController, cleanPath, setFields, redirect } from "../../http/index.ts";
import { etcdVersion } from "../version.ts";

export interface ClientHttp {
  readonly request: RequestListener;
  readonly plain: PlainListener;
  readonly upgrade: (request: IncomingMessage, stream: UpgradeStream, first: Uint8Array) => void;
}

export interface ClientHttpDeps {
  readonly access: AccessController;
  /** Undefined with --enable-grpc-gateway=false. */
  readonly gateway: Gateway | undefined;
  readonly others: RequestListener;
}

/** Whether an upgrade request asks for one of the gateway's WebSockets. */
export function asksForWebSocket(request: IncomingMessage): boolean {
  renewPath(request);
  const { headers, url } = request;
  return headers.upgrade?.toLowerCase() === "websocket" && url?.startsWith("/v3/") === true;
}

export function clientHttpOf({ access, gateway, others }: ClientHttpDeps): ClientHttp {
  return {
    request: (request, response) => {
      renewPath(request);
      const fields = access.admit(request, response);
      if (fields === undefined) return;
      const { method = "", url = "" } = request;
      // Nearly every request for the gateway has a path that needs no normalizing.
      if (gateway?.hasPath(url) === true) {
        return serveInOrder(gateway, { method, path: url, fields }, request, response);
      }
      const path = pathOf(request);
      const clean = cleanPath(path);
      if (gateway !== undefined && clean === path && path.startsWith("/v3/")) {
        return serveInOrder(gateway, { method, path, fields }, request, response);
      }
      setFields(response, fields);
      if (gateway === undefined) return others(request, response);
      if (clean !== path || path === "/v3") {
        return redirect(request, response, clean === "/v3" ? "/v3/" : clean);
      }
      if (path === "/openapi.json") return describe(request, response);
      others(request, response);
    },
    plain: (request, body, done) => {
      if (gateway?.hasPath(request.url) !== true) return undefined;
      const fields = access.fieldsIfAdmitted(request);
      if (fields === undefined) return undefined;
      const exchange = new PlainExchange(request, body, fields, done);
      gateway.serve("POST", request.url, exchange);
      return exchange;
    },
    upgrade: (request, stream, first) => {
      const refusal = access.refusalOfUpgrade(request);
      if (refusal !== undefined) {
        return refuseUpgrade(stream, refusal.status, refusal.reason, refusal.text);
      }
      serveWebSocket(gateway!, pathOf(request), request, stream, first);
    },
  };
}

/** The most pipelined requests on one connection. One more closes it. */
const pipelinedMax = 1024;
const pipelinedCounts = new WeakMap<object, number>();

/** As in Go, a pipelined request starts only after the previous response has been sent. */
function serveInOrder(
  gateway: Gateway,
  { method, path, fields }: { method: string; path: string; fields: readonly string[] },
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const serve = (): void =>
    gateway.serve(method, path, new HttpExchange(request, response, fields));
  if (response.socket !== null) return serve();
  const { socket } = request;
  const ahead = pipelinedCounts.get(socket) ?? 0;
  if (ahead >= pipelinedMax) return void socket.destroy();
  pipelinedCounts.set(socket, ahead + 1);
  response.once("socket", () => {
    pipelinedCounts.set(socket, pipelinedCounts.get(socket)! - 1);
    // Node is still assigning the socket.
    queueMicrotask(serve);
  });
}

/** The gateway's description; etcd ships one in its source tree and serves none. */
function describe(request: IncomingMessage, response: ServerResponse): void {
  response.statusCode = request.method === "GET" ? 200 : 405;
  response.setHeader("Content-Type", "application/json");
  if (request.method === "GET") response.end(JSON.stringify(openApi(etcdVersion)));
  else response.end();
}

/** Rewrites the paths of clients older than 3.4, before the access checks. */
function renewPath(request: IncomingMessage): void {
  if (request.url?.startsWith("/v3beta/") === true) {
    request.url = request.url.replace("/v3beta/", "/v3/");
  }
}

const pathOf = ({ url = "" }: IncomingMessage): string => url.split("?", 1)[0]!;
