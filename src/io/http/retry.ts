// Decides when a failed request is retried without telling its caller.
import type { PeerCallRequest } from "./peer-exchange.ts";

/**
 * Whether to retry a call that got no response on a reused connection. The server may have closed
 * it before reading the request, or died afterwards. Only idempotent requests are retried (RFC 9110
 * 9.2.2), so no proposal is made twice.
 */
export const isRetryable = ({ method }: PeerCallRequest, code: string | undefined): boolean =>
  code === "ECONNRESET" && method === "GET";
