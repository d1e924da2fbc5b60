// Random copies, reverts and restarts of one cluster, in which every writer has an arbitrary clock.
// The model knows which machine is production and which writes it has lost. The backup does not.
//
// The steps stay clear of the losses that docs/copies.md lists as unreported: every write is uploaded,
// nothing is compacted, a copy never replaces production, and production uploads after an acknowledgement.
import { readLossRecords } from "../../src/backup/archive/data-loss.ts";
import { acknowledgeDataLoss, readDataLosses } from "../../src/backup/index.ts";
import { hold } from "../judge/violation.ts";
import { restoreContext } from "./restore-checks.ts";
import { Script } from "./script.ts";
import type { Cluster } from "./site.ts";

export const lossReported = "every loss that the comparison of data detects is reported";
export const noFalseAlarm = "neither a restart nor an outdated copy raises an alarm";

const steps = 12;
const clockOffsetsMs = [0, 0, 20_000, -20_000, 3_600_000, -3_600_000, 4e10, -4e10];
/** Long enough for a writer to start, store a snapshot and count its losses. */
const startMs = 7000;
/** Long enough for an idle writer to upload, and to review its timeline. */
const reviewMs = 66_000;

interface Machine {
  readonly cluster: Cluster;
  readonly values: string[];
}

class Losses extends Script {
  readonly story: string[] = [];
  #production!: Machine;
  /** The state that production had before its last revert. */
  #abandoned: Machine | undefined;
  readonly #copies: Machine[] = [];
  /** The machines whose writes production has lost, until that is acknowledged. The latest comes first. */
  #lost: Machine[] = [];
  #hasReverted = false;
  #hasCurrentCopy = false;
  #values = 0;

  async play(): Promise<void> {
    this.#production = await this.#machineWith([]);
    await this.#start(this.#production);
    for (let count = 0; count < 3; count++) await this.#write(this.#production);
    const actions = Object.entries(this.#actions());
    for (let count = 0; count < steps; count++) {
      const [name, action] = this.#pick(actions)!;
      this.story.push(name);
      await action();
      await this.#judge();
    }
  }

  #actions(): Record<string, () => Promise<void>> {
    return {
      "production writes": () => this.#write(this.#production),
      "production restarts": () => this.#start(this.#production),
      "production is reverted": async () => {
        await this.#replaceProduction(await this.#machineWith(this.#olderValues()));
        if (this.random.below(2) === 0) await this.#write(this.#production);
      },
      "the revert is undone": async () => {
        if (this.#abandoned !== undefined) await this.#replaceProduction(this.#abandoned);
      },
      "a copy starts": () => this.#startCopy(),
      "a copy writes": async () => {
        const copy = this.#pick(this.#copies);
        if (copy !== undefined) await this.#write(copy);
      },
      "the copies stop": async () => {
        for (const { cluster } of this.#copies) this.killWriters(cluster);
      },
      "all losses are acknowledged": () => this.#acknowledge(),
      "a minute passes": () => this.run(reviewMs),
    };
  }

  async #judge(): Promise<void> {
    const { dataLosses } = this.#production.cluster.writers[0]!.status;
    if (this.#lost.length === 0) {
      // After a revert, a copy may have writes that production once had.
      const mayAlarm = this.#hasCurrentCopy || (this.#hasReverted && this.#copies.length > 0);
      return hold(mayAlarm || dataLosses === 0, noFalseAlarm, () => `${dataLosses} losses`);
    }
    hold(dataLosses > 0, lossReported, () => "production counts no loss");
    const written = this.holdings.timelinesOf(this.#lost[0]!.cluster);
    const marked = await readDataLosses(restoreContext(this, this.store).archive);
    hold(
      marked.some(({ timeline }) => written.includes(timeline)),
      lossReported,
      () => `none of ${written.join(", ")} is marked as lost`,
    );
  }

  async #replaceProduction(next: Machine): Promise<void> {
    const last = this.#production;
    const lacksWritesOf = (other: Machine): boolean =>
      other.values.some((value) => !next.values.includes(value));
    this.killWriters(last.cluster);
    this.#lost = [last, ...this.#lost].filter(lacksWritesOf);
    this.#abandoned = last;
    this.#production = next;
    this.#hasReverted = true;
    await this.#start(next);
  }

  async #startCopy(): Promise<void> {
    const { values } = this.#production;
    const copy = await this.#machineWith(this.random.below(3) === 0 ? values : this.#olderValues());
    this.#hasCurrentCopy ||= copy.values.length === values.length;
    this.#copies.push(copy);
    await this.#start(copy);
    await this.#upload();
  }

  async #acknowledge(): Promise<void> {
    const { archive } = restoreContext(this, this.store);
    for (const { timeline, owner } of (await readLossRecords(archive)).alarms)
      await acknowledgeDataLoss(archive, timeline, [owner]);
    this.#lost = [];
    await this.run(startMs);
    await this.#upload();
  }

  #upload(): Promise<void> {
    return this.random.below(3) === 0 ? this.run(reviewMs) : this.#write(this.#production);
  }

  async #start({ cluster, values }: Machine): Promise<void> {
    const wallOffsetMs = this.#pick(clockOffsetsMs)!;
    this.story.push(
      `  a writer starts with [${values.join()}] and a clock offset of ${wallOffsetMs} ms`,
    );
    this.killWriters(cluster);
    await this.run(2000);
    this.startWriter(cluster, { wallOffsetMs });
    await this.run(startMs);
  }

  async #write({ cluster, values }: Machine): Promise<void> {
    const value = `w${++this.#values}`;
    values.push(value);
    await this.put(cluster, { key: "a", value });
    await this.uploaded(cluster);
  }

  /** All clusters have the same ID, so one that gets the same writes stands for a disk image. */
  async #machineWith(values: readonly string[]): Promise<Machine> {
    const cluster = await this.found();
    for (const value of values) await this.put(cluster, { key: "a", value });
    return { cluster, values: [...values] };
  }

  #olderValues(): string[] {
    const { values } = this.#production;
    return values.slice(0, this.random.below(values.length || 1));
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[this.random.below(items.length || 1)];
  }
}

export async function runLosses(seed: number): Promise<void> {
  const losses = new Losses(seed);
  try {
    await losses.play();
  } catch (error) {
    if (error instanceof Error)
      error.message += `\nlosses of seed ${seed}:\n${[...losses.story, ...losses.lines].join("\n")}`;
    throw error;
  }
}
