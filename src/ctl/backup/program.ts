// The commands as data.
import {
  type BackupFlag,
  storeFlags,
  policyFlags,
  retentionFlags,
} from "../../backup/flags/index.ts";
import { type CommandSpec, exactly, flags, type FlagSpec } from "../../io/command-line/index.ts";

const { bool, int64, string } = flags;

const specOf = ({ name, kind, usage, initial }: BackupFlag): FlagSpec =>
  kind === "bool" ? bool(name, usage) : string(name, usage, { default: initial });

export const store = storeFlags.map(specOf);
const json = bool("json", "Print the result as JSON.");
const moment = [
  string("at", 'A revision, or a time such as "10m ago"; the newest moment by default.'),
  string("timeline", "The timeline or the cluster id, as the list of backups names it."),
  string("users", "Where users changed at about that moment: those from before or after."),
];

const save: CommandSpec = {
  use: "save [options]",
  short: "Store one snapshot and exit",
  flags: [...store, ...retentionFlags.map(specOf), json],
  arguments: exactly(0),
  run: async (call) => (await import("./run/record.ts")).save(call),
};

const list: CommandSpec = {
  use: "list [options]",
  aliases: ["ls"],
  short: "Show which moments can be restored",
  flags: [...store, json],
  arguments: exactly(0),
  run: async (call) => (await import("./run/timelines.ts")).list(call),
};

const verify: CommandSpec = {
  use: "verify [options]",
  short: "Restore into a scratch folder and compare HashKV",
  flags: [
    ...store,
    ...moment,
    bool("live", "Also compare with every member of the cluster at --endpoints."),
    string("max-age", "Fail if the newest moment is older than this, such as 5m."),
    bool("all", "Also check the checksum of every object of the timeline."),
    json,
  ],
  arguments: exactly(0),
  run: async (call) => (await import("./run/verify.ts")).verify(call),
};

const remove: CommandSpec = {
  use: "delete [options] <timeline>",
  short: "Delete all backups of a timeline",
  flags: [
    ...store,
    bool("force", "Delete it even if it is being written, or is its cluster's newest."),
    json,
  ],
  arguments: exactly(1),
  run: async (call) => (await import("./run/timelines.ts")).remove(call),
};

const acknowledge: CommandSpec = {
  use: "acknowledge [options] <timeline>",
  short: "Accept that the cluster has lost a timeline's writes, and end the warnings",
  flags: [...store, json],
  arguments: exactly(1),
  run: async (call) => (await import("./run/timelines.ts")).acknowledge(call),
};

const backup: CommandSpec = {
  use: "backup [options]",
  short: "Store snapshots and every change, until stopped",
  long:
    "Stores snapshots and every change of a cluster, until it is stopped.\n" +
    "etcdctl's flags name the cluster: --endpoints, --user, --cacert, --cert, --key.\n" +
    "Variables can replace flags: QUORATE_BACKUP_S3_BUCKET stands for --s3-bucket.",
  flags: [
    ...store,
    ...policyFlags.map(specOf),
    string("listen-metrics-url", "Serve /metrics at this URL, such as http://127.0.0.1:2382."),
  ],
  arguments: exactly(0),
  commands: [save, list, verify, remove, acknowledge],
  run: async (call) => (await import("./run/record.ts")).record(call),
};

const restore: CommandSpec = {
  use: "restore [options]",
  short: "Make the data directories of a new cluster from a backup",
  flags: [
    ...store,
    ...moment,
    string("initial-cluster", "The new members as NAME=PEER_URL,…; one member by default."),
    string(
      "name",
      "The members whose directories are made here, separated by commas; all by default.",
    ),
    string("data-dir", "The directory of one member, or the folder for each NAME.etcd of several."),
    string("wal-dir", "A separate directory for the log of one member."),
    string(
      "initial-advertise-peer-urls",
      "The peer URLs of one member; those in --initial-cluster by default.",
    ),
    string(
      "initial-cluster-token",
      "Decides the cluster's id; derived from the restored state by default.",
    ),
    int64("bump-revision", "Raise the revision by so much, and mark all before it as compacted."),
    bool("auto-bump", "Like --bump-revision, to a revision far above all that the store has seen."),
    bool("mark-compacted", "Accepted as by etcdutl; --bump-revision implies it."),
    json,
  ],
  arguments: (_command, [file]) =>
    file === undefined
      ? undefined
      : `restore reads a backup store, and takes no file.\n` +
        `For a snapshot file, run: quorate utl snapshot restore ${file}`,
  run: async (call) => (await import("./run/restore.ts")).restore(call),
};

export const commands = [backup, restore];
