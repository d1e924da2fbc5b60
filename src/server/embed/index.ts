// server/embed: assembles one member from the modules of `server`, and gives it the real disk,
// sockets and clock. `run` takes the member through server/start, and again after a repair.
// `defaults` completes its configuration, `admission` waits until it may join a cluster, `listen`
// opens the ports, `peers` connects to the other members, `features` connects the other modules to
// the member, and `stop` has the order of a shutdown. Signals, exit codes and the console are left
// to the callers.
import type * as start from "./run/start-server.ts";

export {
  type Config,
  configFrom,
  readConfigText,
  type FlagKind,
  flagTable,
  parseFlags,
  UsageError,
  flagsText,
} from "../config/index.ts";
export { DiscoveryError } from "./discovery/discovery.ts";
export { embeddedConfig } from "./embedded-config.ts";
export { checkBitnamiFile, checkBitnamiVariables } from "./defaults/bitnami-settings.ts";
export { logDirectory, withFallbackDirectory } from "./defaults/data-directory.ts";
export { withDefaultHost } from "./defaults/default-host.ts";
export { withMembersByDns } from "./defaults/members-by-dns.ts";
export { type RunningServer as RunningMember, Supervisor } from "./run/supervisor.ts";
export { etcdVersion, gitSha, quorateVersion, versionText } from "./version.ts";

/** Loads the member's code lazily, because --version and a refused flag need none of it. */
export const loadStart = (): Promise<typeof start> => import("./run/start-server.ts");
