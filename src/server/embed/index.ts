// server/embed: the composition root. It creates the real disk, sockets and clock, and runs the
// process: flags, log, signals and exit codes. `start` and `stop` hold the order of those, `listen` the
// ports, and `features` connects the other modules to a member.
import type * as memberConsole from "./features/console.ts";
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
export { embeddedConfig } from "./embedded-config.ts";
export { type TerminalOutput, runServer, withMembersByDns } from "./run.ts";
export { type RunningServer as RunningMember, Supervisor } from "./start/supervisor.ts";
export { etcdVersion, gitSha, quorateVersion, versionText } from "./version.ts";

/** Loads the member's code lazily, because --version and a refused flag need none of it. */
export const loadStart = (): Promise<typeof start> => import("./start/start.ts");
export const loadConsole = (): Promise<typeof memberConsole> => import("./features/console.ts");
