// The whole program as data: its commands in their groups, and the flags that all of them take.
import { flags, type Program } from "../../io/command-line/index.ts";
import { auth, elect, lock, role, user } from "./commands/access.ts";
import {
  alarm,
  defrag,
  downgrade,
  endpoint,
  member,
  moveLeader,
  snapshot,
} from "./commands/cluster.ts";
import { compaction, del, get, lease, put, txn, watch } from "./commands/key-value.ts";
import { connectionFlags } from "../../terminal/connection/index.ts";
import { check, completion, makeMirror, options, version } from "./commands/utility.ts";

const { bool } = flags;

export const program: Program = {
  use: "etcdctl",
  short: "A simple command line client for etcd3.",
  groups: [
    { id: "kv", title: "Key-value commands" },
    { id: "cluster maintenance", title: "Cluster maintenance commands" },
    { id: "concurrency", title: "Concurrency commands" },
    { id: "authentication", title: "Authentication commands" },
    { id: "utility", title: "Utility commands" },
  ],
  helpGroup: "utility",
  helpFooter:
    'Use "etcdctl options" for a list of global command-line options (applies to all commands).',
  flags: [bool("help", "help for etcdctl", { shorthand: "h", hidden: true })],
  sharedFlags: connectionFlags.map((flag) => ({ ...flag, hidden: true })),
  // Suggestions are made in this order.
  commands: [
    get,
    put,
    del,
    txn,
    compaction,
    alarm,
    defrag,
    endpoint,
    moveLeader,
    watch,
    version,
    lease,
    member,
    snapshot,
    makeMirror,
    lock,
    elect,
    auth,
    user,
    role,
    check,
    completion,
    downgrade,
    options,
  ],
};
