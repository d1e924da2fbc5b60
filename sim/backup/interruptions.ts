// A kill or a power cut before every operation that a backup or a restore makes on its disk.
import assert from "node:assert/strict";
import { planRestore, restoreCluster, usableTimelines } from "../../src/backup/index.ts";
import { parseSchedule } from "../../src/backup/record/schedule.ts";
import type { ObjectStore } from "../../src/backup/store/object-store.ts";
import { existsOn, readWholeFile } from "../../src/io/host/index.ts";
import { SimDisk, type SimDiskOptions } from "../disk/disk.ts";
import { Process } from "../loop.ts";
import { planFrom } from "../swarm.ts";
import { BackedUpWorld } from "./backed-up-world.ts";
import {
  checkDatabase,
  checkRestore,
  newCluster,
  immediateIo,
  restoreContext,
} from "./restore-checks.ts";
import { folderOn } from "./stores.ts";

export type Interruption = "kill" | "power cut";

const basePlan = planFrom({ seed: 1, members: 1, seconds: 20, registers: true });
const puts = basePlan.ops.filter(({ action }) => action.kind === "put");
const ops = Array.from({ length: 100 }, (_, at) => ({
  ...puts[at % puts.length]!,
  atMs: 2000 + 100 * at,
}));

/** One member without faults, and a put of one of a few keys every 100 ms. */
export async function steadyWorld(
  seed: number,
  { count = 1, intervalMs = 200 } = {},
): Promise<BackedUpWorld> {
  const policy = { schedule: parseSchedule("@every 1s", 0)!, retention: { count }, intervalMs };
  const sim = new BackedUpWorld({ ...basePlan, seed, ops, faults: [] }, policy);
  assert.ok(await sim.run(10_000, () => sim.world.oracle.model.revision > 1));
  return sim;
}

/**
 * A disk that refuses everything from its change number `step` on. Reads change nothing, and do not
 * count.
 */
function diskFailingFrom(options: SimDiskOptions, step: number, onCut: () => void): SimDisk {
  let steps = 0;
  const fault: SimDiskOptions["fault"] = (operation) => {
    if (operation !== "read" && steps++ === step) onCut();
    return steps > step ? { code: "EIO" } : undefined;
  };
  return new SimDisk({ ...options, fault });
}

/**
 * Interrupts a backup whose store and scratch folder share a disk. It has time for two snapshots, a merge and
 * the retention. Returns false when it has fewer steps.
 */
export async function interruptBackup(
  seed: number,
  step: number,
  how: Interruption,
): Promise<boolean> {
  const sim = await steadyWorld(seed);
  const [first, second] = [new Process("backup"), new Process("backup")];
  const cut = diskFailingFrom(sim.diskOptions(first), step, () => (first.isDead = true));
  const promised = sim.startCommand({ process: first, disk: cut, store: folderOn(cut) });
  if (!(await sim.run(1500, () => first.isDead))) return false;
  const options = sim.diskOptions(second);
  const disk = how === "kill" ? cut.reopened(options) : cut.crash(sim.random, options);
  const store = folderOn(disk);
  const restoreNewest = async (): Promise<number> => {
    const timelines = await usableTimelines(restoreContext(sim, store).archive);
    assert.equal(timelines.length, 1, "an interruption begins no new timeline");
    return await checkRestore(sim, { store, timeline: timelines[0]!, at: {} });
  };
  if (promised.revision > 0)
    assert.ok((await restoreNewest()) >= promised.revision, "what was reported as stored is there");
  const wanted = sim.world.oracle.model.revision + 2;
  const status = sim.startCommand({ process: second, disk, store });
  assert.ok(await sim.run(10_000, () => status.revision >= wanted), "the next backup catches up");
  assert.ok((await restoreNewest()) >= wanted);
  return true;
}

/**
 * Interrupts a restore. The directory must be complete afterwards, or a second restore must
 * complete it. Returns false if the restore has fewer steps.
 */
export async function interruptRestore(
  sim: BackedUpWorld,
  { store, step, how }: { store: ObjectStore; step: number; how: Interruption },
): Promise<boolean> {
  const context = restoreContext(sim, store);
  const plan = await planRestore(context, await usableTimelines(context.archive), {});
  const restoreOn = (disk: SimDisk): Promise<unknown> =>
    restoreCluster(restoreContext(sim, store, disk), plan, newCluster);
  const { promise: interrupted, resolve: interrupt } = Promise.withResolvers<true>();
  const cut = diskFailingFrom(immediateIo, step, () => interrupt(true));
  const wasCut = await Promise.race([interrupted, restoreOn(cut).then(() => false)]);
  const disk = how === "kill" ? cut.reopened(immediateIo) : cut.crash(sim.random, immediateIo);
  if (wasCut && !existsOn(disk, "/data/member")) await restoreOn(disk);
  await checkDatabase(sim, disk, plan.spans[0]!.end);
  const undisturbed = new SimDisk(immediateIo);
  await restoreOn(undisturbed);
  assert.deepEqual(raftFilesOf(disk), raftFilesOf(undisturbed));
  return wasCut;
}

function raftFilesOf(disk: SimDisk): Uint8Array[] {
  const log = new Uint8Array(4096);
  disk
    .open("/data/member/wal/0000000000000000-0000000000000000.wal")
    .readInto(log, 0, log.length, 0);
  return [log, readWholeFile(disk, "/data/member/snap/0000000000000001-0000000000000001.snap")];
}
