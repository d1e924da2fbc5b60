import type { Log } from "../../../io/host/index.ts";
import { nodeDisk } from "../../../io/host/node/index.ts";
import type { Config } from "../../config/index.ts";

/** Runs DNS discovery, if the member has no log yet (embed.StartEtcd). */
export async function withMembersByDns(config: Config, log: Log): Promise<Config> {
  if (config.dns.domain === "") return config;
  const { isInitialized } = await import("../../start/index.ts");
  if (isInitialized(config, nodeDisk)) return config;
  const { membersByDns } = await import("../discovery/index.ts");
  const initialCluster = await membersByDns(config, log);
  const { peerTls } = config;
  // Peer certificates must then name the domain (Config.PeerURLsMapAndToken).
  const isDomains = initialCluster.includes("https://") && peerTls.trustedCaFile === "";
  const serverName = isDomains ? config.dns.domain : peerTls.serverName;
  return { ...config, initialCluster, peerTls: { ...peerTls, serverName } };
}
