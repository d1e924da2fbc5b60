// The arguments and flags of the commands.
import { atLeast, between, type CommandSpec, exactly, flags } from "../../io/command-line/index.ts";
import type { ImportFormat } from "../operations/index.ts";
import { app } from "./app/commands.ts";
import { events } from "./events/command.ts";
import { dryRun, json, overwrite, reasonFlags, reviewFlags, valueFlags } from "./flags.ts";
import type { BackupStorage } from "./keys/revert.ts";
import { apply, request, set } from "./pipeline/commands.ts";
import { render, run } from "./render/commands.ts";

const { bool, string } = flags;

const at = string("at", 'the revision or time to look at: 42, "10m ago", 2026-03-01T14:30:00Z');

/** The flags of every command that changes keys. */
const writeFlags = [
  dryRun,
  bool(
    "leased",
    "include keys that have or had a lease; if the lease is gone, they become permanent",
  ),
  bool("live-leases", "include keys whose lease is still active, except for locks and elections"),
  flags.strings("exclude", "keys to leave unchanged; a trailing * matches a prefix"),
  bool("force", "overwrite keys that another client has changed in the meantime"),
  ...valueFlags,
  json,
];

/** The flags of the commands that undo transactions. */
const undoFlags = [
  ...writeFlags,
  bool("partial", "continue even if skipped keys mean that a transaction is only partly reversed"),
];

const environmentFlags = [
  string("app", "with --env: an environment of this application, instead of a key or prefix"),
  string("env", "the environment"),
];

/** An environment takes the place of the key. */
const keyOrEnvironment: NonNullable<CommandSpec["arguments"]> = (command, given) =>
  command.flags.isChanged("app") || command.flags.isChanged("env")
    ? undefined
    : exactly(1)(command, given);

const history: CommandSpec = {
  use: "history [options] <key>",
  short: "Show every version of a key since the last compaction",
  flags: [
    ...environmentFlags,
    bool("prefix", "all keys with this prefix"),
    bool(
      "reasons",
      "also show who requested and approved each change, and why, if you may read its decision",
    ),
    string("since", "begin at this revision or time"),
    bool("no-authors", "do not show who made each change"),
    ...valueFlags,
    json,
  ],
  arguments: keyOrEnvironment,
  run: async (call) => (await import("./keys/history.ts")).history(call),
};

const appFlag = string("app", "name two environments of this application instead of two prefixes");

const diff: CommandSpec = {
  use: "diff [options] <prefix> [other prefix]",
  short: "Show what differs between two revisions, two prefixes or two environments",
  flags: [
    string("from", "the older revision or time"),
    string("to", "the newer revision or time; now by default"),
    string("at", "the revision or time at which two prefixes are compared; now by default"),
    appFlag,
    ...valueFlags,
    json,
  ],
  arguments: between(1, 2),
  usageExitCode: 128,
  run: async (call) => (await import("./keys/diff.ts")).diff(call),
};

const promote: CommandSpec = {
  use: "promote [options] <source> <target> [name]...",
  short: "Copy chosen keys from one environment to another, in one transaction",
  flags: [
    bool("all", "promote what differs, except secrets and settings that differ on purpose"),
    bool("delete", "delete the named keys that exist only in the target"),
    appFlag,
    ...reasonFlags,
    string(
      "at",
      "take the source as it was at this revision or time, and refuse if the target has changed since",
    ),
    ...reviewFlags,
    dryRun,
    ...valueFlags,
    json,
  ],
  arguments: atLeast(2),
  usageExitCode: 128,
  run: async (call) => (await import("./keys/promote.ts")).promoteCommand(call),
};

const show: CommandSpec = {
  use: "show [options] <prefix>",
  short: "Show the keys below a prefix as they were at a revision",
  flags: [...environmentFlags, at, ...valueFlags, json],
  arguments: keyOrEnvironment,
  run: async (call) => (await import("./keys/revisions.ts")).show(call),
};

const undelete: CommandSpec = {
  use: "undelete [options] <key or prefix>",
  short: "Restore deleted keys with their last values",
  flags: [
    ...environmentFlags,
    bool("prefix", "the deleted keys with this prefix"),
    string("since", "restore keys that were deleted at or after this revision or time"),
    string("until", "ignore deletions after this revision or time"),
    ...undoFlags,
  ],
  arguments: keyOrEnvironment,
  run: async (call) => (await import("./keys/revert.ts")).undeleteCommand(call),
};

const revert = (backups: BackupStorage): CommandSpec => ({
  use: "revert [options] <key or prefix>",
  short: "Revert keys to an earlier revision or time",
  flags: [
    ...environmentFlags,
    string("to", "the revision or time to go back to"),
    bool("prefix", "all keys with this prefix"),
    ...undoFlags,
    bool("from-backup", "take the keys from a backup; --dir and --s3-bucket imply it"),
    string("timeline", "the backup's timeline or cluster id"),
    ...backups.flags,
  ],
  arguments: keyOrEnvironment,
  run: async (call) => (await import("./keys/revert.ts")).revertCommand(call, backups),
});

const readable = bool(
  "readable",
  "include the keys that you may read, even if your roles hide others",
);

const undo: CommandSpec = {
  use: "undo [options] <revision> [prefix]",
  short: "Undo one transaction, or only its changes under a prefix",
  flags: [...environmentFlags, readable, string("reason", "record why it is undone"), ...undoFlags],
  arguments: between(1, 2),
  run: async (call) => (await import("./keys/revert.ts")).undoCommand(call),
};

const revertNamespace: CommandSpec = {
  use: "revert-namespace [options] <namespace>",
  short: "Revert a Kubernetes namespace to an earlier revision or time",
  flags: [
    string("to", "the revision or time to go back to"),
    string("etcd-prefix", "kube-apiserver's --etcd-prefix", { default: "/registry" }),
    ...writeFlags,
  ],
  arguments: exactly(1),
  run: async (call) => (await import("./keys/revert.ts")).revertNamespaceCommand(call),
};

const exportKeys: CommandSpec = {
  use: "export [options] [prefix]",
  short: "Export keys and values as JSON lines, YAML or CSV",
  flags: [
    at,
    string("format", "ndjson, yaml or csv", {
      default: "ndjson",
      completions: ["ndjson", "yaml", "csv"],
    }),
    readable,
    bool("skip-leased", "leave out keys that have a lease, such as locks (the default for CSV)"),
    bool("prefix", "has no effect: the argument is always a prefix"),
    bool("json", "has no effect: JSON lines are the default"),
  ],
  arguments: between(0, 1),
  run: async (call) => (await import("./keys/export.ts")).exportCommand(call),
};

/** Only the type is imported, so that printing help does not load the parsers. */
const importFormats: Record<ImportFormat, string> = {
  list: '{"key":"app/color","value":"green"} on each line, or a list of these in JSON or YAML',
  etcdctl: "the output of etcdctl get -w json",
  consul: "the output of consul kv export",
  nested: '{"app":{"color":"green"}} or {"app/color":"green"}, in JSON or YAML',
  env: "COLOR=green",
  "plain-env": "COLOR=green for kubectl and docker run, where quotes and # belong to the value",
  properties: "Java's properties; detected by the extension .properties",
  csv: "the CSV of quorate export and of the console, with its escapes",
  "plain-csv": "a table with the columns key and value",
  toml: "TOML; detected by the extension .toml",
};
const importFormatLines = Object.entries(importFormats).map(
  ([name, text]) => `  ${name.padEnd(10)} ${text}`,
);

const importKeys: CommandSpec = {
  use: "import [options] <file>...",
  short: "Import keys from files, or from standard input with -",
  long: `Import keys from files, or from standard input with -. An import deletes only the surplus items of a list.
The format is detected from the file's extension and content:

${importFormatLines.join("\n")}

A directory is imported with one value for each file.`,
  flags: [
    string("format", "the file format, if it cannot be detected", {
      completions: Object.keys(importFormats),
    }),
    string(
      "encoding",
      "the encoding of a file that is not UTF-8, such as gbk, shift_jis or latin1",
    ),
    string("prefix", "a prefix to add to every key"),
    string("separator", "the separator that joins nested names into a key", { default: "/" }),
    flags.strings("profile", "the Spring profiles to import; use default if none is active"),
    string("yaml-version", "the version of YAML that decides about no, off or 0755: 1.1 or 1.2", {
      completions: ["1.1", "1.2"],
    }),
    bool(
      "as-written",
      "store each file's keys under their own names, without types, and without combining the files or applying Spring's rules",
    ),
    bool("if-absent", "do not overwrite existing keys"),
    overwrite,
    ...reviewFlags,
    ...writeFlags,
  ],
  arguments: atLeast(1),
  run: async (call) => (await import("./keys/import.ts")).importCommand(call),
};

export const keyCommands = (backups: BackupStorage): CommandSpec[] => [
  app,
  history,
  events,
  diff,
  promote,
  apply,
  set,
  request,
  show,
  undelete,
  revert(backups),
  undo,
  revertNamespace,
  exportKeys,
  importKeys,
  render,
  run,
];
