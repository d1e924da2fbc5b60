// URLs by Go's rules: url.Parse first, then etcd's types.NewURLs, with their error texts.
import { redacted, redactLogins } from "./redact-logins.ts";

const hostCharacters = /^[A-Za-z0-9\-_.~!$&'()*+,;=:[\]<>"\u0080-\uffff]*$/;

/**
 * Returns the URLs sorted and normalised, as types.NewURLs does. Returns undefined if the list is empty
 * or a URL is invalid.
 */
export function peerUrls(texts: readonly string[]): string[] | undefined {
  const urls = texts.map(trimSpace);
  if (urls.length === 0 || urls.some((url) => urlProblem(url) !== undefined)) return undefined;
  return urls.map(printedUrl).toSorted();
}

/** Go's strings.TrimSpace. JavaScript's `trim` differs: it removes U+FEFF, and keeps U+0085. */
function trimSpace(text: string): string {
  const isSpace = (at: number): boolean => /\p{White_Space}/u.test(text.charAt(at));
  let [start, end] = [0, text.length];
  while (start < end && isSpace(start)) start++;
  while (start < end && isSpace(end - 1)) end--;
  return text.slice(start, end);
}

/** Formats like Go's URL.String: the scheme in lower case, and non-ASCII characters escaped. */
export const printedUrl = (url: string): string =>
  url
    .replace(/^[^:]*/, (scheme) => scheme.toLowerCase())
    .replaceAll(/[^\0-\u007F]+/g, (characters) => encodeURIComponent(characters.toWellFormed()));

/** The socket's path in a `unix` or `unixs` URL, without escapes, query and fragment. */
export function socketPathOf(url: string): string | undefined {
  const path = /^unixs?:(?:\/\/)?([^?#]*)/i.exec(url)?.[1];
  try {
    return path && decodeURIComponent(path);
  } catch {
    // Node cannot name a socket whose path is not UTF-8.
    return path;
  }
}

/**
 * Returns why etcd would refuse the URL, or undefined. It accepts unix, unixs, and http or https with a
 * port and no path. Unlike Go's, the text contains no password.
 */
export function urlProblem(text: string): string | undefined {
  const whole = text.split("#", 1)[0]!;
  const shown = redactLogins(text);
  const wrong = (why: string): string => {
    // The part that the reason quotes may belong to the password.
    const reason = shown === text ? why : why.replace(/".*"/, redacted);
    return `parse ${JSON.stringify(shown)}: ${reason}`;
  };
  // oxlint-disable-next-line no-control-regex -- Go's stringContainsCTLByte
  if (/[\u0000-\u001f\u007f]/.test(text)) return wrong("net/url: invalid control character in URL");
  if (whole.startsWith(":")) return wrong("missing protocol scheme");
  const [, named = "", behind = whole] = /^([a-zA-Z][a-zA-Z0-9+.-]*):([^]*)$/.exec(whole) ?? [];
  const scheme = named.toLowerCase();
  const rest = behind.split("?", 1)[0]!;
  if (scheme === "" && !rest.startsWith("/") && rest.split("/", 1)[0]!.includes(":")) {
    return wrong("first path segment in URL cannot contain colon");
  }
  const [, authority = "", path = rest] = /^\/\/([^/]*)([^]*)$/.exec(rest) ?? [];
  const isOpaque = scheme !== "" && !rest.startsWith("/");
  const host = authority.slice(authority.lastIndexOf("@") + 1);
  const problem = hostProblem(scheme, host) ?? userProblem(authority) ?? escapeProblem(path, false);
  if (!isOpaque && problem !== undefined) return wrong(problem);
  const fragmentProblem = escapeProblem(text.slice(whole.length), false);
  if (fragmentProblem !== undefined) return wrong(fragmentProblem);
  if (scheme === "unix" || scheme === "unixs") return undefined;
  if (scheme !== "http" && scheme !== "https") {
    return `URL scheme must be http, https, unix, or unixs: ${shown}`;
  }
  if (isOpaque || !/^(?:\[[^\]]*\]|[^:[\]]*):\d*$/.test(host)) {
    return `URL address does not have the form "host:port": ${shown}`;
  }
  return path === "" ? undefined : `URL must not contain a path: ${shown}`;
}

/** Mirrors net.JoinHostPort: an IPv6 address gets brackets. */
export const joinHostPort = (host: string, port: number): string =>
  host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;

/** Splits `user@host:port`. The host loses its brackets, and a missing port is empty. */
export function splitHostPort(authority: string): { host: string; port: string } {
  const address = authority.slice(authority.lastIndexOf("@") + 1);
  const [, bracketed, plain = "", port = ""] =
    /^(?:\[(.*)\]|([^:]*))(?::(.*))?$/.exec(address) ?? [];
  return { host: bracketed ?? plain, port };
}

function hostProblem(scheme: string, host: string): string | undefined {
  const open = host.lastIndexOf("[");
  if (open > 0) return "invalid IP-literal";
  if (open === 0) {
    const close = host.lastIndexOf("]");
    if (close < 0) return "missing ']' in host";
    const inner = host.slice(1, close);
    return (
      portProblem(host.slice(close + 1)) ?? escapeProblem(inner, true) ?? addressProblem(inner)
    );
  }
  const isStrict = scheme === "http" || scheme === "https";
  const colon = isStrict ? host.indexOf(":") : host.lastIndexOf(":");
  const port = colon < 0 ? undefined : portProblem(host.slice(colon));
  return port ?? escapeProblem(host, true);
}

const portProblem = (colonPort: string): string | undefined =>
  /^(?::\d*)?$/.test(colonPort)
    ? undefined
    : `invalid port ${JSON.stringify(colonPort)} after host`;

/** Checks that escapes are complete. In a host, they may only stand for non-ASCII bytes. */
function escapeProblem(text: string, isHost: boolean): string | undefined {
  const bad = /%(?![0-9a-fA-F]{2})[^]{0,2}/.exec(text)?.[0];
  if (bad !== undefined) return `invalid URL escape ${JSON.stringify(bad)}`;
  if (!isHost) return undefined;
  const ascii = /%(?!25)[0-7][0-9a-fA-F]/.exec(text)?.[0];
  if (ascii !== undefined) return `invalid URL escape ${JSON.stringify(ascii)}`;
  const plain = text.replaceAll(/%[0-9a-fA-F]{2}/g, "");
  if (hostCharacters.test(plain)) return undefined;
  const odd = plain.split("").find((character) => !hostCharacters.test(character));
  return `invalid character ${JSON.stringify(odd)} in host name`;
}

const userProblem = (authority: string): string | undefined => {
  const user = authority.slice(0, Math.max(0, authority.lastIndexOf("@")));
  if (!/^[A-Za-z0-9\-._:~!$&'()*+,;=%@]*$/.test(user)) return "net/url: invalid userinfo";
  return escapeProblem(user, false);
};

/** Checks a host in brackets, which must be an IPv6 address (netip.ParseAddr). */
function addressProblem(inner: string): string | undefined {
  const [address = "", zone] = inner.split("%25", 2);
  if (/^\d+(\.\d+){3}$/.test(address)) return "invalid IP-literal";
  if (isIPv6(address) && zone !== "") return undefined;
  return `invalid host: ParseAddr(${JSON.stringify(inner)}): unable to parse IP`;
}

function isIPv6(text: string): boolean {
  const [, head = text, last] = /^(.*:)((?:\d{1,3}\.){3}\d{1,3})$/.exec(text) ?? [];
  if (last?.split(".").some((part) => Number(part) > 255 || /^0\d/.test(part))) return false;
  const groups = last === undefined ? head : `${head}0:0`;
  const halves = groups.split("::");
  if (halves.length > 2) return false;
  const parts = halves.flatMap((half) => (half === "" ? [] : half.split(":")));
  if (!parts.every((part) => /^[0-9a-fA-F]{1,4}$/.test(part))) return false;
  return halves.length === 2 ? parts.length < 8 : parts.length === 8;
}
