// Written sequences in which a copy of a cluster reaches the same backup storage. A copy must not hide a real
// loss. An outdated copy raises no alarm for its original, and one that shares its timeline costs an acknowledgement.
import assert from "node:assert/strict";
import { readLossRecords } from "../../src/backup/archive/data-loss.ts";
import { acknowledgeDataLoss, isLost, readDataLosses } from "../../src/backup/index.ts";
import { listAll } from "../../src/backup/store/object-store.ts";
import { hold } from "../judge/violation.ts";
import { lossReported, noFalseAlarm } from "./losses.ts";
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

/** A writer looks for records of losses, and reviews its timeline, once a minute. */
const reviewMs = 66_000;
const dayMs = 86_400_000;

/** Returns a cluster with a backup, and a copy of it that has no writer yet. */
async function withCopy(script: Script): Promise<{ production: Cluster; copy: Cluster }> {
  const production = await backedUp(script);
  const copy = await script.found();
  for (const cluster of [production, copy]) await script.put(cluster, { key: "a", value: "same" });
  await script.rest(production);
  return { production, copy };
}

/** Waits until the cluster's writer has read the records of losses, and checks that it counts none. */
async function expectNoAlarm(script: Script, { writers }: Cluster): Promise<void> {
  const { status } = writers.at(-1)!;
  await script.run(reviewMs, () => status.dataLosses > 0);
  hold(status.dataLosses === 0, noFalseAlarm, () => `${status.dataLosses} losses`);
}

/** Checks that the cluster's writer counts a loss, and that the storage shows its oldest timeline as lost. */
async function expectLoss(script: Script, { writers }: Cluster): Promise<void> {
  const { status } = writers.at(-1)!;
  await script.run(reviewMs + 6000);
  hold(status.dataLosses > 0, lossReported, () => "the writer counts no loss");
  hold(isLost(await oldestReport(script)), lossReported, () => "the timeline is not shown as lost");
}

/** Follows the advice for a copy that has written to production's timeline: stop it, and acknowledge. */
async function dismissCopy(script: Script, production: Cluster, copy: Cluster): Promise<void> {
  await script.run(reviewMs);
  for (const { status } of production.writers)
    hold(status.dataLosses > 0, lossReported, () => "foreign writes are not reported");
  script.killWriters(copy);
  await script.run(1000);
  const { archive } = restoreContext(script, script.store);
  const own = script.holdings.timelinesOf(production);
  for (const { timeline, owner } of (await readLossRecords(archive)).alarms)
    if (own.includes(owner)) await acknowledgeDataLoss(archive, timeline, [owner]);
  await script.run(6000);
}

async function acknowledgeAll(script: Script): Promise<void> {
  const { archive } = restoreContext(script, script.store);
  for (const { timeline } of await readDataLosses(archive))
    await acknowledgeDataLoss(archive, timeline);
  await script.run(6000);
}

/** Makes the cluster begin a new timeline, by compacting while it has no writer. */
export async function leaveGap(script: Script, cluster: Cluster): Promise<void> {
  script.killWriters(cluster);
  await script.puts(cluster, 8).then(() => script.compact(cluster));
  await restartWriter(script, cluster);
}

const oldestReport = async (script: Script) =>
  (await reportsOf(script)).toSorted((a, b) => (a.id < b.id ? -1 : 1))[0]!;

/** Returns a cluster that has lost writes and reports that, and a stopped copy that has them. */
async function afterLoss(script: Script): Promise<{ production: Cluster; copy: Cluster }> {
  const { production: copy, copy: production } = await withCopy(script);
  await script.puts(copy, 3).then(() => script.rest(copy));
  script.killWriters(copy);
  await script.run(3000);
  script.startWriter(production);
  await script.rest(production);
  return { production, copy };
}

/** Runs a copy that lacks a write next to production, and then stops production for good. */
async function loseTestedCluster(
  script: Script,
  production: Cluster,
  copy: Cluster,
): Promise<void> {
  await script.puts(production, 1).then(() => script.rest(production));
  script.startWriter(copy);
  await script.rest(copy).then(() => script.killWriters(copy));
  await script.puts(production, 3, 1000).then(() => script.rest(production));
  script.killWriters(production);
  await script.run(3000);
}

/** Runs a copy that lacks nothing and gets no writes, until a write to production makes it leave the timeline. */
async function withReadOnlyCopy(script: Script): Promise<{ production: Cluster; copy: Cluster }> {
  const { production, copy } = await withCopy(script);
  script.startWriter(copy);
  await script.rest(copy).then(() => script.puts(production, 1));
  await script.run(reviewMs);
  assert.equal(await timelineCount(script), 2, "the copy has begun a new timeline");
  return { production, copy };
}

/**
 * Runs a copy that lacks a write, until retention has removed the run of production during which it began.
 * The copy's own alarm is acknowledged.
 */
async function withLongLivedCopy(script: Script): Promise<{ production: Cluster; copy: Cluster }> {
  script.retention = { count: 2 };
  const { production, copy } = await withCopy(script);
  await script.puts(production, 1).then(() => script.rest(production));
  script.startWriter(copy);
  await script.rest(copy).then(() => script.puts(production, 3, 1000));
  await script.uploaded(production).then(() => restartWriter(script, production));
  await script.run(4 * reviewMs).then(() => script.puts(production, 1));
  await script.rest(production);
  assert.equal((await oldestReport(script)).ends!.length, 1, "the first run is gone");
  const { archive } = restoreContext(script, script.store);
  assert.ok(await acknowledgeDataLoss(archive, (await oldestReport(script)).id));
  return { production, copy };
}

/** Production goes back to the image of a read-only copy. Either of the two has made the last upload. */
const revertAfterReadOnlyCopy =
  (last: "production" | "copy"): Sequence =>
  async (script) => {
    const { production, copy } = await withReadOnlyCopy(script);
    script.killWriters(last === "copy" ? production : copy);
    await (last === "copy" ? script.run(reviewMs) : script.puts(production, 3, 1000));
    if (last === "production") await script.rest(production);
    for (const cluster of [production, copy]) script.killWriters(cluster);
    await script.run(3000);
    // The copy has not changed, so it stands for the image.
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(copy, 1));
    await script.uploaded(copy).then(() => restartWriter(script, copy));
    await expectLoss(script, copy);
  };

export const copySequences: Readonly<Record<string, Sequence>> = {
  "a stored marker has no owner, and its timeline has had a copy": async (script) => {
    const { production, copy } = await withCopy(script);
    await script.puts(production, 1).then(() => script.rest(production));
    script.startWriter(copy);
    await script.puts(production, 3, 60_000);
    for (const cluster of [copy, production]) script.killWriters(cluster);
    for (const name of await listAll(script.store, "data-loss/"))
      if (!name.startsWith("data-loss/cluster-")) await script.store.remove(name);
    const report = await oldestReport(script);
    assert.equal(report.copies?.length, 1);
    hold(isLost(report), lossReported, () => "the marker is taken for the copy's");
  },
  "an old copy runs for a moment": async (script) => {
    const { production, copy } = await withCopy(script);
    await script.puts(production, 1).then(() => script.rest(production));
    const { status } = script.startWriter(copy);
    await script.run(15_000);
    assert.equal(status.dataLosses, 1, "the copy itself lacks a write");
    script.killWriters(copy);
    await expectNoAlarm(script, production);
    const [own, copied] = (await reportsOf(script)).toSorted((a, b) => (a.id < b.id ? -1 : 1));
    hold(
      !isLost(own!),
      noFalseAlarm,
      () => "the backup storage shows the original's timeline as lost",
    );
    assert.deepEqual(own!.copies, [copied!.id]);
  },
  "a copy keeps writing while the original restarts twice": async (script) => {
    const { production, copy } = await withCopy(script);
    await script.puts(production, 3).then(() => script.rest(production));
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(production, 1, 1000));
    for (let count = 0; count < 2; count++) {
      await script.uploaded(production).then(() => script.puts(copy, 3, 700));
      await restartWriter(script, production);
    }
    await expectNoAlarm(script, production);
  },
  "a second copy finds that it lacks the writes of the first": async (script) => {
    const { production, copy } = await withCopy(script);
    await script.puts(production, 3).then(() => script.rest(production));
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(copy, 3, 700));
    await backedUp(script);
    assert.equal((await reportsOf(script)).filter(({ lostBy }) => lostBy).length, 2);
    await expectNoAlarm(script, production);
  },
  "the copy of an idle cluster continues its timeline": async (script) => {
    const { production, copy } = await withCopy(script);
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(copy, 3));
    await script.run(reviewMs).then(() => script.puts(copy, 1));
    await dismissCopy(script, production, copy);
    assert.equal(await timelineCount(script), 2, "the original has begun a new timeline");
    await restartWriter(script, production).then(() => expectNoAlarm(script, production));
  },
  "a copy that takes the place of its original is told of the loss after each restart": async (
    script,
  ) => {
    const { production, copy } = await withCopy(script);
    await script.puts(production, 3).then(() => script.rest(production));
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(production, 3, 700));
    await script.rest(production);
    script.killWriters(production);
    for (let count = 0; count < 2; count++) {
      await script.puts(copy, 10).then(() => script.uploaded(copy));
      await restartWriter(script, copy);
      await script.run(6000);
      assert.equal(copy.writers[0]!.status.dataLosses, 1);
    }
  },
  "a machine is reverted to a snapshot with its memory": async (script) => {
    // The paused writer stands for the snapshot, and the copy for the machine's life until the revert.
    const { production, copy } = await withCopy(script);
    production.writers[0]!.pause(8000);
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(copy, 3));
    await script.uploaded(copy).then(() => script.killWriters(copy));
    await script.run(6000);
    await expectLoss(script, production);
  },
  "a revert is undone after the reverted cluster has had writes": async (script) => {
    const { production: reverted, copy: later } = await afterLoss(script);
    await script.puts(reverted, 1).then(() => script.rest(reverted));
    script.killWriters(reverted);
    // Nothing is left to compare with the reverted cluster's timeline.
    await script.compact(later).then(() => restartWriter(script, later));
    const lost = (await reportsOf(script)).filter(isLost).map(({ id }) => id);
    assert.deepEqual(lost, script.holdings.timelinesOf(reverted));
    await acknowledgeAll(script).then(() => restartWriter(script, later));
    await expectNoAlarm(script, later);
  },
  "a copy applies the retention for two days after production has died": async (script) => {
    script.retention = { count: 0, timelineAgeMs: dayMs };
    const production = await backedUp(script);
    await script.puts(production, 1).then(() => script.uploaded(production));
    await leaveGap(script, production);
    const copy = await backedUp(script);
    for (const cluster of [copy, production]) await script.puts(cluster, 2, 1500);
    await acknowledgeAll(script).then(() => script.killWriters(production));
    copy.writers[0]!.clock.jumpWall(2 * dayMs);
    await script.run(3 * reviewMs);
    const left = await script.store.folders();
    const kept = script.holdings.timelinesOf(production).map((id) => left.includes(id));
    assert.deepEqual(kept, [false, true], "only the timeline before the gap has expired");
    assert.match((await tryResolve(script, { at: {} })) as string, /^several timelines match/);
  },
  "an alarm outlasts a gap, and so does its acknowledgement": async (script) => {
    const { production } = await afterLoss(script);
    await leaveGap(script, production).then(() => expectLoss(script, production));
    await acknowledgeAll(script).then(() => leaveGap(script, production));
    await expectNoAlarm(script, production);
    script.killWriters(production);
    const { writers } = await backedUp(script);
    assert.equal(writers[0]!.status.dataLosses, 1, "only the last of four timelines is lost");
  },
  "a cluster loses data after a copy was tested": async (script) => {
    const { production, copy } = await withCopy(script);
    await loseTestedCluster(script, production, copy);
    await expectLoss(script, await backedUp(script));
  },
  "a cluster goes back to the image from which a copy was tested": async (script) => {
    const { production, copy } = await withCopy(script);
    await loseTestedCluster(script, production, copy);
    script.startWriter(copy);
    await expectLoss(script, copy);
  },
  "a cluster goes back to the image of a read-only copy": revertAfterReadOnlyCopy("production"),
  "a cluster goes back to the image of a read-only copy that outlived it":
    revertAfterReadOnlyCopy("copy"),
  "a cluster loses data after it left its timeline to a copy": async (script) => {
    const { production, copy } = await withCopy(script);
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(copy, 3));
    await script.run(reviewMs).then(() => script.puts(production, 1));
    await script.rest(production).then(() => script.killWriters(production));
    await script.puts(copy, 3, 700).then(() => script.rest(copy));
    await script.run(3000).then(() => script.killWriters(copy));
    await expectLoss(script, await backedUp(script));
    const left = (await reportsOf(script)).find(
      ({ id }) => id === script.holdings.timelinesOf(production)[1],
    )!;
    hold(isLost(left), lossReported, () => "only the copy's timeline is shown as lost");
  },
  "the original of a read-only copy restarts": async (script) => {
    const { production } = await withReadOnlyCopy(script);
    script.killWriters(production);
    await script.run(reviewMs).then(() => restartWriter(script, production));
    await script.puts(production, 1).then(() => expectNoAlarm(script, production));
    assert.equal((await oldestReport(script)).lastRevision, production.history.at(-1)!.revision);
  },
  "a cluster loses data while a copy writes, whose loss was acknowledged": async (script) => {
    const { production, copy } = await withCopy(script);
    await script.puts(production, 1).then(() => script.rest(production));
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(production, 3, 1000));
    await script.rest(production).then(() => script.killWriters(production));
    const { archive } = restoreContext(script, script.store);
    assert.ok(await acknowledgeDataLoss(archive, (await oldestReport(script)).id));
    await script.puts(copy, 3, 700).then(() => script.rest(copy));
    await expectLoss(script, await backedUp(script));
  },
  "a copy that has the lost writes does not end the alarm, but the operator does": async (
    script,
  ) => {
    const { production, copy } = await afterLoss(script);
    script.startWriter(copy);
    await script.run(15_000).then(() => script.killWriters(copy));
    await expectLoss(script, production);
    const { archive } = restoreContext(script, script.store);
    await acknowledgeDataLoss(archive, (await oldestReport(script)).id);
    await script.run(6000).then(() => restartWriter(script, production));
    await expectNoAlarm(script, production);
  },
  "a cluster that has compacted loses data while a read-only copy keeps running": async (
    script,
  ) => {
    const { production, copy } = await withCopy(script);
    const image = await script.found();
    await script.put(image, { key: "a", value: "same" });
    script.startWriter(copy);
    await script.rest(copy);
    for (const cluster of [production, image]) {
      for (const key of ["b", "c"]) await script.put(cluster, { key, value: "same" });
      await script.run(2000).then(() => script.compact(cluster));
    }
    await script.run(reviewMs).then(() => script.puts(production, 3));
    await script.rest(production).then(() => script.killWriters(production));
    await script.run(reviewMs);
    script.startWriter(image);
    await script.rest(image).then(() => expectLoss(script, image));
  },
  "a copy leaves the shared timeline before its original does": async (script) => {
    const { production, copy } = await withCopy(script);
    // A review follows each scheduled snapshot, so the writer whose clock is ahead leaves first.
    script.startWriter(copy, { wallOffsetMs: 5000 });
    await script.rest(copy).then(() => script.puts(copy, 1));
    await script.puts(production, 2);
    await script.run(2 * reviewMs);
    assert.equal(await timelineCount(script), 3, "both have begun a new timeline");
    await script.puts(production, 1).then(() => script.uploaded(production));
    await script.puts(copy, 3, 700).then(() => dismissCopy(script, production, copy));
    await restartWriter(script, production).then(() => expectNoAlarm(script, production));
  },
  "a cluster leaves its timeline to a copy, after an older copy was only read": async (script) => {
    const { production, copy: older } = await withCopy(script);
    const fresh = await script.found();
    await script.put(fresh, { key: "a", value: "same" });
    for (const cluster of [production, fresh]) await script.put(cluster, { key: "b", value: "b" });
    await script.rest(production);
    for (const copy of [older, fresh]) {
      script.startWriter(copy);
      await script.run(10_000).then(() => script.puts(copy, copy === fresh ? 3 : 0));
      await script.uploaded(copy).then(() => script.killWriters(copy));
    }
    await dismissCopy(script, production, fresh).then(() => script.puts(production, 1));
    await script.uploaded(production).then(() => restartWriter(script, production));
    await expectNoAlarm(script, production);
    assert.equal(
      await timelineCount(script),
      2,
      "it continues the older copy's timeline, all of whose writes it has",
    );
  },
  "both writers of a cluster leave their timeline to a copy": async (script) => {
    const { production, copy } = await withCopy(script);
    // A review follows each scheduled snapshot, so this writer leaves first.
    script.startWriter(production, { wallOffsetMs: 5000 });
    await script.run(7000);
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(copy, 1));
    await script.uploaded(copy).then(() => script.killWriters(copy));
    await dismissCopy(script, production, copy).then(() => script.puts(production, 1));
    assert.equal(await timelineCount(script), 2, "the second writer has joined the first");
    await expectNoAlarm(script, production);
  },
  "a second copy begins just before the original records the first": async (script) => {
    const { production, copy } = await withCopy(script);
    await script.puts(production, 1).then(() => script.rest(production));
    const first = await backedUp(script);
    await script.puts(first, 1).then(() => script.uploaded(first));
    script.killWriters(first);
    // The original lists the timelines once a minute, and rewrites its manifest at the next review.
    await script.run(54_000);
    script.startWriter(copy);
    await script.run(3 * reviewMs);
    assert.equal((await oldestReport(script)).knownCopies?.length, 2);
  },
  "a reverted cluster starts with a clock that is behind the lost timeline": async (script) => {
    const { production, copy: image } = await withCopy(script);
    await script.puts(production, 3).then(() => script.rest(production));
    script.killWriters(production);
    await script.run(3000);
    const { clock } = script.startWriter(image, { wallOffsetMs: -30_000 });
    await script.run(5000).then(() => clock.jumpWall(30_000));
    for (let starts = 0; starts < 2; starts++) {
      await script.puts(image, 1).then(() => script.run(reviewMs + 6000));
      hold(image.writers[0]!.status.dataLosses === 1, lossReported, () => "no loss is counted");
      hold((await reportsOf(script)).some(isLost), lossReported, () => "no timeline is lost");
      await restartWriter(script, image);
    }
  },
  "a second writer of a reverted cluster starts with a clock that is behind": async (script) => {
    const { production, copy: image } = await withCopy(script);
    await script.puts(production, 3).then(() => script.rest(production));
    script.killWriters(production);
    await script.run(3000);
    script.startWriter(image);
    await script.run(5000).then(() => script.puts(image, 1));
    const { clock } = script.startWriter(image, { wallOffsetMs: -60_000 });
    await script.run(5000).then(() => clock.jumpWall(60_000));
    await script.puts(image, 3, 700).then(() => script.run(reviewMs + 6000));
    image.writers.pop()!.kill();
    await script.puts(image, 1).then(() => script.run(reviewMs + 6000));
    hold(image.writers[0]!.status.dataLosses === 1, lossReported, () => "no loss is counted");
    hold((await reportsOf(script)).some(isLost), lossReported, () => "no timeline is lost");
  },
  "a copy outlives the run during which it began": async (script) => {
    const { production, copy } = await withLongLivedCopy(script);
    await script.puts(copy, 3, 700).then(() => restartWriter(script, production));
    await expectNoAlarm(script, production);
  },
  "a cluster loses data while a copy writes, which has outlived a run": async (script) => {
    const { production, copy } = await withLongLivedCopy(script);
    script.killWriters(production);
    await script.puts(copy, 3, 700).then(() => script.rest(copy));
    await expectLoss(script, await backedUp(script));
  },
  "an original that left its timeline restarts after retention has removed its writes": async (
    script,
  ) => {
    script.retention = { count: 2 };
    const { production, copy } = await withCopy(script);
    script.startWriter(copy);
    await script.rest(copy).then(() => script.puts(copy, 1));
    await script.rest(copy).then(() => script.killWriters(copy));
    await dismissCopy(script, production, copy).then(() => script.puts(production, 3));
    await script.uploaded(production).then(() => restartWriter(script, production));
    await script.run(4 * reviewMs).then(() => restartWriter(script, production));
    assert.equal(
      await timelineCount(script),
      2,
      "it continues its timeline, and the copy's is kept",
    );
    await expectNoAlarm(script, production);
  },
};
