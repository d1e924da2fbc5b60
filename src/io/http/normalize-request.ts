// The checks that Go's net/http makes before any handler runs (net/http/server.go, readRequest): exactly
// one Host, and a target that is reduced to a path.
import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";

const slash = 0x2f;
/** Matches a byte that is invalid in a Host header (httpguts.ValidHostHeader). */
const noHostOctet = /[^A-Za-z0-9!$%&()*+,\-.:;=[\]'_~]/;
/** The absolute form, which a server must take (RFC 9112 §3.2.2): `http://host/path`. */
const wholeUrl = /^[a-z][a-z0-9+.-]*:\/\/([^/?#]*)(.*)$/i;
/**
 * Node's limit in HTTP/1. Above it, a newer Node responds with 431, but Node 20 silently drops
 * fields.
 */
const fieldsMax = 1000;
const badRequest = "400 Bad Request";

/**
 * Normalises a request: a path without needless escapes, and the target host in `Host`. Returns
 * undefined if it is valid, or else the status and reason of its refusal.
 */
export function normalizeRequest(request: IncomingMessage): string | undefined {
  const { headers, httpVersion, rawHeaders } = request;
  if (rawHeaders.length > 2 * fieldsMax && httpVersion.startsWith("1."))
    return "431 Request Header Fields Too Large";
  const { host } = headers;
  if (host === undefined) {
    if (httpVersion === "1.1") return `${badRequest}: missing required Host header`;
  } else {
    if (hasTwoHosts(rawHeaders)) return badRequest;
    if (noHostOctet.test(host)) return `${badRequest}: malformed Host header`;
  }
  const { url = "/" } = request;
  if (url.charCodeAt(0) === slash && !url.includes("%")) return undefined;
  return takeTarget(request, url);
}

/** A proxy may have routed by the other Host header (RFC 9112 §3.2). */
function hasTwoHosts(rawHeaders: readonly string[]): boolean {
  let hosts = 0;
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at]!;
    if (name.length === 4 && name.toLowerCase() === "host") hosts++;
  }
  return hosts > 1;
}

function takeTarget(request: IncomingMessage, url: string): string | undefined {
  const [, authority, rest = ""] = wholeUrl.exec(url) ?? [];
  let target = url;
  if (authority !== undefined) {
    const host = authority.slice(authority.lastIndexOf("@") + 1);
    if (host !== "") request.headers.host = host;
    target = rest.startsWith("/") ? rest : `/${rest}`;
  }
  const [path = ""] = target.split("?", 1);
  if (/%(?![0-9a-f]{2})/i.test(path)) return badRequest;
  request.url = unescaped(path) + target.slice(path.length);
  return undefined;
}

/** Letters, digits, `-`, `.`, `_` and `~` mean the same escaped or not (RFC 3986 §2.3). */
const unescaped = (path: string): string =>
  path.replaceAll(/%(?:2[de]|3\d|[46][1-9a-f]|[57][\da]|5f|7e)/gi, (escape) =>
    String.fromCharCode(Number.parseInt(escape.slice(1), 16)),
  );

/** Refuses a request as Go does, with the reason in the status line too. */
function refuse(response: ServerResponse, status: string): void {
  response.statusCode = Number(status.slice(0, 3));
  response.statusMessage = status.slice(4);
  response.setHeader("Content-Type", "text/plain; charset=utf-8");
  response.setHeader("Connection", "close");
  response.end(status);
}

/** Wraps a listener so that it gets only normalised requests. */
export const withNormalizedRequests =
  (listener: RequestListener): RequestListener =>
  (request, response) => {
    const refusal = normalizeRequest(request);
    if (refusal === undefined) listener(request, response);
    else refuse(response, refusal);
  };
