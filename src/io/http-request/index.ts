// io/http-request: makes one HTTP request, with limits on its time and on the size of its response.
// Redirects are not followed.
import * as http from "node:http";
import * as https from "node:https";
import type { ConnectionOptions } from "node:tls";
import { BytePieces, formatDuration } from "../../base/index.ts";
import { lookup } from "../dns/index.ts";
import { ProxyError, proxyFor, throughProxy } from "./proxy.ts";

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
    request.on("timeout", () =>
      request.destroy(new StalledError(`no progress for ${formatDuration(timeout)}`)),
    );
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
  const { HttpsProxyAgent } = await import("https-proxy-agent");
  const { timeoutMs: timeout, signal } = options;
  const agent = new HttpsProxyAgent(proxy, { timeout, lookup, ...(signal && { signal }) });
  let tunnelStatus = 200;
  agent.on("proxyConnect", ({ statusCode }: { statusCode: number }) => (tunnelStatus = statusCode));
  const answer = await sendRequest(url, { ...options, agent }).catch(
    ({ code, message }: NodeJS.ErrnoException) =>
      code === "ABORT_ERR" ? "no response in time" : (code ?? message),
  );
  // The agent passes a refusal of the proxy on as if it were the service's response.
  const outcome =
    tunnelStatus === 200 ? answer : `the tunnel was refused with HTTP ${tunnelStatus}`;
  if (typeof outcome === "string") throw new ProxyError(`${outcome} (${throughProxy(proxy)})`);
  return outcome;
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
