// Splits a URL as Go's net/http does. WHATWG's parser refuses some unreachable hosts and ports, but a
// membership can contain them and they must do no harm.
import type { RequestOptions } from "node:http";
import { domainToASCII } from "node:url";
import { socketPathOf, splitHostPort } from "../../base/index.ts";

/** Never throws. An unusable URL fails when it is dialled. */
export function targetOf(url: string): { isTls: boolean; options: RequestOptions } {
  const [, scheme = "", authority = "", path = ""] =
    /^([^:]*):\/\/([^/?#]*)([^#]*)/.exec(url) ?? [];
  const isTls = /^(?:https|unixs)$/i.test(scheme);
  const below = path.startsWith("/") ? path : `/${path}`;
  // The host of a unix URL is the path of the socket, as in etcd (client/pkg/transport).
  if (/^unix/i.test(scheme)) {
    const socketPath = socketPathOf(`unix://${authority}`) || nowhere;
    return { isTls, options: { socketPath, path: below, host: "localhost" } };
  }
  const { host: name, port } = splitHostPort(authority);
  const host = unescaped(name);
  return { isTls, options: { host, port: port || (isTls ? 443 : 80), path: below } };
}

/** A path that cannot exist. With an empty path, Node would dial localhost by TCP. */
const nowhere = "/dev/null/no-socket";

/** Escapes stand for what is not ASCII, and for the % before the zone of an IPv6 address. */
function unescaped(host: string): string {
  let text = host;
  try {
    text = decodeURIComponent(host);
  } catch {
    // A name with invalid UTF-8 will fail when it is dialled.
  }
  return /[^ -~]/.test(text) ? domainToASCII(text) || text : text;
}
