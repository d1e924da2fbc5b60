// The flags that say how a new member finds its cluster.
import type { Flags } from "./flag-table.ts";
import type { FlagValues } from "./flags.ts";
import type { ListenUrl } from "./urls.ts";
import { discovers, type DnsConfig, readDiscovery } from "./config-discovery.ts";

/** Reads the initial members, or the way to discover them. */
export function readBootstrapFlags(
  flags: Flags,
  values: FlagValues,
  peerUrls: readonly ListenUrl[],
) {
  const discovery = readDiscovery(flags, values);
  const dns = { domain: flags.discoverySrv, serviceName: flags.discoverySrvName };
  const isFoundOut = discovers(discovery) || isByDns(dns);
  return {
    discovery,
    dns,
    initialCluster: initialCluster(values, peerUrls, isFoundOut),
    initialClusterToken: discovers(discovery) ? discovery.token : flags.initialClusterToken,
  };
}

/** Either flag clears the default of --initial-cluster (etcdmain.configFromCmdLine). */
const isByDns = ({ domain, serviceName }: DnsConfig): boolean =>
  domain !== "" || serviceName !== "";

const defaultCluster = "default=http://localhost:2380";

/** Whether --initial-cluster was given, and is not its default spelled out, as in etcd's sample files. */
export const namesInitialMembers = (
  given: FlagValues["given"],
  text: FlagValues["text"],
): boolean => given.has("initial-cluster") && text.get("initial-cluster") !== defaultCluster;

/** Without --initial-cluster: this member alone (embed.Config.InitialClusterFromName). */
function initialCluster(
  values: FlagValues,
  peerUrls: readonly ListenUrl[],
  isFoundOut: boolean,
): string {
  const { given, text, isFile } = values;
  if (namesInitialMembers(given, text)) return text.get("initial-cluster") ?? "";
  // On a command line, even the default conflicts with discovery.
  if (isFoundOut) return given.has("initial-cluster") && !isFile ? defaultCluster : "";
  const name = text.get("name") || "default";
  if (name === "default" && text.get("name") !== "") return defaultCluster;
  return peerUrls.map((url) => `${name}=${url.text}`).join(",");
}
