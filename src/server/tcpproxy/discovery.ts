// --discovery-srv of `etcd gateway` and `etcd grpc-proxy`.
import type { FlagSet } from "../../io/command-line/index.ts";
import { readFile } from "node:fs/promises";
import { type DiscoveredEndpoint, discoverServices, type Resolver } from "../../io/dns/index.ts";
import type { Log } from "../../io/host/index.ts";
import { defaultRoots } from "../../io/http/index.ts";
import { CertificatePool } from "../../io/x509/index.ts";
import { checkEndpoints } from "./secure-endpoints.ts";

export interface Discovery {
  /** Empty for no discovery. */
  readonly domain: string;
  readonly serviceName: string;
  readonly isInsecure: boolean;
  /** Empty for the system's authorities. */
  readonly caFile: string;
}

/**
 * Returns the endpoints that SRV records name and that can be trusted. If there is none, it returns
 * `given`, as etcd does.
 * @throws if the records cannot be looked up
 */
export async function proxyEndpoints(
  { domain, serviceName, isInsecure, caFile }: Discovery,
  given: readonly string[],
  log: Log,
  resolver?: Pick<Resolver, "services">,
): Promise<readonly DiscoveredEndpoint[]> {
  const fallback = given.map((url) => ({ url, priority: 0, weight: 0 }));
  if (domain === "") return fallback;
  const found = await discoverServices({ domain, serviceName }, resolver);
  let endpoints = found.map(({ url }) => url);
  log.info("discovered cluster from SRV", { "srv-server": domain, endpoints });
  if (!isInsecure) {
    const roots = new CertificatePool(
      caFile === "" ? defaultRoots() : [await readFile(caFile, "latin1")],
    );
    const { trusted, problems } = await checkEndpoints(endpoints, { serverName: domain, roots });
    endpoints = trusted;
    const fields = { "srv-server": domain, endpoints };
    if (problems.length === 0) log.info("using validated discovered SRV endpoints", fields);
    else log.warn("failed to validate discovered endpoints", { ...fields, error: problems.join() });
  }
  return endpoints.length > 0 ? found.filter(({ url }) => endpoints.includes(url)) : fallback;
}

/** The two proxies differ in the flag that names the CA. */
export const discoveryOf = (given: FlagSet, caFlag: string): Discovery => ({
  domain: given.string("discovery-srv"),
  serviceName: given.string("discovery-srv-name"),
  isInsecure: given.bool("insecure-discovery"),
  caFile: given.string(caFlag),
});
