// The life of one backup folder: production writes, loses its disks and is restored again and again, while the
// store has outages, copies go on running, retention prunes and clocks leap. life-judge.ts judges it after each step.
import assert from "node:assert/strict";
import { chooseBump } from "../../src/backup/index.ts";
import { hold } from "../judge/violation.ts";
import { clusterNames } from "../member/settings.ts";
import { judgeLife, type Tally } from "./life-judge.ts";
import { tryResolve, tryRestore } from "./restored-state.ts";
import { type QuietMoment, Script } from "./script.ts";
import type { Cluster } from "./site.ts";

const [hourMs, randomSteps] = [3_600_000, 22];
/** After an outage, a writer may sleep this long before its next attempt. */
const recoveryMs = 35_000;

export interface Stretch {
  readonly fromMs: number;
  untilMs: number;
}

export class Life extends Script {
  /** The cluster that production is now, and those that it was. */
  readonly productions: Cluster[] = [];
  readonly copies: Cluster[] = [];
  /** Times at which it is known what a cluster held, whether or not its backup worked. */
  readonly moments: QuietMoment[] = [];
  /** When the store was down, or a writer was missing. */
  readonly troubles: Stretch[] = [];
  readonly tally: Tally = { restored: 0, ordinary: 0, refused: {} };
  hasLeapt = false;
  #outage: Stretch | undefined;

  get production(): Cluster {
    return this.productions.at(-1)!;
  }

  async begin(): Promise<void> {
    this.retention = { count: 3 };
    this.productions.push(await this.found());
    await this.#backUp(this.production);
    await this.write(this.production, 2);
    await this.rest(this.production);
  }

  /** Notes the present as a moment, a little apart from the writes before and after it. */
  async note(cluster: Cluster, idleMs = 100): Promise<void> {
    await this.run(idleMs);
    this.moments.push({ cluster, timeMs: this.clock.wallMs(), state: cluster.history.at(-1)! });
    await this.run(100);
  }

  async write(cluster: Cluster, count: number, idleMs = 100): Promise<void> {
    for (let done = 0; done < count; done++)
      await this.put(cluster).then(() => this.note(cluster, idleMs));
  }

  /** Writes more than two batches hold. */
  async flood(cluster: Cluster): Promise<void> {
    for (let done = 0; done < 6; done++)
      await this.put(cluster, { value: `${this.random.below(1e9)}`.padEnd(12_000, ".") });
    await this.put(cluster, { key: "a" });
  }

  beginOutage(): void {
    this.isStoreDown = true;
    if (this.#outage === undefined) this.troubles.push((this.#outage = this.#fromNow(Infinity)));
  }

  async endOutage(): Promise<void> {
    if (this.#outage === undefined) return;
    this.isStoreDown = false;
    this.#outage.untilMs = this.clock.wallMs() + recoveryMs;
    this.#outage = undefined;
    await this.write(this.production, 3, 700);
    await this.run(recoveryMs);
  }

  /** The writer is killed, and the cluster goes on without one for a while. */
  async changeWriter(cluster: Cluster, writes: number): Promise<void> {
    const trouble = this.#fromNow(Infinity);
    this.troubles.push(trouble);
    this.killWriters(cluster);
    await this.write(cluster, writes, 6000);
    await this.#backUp(cluster);
    trouble.untilMs = this.clock.wallMs();
  }

  /** Production loses its disks, and comes back as it was at a moment, or as late as the store allows. */
  async recover(moment?: QuietMoment): Promise<void> {
    const lost = this.production;
    const at = moment === undefined ? {} : { revision: moment.state.revision };
    const source = moment?.cluster ?? lost;
    if ((await this.#planOf(source, at)) === undefined) return;
    this.troubles.push(this.#fromNow(0));
    this.killWriters(lost);
    await this.run(5000);
    const next = await this.#restored(source, at, clusterNames(1, 0).peerUrls[0]!);
    const used = Math.max(...this.productions.map(({ history }) => history.at(-1)!.revision));
    const begins = next.history.at(-1)!.revision;
    hold(begins > used, "a recovery never uses a revision again", () => `${begins} <= ${used}`);
    this.productions.push(next);
    await this.#backUp(next);
    await this.write(next, 3);
  }

  /** A rehearsal on another machine, with production's names and folder. */
  async copy(wallOffsetMs = 0): Promise<void> {
    await this.endOutage();
    await this.uploaded(this.production);
    const copy = await this.#restored(
      this.production,
      {},
      `http://spare${this.copies.length}:2380`,
    );
    this.copies.push(copy);
    this.startWriter(copy, { wallOffsetMs });
    await this.run(3000);
    for (const cluster of [this.production, copy]) await this.put(cluster);
    await this.run(3000);
  }

  /** A writer has stored the first snapshot of a timeline within this time, if the store is up. */
  async #backUp(cluster: Cluster): Promise<void> {
    this.troubles.push(this.#fromNow(3000));
    this.startWriter(cluster, { isCommand: this.random.below(3) === 0 });
    await this.run(3000);
  }

  #fromNow(ms: number): Stretch {
    return { fromMs: this.clock.wallMs(), untilMs: this.clock.wallMs() + ms };
  }

  /** The operator knows which cluster they mean, and tries its timelines from the last one back. */
  async #planOf(source: Cluster, at: { revision?: number }) {
    for (const timeline of this.holdings.timelinesOf(source).toReversed()) {
      const found = await tryResolve(this, { at, timeline });
      if (typeof found !== "string") return found;
    }
    return undefined;
  }

  async #restored(source: Cluster, at: { revision?: number }, peerUrl: string): Promise<Cluster> {
    const { plan, stored } = (await this.#planOf(source, at))!;
    const { revision } = plan.target;
    const revisionBump = chooseBump(stored, revision, this.clock.wallMs());
    const members = [{ name: "m0", peerUrls: [peerUrl], dataDirectory: "/data" }];
    const cluster = { initialCluster: `m0=${peerUrl}`, members, revisionBump };
    const restored = await tryRestore(this, plan, at, cluster, "before");
    assert.ok(typeof restored !== "string", restored as string);
    const { keys } = source.history.findLast((state) => state.revision === revision)!;
    assert.deepEqual(restored.state.keys, keys);
    return await this.foundFrom(restored, [restored.state]);
  }
}

type Story = (life: Life) => Promise<void>;

export const lives: Readonly<Record<string, Story>> = {
  "a rehearsal goes on running after production has died": async (life) => {
    await life.copy();
    const [{ status }] = life.production.writers as [Cluster["writers"][number]];
    await life.write(life.copies[0]!, 3, 45_000);
    hold(status.otherClusters === 1, "a writer reports a copy", () => life.lines.join("\n"));
    life.troubles.push({ fromMs: life.clock.wallMs(), untilMs: Infinity });
    life.killWriters(life.production);
    await life.write(life.copies[0]!, 3, 30_000);
  },
  "a copy whose clock is an hour ahead seems to follow production": async (life) => {
    life.hasLeapt = true;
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
      if (cluster === life.production) return;
      life.troubles.push({ fromMs: life.clock.wallMs(), untilMs: life.clock.wallMs() });
      life.killWriters(cluster);
    },
    async (cluster) => {
      if (random.below(2) === 0) return;
      life.hasLeapt = true;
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
