// Three fresh members under a small processor limit.
import { setTimeout as pause } from "node:timers/promises";
import { underLoad } from "../../test/e2e/restart-load.ts";
import type { Kind } from "../../test/e2e/server-process.ts";
import { TestCluster } from "../../test/e2e/test-cluster.ts";
import { DutyCycle } from "../duty-cycle.ts";
import { workFolder } from "../results.ts";
import type { Figures } from "../side-by-side.ts";

/** Puts a second, and as many gets. */
const rate = 10;

interface Starved {
  readonly kind: Kind;
  readonly wrapper: readonly string[];
  readonly percent: number;
  readonly measuredMs: number;
}

export async function measureStarved(starved: Starved): Promise<Figures> {
  const { kind, wrapper, percent, measuredMs } = starved;
  using limit = new DutyCycle(percent);
  const beganMs = performance.now();
  await using cluster = await TestCluster.start([kind, kind, kind], {
    parents: Array.from({ length: 3 }, workFolder),
    process: { wrapper, onSpawn: (child) => limit.add(child) },
    readyMilliseconds: 180_000,
  });
  const readyMs = performance.now() - beganMs;
  const cpuMs = (): number =>
    cluster.members.reduce((sum, one) => sum + one.usage().cpuMilliseconds, 0);
  const startCpuMs = cpuMs();
  const load = { rate, deadlineMs: 5000 };
  const noticed = await underLoad(cluster.endpoints, () => pause(measuredMs), load);
  return {
    "ready after, s": readyMs / 1000,
    "CPU ms until ready": startCpuMs,
    "CPU ms a call": (cpuMs() - startCpuMs) / (2 * noticed.puts),
    calls: 2 * noticed.puts,
    "failed calls": noticed.failedPuts + noticed.failedGets,
    "p50, ms": noticed.medianMs,
    "longest wait, ms": noticed.longestMs,
  };
}
