// Compares two lists of URLs, and resolves host names to addresses if needed (pkg/netutil's
// URLStringsEqual).
import { errorText } from "../../base/index.ts";

/** Resolves a URL's host to an address. Rejects if it has none. */
export type ResolveHost = (host: string, url: string) => Promise<string>;

/** Describes the difference, or returns undefined. Names are resolved only if the texts differ. */
export async function differenceOfUrls(
  left: readonly string[],
  right: readonly string[],
  resolve: ResolveHost,
): Promise<string | undefined> {
  if (left.length !== right.length) return `len(${quoted(left)}) != len(${quoted(right)})`;
  if (firstDifference(left, right) === undefined) return undefined;
  const resolveAll = (urls: readonly string[]): Promise<string[]> =>
    Promise.all(urls.map((url) => resolved(url, resolve)));
  try {
    return firstDifference(await resolveAll(left), await resolveAll(right));
  } catch (error) {
    return errorText(error);
  }
}

function firstDifference(left: readonly string[], right: readonly string[]): string | undefined {
  const others = right.map(normalized).toSorted();
  const [at, url] =
    [...left.map(normalized).toSorted().entries()].find(([index, one]) => one !== others[index]) ??
    [];
  return at === undefined ? undefined : `resolved urls: "${url}" != "${others[at]}"`;
}

const quoted = (urls: readonly string[]): string =>
  `[${urls.map((url) => JSON.stringify(url)).join(" ")}]`;

const hostAndPort = /^(https?:\/\/)(\[[^\]]*\]|[^:]*)(:\d*)$/;

/** An IPv6 address can be written in many ways. */
function normalized(url: string): string {
  const [, scheme = "", host = "", port = ""] = hostAndPort.exec(url) ?? [];
  if (!host.startsWith("[") || !URL.canParse(`http://${host}`)) return url;
  return scheme + new URL(`http://${host}`).hostname + port;
}

async function resolved(url: string, resolve: ResolveHost): Promise<string> {
  const [, scheme = "", host = "", port = ""] = hostAndPort.exec(url) ?? [];
  // etcd does not resolve localhost, and a Unix socket has no host to resolve.
  if (host === "" || host === "localhost" || host.startsWith("[")) return url;
  try {
    const address = await resolve(host, url);
    return scheme + (address.includes(":") ? `[${address}]` : address) + port;
  } catch (error) {
    const why = errorText(error);
    throw new Error(`failed to resolve "${url}" (${why})`);
  }
}
