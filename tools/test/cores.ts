// Runs as many stages at once as keep the cores busy. Some stages only compute, and others mostly wait.
// More stages than that would stretch each other, and their servers and polls cost time while they last.
import { availableParallelism, cpus } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { type Outcome, runStage, type Stage } from "./stages.ts";

const sampleMs = 300;
const cores = availableParallelism();

const machineIdleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/**
 * `lanesMin` stages always run. One more begins whenever half a core has been idle, up to `lanesMax`.
 * With `bails`, none begins after a failure.
 */
export async function runOnAllCores(
  stages: readonly Stage[],
  {
    lanesMin = Number(process.env["QUORATE_LANES"] ?? Math.min(cores + 1, 8)),
    lanesMax = Math.min(4 * cores, 12),
    idleMs = machineIdleMs,
    bails = false,
  } = {},
): Promise<Outcome[]> {
  const running = new Set<Promise<unknown>>();
  const outcomes: Promise<Outcome>[] = [];
  let hasFailed = false;
  for (const stage of stages) {
    while (running.size >= lanesMin) {
      const before = idleMs();
      await Promise.race([pause(sampleMs), ...running]);
      if (running.size < lanesMax && idleMs() - before > sampleMs / 2) break;
    }
    if (bails && hasFailed) break;
    const outcome = runStage(stage).then((ended) => {
      hasFailed ||= !ended.hasPassed;
      running.delete(outcome);
      return ended;
    });
    running.add(outcome);
    outcomes.push(outcome);
  }
  return Promise.all(outcomes);
}
