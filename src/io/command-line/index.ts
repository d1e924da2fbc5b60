// io/command-line: command lines that behave like Go's cobra and pflag, which etcd's tools use. A
// program is a tree of commands with their flags. Parsing, help, errors, exit codes and suggestions
// match cobra's. It generates completion scripts for four shells. It never exits the process.
export { atLeast, between, exactly, noArguments, onlyArgument } from "./argument-rules.ts";
export type { Call, CommandSpec, SignalTrap, ProcessIo } from "./command.ts";
export { completionCommand } from "./completion-command.ts";
export { setFlagsFromEnvironment } from "./environment.ts";
export { readCsvRecord, writeCsvRecord } from "./csv-record.ts";
export { ExitError, UsageError } from "./exit-error.ts";
export type { FlagSpec } from "./flag.ts";
export { FlagSet, flagSetOf, parseArguments } from "./flag-set.ts";
export * as flags from "./flag-specs.ts";
export { flagUsages, helpText } from "./help-text.ts";
export { type Program, runProgram } from "./run.ts";
export { childEnvironment } from "./child-environment.ts";
