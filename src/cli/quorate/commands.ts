// What `quorate` can do. A command is a row here; its module is loaded when it is called.

export interface Command {
  readonly name: string;
  /** The text after the name in the help. */
  readonly arguments?: string;
  readonly summary: string;
  /** Returns the exit code, or nothing if it is already set or the process keeps running. */
  readonly run: (argv: readonly string[]) => Promise<number | void>;
  /** What `quorate help NAME` says more than this row. */
  readonly help?: () => Promise<string>;
}

/** Defines a command of src/ctl/quorate. These work with any etcd. */
const own = (name: string, args: string, summary: string): Command => ({
  name,
  arguments: args,
  summary,
  run: async (argv) => (await import("../../ctl/quorate/index.ts")).runOwnCommand([name, ...argv]),
  help: async () => (await import("../../ctl/quorate/index.ts")).helpOf(name),
});

/** Defines a command of src/ctl/backup, for any etcd. */
const backup = (name: string, args: string, summary: string): Command => ({
  name,
  arguments: args,
  summary,
  run: async (argv) =>
    (await import("../../ctl/backup/index.ts")).runBackupCommand([name, ...argv]),
  help: () => Promise.resolve(`Its flags: quorate ${name} --help\n`),
});

export const commands: readonly Command[] = [
  {
    name: "serve",
    arguments: "[flags]",
    summary: "Start one member; the flags are etcd's (quorate help serve).",
    run: async (argv) => (await import("./serve.ts")).serve(argv),
    help: async () => (await import("../../server/embed/index.ts")).flagsText(),
  },
  {
    name: "test-server",
    arguments: "[--members N] [-- COMMAND]",
    summary: "Run COMMAND beside an etcd in memory.",
    run: async (argv) => (await import("../../testing/command/index.ts")).runTestServer(argv),
    help: async () => (await import("../../testing/command/index.ts")).testServerHelp,
  },
  {
    name: "console",
    arguments: "[--endpoints …]",
    summary: "Show any etcd in the browser.",
    run: async (argv) => (await import("./console.ts")).runConsole(argv),
    help: () => Promise.resolve("Its flags: quorate console --help\n"),
  },
  own("history", "KEY", "Show every version of a key that history still has."),
  own("show", "PREFIX --at REVISION", "Show keys as they were at a revision."),
  own("diff", "PREFIX --from REVISION", "Show what changed between two revisions."),
  own("undelete", "KEY", "Put deleted keys back with their last values."),
  own("revert", "KEY --to REVISION", "Bring keys back to what they were at a revision."),
  own("undo", "REVISION", "Take back one transaction."),
  own("revert-namespace", "NAME --to REVISION", "Bring a Kubernetes namespace back."),
  own("top", "[PREFIX]", "Show which prefixes fill the database."),
  own("space", "[recover]", "Show what fills the database; make room."),
  own("doctor", "", "Look at the whole cluster and say what to do."),
  own("export", "[PREFIX]", "Write keys and values as lines of JSON, or as YAML."),
  own("import", "FILE", "Put the keys of an exported file."),
  backup("backup", "[save|list|verify|delete]", "Back up continuously to a folder or to S3."),
  backup("restore", "[--at TIME|REVISION]", "Make data directories from a backup."),
  {
    name: "playground",
    arguments: "FOLDER",
    summary: "Write a web page that runs a cluster to learn from.",
    run: async (argv) => (await import("./playground.ts")).writePlayground(argv),
    help: async () => (await import("./playground.ts")).playgroundHelp,
  },
  {
    name: "ctl",
    arguments: "…",
    summary: "etcdctl: read and write keys, look after a cluster.",
    run: async (argv) => (await import("../../ctl/etcdctl/index.ts")).runEtcdctl(argv),
    help: () => Promise.resolve("Its own commands and flags: quorate ctl --help\n"),
  },
  {
    name: "utl",
    arguments: "…",
    summary: "etcdutl: the files of a member that does not run.",
    run: async (argv) => (await import("../../ctl/etcdutl/index.ts")).runEtcdutl(argv),
    help: () => Promise.resolve("Its own commands and flags: quorate utl --help\n"),
  },
  {
    name: "version",
    summary: "Show Quorate's version and the etcd version it stands for.",
    run: async () => {
      const { quorateVersion, versionText } = await import("../../server/embed/index.ts");
      process.stdout.write(`quorate Version: ${quorateVersion()}\n${versionText()}`);
    },
  },
];
