// Sequences of mishaps around one store: written ones, and random ones of the same steps.
import assert from "node:assert/strict";
import { hold, Violation } from "../judge/violation.ts";
import { clockSequences } from "./clock-sequences.ts";
import { copySequences } from "./copy-sequences.ts";
import { judge } from "./judge.ts";
import type { Tally } from "./life.ts";
import { lives, runLife } from "./lives.ts";
import { runLosses } from "./losses.ts";
import { emptyStartSequences } from "./empty-start-sequences.ts";
import { ownerSequences } from "./owner-sequences.ts";
import { historiesIn, tryRestore } from "./restored-state.ts";
import { saveSequences } from "./save-sequences.ts";
import { Script } from "./script.ts";
import {
  backedUp,
  reportsOf,
  restartWriter,
  type Sequence,
  timelineCount,
} from "./sequence-steps.ts";
import type { Cluster, WriterOptions } from "./site.ts";

const [hourMs, yearMs] = [3_600_000, 365 * 86_400_000];
const randomSteps = 25;

const usersBetweenUploads =
  (isCommand: boolean): Sequence =>
  async (script) => {
    const cluster = await backedUp(script, { intervalMs: 20_000, isCommand });
    await script.toggleAuth(cluster);
    await script.rest(cluster);
    await script.put(cluster, { lease: await script.grant(cluster) });
    await script.rest(cluster);
    await script.addUser(cluster);
    await script.puts(cluster, 2, 0);
  };

const twinsWithOwnUsers =
  (isCommand: boolean): Sequence =>
  async (script) => {
    const [production, staging] = [await backedUp(script, { isCommand }), await script.found()];
    for (const cluster of [production, staging]) await script.addUser(cluster);
    await script.rest(production).then(() => restartWriter(script, production));
    script.killWriters(production);
    script.startWriter(production, { isCommand });
    await script.rest(production);
    assert.equal(await timelineCount(script), 1, "a cluster continues its own timeline");
    script.killWriters(production);
    await script.puts(staging, 20);
    script.startWriter(staging, { isCommand });
    await script.rest(staging);
    assert.equal(await timelineCount(script), 2);
  };

const keylessTwinSaves =
  (hasAsManyUsers: boolean): Sequence =>
  async (script) => {
    const [production, staging] = [await backedUp(script), await script.found()];
    await script.addUser(staging).then(() => script.save(staging));
    if (hasAsManyUsers) await script.addUser(production).then(() => script.run(2000));
    await script.puts(production, 2, 1000).then(() => script.uploaded(production));
    for (const at of [{}, { revision: 3 }]) {
      const restored = await tryRestore(script, await historiesIn(script), at);
      const state = typeof restored === "string" ? restored : restored.state;
      assert.deepEqual(state, production.history.at(-1));
    }
  };

export const sequences: Readonly<Record<string, Sequence>> = {
  ...clockSequences,
  ...copySequences,
  ...ownerSequences,
  ...emptyStartSequences,
  ...saveSequences,
  "a twin that has compacted starts its backup in the same store": async (script) => {
    const [production, staging] = [await backedUp(script), await script.found()];
    await script.puts(production, 5);
    await script.puts(staging, 20);
    await script.compact(staging, 15);
    await script.rest(production);
    script.killWriters(production);
    script.startWriter(staging);
    await script.rest(staging);
  },
  "twins are equal when the second joins, and then go different ways": async (script) => {
    const [production, staging] = [await backedUp(script), await script.found()];
    for (const cluster of [production, staging])
      await script.put(cluster, { key: "a", value: "same" });
    await script.puts(staging, 10);
    await script.rest(production);
    script.startWriter(staging);
    await script.rest(staging);
    await script.puts(production, 3, 1000);
    const [timeline] = await historiesIn(script);
    assert.ok((await historiesIn(script)).length === 2, `${timeline!.id} is refused as forked`);
  },
  "a member's twin has no keys and as many users": twinsWithOwnUsers(false),
  "a command's twin has no keys and as many users": twinsWithOwnUsers(true),
  "a twin without keys saves its users before production has any": keylessTwinSaves(false),
  "a twin without keys saves as many users as production will have": keylessTwinSaves(true),
  "an older state is restored with the same id and a bump": async (script) => {
    const first = await backedUp(script);
    await script.puts(first, 3).then(() => script.rest(first));
    const moment = script.quietMoments.at(-1)!;
    await script.puts(first, 5).then(() => script.rest(first));
    script.killWriters(first);
    const second = await script.restore(moment, 1_000_000);
    script.startWriter(second);
    await script.rest(second).then(() => script.puts(second, 2));
    assert.equal(await timelineCount(script), 2);
  },
  "a cluster starts empty, and the lost one comes back": async (script) => {
    const first = await backedUp(script);
    await script.puts(first, 5).then(() => script.rest(first));
    script.killWriters(first);
    const empty = await backedUp(script);
    await script.run(6000);
    assert.equal(empty.writers[0]!.status.dataLosses, 1);
    script.killWriters(empty);
    const { status } = script.startWriter(first);
    await script.rest(first).then(() => script.run(6000));
    assert.deepEqual([status.dataLosses, await timelineCount(script)], [0, 2]);
  },
  "two writers start together": async (script) => {
    const cluster = await script.found();
    for (const isCommand of [true, true, false]) script.startWriter(cluster, { isCommand });
    await script.rest(cluster).then(() => script.puts(cluster, 10));
    assert.equal(await timelineCount(script), 1);
  },
  "users and leases change between the uploads of a member": usersBetweenUploads(false),
  "users and leases change between the uploads of a command": usersBetweenUploads(true),
  "leases end while no writer runs": async (script) => {
    const cluster = await backedUp(script);
    const leases = [await script.grant(cluster), await script.grant(cluster)];
    await script.put(cluster, { lease: leases[0]! }).then(() => script.rest(cluster));
    script.killWriters(cluster);
    for (const lease of leases) await script.revoke(cluster, lease);
    script.startWriter(cluster);
    await script.rest(cluster);
  },
  "the writer's clock leaps ahead and back": async (script) => {
    const cluster = await backedUp(script);
    for (const ms of [hourMs, -hourMs, yearMs]) {
      await script.leap(cluster, ms);
      await script.puts(cluster, 5).then(() => script.rest(cluster));
    }
    const { status } = cluster.writers[0]!;
    await script.run(45_000);
    assert.ok(Math.abs(script.clock.wallMs() - status.snapshotMs) < 45_000, "snapshots go on");
  },
  "the store is emptied under a running writer": async (script) => {
    const cluster = await backedUp(script);
    const { status } = cluster.writers[0]!;
    await script.vanish(/./);
    await script.run(6500, () => status.revision === 0);
    assert.deepEqual([status.revision, status.safeUntilMs, status.gaps], [0, 0, 1]);
    await script.puts(cluster, 3).then(() => script.rest(cluster));
    script.killWriters(cluster);
    const next = script.startWriter(cluster);
    await script.rest(cluster);
    assert.equal(next.status.lastGapMs, status.lastGapMs, "the next writer knows of the gap");
  },
  "objects of changes vanish, and a saved snapshot bridges the hole": async (script) => {
    const cluster = await backedUp(script);
    await script.puts(cluster, 1).then(() => script.rest(cluster));
    script.killWriters(cluster);
    script.startWriter(cluster);
    await script.rest(cluster).then(() => script.puts(cluster, 2));
    await script.save(cluster).then(() => script.puts(cluster, 2));
    await script.rest(cluster);
    assert.ok((await script.vanish(/-0\/changes-/)) > 0);
    const restored = await tryRestore(script, await historiesIn(script), {});
    assert.deepEqual(
      typeof restored === "string" ? restored : restored.state,
      cluster.history.at(-1),
    );
    assert.deepEqual((await reportsOf(script))[0]!.holes, [{ firstRevision: 2, lastRevision: 3 }]);
    await script.run(62_000);
    assert.equal(cluster.writers[0]!.status.gaps, 1);
  },
  "an object vanishes between a time and the next writer's changes": async (script) => {
    const cluster = await backedUp(script, { intervalMs: 5000 });
    const { timeMs, state } = script.quietMoments[0]!;
    await script.uploaded(cluster).then(() => restartWriter(script, cluster));
    script.killWriters(cluster);
    await script.puts(cluster, 1);
    script.startWriter(cluster);
    await script.rest(cluster);
    assert.ok((await script.vanish(/\/changes-4-4-/)) > 0);
    const restored = await tryRestore(script, await historiesIn(script), { timeMs });
    assert.deepEqual(typeof restored === "string" ? restored : restored.state, state);
  },
  "the last objects vanish after their writer was killed": async (script) => {
    const cluster = await backedUp(script);
    const refuses = async (lost: RegExp): Promise<void> => {
      await script.rest(cluster);
      script.killWriters(cluster);
      assert.ok((await script.vanish(lost)) > 0);
      const restored = await tryRestore(script, await historiesIn(script), {});
      hold(typeof restored === "string", "a lost end is noticed", () => String(lost));
      script.startWriter(cluster);
      await script.rest(cluster);
    };
    await script.puts(cluster, 3, 700).then(() => refuses(/changes-\d+-\d+-4-/));
    // The whole folder of the second writer, which holds a change of users and no revision.
    await script.addUser(cluster).then(() => refuses(/\/[1-9]\d*-\d+-\w+-\w+\//));
  },
  "the last stored revision is a deletion, and is compacted": async (script) => {
    const cluster = await backedUp(script);
    await script.put(cluster, { key: "a" }).then(() => script.delete(cluster, "a"));
    await script.compact(cluster).then(() => script.rest(cluster));
    script.killWriters(cluster);
    await script.puts(cluster, 2);
    const { status } = script.startWriter(cluster);
    await script.rest(cluster);
    assert.deepEqual([await timelineCount(script), status.gaps], [1, 0]);
  },
  "a writer begins at a saved snapshot, shortly after later writes": async (script) => {
    const cluster = await backedUp(script);
    script.killWriters(cluster);
    await script.puts(cluster, 2).then(() => script.save(cluster));
    await script.puts(cluster, 2, 1000);
    const timeMs = script.clock.wallMs() - 500;
    script.startWriter(cluster);
    await script.rest(cluster);
    assert.match(
      (await tryRestore(script, await historiesIn(script), { timeMs })) as string,
      /was not running.* revision 3 .* revision 5 /,
    );
  },
  "a time at which the backup was down is refused": async (script) => {
    const cluster = await backedUp(script);
    await script.puts(cluster, 1).then(() => script.rest(cluster));
    script.killWriters(cluster);
    await script.puts(cluster, 3, 4000);
    const timeMs = script.clock.wallMs() - 6000;
    script.startWriter(cluster);
    await script.rest(cluster);
    assert.match(
      (await tryRestore(script, await historiesIn(script), { timeMs })) as string,
      /was not running/,
    );
  },
};

async function randomSequence(script: Script): Promise<void> {
  const { random } = script;
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)]!;
  const anyWriter = (): WriterOptions => ({
    intervalMs: pick([200, 500, 20_000]),
    isCommand: pick([true, false]),
  });
  const steps: ((cluster: Cluster, state: Cluster["history"][number]) => Promise<unknown>)[] = [
    (cluster) => script.puts(cluster, 1 + random.below(8), pick([0, 30, 700])),
    (cluster) => script.puts(cluster, 2).then(() => script.rest(cluster)),
    (cluster) => script.rest(cluster),
    (cluster) => script.delete(cluster),
    async (cluster) => script.put(cluster, { lease: await script.grant(cluster) }),
    async (cluster, { leases }) => leases.length > 0 && script.revoke(cluster, pick(leases)),
    (cluster) => script.addUser(cluster),
    async (cluster, { users }) =>
      users.at(-1)?.startsWith("user") && script.deleteUser(cluster, users.at(-1)!),
    (cluster) => script.toggleAuth(cluster),
    (cluster) => script.compact(cluster),
    (cluster) => script.save(cluster),
    (cluster) => script.leap(cluster, pick([hourMs, -hourMs, yearMs])),
    (cluster) => script.uploaded(cluster).then(() => script.killWriters(cluster)),
    async (cluster) => cluster.writers.length < 2 && script.startWriter(cluster, anyWriter()),
    async (cluster) => cluster.writers.length < 2 && script.startWriter(cluster, anyWriter()),
    async () => random.below(3) === 0 && script.vanish(/./, pick(["one", "one", "all"] as const)),
    (_, { revision }) => script.vanish(new RegExp(String.raw`changes-\d+-\d+-${revision}-`), "one"),
    async () => script.clusters.length < 3 && random.below(2) === 0 && script.found(),
    async () => {
      if (script.clusters.length > 2 || script.holdings.hasLost || script.quietMoments.length === 0)
        return;
      const moment = pick(script.quietMoments);
      await script.uploaded(moment.cluster);
      await script.restore(moment, pick([0, 1000]));
    },
  ];
  await backedUp(script, anyWriter());
  for (let count = 0; count < randomSteps; count++) {
    const cluster = pick(script.clusters);
    await pick(steps)(cluster, cluster.history.at(-1)!);
  }
  for (const cluster of script.clusters)
    if (cluster.writers.length === 0) script.startWriter(cluster, anyWriter());
}

/** Runs and judges a sequence; a random one by default. Returns how many restores were compared. */
export async function runSequence(
  seed: number,
  sequence: Sequence = randomSequence,
): Promise<number> {
  const script = new Script(seed);
  try {
    await sequence(script);
    return await judge(script);
  } catch (error) {
    if (error instanceof Error)
      error.message += `\nseed ${seed}; the writers logged:\n${script.lines.join("\n")}`;
    throw error;
  }
}

/** Runs the written sequences and lives, unless `from` is above 1, and then random ones. Returns whether one failed. */
export async function runSequences(
  { from, seeds }: { from: number; seeds: number },
  print: (line: string) => void,
): Promise<boolean> {
  let compared = 0;
  const tallies: Tally[] = [];
  let seed = from;
  try {
    if (from === 1) for (const story of Object.values(lives)) tallies.push(await runLife(1, story));
    if (from === 1)
      for (const sequence of Object.values(sequences)) compared += await runSequence(1, sequence);
    for (; seed < from + seeds; seed++) {
      await runLosses(seed);
      await runLosses(seed, { changesId: true });
      compared += await runSequence(seed);
      tallies.push(await runLife(seed));
    }
  } catch (error) {
    const violation =
      error instanceof assert.AssertionError
        ? new Violation("a sequence ends as expected", error.stack ?? error.message)
        : error;
    if (!(violation instanceof Violation)) throw error;
    print(`seed ${seed} fails\nVIOLATION ${violation.message}`);
    return true;
  }
  print(`${compared} restores hold`);
  const sum = (count: (tally: Tally) => number | undefined): number =>
    tallies.reduce((total, tally) => total + (count(tally) ?? 0), 0);
  print(
    `in lives, ${sum((each) => each.restored)} are exact, ${sum((each) => each.ordinary)} of them of ordinary moments`,
  );
  for (const reason of new Set(tallies.flatMap(({ refused }) => Object.keys(refused))))
    print(`refused, ${reason}: ${sum(({ refused }) => refused[reason])}`);
  return false;
}
