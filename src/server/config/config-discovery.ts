// The discovery flags, with which a cluster's first members find each other through another etcd.
import { redactSplitLogins } from "../../base/index.ts";
import type { Flags } from "./flag-table.ts";
import type { FlagValues } from "./flags.ts";

export interface DiscoveryConfig {
  readonly token: string;
  readonly endpoints: readonly string[];
  readonly dialTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly keepaliveTimeMs: number;
  readonly keepaliveTimeoutMs: number;
  readonly insecureTransport: boolean;
  readonly insecureSkipVerify: boolean;
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
  readonly user: string;
  readonly password: string;
}

/** DNS discovery: the domain's SRV records list the initial members. An empty domain turns it off. */
export interface DnsConfig {
  readonly domain: string;
  /** Suffix of the service's name, or nothing. */
  readonly serviceName: string;
}

/** grpc-go's default timeout for connecting and for a ping's acknowledgement. */
const grpcTimeoutMs = 20_000;

/** A configuration file's order of endpoints is kept. */
export function readDiscovery(
  flags: Flags,
  { isFile, given }: Pick<FlagValues, "isFile" | "given">,
): DiscoveryConfig {
  const timeoutMs = (ms: number): number => (ms > 0 ? ms : grpcTimeoutMs);
  // An explicit flag always has at least one element, even if that is the empty string.
  const isGiven = !isFile && given.has("discovery-endpoints");
  const list = flags.discoveryEndpoints;
  const listed = list === "" && !isGiven ? [] : redactSplitLogins(list.split(","));
  return {
    token: flags.discoveryToken,
    endpoints: isFile ? listed : [...new Set(listed)].toSorted(),
    dialTimeoutMs: timeoutMs(flags.discoveryDialTimeoutMs),
    requestTimeoutMs: flags.discoveryRequestTimeoutMs,
    keepaliveTimeMs: flags.discoveryKeepaliveTimeMs,
    keepaliveTimeoutMs: timeoutMs(flags.discoveryKeepaliveTimeoutMs),
    insecureTransport: flags.discoveryInsecureTransport,
    insecureSkipVerify: flags.discoveryInsecureSkipTlsVerify,
    certFile: flags.discoveryCert,
    keyFile: flags.discoveryKey,
    caFile: flags.discoveryCacert,
    user: flags.discoveryUser,
    password: flags.discoveryPassword,
  };
}

/** Whether the first members are found through a discovery service. */
export const discovers = ({ endpoints }: DiscoveryConfig): boolean => endpoints.length > 0;

/** Applies the rules and messages of embed.Config.Validate. `initialCluster` is "" unless it was given. */
export function checkDiscovery(
  discovery: DiscoveryConfig,
  initialCluster: string,
  { domain }: DnsConfig,
): void {
  const ways = [initialCluster !== "", domain !== "", discovers(discovery)];
  if (ways.filter(Boolean).length > 1) {
    throw new Error(
      "multiple discovery or bootstrap flags are set. Choose one of " +
        '"initial-cluster", "discovery-endpoints" or "discovery-srv"',
    );
  }
  if ((discovery.token !== "") !== discovers(discovery)) {
    throw new Error("both --discovery-token and --discovery-endpoints must be set");
  }
  if (discovery.endpoints.some((endpoint) => endpoint.trim() === "")) {
    throw new Error("--discovery-endpoints must not contain empty endpoints");
  }
}
