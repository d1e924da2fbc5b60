// Benches that print a table of their own. `npm run bench -- NAME FLAGS` runs one.

/** By name: the file below bench/ with any fixed flags, and what it measures. */
export const scripts: Readonly<Record<string, readonly [command: string, about: string]>> = {
  authors: ["authors.ts", "the CPU time of puts with and without the record of authors"],
  "sign-on": ["sign-on.ts", "the CPU time of requests with a provider's token and with etcd's own"],
  autopilot: ["autopilot.ts", "1, 3, 5 and 3 members under load; the return of a wiped member"],
  backup: ["backup/main.ts", "puts beside a backup, its size, and a restore"],
  bbolt: ["parts/bbolt.ts", "the database file alone"],
  charts: ["charts.ts", "no measurement: draws a JSON file of bench/results into docs/images"],
  cluster: ["cluster/main.ts", "three members: puts, a slow member, a snapshot, failover"],
  compaction: ["compaction.ts", "compact and defrag of one file, after a start and warm"],
  "control-plane": ["kubernetes/control-plane.ts", "one member under Kubernetes' own programs"],
  cost: ["cost/main.ts", "processor time and memory at a fixed rate, both sides at the same time"],
  distance: ["distance/main.ts", "far clients and far members, through a relay with delay"],
  everyday: [
    "everyday/main.ts",
    "waits and rates of three members with mutual TLS, each side alone",
  ],
  centre: [
    "centre.ts",
    "the CPU time of apply, set and the console in large applications, and among many",
  ],
  events: ["events.ts", "the delay, the idle cost and the memory of quorate events --follow"],
  features: ["features/main.ts", "every feature next to its peer, on a small and a large input"],
  fleet: ["fleet/main.ts", "thousands of clients with leases: starts, restarts, logins and cost"],
  floods: ["floods/main.ts", "a quiet client beside floods of calls"],
  "follower-reads": ["cluster/main.ts --only follower-reads", "how soon followers know a write"],
  growth: ["growth/main.ts", "memory and start time when the data grows tenfold"],
  history: ["history.ts", "the console's history and changes, with a million revisions kept"],
  kubernetes: [
    "kubernetes/main.ts",
    "the most Kubernetes nodes held, and the cost of a pod update",
  ],
  large: ["large/main.ts", "starts, cold reads and copies of a database of many gigabytes"],
  logins: ["logins.ts", "CPU time of the first login, and of one after a quiet minute"],
  mvcc: ["parts/mvcc.ts", "the key-value store alone"],
  pauses: ["pauses/main.ts", "waits around compactions and deletions in a store of gigabytes"],
  proto: ["parts/proto.ts", "the protobuf codec alone"],
  raft: ["parts/raft.ts", "raft alone"],
  render: ["render.ts", "the delay and the memory of quorate render --watch"],
  settings: [
    "settings/main.ts",
    "what a renderer and a program cost when idle, and for one change",
  ],
  return: ["return.ts", "a member that was away, and a new one, with a large database"],
  restarts: ["cluster/restarts.ts", "failed calls and waits in rolling restarts and transfers"],
  "slow-calls": [
    "slow-calls/main.ts",
    "the p99 at ordinary loads, and what the members did during the slowest calls",
  ],
  trial: ["trial.ts", "p99 of a Go cluster during a trial, and beside a Go learner"],
  wal: ["parts/wal.ts", "durable appends alone"],
  zones: [
    "zones/main.ts",
    "each kind of request through each member, with delay between the members",
  ],
};
