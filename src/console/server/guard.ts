// Keeps other web sites, and other users of this machine, away from the console.
import { randomUUID, timingSafeEqual } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { isLoopbackHost } from "../../base/index.ts";
import type { ClusterAccess } from "../../operations/connection/index.ts";

export const securityHeaders = new Map([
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
export function basePathFor({ login, tls, endpoints }: ClusterAccess): string {
  const hasRights =
    Boolean(login.username || login.token || tls?.cert) ||
    endpoints.some((url) => url.startsWith("unix"));
  return hasRights ? `/${randomUUID()}/` : "/";
}

/** Why the request is refused, if it is. */
export function refusalOf(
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
