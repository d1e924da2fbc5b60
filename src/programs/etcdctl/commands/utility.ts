// The flags and help texts of make-mirror, check, options, completion and version.
import { apiVersion, etcdVersion } from "../../../release/index.ts";
import {
  type CommandSpec,
  completionCommand,
  flags,
  flagUsages,
} from "../../../io/command-line/index.ts";
import { connectionFlags } from "../../../terminal/connection/index.ts";

const { bool, int64, string } = flags;
const group = "utility";

export const makeMirror: CommandSpec = {
  use: "make-mirror [options] <destination>",
  short: "Makes a mirror at the destination etcd cluster",
  group,
  flags: [
    string("prefix", "Key-value prefix to mirror"),
    int64("rev", "Specify the kv revision to start to mirror"),
    flags.uint64(
      "max-txn-ops",
      "Maximum number of operations permitted in a transaction during syncing updates.",
      { default: 128n },
    ),
    string(
      "dest-prefix",
      "destination prefix to mirror a prefix to a different prefix in the destination cluster",
    ),
    bool("no-dest-prefix", "mirror key-values to the root of the destination cluster"),
    string(
      "dest-cert",
      "Identify secure client using this TLS certificate file for the destination cluster",
    ),
    string("dest-key", "Identify secure client using this TLS key file"),
    string("dest-cacert", "Verify certificates of TLS enabled secure servers using this CA bundle"),
    bool("dest-insecure-transport", "Disable transport security for client connections", {
      default: true,
    }),
    string(
      "dest-user",
      "Destination username[:password] for authentication (prompt if password is not supplied)",
    ),
    string(
      "dest-password",
      "Destination password for authentication " +
        "(if this option is used, --user option shouldn't include password)",
    ),
  ],
  run: async (call) => (await import("../run/make-mirror.ts")).makeMirror(call),
};

const afterwards = [
  bool("auto-compact", "Compact storage with last revision after test is finished."),
  bool("auto-defrag", "Defragment storage after test is finished."),
];
const workloads = "Accepted workloads: s(small), m(medium), l(large), xl(xLarge)";

export const check: CommandSpec = {
  use: "check <subcommand>",
  short:
    "commands for checking properties of the etcd cluster. " +
    "Use `etcdctl check --help` to see subcommands",
  long: "commands for checking properties of the etcd cluster",
  group,
  commands: [
    {
      use: "perf [options]",
      short: "Check the performance of the etcd cluster",
      flags: [
        string(
          "load",
          `The performance check's workload model. ${workloads}. Different workload models use ` +
            "different configurations in terms of number of clients and expected throughput.",
          { default: "s", completions: ["small", "medium", "large", "xLarge"] },
        ),
        string("prefix", "The prefix for writing the performance check's keys.", {
          default: "/etcdctl-check-perf/",
        }),
        ...afterwards,
      ],
      run: async (call) => (await import("../run/check-perf.ts")).checkPerf(call),
    },
    {
      use: "datascale [options]",
      short:
        "Check the memory usage of holding data for different workloads on a given server endpoint.",
      long:
        "If no endpoint is provided, localhost will be used. " +
        "If multiple endpoints are provided, first endpoint will be used.",
      flags: [
        string("load", `The datascale check's workload model. ${workloads}`, { default: "s" }),
        string("prefix", "The prefix for writing the datascale check's keys.", {
          default: "/etcdctl-check-datascale/",
        }),
        ...afterwards,
      ],
      run: async (call) => (await import("../run/check-datascale.ts")).checkDatascale(call),
    },
  ],
};

export const options: CommandSpec = {
  use: "options",
  short: "Show the global command-line flags",
  group,
  run: (call) => {
    call.out("The following options can be passed to any command:\n\n");
    const listed = connectionFlags.filter(({ hidden }) => hidden !== true).map(({ name }) => name);
    const shown = [...call.command.inheritedFlags].filter(({ name }) => listed.includes(name));
    call.out(flagUsages(shown));
  },
};

export const completion: CommandSpec = { ...completionCommand("etcdctl"), group };

export const version: CommandSpec = {
  use: "version",
  short: "Prints the version of etcdctl",
  group,
  run: (call) => {
    call.out(`etcdctl version: ${etcdVersion}\nAPI version: ${apiVersion}\n`);
  },
};
