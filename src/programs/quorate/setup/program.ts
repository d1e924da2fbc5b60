// The arguments and flags of the commands.
import {
  atLeast,
  between,
  type CommandSpec,
  exactly,
  flags,
  UsageError,
} from "../../../io/command-line/index.ts";
import { storeFlagSpecs } from "../backup/index.ts";

const { bool, string, strings } = flags;

const dryRun = bool("dry-run", "show what would be done, and do nothing");
const folder = string("folder", "the setup folder", { default: "." });
const days = flags.int("days", "how many days the certificate is valid", { default: 365n });

const init: CommandSpec = {
  use: "init [options] [NAME=ADDRESS...]",
  short: "Create the CA, the settings and a setup file for each machine",
  long: `Writes the CA, your settings, the alerts, and NAME.setup for each machine.
In an existing setup folder, it adds or moves the machines that you name, and
changes the settings that you give. It keeps everything else.`,
  example: `  quorate init m1=10.0.0.1 m2=10.0.0.2 m3=10.0.0.3 --s3-bucket etcd --s3-credentials-file key
  quorate init m4=10.0.0.4 --set quota-backend-bytes=8589934592`,
  flags: [
    ...storeFlagSpecs.filter(
      ({ name }) => !["s3", "encryption-key-file", "s3-session-token"].includes(name),
    ),
    string("wal-dir", "a directory for the write-ahead log, on a separate disk"),
    bool(
      "console",
      "serve the shared web console on port 2378 of each machine; =false turns it off",
    ),
    string(
      "auth-providers",
      "a file of OpenID providers for single sign-on; --auth-providers= turns it off",
    ),
    strings("set", "a server flag for all members, as FLAG=VALUE; FLAG= removes it", {
      isVerbatim: true,
    }),
    strings(
      "san",
      "all extra names for the members' certificates, such as a load balancer's; --san= removes them",
    ),
    strings("remove", "members to remove"),
    folder,
    dryRun,
  ],
  arguments: atLeast(0),
  inheritsFlags: false,
  run: async (call) => (await import("./workstation.ts")).init(call),
};

const install: CommandSpec = {
  use: "install [options] <file>",
  short: "Install or update this machine's member from its setup file",
  long: `Sets this machine up from its NAME.setup, and starts the member. Run it as root,
from the unpacked Linux archive. On a machine that is set up, it installs what
has changed, and restarts the member if its settings have changed.`,
  flags: [
    bool("allow-older", "install a file even if it is older, or from an outdated folder"),
    dryRun,
  ],
  arguments: exactly(1),
  inheritsFlags: false,
  run: async (call) => (await import("./install.ts")).install(call),
};

const certs: CommandSpec = {
  use: "certs",
  short: "Issue, renew and show the setup's certificates, and replace its CA",
  long: "Issue, renew and show the setup's certificates, and replace its CA.\nWithout a subcommand, it lists the certificates.",
  flags: [bool("json", "print JSON")],
  sharedFlags: [folder],
  arguments: exactly(0),
  run: async (call) => (await import("./workstation.ts")).show(call),
  inheritsFlags: false,
  commands: [
    {
      use: "show [options]",
      short: "List the certificates and their expiry dates",
      flags: [bool("json", "print JSON")],
      arguments: exactly(0),
      run: async (call) => (await import("./workstation.ts")).show(call),
    },
    {
      use: "issue [options] <user>",
      short: "Issue a client certificate for a user",
      flags: [bool("nameless", "omit the common name, as JSON API clients require"), days, dryRun],
      arguments: exactly(1),
      run: async (call) => (await import("./workstation.ts")).issue(call),
    },
    {
      use: "renew [options] [NAME...]",
      short: "Renew the certificates of members or users",
      flags: [bool("all", "renew all certificates in the setup folder"), days, dryRun],
      arguments: atLeast(0),
      run: async (call) => (await import("./workstation.ts")).renew(call),
    },
    {
      use: "rotate-ca [options] [trust|switch|finish]",
      short: "Replace the CA in three steps, or show the next step",
      flags: [strings("skip", "members to skip because they are down"), dryRun],
      arguments: between(0, 1),
      argumentCompletions: ["trust", "switch", "finish"],
      run: async (call) => (await import("./workstation.ts")).rotate(call),
    },
  ],
};

const recoverFlags = [
  bool("yes", "do not ask for confirmation; safety checks still apply"),
  bool("again", "repeat the recovery even if it appears to be complete"),
  dryRun,
];

/** A member's own settings name its backup storage. These flags override them. */
const otherStore = storeFlagSpecs.map((flag) => ({
  ...flag,
  ...(flag.name === "scratch-dir" && {
    usage: "Temporary directory; needs twice the database's size, or three times to rehearse.",
  }),
  hidden: !["dir", "s3-bucket", "scratch-dir"].includes(flag.name),
}));

const backupFlags = [
  string("at", 'a revision, or a time such as "10m ago"; the latest state by default'),
  string("timeline", "the timeline or cluster ID, if the backup storage has several"),
  string("users", "if users changed around that time, restore them from before or after"),
  bool("rehearse", "restore into a temporary cluster and check it, without changing production"),
  ...otherStore,
];

const recover: CommandSpec = {
  use: "recover [options]",
  short: "Recover this machine's member, or rehearse a restore",
  long: `Recovers this machine's member, using its installed settings. Run it as root.
It shows what it found, what it will do and what will be lost, and asks for
confirmation. It moves data aside and never deletes it. If it is interrupted,
run it again.
The backup storage flags of quorate restore override the member's settings.`,
  flags: [...backupFlags, dryRun],
  arguments: exactly(0),
  inheritsFlags: false,
  run: async (call) =>
    call.flags.bool("rehearse")
      ? (await import("./recover.ts")).rehearsal(call)
      : Promise.reject(new UsageError("specify what to recover: disk, quorum or restore")),
  commands: [
    {
      use: "disk [options]",
      short: "Move this member's data aside, and fetch a copy from its peers",
      flags: [
        bool("accept-loss", "abandon the recovered data, and return to the data that it replaced"),
        ...recoverFlags,
      ],
      arguments: exactly(0),
      inheritsFlags: false,
      run: async (call) => (await import("./recover.ts")).disk(call),
    },
    {
      use: "quorum [options] --lost NAMES",
      short: "Force a new cluster from this member, after a majority is permanently lost",
      flags: [
        strings("lost", "the members that are permanently lost"),
        bool("accept-loss", "continue even if the backup or a learner may have newer data"),
        ...recoverFlags,
        ...storeFlagSpecs.map((flag) => ({ ...flag, hidden: true })),
      ],
      arguments: exactly(0),
      inheritsFlags: false,
      run: async (call) => (await import("./recover.ts")).quorum(call),
    },
    {
      use: "restore [options]",
      short: "Restore the cluster from its backup, starting with this member",
      flags: [
        strings("lost", "the members whose machines are permanently lost"),
        bool("accept-loss", "restore even if this member's own data is newer than the backup"),
        flags.int64(
          "bump-revision",
          "the revision bump that the first member's restore printed (only without the autopilot)",
        ),
        ...backupFlags,
        ...recoverFlags,
      ],
      arguments: exactly(0),
      inheritsFlags: false,
      run: async (call) => (await import("./recover.ts")).restoreCluster(call),
    },
  ],
};

export const setupCommands = [init, install, certs, recover];
