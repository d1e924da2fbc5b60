// The life of one backup folder: production writes, loses its disks and is restored again and again, while the
// store has outages, copies go on running, retention prunes and clocks leap. life-judge.ts judges it after each step.
import assert from "node:assert/strict";
import { chooseBump, highestRevision } from "../../src/backup/index.ts";
import { hold } from "../judge/violation.ts";
import { clusterNames } from "../member/settings.ts";
import { tryResolve, tryRestore } from "./restored-state.ts";
import { type QuietMoment, Script } from "./script.ts";
import type { Cluster } from "./site.ts";

/** After an outage, a writer may sleep this long before its next attempt. */
const recoveryMs = 35_000;

export interface Tally {
  restored: number;
  /** How many of those were required: the backup worked at their time, and retention has kept it. */
  ordinary: number;
  /** By reason. */
  readonly refused: Record<string, number>;
}

interface Stretch {
  /** The cluster whose writer is missing. Undefined for an outage of the store. */
  readonly cluster?: Cluster | undefined;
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
  /** When the first copy began to write. */
  copiedMs = Infinity;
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
    const trouble = this.#fromNow(Infinity, cluster);
    this.troubles.push(trouble);
    this.killWriters(cluster);
    await this.write(cluster, writes, 6000);
    await this.#backUp(cluster);
    trouble.untilMs = this.clock.wallMs();
  }

  /** The cluster's backup ends for good. */
  lose(cluster: Cluster): void {
    this.troubles.push(this.#fromNow(Infinity, cluster));
    this.killWriters(cluster);
  }

  /** Production loses its disks, and comes back as it was at a moment, or as late as the store allows. */
  async recover(moment?: QuietMoment): Promise<void> {
    const lost = this.production;
    const at = moment === undefined ? {} : { revision: moment.state.revision };
    const source = moment?.cluster ?? lost;
    if ((await this.#planOf(source, at)) === undefined) return;
    this.lose(lost);
    await this.run(5000);
    // Retention may have removed the moment just before the loss.
    const isKept = (await this.#planOf(source, at)) !== undefined;
    const peerUrl = clusterNames(1, 0).peerUrls[0]!;
    const next = await this.#restored(isKept ? source : lost, isKept ? at : {}, peerUrl);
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
    this.copiedMs = Math.min(this.copiedMs, this.clock.wallMs());
    this.startWriter(copy, { wallOffsetMs });
    await this.run(3000);
    for (const cluster of [this.production, copy]) await this.put(cluster);
    await this.run(3000);
  }

  /** A writer has stored the first snapshot of a timeline within this time, if the store is up. */
  async #backUp(cluster: Cluster): Promise<void> {
    this.troubles.push(this.#fromNow(3000, cluster));
    this.startWriter(cluster, { isCommand: this.random.below(3) === 0 });
    await this.run(3000);
  }

  #fromNow(ms: number, cluster?: Cluster): Stretch {
    return { cluster, fromMs: this.clock.wallMs(), untilMs: this.clock.wallMs() + ms };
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
    const [begins, highest] = [revision + revisionBump, highestRevision(stored)];
    hold(begins > highest, "a restore begins above the store", () => `${begins} <= ${highest}`);
    const members = [{ name: "m0", peerUrls: [peerUrl], dataDirectory: "/data" }];
    const cluster = { initialCluster: `m0=${peerUrl}`, members, revisionBump };
    const restored = await tryRestore(this, plan, at, cluster, "before");
    assert.ok(typeof restored !== "string", restored as string);
    const { keys } = source.history.findLast((state) => state.revision === revision)!;
    assert.deepEqual(restored.state.keys, keys);
    return await this.foundFrom(restored, [restored.state]);
  }
}
