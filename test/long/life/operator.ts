// The operator compacts, defragments, renews certificates, and restarts and adds members, in turns.
import { setTimeout as pause } from "node:timers/promises";
import { connect } from "../../../src/client/index.ts";
import type { TestCluster } from "../../e2e/test-cluster.ts";
import type { Certificates } from "./certificates.ts";
import { waitMsMax } from "../../wait-limit.ts";

type Task = (cluster: TestCluster, round: number, certificates: Certificates) => Promise<void>;

/** The first member is never restarted, so that its memory can be observed. */
const restarted = (cluster: TestCluster, round: number): TestCluster["members"][number] =>
  cluster.members[1 + (round % (cluster.members.length - 1))]!;

export const tasks: Readonly<Record<string, Task>> = {
  compacts: async (cluster) => {
    // The member that was removed last may have been the leader.
    await cluster.leader();
    await using etcd = connect({
      endpoints: cluster.members.map(({ endpoint }) => endpoint),
      timeoutMs: waitMsMax,
    });
    const { revision } = await etcd.maintenance.status();
    await etcd.compact(revision);
  },
  defragments: async (cluster, round) => {
    await cluster.ask(restarted(cluster, round), "defrag", "--command-timeout=60s");
  },
  "renews the certificate": (cluster, _round, certificates) =>
    certificates.renew(cluster.members.map(({ endpoint }) => endpoint)),
  "restarts a member": async (cluster, round) => {
    const member = restarted(cluster, round);
    await member.end(round % 2 === 0 ? "SIGTERM" : "SIGKILL");
    await member.restart();
  },
  "tries a learner": async (cluster, round) => {
    const learner = await cluster.add("quorate", { name: `learner${round}`, isLearner: true });
    const id = await cluster.idOf(learner);
    await cluster.promote(id);
    await cluster.remove(id);
    cluster.members.pop();
    await learner.dispose();
  },
};

const pauseMs = 2_000;

/** Runs the tasks in turn until the signal, each at least once. Returns their counts. */
export async function operate(
  cluster: TestCluster,
  certificates: Certificates,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, number>> {
  const done = new Map<string, number>();
  for (let round = 0; round === 0 || !signal.aborted; round++) {
    for (const [name, task] of Object.entries(tasks)) {
      if (signal.aborted && round > 0) break;
      await task(cluster, round, certificates);
      done.set(name, (done.get(name) ?? 0) + 1);
      await pause(pauseMs);
    }
  }
  return done;
}
