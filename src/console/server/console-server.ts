// The console's HTTP server.
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import type { LoopbackAddress } from "../../base/index.ts";
import type { ClusterAccess } from "../../operations/connection/index.ts";
import type { Clock } from "../../io/host/index.ts";
import { answerLines } from "./calls.ts";
import { Clients } from "./clients.ts";
import type { ConsoleOptions, Context } from "./context.ts";
import { Downloads } from "./downloads.ts";
import { basePathFor, refusalOf, securityHeaders } from "./guard.ts";
import { sendPageFile } from "./page-files.ts";

const usualPort = 2378;
const callBytesMax = 16 * 1024 * 1024;
const connectionsMax = 128;

export interface RunningConsole {
  readonly url: string;
  close(): void;
}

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
): Promise<RunningConsole> {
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
