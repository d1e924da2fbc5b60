// The discovery flags, with which a cluster's first members find each other through another etcd.
import { parseDuration } from "../../base/index.ts";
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

/** grpc-go's time for a connection and for a ping's answer, where none is set. */
const grpcTimeoutMs = 20_000;

/** Reads flag values by name; a configuration file's order is kept. */
export function readDiscovery(
  text: (name: string) => string,
  { isFile, given }: Pick<FlagValues, "isFile" | "given">,
): DiscoveryConfig {
  const ms = (name: string): number => parseDuration(text(name)) ?? 0;
  const timeoutMs = (name: string): number => (ms(name) > 0 ? ms(name) : grpcTimeoutMs);
  // An explicit flag always has at least one element, even if that is the empty string.
  const isGiven = !isFile && given.has("discovery-endpoints");
  const list = text("discovery-endpoints");
  const listed = list === "" && !isGiven ? [] : list.split(",");
  return {
    token: text("discovery-token"),
    endpoints: isFile ? listed : [...new Set(listed)].toSorted(),
    dialTimeoutMs: timeoutMs("discovery-dial-timeout"),
    requestTimeoutMs: ms("discovery-request-timeout"),
    keepaliveTimeMs: ms("discovery-keepalive-time"),
    keepaliveTimeoutMs: timeoutMs("discovery-keepalive-timeout"),
    insecureTransport: text("discovery-insecure-transport") === "true",
    insecureSkipVerify: text("discovery-insecure-skip-tls-verify") === "true",
    certFile: text("discovery-cert"),
    keyFile: text("discovery-key"),
    caFile: text("discovery-cacert"),
    user: text("discovery-user"),
    password: text("discovery-password"),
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
