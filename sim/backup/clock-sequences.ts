// Sequences in which a writer's clock is wrong. They demand more than the judge does near a jump.
import assert from "node:assert/strict";
import type { State } from "./ledger.ts";
import { historiesIn, tryRestore } from "./restored-state.ts";
import type { Script } from "./script.ts";
import { backedUp, type Sequence } from "./sequence-steps.ts";
import type { Cluster } from "./site.ts";

const hourMs = 3_600_000;
/** Longer than the sequences last between a jump and the time that they restore. */
const intervalMs = 20_000;

/** Returns the state, or the message of a refusal. */
async function restoredAt(script: Script, timeMs: number) {
  const restored = await tryRestore(script, await historiesIn(script), { timeMs });
  return typeof restored === "string" ? restored : restored.state;
}

async function assertRestoresQuietMoments(script: Script, cluster: Cluster): Promise<void> {
  await script.uploaded(cluster);
  for (const { timeMs, state } of script.quietMoments)
    assert.deepEqual(await restoredAt(script, timeMs), state);
}

const beginsOnWrongClock =
  (wallOffsetMs: number): Sequence =>
  async (script) => {
    const cluster = await script.found();
    await script.puts(cluster, 2);
    const beforeMs = script.clock.wallMs();
    await script.puts(cluster, 2, 2000);
    const { clock } = script.startWriter(cluster, { wallOffsetMs, intervalMs });
    await script.run(2000);
    clock.jumpWall(-wallOffsetMs);
    await script.rest(cluster).then(() => script.addUser(cluster));
    await script.rest(cluster).then(() => script.puts(cluster, 1));
    await assertRestoresQuietMoments(script, cluster);
    const refusal = wallOffsetMs > 0 ? /^no backup covers/ : /Choose a revision near 5 /;
    assert.match((await restoredAt(script, beforeMs)) as string, refusal);
  };

/** The backup cannot know whether the step has corrected the clock or made it wrong. */
const stepsBackWhileFrozen =
  (stepMs: number, isBehind: boolean): Sequence =>
  async (script) => {
    const cluster = await backedUp(script);
    await script.run(40_000);
    script.isStoreDown = isBehind;
    const moments: { timeMs: number; state: State }[] = [];
    for (let count = 0; count < 3; count++) {
      moments.push({ timeMs: script.clock.wallMs(), state: cluster.history.at(-1)! });
      await script.run(200).then(() => script.puts(cluster, 1, 800));
    }
    for (let count = 0; isBehind && count < 4; count++)
      await script.put(cluster, { value: `${count}`.padEnd(12_000, ".") });
    await script.run(isBehind ? 3000 : 400);
    const writer = cluster.writers[0]!;
    writer.pause(60_000);
    await script.run(30_000).then(() => writer.clock.jumpWall(-stepMs));
    await script.run(35_000);
    script.isStoreDown = false;
    await script.run(40_000).then(() => script.puts(cluster, 2, 1000));
    await script.uploaded(cluster);
    for (const { timeMs, state } of moments) {
      const restored = await restoredAt(script, timeMs);
      if (typeof restored !== "string") assert.deepEqual(restored, state);
      else assert.match(restored, new RegExp(`Choose a revision near ${state.revision} or `));
    }
  };

export const clockSequences: Readonly<Record<string, Sequence>> = {
  "a timeline begins while the clock is ahead": beginsOnWrongClock(hourMs),
  "a timeline begins while the clock is behind": beginsOnWrongClock(-hourMs),
  "a clock that has been behind for a while is corrected": async (script) => {
    const cluster = await script.found();
    const { clock } = script.startWriter(cluster, { wallOffsetMs: -10_000 });
    await script.puts(cluster, 20, 1000);
    const skippedMs = script.clock.wallMs() - 5000;
    clock.jumpWall(10_000);
    await script.rest(cluster).then(() => script.puts(cluster, 1));
    await assertRestoresQuietMoments(script, cluster);
    assert.match((await restoredAt(script, skippedMs)) as string, /clock of a backup process/);
  },
  "the clock is set back by 30 s while the writer is frozen": stepsBackWhileFrozen(30_000, false),
  "the clock is set back by 3 s while the writer is frozen": stepsBackWhileFrozen(3000, false),
  "the clock is set back while the writer is frozen and behind": stepsBackWhileFrozen(30_000, true),
  "the writer's machine is suspended for a night": async (script) => {
    const cluster = await backedUp(script);
    await script.puts(cluster, 5, 1000).then(() => script.rest(cluster));
    const asleepMs = script.clock.wallMs();
    for (const { clock } of [script, ...cluster.writers]) clock.jumpWall(8 * hourMs);
    await script.rest(cluster).then(() => script.puts(cluster, 3, 1000));
    await assertRestoresQuietMoments(script, cluster);
    for (const ms of [1000, hourMs, 8 * hourMs - 1000]) {
      const refusal = (await restoredAt(script, asleepMs + ms)) as string;
      assert.match(refusal, /its machine was suspended. Choose a revision near 6 with/);
    }
  },
  "the clock leaps between two uploads": async (script) => {
    const cluster = await backedUp(script, { intervalMs });
    for (const ms of [hourMs, -hourMs]) {
      await script.leap(cluster, ms).then(() => script.rest(cluster));
      await script.puts(cluster, 1).then(() => script.rest(cluster));
    }
    await assertRestoresQuietMoments(script, cluster);
  },
  "users change after the clock has leapt ahead and returned": async (script) => {
    const cluster = await backedUp(script);
    await script.leap(cluster, hourMs).then(() => script.rest(cluster));
    await script.addUser(cluster).then(() => script.rest(cluster));
    await script.puts(cluster, 1);
    await assertRestoresQuietMoments(script, cluster);
  },
  "users change while the clock is behind, after a leap ahead": async (script) => {
    const cluster = await backedUp(script);
    await script.leap(cluster, hourMs).then(() => script.rest(cluster));
    const { timeMs } = script.quietMoments.pop()!;
    const { clock } = cluster.writers[0]!;
    await script.run(2000).then(() => script.compact(cluster));
    await script.run(2000).then(() => clock.jumpWall(-hourMs));
    await script.addUser(cluster).then(() => script.run(2000));
    clock.jumpWall(hourMs);
    await script.puts(cluster, 1).then(() => script.uploaded(cluster));
    assert.match((await restoredAt(script, timeMs)) as string, /^users or roles changed while/);
  },
  "the clock leaps back just after a timeline has begun": async (script) => {
    const cluster = await script.found();
    await script.puts(cluster, 2);
    const { clock } = script.startWriter(cluster);
    await script.run(2000);
    clock.jumpWall(-hourMs);
    await script.run(2000);
    const shownMs = clock.wallMs();
    await script.run(2000);
    clock.jumpWall(hourMs);
    await script.rest(cluster).then(() => script.uploaded(cluster));
    assert.match((await restoredAt(script, shownMs)) as string, /^no backup covers/);
  },
};
