// Benches that print a table of their own. `npm run bench -- NAME FLAGS` runs one.

/** By name: the file below bench/ with any fixed flags, and what it measures. */
export const scripts: Readonly<Record<string, readonly [command: string, about: string]>> = {
  backup: ["backup/main.ts", "puts beside a backup, its size, and a restore"],
  bbolt: ["parts/bbolt.ts", "the database file alone"],
  beside: ["stalls/beside.ts", "small reads beside large answers"],
  charts: ["charts.ts", "no measurement: draws a JSON file of bench/results into docs/images"],
  client: ["client.ts", "clients for Node"],
  cluster: ["cluster/main.ts", "three members: puts, a slow member, a snapshot, failover"],
  console: ["console.ts", "the console's size, first view and tree of a million keys"],
  coordination: ["coordination/main.ts", "watches, leases and a Kubernetes mix"],
  "follower-reads": ["cluster/main.ts --only follower-reads", "how soon followers know a write"],
  growth: ["growth/main.ts", "memory and start time when the data grows tenfold"],
  healing: ["healing.ts", "the repair of a damaged member"],
  history: ["history.ts", "history of many versions; NOSPACE to the first write"],
  kubernetes: [
    "kubernetes/main.ts",
    "the most Kubernetes nodes held, and the cost of a pod update",
  ],
  large: ["large/main.ts", "starts, cold reads and copies of a database of many gigabytes"],
  mvcc: ["parts/mvcc.ts", "the key-value store alone"],
  playground: ["playground.ts", "how much faster than real time five members run in Chromium"],
  proto: ["parts/proto.ts", "the protobuf codec alone"],
  raft: ["parts/raft.ts", "raft alone"],
  restart: ["storage/restart.ts", "start time, empty and with a million keys"],
  stalls: ["stalls/main.ts", "the longest stop of the event loop in heavy scenarios"],
  storage: ["storage/main.ts", "snapshots, defragmentation and bytes written"],
  tails: ["coordination/main.ts --only latency,kubernetes", "p99 of watches and a Kubernetes mix"],
  tools: ["tools.ts", "etcdctl, etcdutl and the start of the installed package"],
  trial: ["trial.ts", "p99 of a Go cluster during a trial, and beside a Go learner"],
  wal: ["parts/wal.ts", "durable appends alone"],
  watch: ["parts/watch.ts", "the watch hub alone"],
};
