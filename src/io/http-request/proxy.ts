// Chooses the proxy for a request to an outside service, from HTTPS_PROXY and NO_PROXY. The rules are
// Go's, so that the variables mean what they mean to the other programs around etcd.
import { BlockList, isIP } from "node:net";
import { isLoopbackHost } from "../../base/index.ts";

type Environment = Readonly<Record<string, string | undefined>>;

/** Its message names the proxy, and neither its login nor the request's URL, which may be secrets. */
export class ProxyError extends Error {}

export const withoutBrackets = (host: string): string => host.replace(/^\[(.*)\]$/, "$1");
const familyOf = (address: string): "ipv4" | "ipv6" => (isIP(address) === 6 ? "ipv6" : "ipv4");

function isInSubnet(host: string, address: string, bitsText: string | undefined): boolean {
  const bitsMax = isIP(address) === 6 ? 128 : 32;
  const bits = bitsText === undefined ? bitsMax : Number(bitsText);
  if (isIP(host) === 0 || bits > bitsMax) return false;
  const subnet = new BlockList();
  subnet.addSubnet(address, bits, familyOf(address));
  return subnet.check(host, familyOf(host));
}

/** An entry of NO_PROXY is `*`, a subnet, or an address or domain with an optional port. */
function excludes(entry: string, url: URL): boolean {
  if (entry === "*") return true;
  const host = withoutBrackets(url.hostname);
  const [, named = entry, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && port !== (url.port || "443")) return false;
  const [, address = withoutBrackets(named), bits] = /^(.*)\/(\d+)$/.exec(named) ?? [];
  if (isIP(address) !== 0) return isInSubnet(host, address, bits);
  const domain = named.replace(/^\*\./, ".");
  return host === domain || host.endsWith(domain.startsWith(".") ? domain : `.${domain}`);
}

/** Returns undefined for a direct connection. */
export function proxyFor(url: URL, environment: Environment): URL | undefined {
  const text = environment["HTTPS_PROXY"] || environment["https_proxy"];
  if (!text || url.protocol !== "https:") return undefined;
  const exceptions = environment["NO_PROXY"] || environment["no_proxy"] || "";
  const entries = exceptions.toLowerCase().match(/[^\s,]+/g) ?? [];
  if (entries.some((entry) => excludes(entry, url))) return undefined;
  const whole = text.includes("://") ? text : `http://${text}`;
  const proxy = URL.canParse(whole) ? new URL(whole) : undefined;
  if (proxy?.protocol !== "http:" && proxy?.protocol !== "https:")
    throw new ProxyError(
      "HTTPS_PROXY must be an http:// or https:// URL; to connect directly, add the host to NO_PROXY",
    );
  // A proxy on another machine cannot reach this one's loopback.
  return isLoopbackHost(url.hostname) && !isLoopbackHost(proxy.hostname) ? undefined : proxy;
}

export const throughProxy = ({ origin }: URL): string =>
  `through the proxy ${origin} of HTTPS_PROXY; to connect directly, add the host to NO_PROXY`;
