// A service registry: three members without TLS, services that renew at different times, and one
// client that puts and gets. All sides run at the same time.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { type Noticed, underLoad } from "../../test/e2e/restart-load.ts";
import { TestCluster } from "../../test/e2e/test-cluster.ts";
import type { Side } from "../cost/pair.ts";
import { Meter } from "../everyday/meter.ts";
import { median } from "../report.ts";
import { workFolder } from "../results.ts";
import type { Figures } from "../side-by-side.ts";
import { Neighbours, type Sharing, wrapperFor } from "./neighbours.ts";
import { leaseFigures, settleMs } from "./rows.ts";
import { Services } from "./services.ts";

const minuteMs = 60_000;
const deadlineMs = 5000;
const quietMs = 20_000;
const beforeRestartsMs = 15_000;
const restartsApartMs = 5000;

function startCluster({ kind, ...process }: Side): Promise<TestCluster> {
  const parents = Array.from({ length: 3 }, workFolder);
  const options = { parents, process, readyMilliseconds: 3 * minuteMs };
  return TestCluster.start([kind, kind, kind], options);
}

function startServices(
  { members }: TestCluster,
  count: number,
  { detached = false } = {},
): Services {
  const endpoints = members.map(({ endpoint }) => endpoint);
  // clientv3 renews a lease of 10 s every 3.5 s.
  return new Services({ endpoints }, { count, detached, flags: ["-spread=3.5s"] });
}

const requestFigures = (noticed: Noticed): Figures => ({
  requests: 2 * noticed.puts,
  "failed requests": noticed.failedPuts + noticed.failedGets,
  "p50, ms": noticed.medianMs,
});

export async function registry(side: Side, count: number, lengthMs: number): Promise<Figures> {
  await using cluster = await startCluster(side);
  using meter = new Meter(cluster.members.map(({ pid }) => pid));
  const startMs = performance.now();
  const endMs = startMs + lengthMs;
  await using services = startServices(cluster, count);
  const load = { rate: 5, deadlineMs };
  const noticed = await underLoad(cluster.endpoints, () => pause(lengthMs), load);
  return {
    "CPU ms/s, first minute": meter.perSecond(startMs, startMs + minuteMs).cpuMs,
    "CPU ms/s, last minute": meter.perSecond(endMs - minuteMs, endMs).cpuMs,
    "registered at the end": services.total("registered"),
    ...leaseFigures(services),
    ...requestFigures(noticed),
  };
}

interface BusyMachine {
  readonly neighbours: number;
  readonly sharing: Sharing;
}

/** Restarts each member in turn, next to busy neighbours. The members' logs stay in bench/work. */
export async function busyMachine(
  sides: readonly Side[],
  count: number,
  { neighbours, sharing }: BusyMachine,
): Promise<Figures[]> {
  await using running = new AsyncDisposableStack();
  const clusters: TestCluster[] = [];
  for (const side of sides) {
    const wrapper = [...wrapperFor(sharing), ...(side.wrapper ?? [])];
    clusters.push(running.use(await startCluster({ ...side, wrapper })));
  }
  const detached = sharing === "process";
  const fleets = clusters.map((cluster) =>
    running.use(startServices(cluster, count, { detached })),
  );
  const restarts = (async (): Promise<Figures[]> => {
    await pause(quietMs);
    using _neighbours = new Neighbours(neighbours, sharing);
    await pause(beforeRestartsMs);
    const figures = await Promise.all(clusters.map(restartInTurn));
    await pause(settleMs - restartsApartMs);
    return figures;
  })();
  const untilRestarted = async (): Promise<void> => void (await restarts);
  const noticed = await Promise.all(
    clusters.map(({ endpoints }) =>
      underLoad(endpoints, untilRestarted, { rate: 20, deadlineMs, detached }),
    ),
  );
  for (const [at, { members }] of clusters.entries()) {
    for (const { name, log } of members) {
      writeFileSync(join(workFolder(), `busy-${at}-${name}.log`), log);
    }
  }
  return (await restarts).map((figures, at) => ({
    "registered at the end": fleets[at]!.total("registered"),
    ...leaseFigures(fleets[at]!),
    ...requestFigures(noticed[at]!),
    ...figures,
  }));
}

async function restartInTurn({ members }: TestCluster): Promise<Figures> {
  const seconds: number[] = [];
  const cpuMs: number[] = [];
  for (const member of members) {
    await member.end("SIGTERM");
    const startMs = performance.now();
    await member.restart();
    seconds.push((performance.now() - startMs) / 1000);
    cpuMs.push(member.usage().cpuMilliseconds);
    await pause(restartsApartMs);
  }
  return { "ready after, s": median(seconds), "CPU ms until ready": median(cpuMs) };
}
