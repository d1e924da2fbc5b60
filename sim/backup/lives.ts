// Lives of a backup folder: written ones, and random ones of the same steps.
import assert from "node:assert/strict";
import { hold } from "../judge/violation.ts";
import { judgeLife } from "./life-judge.ts";
import { Life, type Tally } from "./life.ts";
import { tryResolve, tryRestore } from "./restored-state.ts";
import type { QuietMoment } from "./script.ts";
import type { Cluster } from "./site.ts";

const [hourMs, randomSteps] = [3_600_000, 22];

type Story = (life: Life) => Promise<void>;

export const lives: Readonly<Record<string, Story>> = {
  "a rehearsal goes on running after production has died": async (life) => {
    await life.copy();
    const [{ status }] = life.production.writers as [Cluster["writers"][number]];
    await life.write(life.copies[0]!, 3, 45_000);
    hold(status.otherClusters === 1, "a writer reports a copy", () => life.lines.join("\n"));
    life.lose(life.production);
    await life.write(life.copies[0]!, 3, 30_000);
  },
  "a copy whose clock is an hour ahead seems to follow production": async (life) => {
    await life.copy(hourMs);
    await life.write(life.production, 4, 50_000);
  },
  "the store is down while more than a batch is written": async (life) => {
    const { production } = life;
    life.beginOutage();
    await life.flood(production);
    await life.addUser(production);
    await life.note(production, 7000);
    const idle = life.moments.at(-1)!;
    await life.run(3000);
    await life.addUser(production);
    await life.write(production, 8);
    await life.endOutage();
    const found = await tryResolve(life, { at: { timeMs: idle.timeMs } });
    const restored = typeof found === "string" ? found : await tryRestore(life, found.plan, {});
    hold(
      typeof restored !== "string" && restored.state.revision === idle.state.revision,
      "an idle time within an outage is restored",
      () => (typeof restored === "string" ? restored : `revision ${restored.state.revision}`),
    );
    assert.deepEqual((restored as Exclude<typeof restored, string>).state, idle.state);
  },
  "the store is down when a writer begins": async (life) => {
    life.beginOutage();
    await life.changeWriter(life.production, 0);
    await life.write(life.production, 3, 6000);
    await life.endOutage();
  },
  "a user is added just after the clock has leapt ahead and back": async (life) => {
    await life.leap(life.production, hourMs);
    await life.addUser(life.production).then(() => life.note(life.production, 1500));
    await life.run(1500).then(() => life.write(life.production, 2, 1000));
  },
  "the clock of a cluster has leapt across the times of the one that is restored from it": async (
    life,
  ) => {
    await life.leap(life.production, hourMs);
    await life.write(life.production, 3, 1000);
    await life.recover();
    await life.write(life.production, 6, 3000);
  },
  "the first restore went to the wrong minute": async (life) => {
    await life.write(life.production, 6);
    await life.rest(life.production);
    const [early, late] = [life.moments[2]!, life.moments[6]!];
    for (const moment of [late, early, undefined])
      await life.recover(moment).then(() => life.rest(life.production));
    assert.equal(life.productions.length, 4);
  },
  "a restored cluster is lost before it has reached the store": async (life) => {
    const [moment] = life.moments;
    life.beginOutage();
    for (let count = 0; count < 2; count++) await life.recover(moment);
    assert.equal(life.productions.length, 3);
    await life.endOutage();
  },
};

async function randomLife(life: Life): Promise<void> {
  const { random } = life;
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)]!;
  const running = (): Cluster[] => life.clusters.filter(({ writers }) => writers.length > 0);
  const earlier = (): QuietMoment =>
    pick(life.moments.filter(({ cluster }) => life.productions.includes(cluster)));
  const steps: ((cluster: Cluster) => Promise<unknown>)[] = [
    (cluster) => life.write(cluster, 1 + random.below(6), pick([100, 700, 7000])),
    (cluster) => life.write(cluster, 3, 4000),
    (cluster) => life.flood(cluster).then(() => life.note(cluster, pick([700, 7000]))),
    (cluster) => life.delete(cluster).then(() => life.note(cluster)),
    async (cluster) => {
      await life.addUser(cluster).then(() => life.note(cluster, 1500));
      await life.run(1500);
    },
    (cluster) => life.compact(cluster).then(() => life.note(cluster, 2000)),
    (cluster) => life.note(cluster, 50_000),
    (cluster) => life.changeWriter(cluster, random.below(3)),
    async (cluster) => {
      life.beginOutage();
      await life.flood(cluster).then(() => life.write(cluster, 3, pick([100, 7000])));
    },
    () => life.endOutage(),
    () => life.endOutage(),
    () => life.endOutage(),
    () => life.recover(),
    () => life.recover(earlier()),
    async () => life.copies.length < 2 && random.below(2) === 0 && life.copy(),
    async (cluster) => {
      if (cluster !== life.production) life.lose(cluster);
    },
    async (cluster) => {
      if (random.below(2) === 0) return;
      await life.leap(cluster, pick([hourMs, -hourMs]));
    },
  ];
  for (let count = 0; count < randomSteps; count++) {
    await pick(steps)(pick(running()));
    await judgeLife(life, 2);
  }
  await life.endOutage();
}

/** Runs and judges a life; a random one by default. */
export async function runLife(seed: number, story: Story = randomLife): Promise<Tally> {
  const life = new Life(seed);
  try {
    await life.begin();
    await story(life);
    await life.run(2000);
    await judgeLife(life, 30);
    return life.tally;
  } catch (error) {
    if (error instanceof Error)
      error.message += `\nlife of seed ${seed}; the writers logged:\n${life.lines.slice(-40).join("\n")}`;
    throw error;
  }
}
