// Written sequences in which a cluster starts empty, and its application repeats some writes.
import assert from "node:assert/strict";
import { candidatesOf } from "../../src/backup/index.ts";
import { acknowledge, doctorText, lossCount, timelineOf, write } from "./loss-steps.ts";
import type { Script } from "./script.ts";
import {
  backedUp,
  reportsOf,
  restartWriter,
  restoreUnderNewId,
  type Sequence,
} from "./sequence-steps.ts";
import type { Cluster } from "./site.ts";

/** Prepares an empty member with a new cluster ID, and returns the function that starts it. */
async function emptyMember(
  script: Script,
  token: string,
  host = "m0",
): Promise<() => Promise<Cluster>> {
  const blank = await restoreUnderNewId(script, 1, { token, host });
  return () => script.foundFrom(blank, [blank.state]);
}

async function putFirstKey(script: Script, cluster: Cluster, value = "schema"): Promise<Cluster> {
  await script.put(cluster, { key: "a", value });
  return cluster;
}

const startsEmptyTwice =
  ({ host = "m0", lastValue = "schema", isAcknowledged = false, losses = 1 }): Sequence =>
  async (script) => {
    const first = await backedUp(script);
    const startSecond = await emptyMember(script, "second", host);
    const startThird = await emptyMember(script, "third", host);
    script.killWriters(await write(script, await putFirstKey(script, first)));
    const second = await putFirstKey(script, await startSecond());
    await restartWriter(script, second);
    assert.equal(await lossCount(script, second), 1);
    if (isAcknowledged) await acknowledge(script, first);
    script.killWriters(second);
    const third = await putFirstKey(script, await startThird(), lastValue);
    await restartWriter(script, third);
    assert.equal(await lossCount(script, third), losses);
    if (isAcknowledged) return;
    const lost = timelineOf(script, first);
    assert.ok(candidatesOf(await reportsOf(script)).some(({ id }) => id === lost));
    const command = `acknowledge ${lost} --for ${timelineOf(script, third)}`;
    assert.match(await doctorText(script, third), new RegExp(command));
    await acknowledge(script, first, third).then(() => restartWriter(script, third));
    assert.equal(await lossCount(script, third), losses - 1);
  };

const lacksFirstKey =
  (laterWrites: number): Sequence =>
  async (script) => {
    const fill = async (cluster: Cluster): Promise<void> => {
      for (let count = 0; count < laterWrites; count++)
        await script.put(cluster, { key: "b", value: `${count}` }).then(() => script.run(700));
    };
    script.keys.push(new Uint8Array(32).fill(1));
    const first = await backedUp(script);
    const start = await emptyMember(script, "second");
    await script.uploaded(await putFirstKey(script, first));
    script.keys.unshift(new Uint8Array(32).fill(2));
    await restartWriter(script, first).then(() => fill(first));
    await script.uploaded(first).then(() => script.save(first));
    script.killWriters(first);
    const second = await putFirstKey(script, await start());
    const retired = script.keys.pop()!;
    await fill(second).then(() => restartWriter(script, second));
    await write(script, second);
    assert.equal(second.writers[0]!.status.revision, second.history.at(-1)!.revision);
    assert.match(script.lines.join("\n"), /cannot check a timeline for lost writes/);
    assert.equal(await lossCount(script, second), 1);
    script.keys.push(retired);
  };

export const emptyStartSequences: Readonly<Record<string, Sequence>> = {
  "a cluster starts empty twice, and gets the same first write each time": startsEmptyTwice({}),
  "a replacement machine starts empty twice": startsEmptyTwice({
    host: "spare",
    lastValue: "other",
    losses: 2,
  }),
  "a replacement machine starts empty again after an acknowledgement": startsEmptyTwice({
    host: "spare",
    isAcknowledged: true,
    losses: 0,
  }),
  "a new cluster repeats the stored changes, but not a later saved snapshot": async (script) => {
    const first = await backedUp(script);
    const start = await emptyMember(script, "second");
    await script.uploaded(await putFirstKey(script, first));
    script.killWriters(first);
    await script.puts(first, 2).then(() => script.save(first));
    const second = await putFirstKey(script, await start());
    await script.puts(second, 2).then(() => restartWriter(script, second));
    assert.equal(await lossCount(script, second), 1);
  },
  "a cluster resumes its backup after a saved snapshot": async (script) => {
    const cluster = await write(script, await backedUp(script));
    script.killWriters(cluster);
    await script.puts(cluster, 2).then(() => script.save(cluster));
    await restartWriter(script, cluster);
    assert.equal(await lossCount(script, cluster), 0);
    assert.deepEqual(
      (await reportsOf(script)).map(({ holes }) => holes),
      [[]],
    );
  },
  "an idle cluster has only the first event of the last stored revision": async (script) => {
    const withLease = async (keys: readonly string[]): Promise<[Cluster, number]> => {
      const cluster = await script.found();
      const lease = await script.grant(cluster);
      for (const key of ["a", "b"])
        await script.put(cluster, { key, lease: keys.includes(key) ? lease : 0 });
      return [cluster, lease];
    };
    const [first, firstLease] = await withLease(["a", "b"]);
    await restartWriter(script, first).then(() => script.revoke(first, firstLease));
    await script.uploaded(first).then(() => script.killWriters(first));
    const [second, secondLease] = await withLease(["a"]);
    await script.revoke(second, secondLease).then(() => restartWriter(script, second));
    assert.equal(await lossCount(script, second), 1);
  },
  "the last changes of a predecessor need a key that was removed": lacksFirstKey(2),
  "only the first change of a predecessor needs a key that was removed": lacksFirstKey(12),
};
