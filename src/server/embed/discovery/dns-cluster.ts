// Discovers the first members from a domain's SRV records, _etcd-server-ssl._tcp and _etcd-server._tcp
// (embed.Config.GetDNSClusterNames, client/pkg/srv).
import { errorText, joinHostPort } from "../../../base/index.ts";
import { nodeResolver, type Resolver } from "../../../io/dns/index.ts";
import type { Log } from "../../../io/host/index.ts";
import { type Config, parseUrl } from "../../config/index.ts";

export interface DnsCluster {
  readonly domain: string;
  /** Suffix of the service's name, or nothing. */
  readonly serviceName: string;
  /** This member's name, and its advertised peer URLs. */
  readonly name: string;
  readonly advertisePeerUrls: readonly string[];
}

/**
 * Returns the members as comma-separated `name=URL`. Throws if there are none, or if this member is
 * missing.
 */
export async function dnsCluster(
  options: DnsCluster,
  resolver: Resolver,
  log: Log,
): Promise<string> {
  const found: string[] = [];
  const failures: string[] = [];
  for (const [scheme, base] of [
    ["https", "etcd-server-ssl"],
    ["http", "etcd-server"],
  ] as const) {
    const service = options.serviceName === "" ? base : `${base}-${options.serviceName}`;
    const { nodes, failure } = await nodesOf(options, resolver, { scheme, service });
    log.info(`get cluster for ${base} SRV`, {
      "service-scheme": scheme,
      "service-name": service,
      "server-name": options.name,
      "discovery-srv": options.domain,
      "advertise-peer-urls": options.advertisePeerUrls,
      "found-cluster": nodes,
      ...(failure !== undefined && { error: failure }),
    });
    found.push(...nodes);
    if (failure !== undefined) failures.push(failure);
  }
  if (failures.length > 0) {
    log.warn("failed to resolve during SRV discovery", { error: failures.join("\n") });
  }
  if (found.length === 0) {
    throw new Error(`error setting up initial cluster: ${failures.join("\n")}`);
  }
  for (const node of found) log.info("got bootstrap from DNS for etcd-server", { node });
  if (!found.some((node) => node.startsWith(`${options.name}=`))) {
    throw new Error(
      "error setting up initial cluster: " +
        `cannot find local etcd member ${JSON.stringify(options.name)} in SRV records`,
    );
  }
  return found.join(",");
}

/** Looks up one service. A member at one of our addresses gets our name, and the others get numbers. */
async function nodesOf(
  options: DnsCluster,
  resolver: Resolver,
  { scheme, service }: { scheme: "http" | "https"; service: string },
): Promise<{ nodes: string[]; failure: string | undefined }> {
  const nodes: string[] = [];
  let failure: string | undefined;
  let numbered = 0;
  try {
    const own = await ownAddresses(options.advertisePeerUrls, resolver);
    for (const record of await resolver.services(`_${service}._tcp.${options.domain}`)) {
      const { port } = record;
      // A record holds a fully qualified name. The final dot turns the search domains off.
      const name = record.name.replace(/\.?$/, ".");
      let at: string;
      try {
        at = `${await resolver.address(name)}:${port}`;
      } catch (error) {
        failure = errorText(error);
        continue;
      }
      const mine = own.get(at);
      const member = mine === undefined ? String(numbered++) : options.name;
      const url = `${scheme}://${joinHostPort(name.replace(/\.$/, ""), port)}`;
      if (mine === undefined || mine.startsWith(`${scheme}:`)) nodes.push(`${member}=${url}`);
      else failure = mismatch(url, service, mine);
    }
  } catch (error) {
    failure = errorText(error);
  }
  if (nodes.length > 0) return { nodes, failure: undefined };
  if (failure === undefined) return { nodes, failure };
  return { nodes, failure: `error querying DNS SRV records for _${service} ${failure}` };
}

const mismatch = (url: string, service: string, mine: string): string =>
  `bootstrap at ${url} from DNS for ${service} has scheme mismatch with expected peer ${mine}`;

/** Maps the resolved `address:port` of each of our URLs to that URL. */
async function ownAddresses(
  urls: readonly string[],
  resolver: Resolver,
): Promise<ReadonlyMap<string, string>> {
  const own = new Map<string, string>();
  for (const text of urls) {
    const { host, port } = parseUrl(text);
    own.set(`${await resolver.address(host)}:${port}`, text);
  }
  return own;
}

/** The members that DNS names, as `--initial-cluster` would say. Throws when it names none. */
export function membersByDns(
  { dns, name, advertisePeerUrls: urls }: Config,
  log: Log,
): Promise<string> {
  const advertisePeerUrls = urls.map(({ text }) => text);
  return dnsCluster({ ...dns, name, advertisePeerUrls }, nodeResolver, log);
}
