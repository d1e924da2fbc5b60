// Measures the p99 of puts while a follower is frozen, and while it catches up by entries or by a
// snapshot. The follower runs at the lowest priority, so that the figures show the cost to the leader. A
// restarted follower runs at normal priority, and has its own figure.
import { readdirSync } from "node:fs";
import { setPriority } from "node:os";
import type { Kind } from "../../test/e2e/server-process.ts";
import { TestCluster } from "../../test/e2e/test-cluster.ts";
import { load } from "../load/benchmark.ts";

const readyMilliseconds = 120_000;
/** A light load shows the follower's cost. A heavy one would show queueing. */
const steady = ["--conns=10", "--clients=50", "put", "--rate=1000", "--key-size=8"];
const measured = [...steady, "--val-size=256", "--total=5000"];
/** What the follower misses: 80 MB in all. */
const missed = ["--conns=20", "--clients=100", "put", "--key-space-size=20000"].concat([
  "--key-size=8",
  "--val-size=4096",
  "--total=20000",
]);

/** The p99 in milliseconds of puts through the leader. */
interface Latencies {
  quiet: number;
  /** While a follower is frozen. */
  stopped: number;
  /** While the frozen follower catches up. */
  back: number;
  /** While a stopped follower restarts on the same machine and catches up. */
  restarted: number;
}

/** Gives each thread of the process the lowest priority. Linux keeps one per thread. */
function standBack(pid: number): void {
  for (const thread of readdirSync(`/proc/${pid}/task`)) setPriority(Number(thread), 19);
}

async function latencies(kind: Kind, catchUpEntries: number): Promise<Latencies> {
  await using cluster = await TestCluster.start([kind, kind, kind], {
    readyMilliseconds,
    flags: ["--snapshot-count=5000", `--snapshot-catchup-entries=${catchUpEntries}`],
  });
  const leader = await cluster.leader();
  const follower = cluster.members.find((one) => one !== leader)!;
  const p99 = async (): Promise<number> => (await load(leader.endpoint, measured)).p99Milliseconds;
  await p99();
  const quiet = await p99();
  process.kill(follower.pid, "SIGSTOP");
  standBack(follower.pid);
  const stopped = await p99();
  await load(leader.endpoint, missed);
  process.kill(follower.pid, "SIGCONT");
  const back = await p99();
  await cluster.sameHash();
  await follower.kill();
  await load(leader.endpoint, missed);
  const [restarted] = await Promise.all([p99(), follower.restart()]);
  return { quiet, stopped, back, restarted };
}

/** The row of the bench. */
export async function slowMember(kind: Kind): Promise<Record<string, number>> {
  const entries = await latencies(kind, 100_000);
  const snapshot = await latencies(kind, 100);
  return {
    "quiet: p99 ms": entries.quiet,
    "stopped: p99 by quiet": entries.stopped / entries.quiet,
    "entries: p99 by quiet": entries.back / entries.quiet,
    "snapshot: p99 by quiet": snapshot.back / snapshot.quiet,
    "entries, restarted: p99 by quiet": entries.restarted / entries.quiet,
    "snapshot, restarted: p99 by quiet": snapshot.restarted / snapshot.quiet,
  };
}
