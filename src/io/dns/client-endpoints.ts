// Discovers client endpoints from a domain's SRV records (client/pkg/srv).
import { isIPv4, isIPv6 } from "node:net";
import { nodeDns } from "./node-dns.ts";
import { nodeResolver, type Resolver } from "./node-resolver.ts";

interface Asked {
  readonly domain: string;
  /** The NAME in `_etcd-client-ssl-NAME._tcp`. */
  readonly serviceName: string;
}

/** An endpoint, with the priority and weight of its SRV record. */
export interface DiscoveredEndpoint {
  readonly url: string;
  readonly priority: number;
  readonly weight: number;
}

/** Returns the URLs of `discoverServices`. */
export const discoverEndpoints = async (
  ...asked: Parameters<typeof discoverServices>
): Promise<string[]> => (await discoverServices(...asked)).map(({ url }) => url);

/** Returns TLS endpoints first. Throws if neither kind of SRV record can be found. */
export async function discoverServices(
  { domain, serviceName }: Asked,
  resolver: Pick<Resolver, "services"> = nodeResolver,
): Promise<DiscoveredEndpoint[]> {
  const suffix = serviceName === "" ? "" : `-${serviceName}`;
  const kinds = [
    { scheme: "https", service: `etcd-client-ssl${suffix}` },
    { scheme: "http", service: `etcd-client${suffix}` },
  ];
  const found = await Promise.allSettled(
    kinds.map(async ({ scheme, service }) => {
      const records = await resolver.services(`_${service}._tcp.${domain}`);
      return records.map(({ name, port, priority = 0, weight = 0 }) => ({
        url: `${scheme}://${name.replace(/\.$/, "")}:${port}`,
        priority,
        weight,
      }));
    }),
  );
  const errors = found.flatMap((result, at) =>
    result.status === "rejected" ? [lookupError(result.reason, kinds[at]!.service, domain)] : [],
  );
  if (errors.length === kinds.length) throw new Error(`dns lookup errors: ${errors.join(" and ")}`);
  return found.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
}

/** Builds the error text of Go's resolver. */
function lookupError(reason: unknown, service: string, domain: string): string {
  const { code = "" } = reason as NodeJS.ErrnoException;
  const why = ["ENOTFOUND", "ENODATA"].includes(code) ? "no such host" : code;
  return `lookup _${service}._tcp.${domain} on ${nameServer()}: ${why}`;
}

function nameServer(): string {
  const [server = ""] = nodeDns().getServers();
  if (isIPv6(server)) return `[${server}]:53`;
  return isIPv4(server) ? `${server}:53` : server;
}
