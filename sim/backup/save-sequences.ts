// Sequences in which `backup save` runs next to a continuous backup, and cannot compare the cluster with it.
import assert from "node:assert/strict";
import { acknowledgeDataLoss, type Moment } from "../../src/backup/index.ts";
import { restoreContext } from "./restore-checks.ts";
import { tryResolve } from "./restored-state.ts";
import type { Script } from "./script.ts";
import {
  backedUp,
  reportsOf,
  restartWriter,
  type Sequence,
  timelineCount,
} from "./sequence-steps.ts";
import type { Cluster } from "./site.ts";

const intervalMs = 20_000;

/** Returns the ID of the timeline that a restore chooses, or its refusal. */
async function chosen(script: Script, at: Moment = {}): Promise<string> {
  const found = await tryResolve(script, { at });
  return typeof found === "string" ? found : found.plan.timeline.id;
}

const lastTimeline = async (script: Script): Promise<string> =>
  (await reportsOf(script)).at(-1)!.id;

async function compactAndSave(script: Script, cluster: Cluster, count = 0): Promise<void> {
  await script.puts(cluster, 3);
  await script.compact(cluster);
  await script.save(cluster, { count });
}

/** A cluster whose writer uploads rarely, and the ID of its timeline. */
async function rarelyUploading(script: Script): Promise<{ cluster: Cluster; own: string }> {
  const cluster = await script.found();
  await script.put(cluster);
  script.startWriter(cluster, { intervalMs });
  await script.run(3000);
  return { cluster, own: await lastTimeline(script) };
}

export const saveSequences: Readonly<Record<string, Sequence>> = {
  "a save follows a running backup, which then restarts and has a gap": async (script) => {
    const { cluster, own } = await rarelyUploading(script);
    await compactAndSave(script, cluster);
    const { revision } = cluster.history.at(-1)!;
    assert.equal(await timelineCount(script), 2);
    assert.equal(
      await chosen(script),
      await lastTimeline(script),
      "only the save has the revision",
    );
    await script.uploaded(cluster);
    assert.equal(await chosen(script), own);
    await script.put(cluster);
    await script.uploaded(cluster);
    assert.equal(await chosen(script), own);
    assert.equal(await chosen(script, { revision }), own);
    await restartWriter(script, cluster);
    assert.equal(await chosen(script), own);
    script.killWriters(cluster);
    await script.puts(cluster, 3);
    await script.compact(cluster);
    await restartWriter(script, cluster);
    assert.equal(await timelineCount(script), 3);
    assert.equal(await chosen(script), await lastTimeline(script));
  },
  "saves follow each other and expire between two uploads": async (script) => {
    const { cluster, own } = await rarelyUploading(script);
    for (let count = 0; count < 2; count++) await compactAndSave(script, cluster, 1);
    await script.put(cluster);
    await script.uploaded(cluster);
    assert.equal(await timelineCount(script), 2);
    assert.equal(await chosen(script), own);
  },
  "a cluster that has lost its data continues with saves only": async (script) => {
    const lost = await backedUp(script);
    await script.puts(lost, 20);
    await script.rest(lost);
    script.killWriters(lost);
    const lostId = await lastTimeline(script);
    await script.run(3000);
    const empty = await script.found();
    await compactAndSave(script, empty);
    assert.match(await chosen(script), /^several timelines match/);
    await acknowledgeDataLoss(restoreContext(script, script.store).archive, lostId);
    await script.run(3000);
    await compactAndSave(script, empty, 1);
    assert.notEqual(await lastTimeline(script), lostId);
    assert.equal(await chosen(script), await lastTimeline(script));
  },
  "an outdated copy saves next to a running backup": async (script) => {
    const production = await backedUp(script);
    await script.puts(production, 10);
    await script.rest(production);
    await compactAndSave(script, await script.found());
    await script.run(3000);
    await script.puts(production, 2);
    await script.rest(production);
    assert.match(await chosen(script), /^several timelines match/);
  },
};
