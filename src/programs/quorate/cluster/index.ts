// programs/quorate/cluster: the arguments and flags of the commands that examine and maintain any etcd cluster.
import { type CommandSpec, exactly, flags } from "../../../io/command-line/index.ts";
import { storeFlagSpecs } from "../backup/index.ts";

const { bool, int64, string } = flags;

const dryRun = bool("dry-run", "show what would be done, and do nothing");
const json = bool("json", "print JSON; the same as -w json");

const top: CommandSpec = {
  use: "top [options] [prefix]",
  short: "Show which prefixes use the most space",
  flags: [
    string("separator", "the separator between key segments", { default: "/" }),
    int64("depth", "the number of key segments in a prefix", { default: 2n }),
    int64("limit", "how many prefixes are shown", { default: 20n }),
    json,
  ],
  run: async (call) => (await import("./space.ts")).top(call),
};

const traffic: CommandSpec = {
  use: "traffic [options]",
  short: "Show each member's clients, heaviest first",
  flags: [
    string("by", "the fields to group by", { default: "client,address,method,prefix" }),
    int64("limit", "how many rows are shown for each member", { default: 20n }),
    bool("watch", "print again every two seconds"),
    json,
  ],
  arguments: exactly(0),
  run: async (call) => (await import("./traffic.ts")).traffic(call),
};

const space: CommandSpec = {
  use: "space",
  short: "Show the database's size, and how much space can be freed",
  flags: [json],
  arguments: exactly(0),
  run: async (call) => (await import("./space.ts")).space(call),
  commands: [
    {
      use: "recover [options]",
      short: "Defragment one member after the other, compact if needed, and disarm NOSPACE",
      flags: [
        int64("keep", "discard all but this many revisions, even if there is enough space"),
        string(
          "keep-since",
          "discard the history before this revision or time, even if there is enough space",
        ),
        dryRun,
        json,
      ],
      run: async (call) => (await import("./space.ts")).recover(call),
    },
  ],
};

const doctor: CommandSpec = {
  use: "doctor [options]",
  short: "Diagnose the cluster and suggest fixes (read-only)",
  suggestFor: ["status", "health"],
  flags: [
    bool("json", "print the findings as JSON; -w json adds the list of checks"),
    { name: "skip", kind: "stringSlice", usage: "checks to leave out, such as data" },
    ...storeFlagSpecs,
  ],
  // The exit codes 1 and 2 report the command's findings, so a usage error needs another.
  usageExitCode: 128,
  run: async (call) => (await import("./doctor.ts")).doctor(call),
};

const bugReport: CommandSpec = {
  use: "bug-report [options]",
  short: "Collect diagnostics and a CPU profile, without a restart",
  suggestFor: ["debug", "profile", "report"],
  flags: [
    string("data-dir", "the data directory of the member on this machine, for its CPU profile"),
    flags.duration("duration", "how long to profile", 10_000),
    string("output", "the directory to create for the report; quorate-report-TIME by default"),
  ],
  arguments: exactly(0),
  run: async (call) => (await import("./bug-report.ts")).bugReport(call),
};

const trial: CommandSpec = {
  use: "trial [options]",
  short: "Join a cluster as a learner, compare the data, and leave",
  flags: [
    string("peer-url", "where the members reach this machine, such as http://10.0.0.9:2390"),
    flags.duration("duration", "how long to run as a learner", 600_000),
    flags.duration("join-timeout", "how long catching up may take", 600_000),
    string("data-dir", "the directory for the learner's data", { default: "quorate-trial.etcd" }),
    string("listen-peer-urls", "where to listen, if not at --peer-url"),
    string("peer-cert-file", "the learner's certificate for peer TLS"),
    string("peer-key-file", "the private key for --peer-cert-file"),
    string("peer-client-cert-file", "a separate client certificate for connections to the members"),
    string("peer-client-key-file", "the private key for --peer-client-cert-file"),
    string("peer-trusted-ca-file", "the CA of the members' peer certificates"),
    bool("peer-auto-tls", "use a self-signed certificate, as members with this flag do"),
    dryRun,
    json,
  ],
  arguments: exactly(0),
  // The exit codes 1 and 2 report the command's findings, so a usage error needs another.
  usageExitCode: 128,
  run: async (call) => (await import("./trial.ts")).trial(call),
};

const migrateCheck: CommandSpec = {
  use: "check [options] [-- etcd's flags]",
  short: "Check how to migrate safely from etcd (read-only)",
  long: `Check how to migrate safely from etcd, and print the steps to switch and to roll back. Nothing is changed.
Run it on each member's machine. With --settings, --data-dir or etcd's flags, it contacts the cluster only if you pass --endpoints.

Exit status:
  0  swap one member at a time
  1  swap with all members stopped
  2  fix the reported problems first
  3  the check did not have enough information`,
  flags: [
    string(
      "settings",
      "the member's environment file, systemd unit, configuration file or static pod",
    ),
    string("data-dir", "the member's data directory, if the settings do not name it"),
    string("wal-dir", "the directory of its write-ahead log, if that is elsewhere"),
    json,
  ],
  // The exit codes 1 to 3 report the command's findings, so a usage error needs another.
  usageExitCode: 128,
  run: async (call) => (await import("./migrate-check.ts")).check(call),
};

const migrateConfirm: CommandSpec = {
  use: "confirm [options]",
  short: "Raise a held cluster version to 3.7; the old etcd can then no longer open the data",
  flags: [json],
  arguments: exactly(0),
  run: async (call) => (await import("./migrate-confirm.ts")).confirm(call),
};

const migrate: CommandSpec = {
  use: "migrate <subcommand>",
  short: "Move a cluster from Go's etcd to Quorate",
  commands: [migrateCheck, migrateConfirm],
};

export const clusterCommands = [top, traffic, space, doctor, bugReport, trial, migrate];
