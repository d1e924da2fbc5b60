// ctl/command-line: programs whose commands, flags and texts behave as those of Go's cobra and pflag,
// which etcd's own tools are made with. A program is data: a tree of commands with their flags.
// It promises the same reading of command lines, the same help, usage and error texts, statuses and
// suggestions, and scripts with which four shells complete them. It never ends the process.
export { atLeast, exactly } from "./argument-rules.ts";
export type {
  ArgumentRule,
  Call,
  Command,
  CommandGroup,
  CommandSpec,
  Surroundings,
} from "./command.ts";
export { completionCommand } from "./completion-command.ts";
export { setFlagsFromEnvironment, type VariableFindings, variableOf } from "./environment.ts";
export { ExitError, UsageError } from "./exit-error.ts";
export { type Flag, type FlagSpec } from "./flag.ts";
export { FlagSet, flagSetOf, parseArguments, type ParsedArguments } from "./flag-set.ts";
export * as flags from "./flag-specs.ts";
export { flagUsages } from "./help-text.ts";
export { type Program, runProgram } from "./run.ts";
export { momentForms, parseMoment } from "./moment.ts";
