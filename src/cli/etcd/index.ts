// cli/etcd: the subcommands and signal handling of the program `etcd`. server/embed handles its flags,
// log and exit codes.
export { ignoreSignals } from "./ignored-signals.ts";
export { tuneMemory } from "./memory-tuner.ts";
