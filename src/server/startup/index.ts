// server/startup: takes a member from its data directory to a running Raft loop. `openingFiles`
// checks and opens the files, and `starting` does the rest.
//
// Both are jobs, and reach the outside only through ports. server/embed runs them with the real
// disk and sockets, and the simulator runs the same code with simulated ones.
export { makeDirectories } from "./directories.ts";
export { type MemberFiles, openingAutopilot, openingFiles } from "./open-files.ts";
export {
  type FirstCluster,
  isInitialized,
  type StartConfig,
  type StartDeps,
  walDirectoryOf,
} from "./start-deps.ts";
export { type MemberPorts, starting, type StartPorts } from "./starting.ts";
