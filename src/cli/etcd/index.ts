// cli/etcd: the program `etcd`: its subcommands, flags, log, signals and exit codes. It starts a member,
// and then its console.
export { ignoreSignals } from "./ignored-signals.ts";
export { tuneMemory } from "./memory-tuner.ts";
export { runServer, type TerminalOutput } from "./run-server.ts";
