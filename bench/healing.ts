// How long a damaged member takes from the start of its process until it serves again.
//   npm run bench -- healing [--mib 1024] [--value-bytes 65536] [--peers quorate|etcd]
import { statSync, truncateSync } from "node:fs";
import { parseArgs } from "node:util";
import { databaseOf } from "../test/e2e/directory.ts";
import { PutLoad } from "../test/e2e/put-load.ts";
import { TestCluster } from "../test/e2e/test-cluster.ts";
import { linesWith, repairedLine } from "../test/healing/damage.ts";
import { load } from "./load/benchmark.ts";

const { values } = parseArgs({
  options: {
    mib: { type: "string", default: "1024" },
    "value-bytes": { type: "string", default: "65536" },
    peers: { type: "string", default: "quorate" },
  },
});
const { peers } = values;
if (peers !== "quorate" && peers !== "etcd") throw new Error("--peers is quorate or etcd");
const valueBytes = Number(values["value-bytes"]);
const total = Math.ceil((Number(values.mib) * 2 ** 20) / valueBytes);

// A short log in memory, so that small sizes are repaired by a snapshot too.
const flags = ["--snapshot-catchup-entries=100", `--quota-backend-bytes=${2 ** 33}`];
await using cluster = await TestCluster.start(["quorate", peers, peers], { flags });
const [member, ...others] = cluster.members;
const puts = ["--conns=4", "--clients=32", "put", "--sequential-keys", "--key-size=8"];
const sizes = [`--key-space-size=${total}`, `--val-size=${valueBytes}`, `--total=${total}`];
await load((await cluster.leader()).endpoint, [...puts, ...sizes]);
await cluster.ask(member!, "put", "filled", "yes");
await member!.end("SIGTERM");
const database = databaseOf(member!.dataDirectory);
const fileMib = statSync(database).size / 2 ** 20;
truncateSync(database, (total * valueBytes) / 2);

const writes = new PutLoad(() => others.map(({ endpoint }) => endpoint));
const startMs = performance.now();
let seconds: number;
try {
  await member!.restart();
  await cluster.ask(member!, "get", "filled");
  seconds = (performance.now() - startMs) / 1000;
} finally {
  await writes.stop();
}
if (linesWith(member!, repairedLine).length !== 1) throw new Error("no repair was made");
await writes.check(member!.endpoint);
await cluster.sameHash();
console.table({
  [`from ${peers}`]: {
    "database file, MiB": Math.round(fileMib),
    "start to first read, s": Number(seconds.toFixed(1)),
    "longest gap between writes, ms": Math.round(writes.longestGapMilliseconds),
  },
});
