// Runs one seed with its load and faults, backs it up over an unreliable link, and restores it.
import assert from "node:assert/strict";
import {
  type BackupStatus,
  planRestore,
  type Timeline,
  usableTimelines,
  verifyBackup,
} from "../../src/backup/index.ts";
import { parseSchedule } from "../../src/backup/record/schedule.ts";
import type { ObjectStore } from "../../src/backup/store/object-store.ts";
import { SimDisk } from "../disk/disk.ts";
import { Process } from "../loop.ts";
import { planFrom } from "../swarm.ts";
import { BackedUpWorld, type Machine } from "./backed-up-world.ts";
import { checkRefusal, checkRestore, immediateIo, restoreContext } from "./restore-checks.ts";
import { folderOn, remote } from "./stores.ts";

const seconds = 20;
const outageMs = 4000;
const settleMs = 3000;

export interface BackupCounts {
  readonly revisions: number;
  readonly takeOvers: number;
  readonly gaps: number;
  readonly hashes: number;
  /** Equal for equal seeds. */
  readonly names: string;
}

/** Every member runs backups. In every third seed, `quorate backup` also writes to the same store. */
export async function runBackupSeed(seed: number, restores: number): Promise<BackupCounts> {
  const plan = planFrom({ seed, seconds, registers: false });
  const policy = {
    schedule: parseSchedule("@every 7s", 0)!,
    retention: { count: seed % 4 === 0 ? 4 : 0 },
    intervalMs: 500,
  };
  const sim = new BackedUpWorld(plan, policy);
  const store = folderOn(new SimDisk(immediateIo));
  const statuses = startWriters(sim, store);
  await sim.run(plan.healAtMs);
  sim.world.heal();
  await settle(sim, statuses);
  const timelines = await usableTimelines(restoreContext(sim, store).archive);
  const { revision } = sim.world.oracle.model;
  const timeline = timelines.findLast(({ newest }) => newest.revision === revision)!;
  assert.equal(await checkRestore(sim, { store, timeline, at: {}, isSettled: true }), revision);
  await restoreAtRandom(sim, { store, timelines, restores });
  const context = restoreContext(sim, store);
  const { matches } = await verifyBackup(context, await planRestore(context, [timeline], {}));
  return {
    revisions: revision,
    takeOvers: new Set(
      timelines
        .flatMap((each) => each.spans())
        .flatMap(({ run, before }) => (before ? run.id : [])),
    ).size,
    gaps: statuses.reduce((sum, { gaps }) => sum + gaps, 0),
    hashes: matches.length,
    names: timelines.flatMap(({ objects }) => objects.map(({ name }) => name)).join("\n"),
  };
}

function startWriters(sim: BackedUpWorld, store: ObjectStore): BackupStatus[] {
  const { world, random } = sim;
  const { loop, plan } = world;
  const outageAtMs = random.below(plan.healAtMs);
  const failurePercent = (): number => {
    if (world.isHealed) return 0;
    return Math.abs(loop.nowUs / 1000 - outageAtMs) < outageMs / 2 ? 100 : 5;
  };
  const machines = new Map<string, Machine & { disk: SimDisk }>();
  const boot = (process: Process): Machine => {
    const options = sim.diskOptions(process);
    const disk = machines.get(process.name)?.disk.crash(random, options) ?? new SimDisk(options);
    const machine = {
      process,
      disk,
      store: remote(store, process, { loop, random, failurePercent }),
    };
    machines.set(process.name, machine);
    return machine;
  };
  const statuses: BackupStatus[] = [];
  sim.observe = () => {
    for (const member of world.members) {
      if (!member.isReady || member.process === machines.get(member.name)?.process) continue;
      statuses.push(sim.startInMember(member, boot(member.process!)));
    }
  };
  const startCommand = (): void => {
    const process = new Process("command");
    statuses.push(sim.startCommand(boot(process)));
    loop.after(random.below(8_000_000), undefined, "kill backup", () => {
      if (world.isHealed) return;
      process.isDead = true;
      startCommand();
    });
  };
  if (plan.seed % 3 === 0)
    loop.after(random.below(5_000_000), undefined, "start backup", startCommand);
  return statuses;
}

/** Runs until the cluster has not changed for a while, and the backup says that it is current. */
async function settle(sim: BackedUpWorld, statuses: readonly BackupStatus[]): Promise<void> {
  const { model } = sim.world.oracle;
  const state = (): string =>
    [model.revision, model.compacted, model.leases.size, model.auth.now.index].join();
  for (let rounds = 0; ; rounds++) {
    assert.ok(
      rounds < 60,
      `the backup catches up after the faults:\n${sim.lines.slice(-10).join("\n")}`,
    );
    const [before, sinceMs] = [state(), sim.clock.wallMs()];
    const wasCurrent = statuses.some(({ safeUntilMs }) => safeUntilMs > sinceMs - 2000);
    await sim.run(settleMs);
    if (wasCurrent && state() === before) return;
  }
}

async function restoreAtRandom(
  sim: BackedUpWorld,
  {
    store,
    timelines,
    restores,
  }: { store: ObjectStore; timelines: readonly Timeline[]; restores: number },
): Promise<void> {
  const between = (low: number, high: number): number =>
    low + sim.random.below(Math.max(0, high - low) + 1);
  const spans = timelines.flatMap((timeline) =>
    timeline.longestSpans().map((span) => ({ ...span, timeline })),
  );
  const eventful = spans.filter(({ snapshot, end }) => end.revision > snapshot.revision);
  const chosen = eventful.length > 0 ? eventful : spans;
  for (let count = 0; count < restores; count++) {
    const { timeline, snapshot, end } = chosen[sim.random.below(chosen.length)]!;
    const at =
      count % 2 === 0
        ? { revision: between(snapshot.revision, end.revision) }
        : { timeMs: between(snapshot.timeMs, end.timeMs) };
    await checkRestore(sim, { store, timeline, at }).catch((error: Error) =>
      checkRefusal(sim, at, error),
    );
  }
}
