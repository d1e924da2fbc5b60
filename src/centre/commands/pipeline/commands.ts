// The arguments and flags of `quorate apply`, `quorate set` and `quorate request`.
import { between, type CommandSpec, exactly, flags } from "../../../io/command-line/index.ts";
import {
  dryRun,
  json,
  notSecret,
  overrideCheck,
  overwrite,
  reasonFlags,
  reviewFlags,
  valueFlags,
} from "../flags.ts";

const { bool, int64, string, strings } = flags;

const exitStatus = `Exit status:
  0    done, or nothing to do
  1    refused, different or not delivered
  2    an error, such as a lost connection or a missing permission
  128  a wrong command line`;

const waitFlags = [
  bool("wait", "wait until all machines have the settings"),
  int64(
    "machines",
    "with --wait, how many machines must be running; silent and stopped ones are then ignored",
  ),
  flags.duration("timeout", "how long --wait waits for the next machine", 120_000),
];

export const apply: CommandSpec = {
  use: "apply [options] <file>...",
  short: "Make an environment's own settings equal to files, in one reviewed transaction",
  long: `Make an environment's own settings equal to files, in one reviewed transaction.
The files are read as by import, and a later one overrides an earlier one.
It overwrites or deletes only what an earlier run of the same file wrote, unless --overwrite names it.
A file that the definition lists is stored whole. If its path is not its key, pass KEY=PATH.

${exitStatus}`,
  example: "  quorate apply config/prod.yaml --app shop --env prod --schema schema.json",
  flags: [
    string("app", "the application"),
    string("env", "the environment"),
    string("prefix", "a shared prefix of the application, instead of an environment"),
    string("schema", "a JSON Schema file to publish as this environment's own"),
    bool("prune", "delete the settings that are not in the files, except secrets and shared keys"),
    bool(
      "only-secrets",
      "store every value as a secret, and check against --schema without publishing it",
    ),
    strings("exclude", "names to leave as they are; a trailing * matches a prefix"),
    overwrite,
    bool("check", "write nothing, and exit with 1 if the environment differs from the files"),
    dryRun,
    ...reasonFlags,
    ...waitFlags,
    ...reviewFlags,
    string("format", "the file format, if it cannot be detected"),
    string("encoding", "the encoding of a file that is not UTF-8"),
    strings("profile", "the Spring profiles to apply"),
    string("yaml-version", "the version of YAML that decides about no, off or 0755: 1.1 or 1.2", {
      completions: ["1.1", "1.2"],
    }),
    ...valueFlags,
    json,
  ],
  usageExitCode: 128,
  run: async (call) => (await import("./apply.ts")).applyCommand(call),
};

export const set: CommandSpec = {
  use: "set [options] <name>[=<value>]...",
  short: "Set or delete single settings of an environment, in one reviewed transaction",
  long: `Set or delete single settings of an environment, in one reviewed transaction.
A name has no prefix. A name without a value is a secret, which is read from a prompt or from standard input.

${exitStatus}`,
  example: `  quorate set --app shop --env prod db/pool=20 --delete db/timeout
  quorate set --app shop --env prod db/password --wait`,
  flags: [
    string("app", "the application"),
    string("env", "the environment"),
    strings("delete", "names to delete; a list is deleted with all its items"),
    strings("type", "the type of a value, as NAME=TYPE, such as zip=string"),
    strings("overwrite", "secrets that may become empty"),
    dryRun,
    ...reasonFlags,
    ...waitFlags,
    ...reviewFlags,
    ...valueFlags,
    json,
  ],
  usageExitCode: 128,
  run: async (call) => (await import("./set.ts")).setCommand(call),
};

const revision = int64("revision", "the revision of the request that was reviewed");

const list: CommandSpec = {
  use: "list [options] [prefix]",
  short: "List the open requests, newest first",
  flags: [
    string("app", "only those of this application"),
    string("env", "only those of this environment"),
    bool("decided", "list the decisions instead"),
    string("since", 'only those from this revision or time on, such as 2026-03-01 or "7d ago"'),
    int64("limit", "how many are listed", { default: 100n }),
    json,
  ],
  arguments: between(0, 1),
  run: async (call) => (await import("./read-requests.ts")).list(call),
};

const show: CommandSpec = {
  use: "show [options] <id>",
  short: "Show a request with its review, or its decision",
  flags: [notSecret, ...valueFlags, json],
  arguments: exactly(1),
  run: async (call) => (await import("./read-requests.ts")).show(call),
};

const approve: CommandSpec = {
  use: "approve [options] <id>",
  short: "Write a request's changes; without --revision, show the review and ask first",
  flags: [
    revision,
    string("reason", "a remark for the decision"),
    overrideCheck,
    notSecret,
    ...waitFlags,
    ...valueFlags,
    json,
  ],
  arguments: exactly(1),
  run: async (call) => (await import("./decide.ts")).approve(call),
};

const canary: CommandSpec = {
  use: "canary [options] <id>",
  short: "Try a request on some machines, and wait until it passes or fails",
  flags: [
    revision,
    strings("machine", "the machines that get it, by the names under which they report"),
    string("group", "the group of machines that gets it"),
    flags.duration("hold", "how long the machines must stay healthy", 30_000),
    flags.duration("timeout", "how long to wait in addition to --hold", 120_000),
    bool("replace", "end another request's canary on the same environment or group"),
    bool("stop", "stop this request's canary"),
    overrideCheck,
    notSecret,
    ...valueFlags,
    json,
  ],
  arguments: exactly(1),
  run: async (call) => (await import("./canary.ts")).canary(call),
};

const reject: CommandSpec = {
  use: "reject [options] <id>",
  short: "Close a request, and record why",
  flags: [revision, string("reason", "why it is rejected"), json],
  arguments: exactly(1),
  run: async (call) => (await import("./decide.ts")).reject(call),
};

const withdraw: CommandSpec = {
  use: "withdraw [options] <id>",
  short: "Delete a request without a decision",
  flags: [revision, json],
  arguments: exactly(1),
  run: async (call) => (await import("./decide.ts")).withdraw(call),
};

export const request: CommandSpec = {
  use: "request <subcommand>",
  short: "List, try and decide change requests",
  long: `List, try and decide change requests. To make one, add --request to apply, set or promote.

${exitStatus}`,
  commands: [list, show, canary, approve, reject, withdraw].map((each) => ({
    ...each,
    usageExitCode: 128,
  })),
};
