// io/http-request: makes one HTTP request, with limits on its time and on the size of its response.
// Redirects are not followed.
import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import { isIP } from "node:net";
import { unescape } from "node:querystring";
import type { Duplex } from "node:stream";
import { connect, type ConnectionOptions } from "node:tls";
import { BytePieces, formatDuration } from "../../base/index.ts";
import { lookup } from "../dns/index.ts";
import { ProxyError, proxyFor, throughProxy, withoutBrackets } from "./proxy.ts";

export { ProxyError };

export interface HttpRequest {
  readonly method: string;
  readonly headers?: Record<string, string>;
  readonly body?: readonly Uint8Array[];
  /** How long the request may make no progress. */
  readonly timeoutMs: number;
  /** Cancels the request, even if it is making progress. */
  readonly signal?: AbortSignal;
  readonly answerBytesMax: number;
  /** Called only for HTTPS. */
  readonly tls: () => Pick<ConnectionOptions, "secureContext" | "rejectUnauthorized">;
  /**
   * The connection pool. Without one, the request opens a new connection and closes it afterwards.
   */
  readonly agent?: http.Agent;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: Buffer;
}

/** A request has made no progress within its timeout. */
export class StalledError extends Error {}

const stalled = (timeoutMs: number): Error =>
  new StalledError(`no progress for ${formatDuration(timeoutMs)}`);

const sliceBytes = 128 * 1024;

/** Rejects unless a complete response arrives. */
export function sendRequest(url: string, options: HttpRequest): Promise<HttpAnswer> {
  const { method, body = [], timeoutMs: timeout, answerBytesMax, agent = false } = options;
  const length = body.reduce((sum, piece) => sum + piece.length, 0);
  const headers = { ...options.headers, "content-length": String(length) };
  return new Promise((resolve, reject) => {
    const plain = { method, headers, timeout, agent, lookup, signal: options.signal };
    const isSecure = new URL(url).protocol === "https:";
    const request = isSecure
      ? https.request(url, { ...plain, ...options.tls() })
      : http.request(url, plain);
    request.on("error", reject);
    request.on("timeout", () => request.destroy(stalled(timeout)));
    request.on(
      "response",
      (response) => void readAnswer(response, answerBytesMax).then(resolve, reject),
    );
    writeBody(request, body);
  });
}

/** Like `sendRequest`, for an identity provider or a webhook, which may be behind a proxy. */
export async function sendOutside(url: string, options: HttpRequest): Promise<HttpAnswer> {
  const proxy = proxyFor(new URL(url), process.env);
  if (proxy === undefined) return await sendRequest(url, options);
  let tunnel: Duplex | undefined;
  try {
    tunnel = await openTunnel(proxy, new URL(url), options);
    const socket = await handshake(tunnel, new URL(url), options);
    const agent = Object.assign(new https.Agent(), { createConnection: () => socket });
    return await sendRequest(url, { ...options, agent });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const cause = code === "ABORT_ERR" ? "no response in time" : (code ?? message);
    throw new ProxyError(`${cause} (${throughProxy(proxy)})`);
  } finally {
    tunnel?.destroy();
  }
}

/** On Node 26, a request that is written before the handshake in a tunnel has finished sometimes fails. */
async function handshake(tunnel: Duplex, target: URL, options: HttpRequest): Promise<Duplex> {
  const host = withoutBrackets(target.hostname);
  const socket = connect({
    socket: tunnel,
    host,
    servername: serverNameOf(target),
    ...options.tls(),
  });
  const signal = options.signal ?? AbortSignal.timeout(options.timeoutMs);
  // The request reports later errors.
  await once(
    socket.on("error", () => {}),
    "secureConnect",
    { signal },
  );
  return socket;
}

/** TLS has no server name for an address. */
const serverNameOf = ({ hostname }: URL): string =>
  isIP(withoutBrackets(hostname)) === 0 ? hostname : "";

function openTunnel(proxy: URL, target: URL, { timeoutMs, signal }: HttpRequest): Promise<Duplex> {
  const path = `${target.hostname}:${target.port || 443}`;
  // Like curl, this takes a % that begins no escape for itself.
  const login = Buffer.from(unescape(`${proxy.username}:${proxy.password}`));
  const headers = {
    host: path,
    ...(proxy.username && { "proxy-authorization": `Basic ${login.toString("base64")}` }),
  };
  const options = {
    method: "CONNECT",
    path,
    headers,
    timeout: timeoutMs,
    agent: false,
    lookup,
    signal,
  };
  return new Promise((resolve, reject) => {
    // Node would take the name that it expects of a TLS proxy from the Host header.
    const servername = serverNameOf(proxy);
    const request =
      proxy.protocol === "https:"
        ? https.request(proxy.origin, { ...options, servername })
        : http.request(proxy.origin, options);
    request.on("error", reject);
    request.on("timeout", () => request.destroy(stalled(timeoutMs)));
    request.on("connect", ({ statusCode }, socket) => {
      socket.on("error", reject);
      if (statusCode === 200) return resolve(socket);
      socket.destroy();
      reject(new Error(`the tunnel was refused with HTTP ${statusCode}`));
    });
    request.end();
  });
}

/**
 * Writes the body in slices. Over TLS, Node sees no progress within one write, so a large one would
 * time out.
 */
function writeBody(request: http.ClientRequest, body: readonly Uint8Array[]): void {
  const slices = body.flatMap((piece) =>
    Array.from({ length: Math.ceil(piece.length / sliceBytes) }, (_, at) =>
      piece.subarray(at * sliceBytes, (at + 1) * sliceBytes),
    ),
  );
  const writeFrom = (at: number): void => {
    if (at >= slices.length - 1) return void request.end(slices[at]);
    // A failed write is reported by the request's "error" event.
    request.write(slices[at], (error) => error || writeFrom(at + 1));
  };
  writeFrom(0);
}

async function readAnswer(response: http.IncomingMessage, bytesMax: number): Promise<HttpAnswer> {
  const chunks = new BytePieces();
  for await (const chunk of response as AsyncIterable<Buffer>) {
    if (chunks.length + chunk.length > bytesMax)
      throw new Error(`the response is longer than ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  const body = chunks.take();
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    body: Buffer.from(body.buffer, body.byteOffset, body.length),
  };
}
