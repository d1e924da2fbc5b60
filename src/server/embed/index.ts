// server/embed: assembles one member from the modules of `server`, and gives it the real disk,
// sockets and clock. The folders `start` and `stop` define the order of startup and shutdown,
// `listen` opens the ports, and `features` connects the other modules to the member. Signals, exit
// codes and the console are left to its callers.
import type * as start from "./start/start.ts";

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
export { logDirectory, withFallbackDirectory } from "./start/data-directory.ts";
export { withDefaultHost } from "./start/default-host.ts";
export { withMembersByDns } from "./start/members-by-dns.ts";
export { type RunningServer as RunningMember, Supervisor } from "./start/supervisor.ts";
export { etcdVersion, gitSha, quorateVersion, versionText } from "./version.ts";

/** Loads the member's code lazily, because --version and a refused flag need none of it. */
export const loadStart = (): Promise<typeof start> => import("./start/start.ts");
