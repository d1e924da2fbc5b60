// Requests to a provider. Unlike Node's fetch, they trust the machine's roots, as our other connections
// do, and limit the response's size.
import { createSecureContext } from "node:tls";
import type { CustomFetch } from "openid-client";
import { isLoopbackHost } from "../../base/index.ts";
import { sendOutside } from "../../io/http-request/index.ts";
import { defaultRoots } from "../../io/http/index.ts";

export const providerTimeoutMs = 10_000;
const answerBytesMax = 1024 * 1024;

export function checkEncrypted({ protocol, hostname, origin }: URL): void {
  if (protocol === "https:" || (protocol === "http:" && isLoopbackHost(hostname))) return;
  throw new Error(`a provider must use https, but ${origin} does not`);
}

let secureContext: ReturnType<typeof createSecureContext> | undefined;

export const providerFetch: CustomFetch = async (url, { method, headers, body, signal }) => {
  checkEncrypted(new URL(url));
  const response = await sendOutside(url, {
    method,
    headers,
    body: body instanceof URLSearchParams ? [Buffer.from(body.toString())] : [],
    ...(signal && { signal }),
    timeoutMs: providerTimeoutMs,
    answerBytesMax,
    tls: () => ({ secureContext: (secureContext ??= createSecureContext({ ca: defaultRoots() })) }),
  });
  return new Response(response.body.length === 0 ? null : response.body.toString(), {
    status: response.status,
    headers: { "content-type": response.headers["content-type"] ?? "" },
  });
};
