// The tree of `quorate`'s commands. Parsing, help and completion all come from it. A command's code is
// loaded when it runs.
import { commands as backupCommands, readNamedStore, storeFlagSpecs } from "./backup/index.ts";
import {
  type Call,
  type CommandSpec,
  completionCommand,
  exactly,
  flags,
  helpText,
  type Program,
} from "../../io/command-line/index.ts";
import { connectionFlags } from "../../terminal/connection/index.ts";
import { keyCommands } from "../../centre/commands/index.ts";
import { clusterCommands } from "./cluster/index.ts";
import { loginCommands } from "./login/index.ts";
import { setupCommands } from "./setup/index.ts";
import { delegates } from "./delegates.ts";
import { isJson } from "../../terminal/printing/index.ts";

const serve: CommandSpec = {
  use: "serve [flags]",
  short: "Start one member, with the same flags as etcd",
  suggestFor: ["start"],
  delegate: {
    run: delegates.serve,
    help: async (_topics, { out }) =>
      out(`${serve.short}\n\nUsage:\n  quorate serve [flags]\n${await serverFlags()}`),
    async complete(words, { out }) {
      const names = (await serverFlags()).match(/(?<=^ {2})--\S+/gm) ?? [];
      const begun = words.at(-1) ?? "";
      const choices = names.filter((name) => begun.startsWith("-") && name.startsWith(begun));
      out([...choices, ":0\n"].join("\n"));
    },
  },
};

const serverFlags = async (): Promise<string> =>
  (await import("../../server/embed/index.ts")).flagsText();

/** Declares a program that has its own command tree, help and completion. */
const tool = (name: "ctl" | "utl", short: string, commands: string): CommandSpec => ({
  use: `${name} [command]`,
  short,
  delegatedCommands: commands.split(" "),
  delegate: {
    run: delegates[name],
    help: (topics) => delegates[name]([...topics, "--help"]),
    complete: (words, { isPlain }) =>
      delegates[name]([isPlain ? "__completeNoDesc" : "__complete", ...words]),
  },
});

const testServer: CommandSpec = {
  use: "test-server [flags] [-- COMMAND]",
  short: "Run a command with a temporary in-memory etcd",
  long: `Starts an etcd in memory on a free port, runs COMMAND, and exits with its code.
Without a command it runs until Ctrl-C.

COMMAND finds the server in its environment:

  ETCDCTL_ENDPOINTS, ETCD_ENDPOINTS        127.0.0.1:PORT, one for each member
  ETCD_ADDR                                127.0.0.1:PORT of the first
  ETCD_ENDPOINT, TEST_ETCD_HTTP_URL,
  PYTHON_ETCD_HTTP_URL                     http://127.0.0.1:PORT of the first
  QUORATE_TEST_URL                         controls the clock and injects faults:

  curl -X POST "$QUORATE_TEST_URL/advance?seconds=11"      expires leases
  …/reset  …/compact  …/restart  …/fill  …/make-room  …/fail?next=Put&message=leader%20changed
  …/stop?member=0  …/kill?member=0  …/start?member=0  …/partition?groups=0|1,2  …/heal`,
  flags: [flags.string("members", "start a cluster of `N` members", { default: "1" })],
  inheritsFlags: false,
  usageExitCode: 2,
  run: async (call) =>
    (await import("../../testing/command/index.ts")).runTestServer({
      members: call.flags.string("members"),
      command: call.arguments.slice(call.countAtDash ?? 0),
    }),
};

const consoleCommand: CommandSpec = {
  use: "console [options]",
  short: "Serve the web console for any etcd, locally or for a team",
  flags: [
    flags.string(
      "listen",
      "loopback address (default 127.0.0.1:2378, or a free port if that is taken)",
    ),
    flags.string(
      "public-url",
      "share the console at this https URL; everybody signs in, and --listen takes any address",
    ),
    flags.string("https-cert", "the HTTPS certificate of a shared console"),
    flags.string("https-key", "the private key for --https-cert"),
    flags.strings(
      "trusted-proxy",
      "addresses or subnets of the proxies in front of a shared console",
    ),
    flags.bool("read-only", "refuse all changes, and hide the editing controls"),
    flags.strings("audit-log", "members' audit logs, to show who made each change"),
  ],
  arguments: exactly(0),
  run: async (call) => (await import("./console.ts")).runConsole(call),
};

const playground: CommandSpec = {
  use: "playground [options] <folder>",
  short: "Export a web page with a simulated cluster",
  long:
    "Export a web page with a simulated cluster.\n" +
    "It needs no server: open index.html in the folder, or put the folder on a web site.",
  flags: [flags.bool("force", "replace files of the same names in the folder")],
  inheritsFlags: false,
  usageExitCode: 2,
  arguments: exactly(1),
  run: async (call) => (await import("./playground.ts")).writePlayground(call),
};

async function printVersion({ out }: Call, asJson: boolean): Promise<void> {
  const { etcdVersion, gitSha, quorateVersion, versionText } =
    await import("../../server/embed/index.ts");
  const quorate = quorateVersion();
  const versions = { quorate, commit: gitSha, etcd: etcdVersion, node: process.versions.node };
  out(asJson ? `${JSON.stringify(versions)}\n` : `quorate Version: ${quorate}\n${versionText()}`);
}

const version: CommandSpec = {
  use: "version",
  short: "Show Quorate's version and the compatible etcd version",
  flags: [
    flags.bool("json", "print JSON"),
    ...connectionFlags.filter(({ name }) => name === "write-out"),
  ],
  inheritsFlags: false,
  run: (call) => printVersion(call, isJson(call)),
};

const groups = [
  { id: "run", title: "Run:", commands: [serve, testServer, consoleCommand, playground] },
  {
    id: "keys",
    title: "Keys and their history:",
    commands: keyCommands({ flags: storeFlagSpecs, read: readNamedStore }),
  },
  { id: "login", title: "Single sign-on:", commands: loginCommands },
  { id: "setup", title: "Set up and recover machines:", commands: setupCommands },
  {
    id: "cluster",
    title: "Operate a cluster:",
    commands: [...clusterCommands, ...backupCommands],
  },
  {
    id: "tools",
    title: "etcd's tools:",
    commands: [
      tool(
        "ctl",
        "etcdctl: read and write keys, manage members and users",
        "alarm auth check compaction defrag del downgrade elect endpoint get lease lock make-mirror " +
          "member move-leader put role snapshot txn user watch",
      ),
      tool(
        "utl",
        "etcdutl: work on the files of a stopped member",
        "defrag hashkv migrate snapshot",
      ),
    ],
  },
];

/** All of etcdctl's connection flags work. Help and completion offer the usual ones. */
const usualFlags = new Set([
  "endpoints",
  "user",
  "cacert",
  "cert",
  "key",
  "token-file",
  "token-command",
]);

export const program: Program = {
  use: "quorate",
  short:
    "An etcd-compatible server, and tools for any etcd cluster.\n" +
    "The tools take etcdctl's connection flags, which `quorate ctl options` lists.",
  flags: [flags.bool("version", "show the version", { shorthand: "v" })],
  sharedFlags: connectionFlags.map((flag) => ({ ...flag, hidden: !usualFlags.has(flag.name) })),
  usageExitCode: 2,
  refusesFlagAsValue: true,
  groups,
  commands: [
    ...groups.flatMap(({ id, commands }) => commands.map((command) => ({ ...command, group: id }))),
    version,
    { ...completionCommand("quorate"), inheritsFlags: false },
  ],
  run: (call) =>
    call.flags.bool("version") ? printVersion(call, false) : call.out(helpText(call.command)),
};
