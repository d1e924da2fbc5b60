// A member that listens on all addresses and advertises none uses this machine's address, because
// "localhost" is useless to others (embed.Config.UpdateDefaultClusterFromName).
import { readFileSync } from "node:fs";
import { networkInterfaces, type NetworkInterfaceInfo } from "node:os";
import type { Log } from "../../../io/host/index.ts";
import {
  type Config,
  discovers,
  flagTable,
  type ListenUrl,
  namesInitialMembers,
  parseUrls,
} from "../../config/index.ts";

type Interfaces = Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;

/** The IPv4 address of the interface that the default route of /proc/net/route leaves by. */
export function defaultHost(routes: string, interfaces: Interfaces): string | undefined {
  const name = routes
    .split("\n")
    .map((line) => line.split("\t"))
    .find(([, destination, , , , , , mask]) => destination === "00000000" && mask === "00000000")
    ?.at(0);
  return interfaces[name ?? ""]?.find(({ family }) => family === "IPv4")?.address;
}

function ownHost(): string | undefined {
  try {
    return defaultHost(readFileSync("/proc/net/route", "latin1"), networkInterfaces());
  } catch {
    return undefined;
  }
}

/** Fills in missing advertised URLs when a listener binds all addresses. */
export function withDefaultHost(config: Config, log: Log, find = ownHost): Config {
  const isOpen = ([first]: readonly ListenUrl[], advertised: readonly ListenUrl[], flag: string) =>
    first?.host === "0.0.0.0" &&
    advertised.map(({ text }) => text).join() === flagTable.get(flag)?.initial;
  const { listenClientUrls, listenPeerUrls, advertiseClientUrls, advertisePeerUrls } = config;
  const isClientOpen = isOpen(listenClientUrls, advertiseClientUrls, "advertise-client-urls");
  const isPeerOpen = isOpen(listenPeerUrls, advertisePeerUrls, "initial-advertise-peer-urls");
  if (!isClientOpen && !isPeerOpen) return config;
  const host = find();
  if (host === undefined) {
    log.info("failed to detect default host", { error: "could not find default route" });
    return config;
  }
  log.info("detected default host for advertise", { host });
  const at = ([first]: readonly ListenUrl[]): ListenUrl[] =>
    parseUrls(`http://${host}:${first!.port}`);
  const clients = isClientOpen ? { advertiseClientUrls: at(listenClientUrls) } : {};
  if (!isPeerOpen) return { ...config, ...clients };
  const urls = at(listenPeerUrls);
  const isAlone =
    !namesInitialMembers(config.given, config.settings) &&
    !discovers(config.discovery) &&
    config.dns.domain === "";
  const alone = `${config.name || "default"}=${urls[0]!.text}`;
  return {
    ...config,
    ...clients,
    advertisePeerUrls: urls,
    ...(isAlone && { initialCluster: alone }),
  };
}
