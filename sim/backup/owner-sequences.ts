// Written sequences about whose loss it is: across cluster IDs, in acknowledgements and in the doctor's advice.
import assert from "node:assert/strict";
import { forgetTimelines } from "../../src/backup/archive/data-loss.ts";
import { giveUp, recordWaiting } from "../../src/backup/archive/predecessor.ts";
import { candidatesOf, lossText } from "../../src/backup/index.ts";
import { DeniedError } from "../../src/backup/store/object-store.ts";
import { leaveGap } from "./copy-sequences.ts";
import {
  acknowledge,
  doctorText,
  lossCount,
  timelineOf,
  withNewId,
  withWrites,
  write,
} from "./loss-steps.ts";
import { restoreContext } from "./restore-checks.ts";
import {
  backedUp,
  reportsOf,
  restartWriter,
  restoreUnderNewId,
  type Sequence,
} from "./sequence-steps.ts";
import type { Cluster } from "./site.ts";

const volumeReturns =
  (revision: number): Sequence =>
  async (script) => {
    const first = await withWrites(script);
    script.killWriters(first);
    const second = await withNewId(script, first, { revision, wallOffsetMs: -3_600_000 });
    await write(script, second);
    assert.equal(await lossCount(script, second), Number(revision === 1));
    script.killWriters(second);
    await restartWriter(script, first);
    assert.equal(await lossCount(script, first), 1);
    assert.match(
      await doctorText(script, first),
      new RegExp(`missing writes from timeline ${timelineOf(script, second)}`),
    );
    await acknowledge(script, second).then(() => restartWriter(script, first));
    assert.equal(await lossCount(script, first), 0);
    script.killWriters(first);
    await restartWriter(script, second);
    assert.equal(await lossCount(script, second), Number(revision === 1));
  };

/** The image has compacted all revisions of the cluster that ran in between, so only the facts show the loss. */
const compactedImageReturns =
  ({ changesId = false, hasGuard = false }): Sequence =>
  async (script) => {
    const first = await backedUp(script);
    const image = await script.found();
    for (const cluster of [first, image])
      for (const value of "abcdef") await script.put(cluster, { key: "a", value });
    await script.compact(image, 6);
    script.killWriters(await write(script, first));
    const { archive } = restoreContext(script, script.store);
    if (hasGuard) await recordWaiting(archive, timelineOf(script, first));
    await giveUp(archive, timelineOf(script, first));
    const empty = await write(
      script,
      await (changesId ? withNewId(script, first) : backedUp(script)),
    );
    assert.equal(await acknowledge(script, first), !hasGuard);
    script.killWriters(empty);
    await restartWriter(script, image);
    assert.equal(await lossCount(script, image), 1);
    await acknowledge(script, empty).then(() => leaveGap(script, image));
    assert.equal(await lossCount(script, image), 0);
  };

const newClusterCatchesUp =
  ({ hadCompacted }: { hadCompacted: boolean }): Sequence =>
  async (script) => {
    const first = await script.found();
    await script.save(first);
    const blank = await restoreUnderNewId(script, 1);
    await script.puts(first, 4);
    if (hadCompacted) await script.compact(first, 3);
    await script.save(first);
    const empty = await script.foundFrom(blank, [blank.state]);
    await script.puts(empty, 12).then(() => restartWriter(script, empty));
    assert.equal(await lossCount(script, empty), 1);
  };

export const ownerSequences: Readonly<Record<string, Sequence>> = {
  "an older, compacted image returns after an empty start": compactedImageReturns({}),
  "such an image returns after a bootstrap under a new ID": compactedImageReturns({
    changesId: true,
  }),
  "such an image returns after the bootstrap guard was passed": compactedImageReturns({
    changesId: true,
    hasGuard: true,
  }),
  "two losses in a row are acknowledged, and a gap follows": async (script) => {
    const first = await withWrites(script);
    script.killWriters(first);
    const second = await withWrites(script);
    script.killWriters(second);
    const third = await withWrites(script);
    const command = `acknowledge ${timelineOf(script, first)} --for ${timelineOf(script, third)}`;
    assert.match(await doctorText(script, third), new RegExp(command));
    await acknowledge(script, first, third).then(() => acknowledge(script, second));
    await leaveGap(script, third);
    assert.equal(await lossCount(script, third), 0);
    await forgetTimelines(restoreContext(script, script.store).archive, [
      timelineOf(script, second),
    ]);
    await restartWriter(script, third);
    assert.equal(await lossCount(script, third), 0);
  },
  "production starts empty under a new ID, after its copy has uploaded last": async (script) => {
    const production = await withWrites(script);
    const copy = await withWrites(script);
    for (const cluster of [production, copy]) script.killWriters(await write(script, cluster));
    const empty = await write(script, await withNewId(script, production));
    assert.equal(await lossCount(script, empty), 2);
    assert.equal(candidatesOf(await reportsOf(script)).length, 3);
    await acknowledge(script, production, empty).then(() => acknowledge(script, copy));
    assert.equal(await lossCount(script, empty), 0);
    assert.equal(candidatesOf(await reportsOf(script)).length, 3);
  },
  "a volume returns after a bootstrap under a new ID": volumeReturns(1),
  "a volume returns after a restore under a new ID": volumeReturns(3),
  "a restore under a new ID runs next to production": async (script) => {
    const production = await withWrites(script);
    script.killWriters(await write(script, await withNewId(script, production, { revision: 2 })));
    await restartWriter(script, await write(script, production));
    assert.equal(await lossCount(script, production), 0);
  },
  "a restore is undone, whose writes all came before its first backup": async (script) => {
    const first = await withWrites(script);
    script.killWriters(first);
    const restored = await restoreUnderNewId(script, 3);
    const second = await script.foundFrom(restored, [...first.history, restored.state]);
    await script.puts(second, 3).then(() => script.save(second));
    await restartWriter(script, first);
    assert.equal(await lossCount(script, first), 1);
  },
  "a cluster with saved snapshots is reverted across a compaction, and catches up": async (
    script,
  ) => {
    const first = await script.found();
    await script.puts(first, 4).then(() => script.compact(first, 3));
    await script.save(first);
    const reverted = await script.found();
    await script.puts(reverted, 12).then(() => restartWriter(script, reverted));
    assert.equal(await lossCount(script, reverted), 1);
  },
  "a compacted cluster with saved snapshots is replaced by one with another ID":
    newClusterCatchesUp({ hadCompacted: true }),
  "a cluster with saved snapshots starts empty under a new ID, and catches up": newClusterCatchesUp(
    { hadCompacted: false },
  ),
  "an older point is restored while an old timeline has a retired key": async (script) => {
    script.keys.push(new Uint8Array(32).fill(1));
    const first = await withWrites(script);
    script.killWriters(first);
    await script.run(400_000);
    script.keys.unshift(new Uint8Array(32).fill(2));
    script.killWriters(await write(script, await withNewId(script, first, { revision: 3 })));
    const restored = await restoreUnderNewId(script, 2);
    const third = await script.foundFrom(restored, [...first.history.slice(0, 2), restored.state]);
    const retired = script.keys.pop()!;
    await restartWriter(script, third);
    assert.equal(await lossCount(script, third), 0);
    script.keys.push(retired);
  },
  "the writer may not read the timeline from before a restore": async (script) => {
    const first = await withWrites(script);
    script.killWriters(first);
    const second = await withNewId(script, first, { revision: 3 });
    const get = script.store.get.bind(script.store);
    script.store.get = (name) =>
      name.startsWith(timelineOf(script, first))
        ? Promise.reject(new DeniedError("denied"))
        : get(name);
    await restartWriter(script, second).then(() => write(script, second));
    assert.equal(second.writers[0]!.status.revision, second.history.at(-1)!.revision);
    assert.match(script.lines.join("\n"), /cannot check a timeline for lost writes/);
    script.store.get = get;
  },
  "an application repeats its first write in an empty cluster with a new ID": async (script) => {
    const first = await backedUp(script);
    await script.put(first, { key: "a", value: "schema" }).then(() => script.rest(first));
    script.killWriters(await write(script, first));
    const blank = await restoreUnderNewId(script, 1);
    const empty = await script.foundFrom(blank, [blank.state]);
    await script.put(empty, { key: "a", value: "schema" }).then(() => restartWriter(script, empty));
    assert.equal(await lossCount(script, empty), 1);
  },
  "retention thins out the saved snapshots of an acknowledged timeline": async (script) => {
    const first = await script.found();
    await script.puts(first, 3).then(() => script.save(first));
    await script.save(first);
    const second = await withWrites(script);
    await acknowledge(script, first);
    const { run } = (await reportsOf(script))[0]!.ends!.at(-1)!;
    await script.vanish(new RegExp(`^${timelineOf(script, first)}/.*${run}`));
    await restartWriter(script, second);
    assert.equal(await lossCount(script, second), 0);
  },
  "a script fills an empty cluster with a new ID again, and only its first write differs": async (
    script,
  ) => {
    const fill = async (cluster: Cluster, secret: string): Promise<void> => {
      await script.put(cluster, { key: "b", value: secret }).then(() => script.run(700));
      for (let count = 0; count < 80; count++)
        await script.put(cluster, { key: "a", value: `${count}` }).then(() => script.run(700));
    };
    const first = await backedUp(script);
    await fill(first, "old").then(() => script.uploaded(first));
    script.killWriters(first);
    const blank = await restoreUnderNewId(script, 1);
    const empty = await script.foundFrom(blank, [blank.state]);
    await fill(empty, "new").then(() => restartWriter(script, empty));
    assert.equal(await lossCount(script, empty), 1);
  },
  "a restored cluster starts empty twice, each time under a new ID": async (script) => {
    const first = await withWrites(script);
    script.killWriters(first);
    const restored = await write(script, await withNewId(script, first, { revision: 2 }));
    script.killWriters(restored);
    script.killWriters(await withNewId(script, first));
    const empty = await write(script, await withNewId(script, first));
    assert.equal(await lossCount(script, empty), 1);
    await acknowledge(script, restored);
    assert.equal(await lossCount(script, empty), 0);
  },
  "the owner of a copy acknowledges a loss that production has too": async (script) => {
    const lost = await withWrites(script);
    script.killWriters(lost);
    const production = await withWrites(script);
    const copy = await withWrites(script);
    const both = new RegExp(`${timelineOf(script, production)}, ${timelineOf(script, copy)}`);
    assert.match(lossText((await reportsOf(script))[0]!)!, both);
    await assert.rejects(acknowledge(script, lost), both);
    await acknowledge(script, lost, copy);
    await assert.rejects(acknowledge(script, lost, copy), /no unacknowledged loss/);
    assert.notEqual((await reportsOf(script))[0]!.lostBy, undefined);
    await write(script, production).then(() => restartWriter(script, production));
    assert.equal(await lossCount(script, production), 1);
    await acknowledge(script, lost);
    assert.equal(await lossCount(script, production), 0);
  },
  "production has a gap after an outdated copy ran": async (script) => {
    const production = await withWrites(script);
    script.killWriters(await withWrites(script));
    await leaveGap(script, await write(script, production));
    const advice = `lost data.*may be a false alarm.*those of timeline ${timelineOf(script, production)},`;
    assert.match(await doctorText(script, production), new RegExp(advice));
  },
  "a machine is suspended while an older image of it serves": async (script) => {
    const production = await withWrites(script);
    production.writers[0]!.pause(20_000);
    const image = await withWrites(script);
    script.killWriters(image);
    await script.run(20_000).then(() => write(script, production));
    await restartWriter(script, production);
    assert.match(await doctorText(script, production), /may have written.*was suspended/);
    assert.equal(candidatesOf(await reportsOf(script)).length, 2);
  },
};
