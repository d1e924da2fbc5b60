// A soak test: runs a cluster's daily work, and finds what grows.
import { setTimeout as pause } from "node:timers/promises";
import { connect } from "../../../src/client/index.ts";
import { steadyLeader, TestCluster } from "../../e2e/test-cluster.ts";
import { makeCertificates } from "./certificates.ts";
import { gauges, read } from "./gauges.ts";
import { growthOf, isGrowing } from "./growth.ts";
import { live } from "./workloads.ts";
import { operate } from "./operator.ts";
import { waitMsMax } from "../../wait-limit.ts";
import { until } from "../../until.ts";

export interface SoakResult {
  /** How often each workload and each operator task succeeded. */
  readonly done: ReadonlyMap<string, number>;
  /** One line for each growing gauge of a member, with its values. */
  readonly growing: readonly string[];
}

const three = ["quorate", "quorate", "quorate"] as const;
const flags = ["--snapshot-count=2000", "--snapshot-catchup-entries=500", steadyLeader];
const readings = 60;

/** Runs for `ms`, then waits until the state of all departed clients is gone. */
export async function runSoak(ms: number, report: (line: string) => void): Promise<SoakResult> {
  using certificates = await makeCertificates();
  const { flagsAt, caFile } = certificates;
  await using cluster = await TestCluster.start(three, { flags, flagsAt });
  const members = [...cluster.members];
  const endpoints = members.map(({ endpoint }) => endpoint);
  const over = new AbortController();
  const overTls = { endpoints: endpoints.map((one) => `https://${one}`), tls: { caFile } };
  const work = Promise.all([
    live(overTls, over.signal),
    operate(cluster, certificates, over.signal),
  ]);
  // It is awaited below; until then a failure only ends the readings.
  work.catch(() => over.abort());
  const seen = new Map<string, number[]>();
  const endMs = performance.now() + ms;
  while (performance.now() < endMs && !over.signal.aborted) {
    await pause(ms / readings);
    // A member that is restarting does not answer.
    const told = await Promise.all(members.map((one) => read(one).catch(() => undefined)));
    for (const [at, values] of told.entries()) {
      for (const [name, value] of Object.entries(values ?? {})) {
        if (name === "resident memory" && at > 0) continue;
        const label = `${members[at]!.name}: ${name}`;
        seen.set(label, [...(seen.get(label) ?? []), value]);
      }
    }
  }
  over.abort();
  const [clients, operator] = await work;
  await leftAlone(cluster, endpoints);
  const growing: string[] = [];
  for (const [label, values] of seen) {
    const growth = growthOf(values);
    if (growth === undefined) continue;
    const text = `${label}: from ${Math.round(growth.before)} to ${Math.round(growth.after)}`;
    report(text);
    if (isGrowing(growth, gauges[label.slice(label.indexOf(": ") + 2)]!.noise)) growing.push(text);
  }
  return { done: new Map([...clients, ...operator]), growing };
}

/** Watches end with their connections. Leases and their keys expire. */
async function leftAlone(cluster: TestCluster, endpoints: readonly string[]): Promise<void> {
  await using etcd = connect({ endpoints, timeoutMs: waitMsMax });
  await until("no lease is left, nor a key of one", async () => {
    const leases = await etcd.leases.ids();
    const kept = await Promise.all(["member/", "killed/"].map((prefix) => etcd.count({ prefix })));
    return leases.length + kept[0]! + kept[1]! === 0 ? true : undefined;
  });
  for (const member of cluster.members) {
    await until(`nothing of a client is left at ${member.name}`, async () => {
      const values = await read(member);
      const left = Object.entries(gauges).filter(
        ([name, { goesWithClients }]) => goesWithClients && values[name] !== 0,
      );
      return left.length === 0 ? true : undefined;
    });
  }
  await cluster.sameHash();
}
