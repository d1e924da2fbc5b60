// The flags and help texts of the backup commands.
import {
  type BackupFlag,
  storeFlags,
  policyFlags,
  retentionFlags,
} from "../../../backup/flags/index.ts";
import { type CommandSpec, exactly, flags, type FlagSpec } from "../../../io/command-line/index.ts";

const { bool, int64, string } = flags;

const specOf = ({ name, kind, usage, initial }: BackupFlag): FlagSpec =>
  kind === "bool" ? bool(name, usage) : string(name, usage, { default: initial });

export const store = storeFlags.map((flag): FlagSpec => ({
  ...specOf(flag),
  group: flag.name.startsWith("s3") ? "S3" : "Backup Storage",
}));
const json = bool("json", "Print the result as JSON.");
const moment = [
  string("at", 'A revision, or a time such as "10m ago"; the latest state by default.'),
  string("timeline", "The timeline or cluster ID, as shown by quorate backup list."),
  string("users", "If users changed around that time, restore them from before or after."),
];

const save: CommandSpec = {
  use: "save [options]",
  short: "Back up one snapshot and exit",
  flags: [...store, ...retentionFlags.map(specOf), json],
  arguments: exactly(0),
  run: async (call) => (await import("./run/record.ts")).save(call),
};

const list: CommandSpec = {
  use: "list [options]",
  aliases: ["ls"],
  short: "List the revisions and times that can be restored",
  flags: [...store, json],
  arguments: exactly(0),
  run: async (call) => (await import("./run/timelines.ts")).list(call),
};

const verify: CommandSpec = {
  use: "verify [options]",
  short: "Restore into a temporary directory and verify the hash",
  flags: [
    ...store,
    ...moment,
    bool("live", "Also compare with every member of the cluster at --endpoints."),
    string("max-age", "Fail if the latest restore point is older than this, such as 5m."),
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
    bool("force", "Delete the timeline even if it is in use or is its cluster's newest."),
    json,
  ],
  arguments: exactly(1),
  run: async (call) => (await import("./run/timelines.ts")).remove(call),
};

const acknowledge: CommandSpec = {
  use: "acknowledge [options] <timeline>",
  short: "Accept the loss of a timeline's writes, and clear the warnings",
  flags: [
    ...store,
    string("for", "Accept it only for the cluster that writes this timeline."),
    json,
  ],
  arguments: exactly(1),
  run: async (call) => (await import("./run/timelines.ts")).acknowledge(call),
};

const backup: CommandSpec = {
  use: "backup [options]",
  short: "Back up a cluster continuously, until stopped",
  long:
    "Back up a cluster continuously, until stopped.\n" +
    "Connect with etcdctl's flags: --endpoints, --user, --cacert, --cert, --key.\n" +
    "Environment variables work too, such as QUORATE_BACKUP_S3_BUCKET for --s3-bucket.",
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
  short: "Create the data directories of a new cluster from a backup",
  flags: [
    ...store,
    ...moment,
    string("initial-cluster", "The new members as NAME=PEER_URL,…; one member by default."),
    string("name", "Comma-separated members to create directories for; all by default."),
    string("data-dir", "The data directory; for several members, the parent of each NAME.etcd."),
    string("wal-dir", "A separate directory for one member's write-ahead log."),
    string(
      "initial-advertise-peer-urls",
      "The peer URLs of one member; those in --initial-cluster by default.",
    ),
    string(
      "initial-cluster-token",
      "Determines the cluster ID; derived from the restored state by default.",
    ),
    int64(
      "bump-revision",
      "Raise the revision by this amount instead, and compact the history; 0 does neither.",
    ),
    bool(
      "auto-bump",
      "Begin far above every revision that clients have seen, and compact the history.",
      { default: true },
    ),
    bool("mark-compacted", "Accepted for compatibility with etcdutl; implied by --bump-revision."),
    json,
  ],
  arguments: (_command, [file]) =>
    file === undefined
      ? undefined
      : "restore reads from backup storage, and does not accept a file.\n" +
        `For a snapshot file, run: quorate utl snapshot restore ${file}`,
  run: async (call) => (await import("./run/restore.ts")).restore(call),
};

export const commands = [backup, restore];
