// server/start: takes a member from its data directory to a running Raft loop. start.ts has the
// order. `files` checks and opens the files, and `log` opens the log and recovers from a crash.
//
// The steps are jobs, and reach the outside only through ports. server/embed runs them with the real
// disk and sockets, and the simulator runs the same code with simulated ones.
export { makeDirectories } from "./files/directories.ts";
export { type MemberFiles, openingAutopilot, openingFiles } from "./files/open-files.ts";
export {
  type FirstCluster,
  isInitialized,
  type StartConfig,
  type StartDeps,
  walDirectoryOf,
} from "./start-deps.ts";
export { isAlreadyBootstrapped, isInServingCluster, joinCluster } from "./join.ts";
export { type MemberPorts, starting, type StartPorts } from "./start.ts";
