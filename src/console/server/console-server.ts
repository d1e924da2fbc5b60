// The console's HTTP server.
import { randomUUID, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { isLoopbackHost, type LoopbackAddress } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import { type ClusterAccess, connectWith } from "../../operations/connection/index.ts";
import type { Clock } from "../../io/host/index.ts";
import { answerLines } from "./calls.ts";
import type { ConsoleOptions, Context } from "./context.ts";
import { Downloads } from "./downloads.ts";
import { sendPageFile } from "./page-files.ts";

const usualPort = 2378;
const callBytesMax = 16 * 1024 * 1024;
const connectionsMax = 128;

interface ServerState extends ConsoleOptions, Pick<Context, "access" | "clock" | "downloads"> {
  readonly basePath: string;
  readonly clients: Clients;
}

/** Without an address it listens on the usual port, or on a free one when that is taken. */
export async function startConsole(
  given: ClusterAccess,
  clock: Clock,
  address?: LoopbackAddress,
  options: ConsoleOptions = {},
): Promise<{ readonly url: string; close(): void }> {
  const scheme = given.tls === undefined ? "http" : "https";
  const endpoints = given.endpoints
    .filter(Boolean)
    .map((url) => (/^(https?|unixs?):/.test(url) ? url : `${scheme}://${url}`));
  const access = { ...given, endpoints };
  const state = {
    ...options,
    access,
    clock,
    basePath: basePathFor(access),
    clients: new Clients(access),
    downloads: new Downloads(clock),
  };
  const server = createServer((request, response) => {
    // An answer that broke off must not look complete: it may be a snapshot.
    respond(state, request, response).catch(() => response.destroy());
  });
  server.maxConnections = connectionsMax;
  const { host = "127.0.0.1", port = usualPort } = address ?? {};
  await listen(server, { host, port }).catch((error: unknown) => {
    if (address !== undefined) throw error;
    return listen(server, { host, port: 0 });
  });
  return {
    url: `http://${host}:${(server.address() as AddressInfo).port}${state.basePath}`,
    close() {
      server.close().closeAllConnections();
      state.clients.close();
    },
  };
}

const listen = (server: Server, { host, port }: LoopbackAddress): Promise<unknown> =>
  once(server.listen(port, host.replaceAll(/[[\]]/g, "")), "listening");

function refuse(response: ServerResponse, status: number, reason: string): void {
  response.writeHead(status, { "content-type": "text/plain; charset=utf-8" }).end(`${reason}\n`);
}

async function respond(
  state: ServerState,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  response.setHeaders(securityHeaders);
  const refusal = refusalOf(request, state.basePath);
  if (refusal !== undefined) return refuse(response, 403, refusal);
  const [path = ""] = request.url!.slice(state.basePath.length).split("?");
  if (request.method === "POST" && path.startsWith("api/"))
    return respondToCall(state, path.slice("api/".length), request, response);
  if (path === "playground") return void response.writeHead(308, { location: "playground/" }).end();
  const download = state.downloads.take(path);
  if (download !== undefined) {
    response.setHeader("content-type", "application/octet-stream");
    response.setHeader("content-disposition", `attachment; filename="${download.fileName}"`);
    return pipeline(download.contents(), response);
  }
  if (!(await sendPageFile(path, request, response)))
    refuse(response, 404, "There is no such page.");
}

type CallBody = Partial<Pick<Context, "user" | "scope" | "timeZone">> & { readonly args?: object };

async function respondToCall(
  state: ServerState,
  name: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  if (Number(request.headers["content-length"] ?? Infinity) > callBytesMax) {
    return refuse(
      response,
      413,
      `A call must state its length, which is at most ${callBytesMax} bytes.`,
    );
  }
  const left = new AbortController();
  response.once("close", () => left.abort());
  const body = (await json(request).catch(() => null)) as CallBody | null;
  if (body === null) return refuse(response, 400, "The call is not JSON.");
  const { user = "", scope, timeZone = "UTC", args = {} } = body;
  const etcd = state.clients.of(request.headers.authorization ?? "");
  response.setHeader("content-type", "application/x-ndjson");
  await pipeline(
    answerLines({ ...state, etcd, user, scope, timeZone, signal: left.signal }, name, args),
    response,
  );
}

const clientsMax = 32;

/** The console's connections to the cluster: one client for each token that pages use. */
class Clients {
  readonly #access: ClusterAccess;
  /** The one used least recently comes first. */
  readonly #byToken = new Map<string, Etcd>();

  /** Throws when an endpoint or a TLS file is unusable. */
  constructor(access: ClusterAccess) {
    this.#access = access;
    this.of("");
  }

  /** Without a token, the client has the credentials that the console was started with. */
  of(token: string): Etcd {
    const login = token === "" ? this.#access.login : { username: "", password: "", token };
    const client = this.#byToken.get(token) ?? connectWith({ ...this.#access, login });
    this.#byToken.delete(token);
    this.#byToken.set(token, client);
    for (const [oldest, unused] of this.#byToken) {
      if (this.#byToken.size <= clientsMax) break;
      unused.close();
      this.#byToken.delete(oldest);
    }
    return client;
  }

  close(): void {
    for (const client of this.#byToken.values()) client.close();
  }
}

/** Keeps other web sites, and other users of this machine, away from the console. */
const securityHeaders = new Map([
  [
    "content-security-policy",
    // The playground computes checksums in WebAssembly.
    "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; img-src 'self'; " +
      "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  ],
  ["cross-origin-opener-policy", "same-origin"],
  ["cross-origin-resource-policy", "same-origin"],
  ["referrer-policy", "same-origin"],
  ["x-content-type-options", "nosniff"],
  ["cache-control", "no-store"],
]);

/** A console that has credentials, or access to a socket file, is served below a secret path. */
function basePathFor({ login, tls, endpoints }: ClusterAccess): string {
  const hasRights =
    Boolean(login.username || login.token || tls?.cert) ||
    endpoints.some((url) => url.startsWith("unix"));
  return hasRights ? `/${randomUUID()}/` : "/";
}

/** Why the request is refused, if it is. */
function refusalOf(
  { headers, method, url = "" }: IncomingMessage,
  basePath: string,
): string | undefined {
  const { host = "", origin } = headers;
  // After DNS rebinding, a page still sends its own name. Any port is fine: it may be a tunnel's.
  if (!isLoopbackHost(host.replace(/:\d+$/, "")))
    return "The console answers only to localhost and loopback addresses.";
  if ((method === "POST" || origin !== undefined) && origin !== `http://${host}`)
    return "The console answers only its own page.";
  const isBelowBase = timingSafeEqual(Buffer.alloc(basePath.length, url), Buffer.from(basePath));
  return isBelowBase ? undefined : "Open the whole address that quorate console printed.";
}
