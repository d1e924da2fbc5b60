// The machines, the backup storage and the clock of one sequence.
import { type RandomSource, seededRandom } from "../../src/base/index.ts";
import { hold } from "../judge/violation.ts";
import { invariants, Judge } from "./judge.ts";
import { type Lineage, Machine } from "./machine.ts";
import { commit, elect, poll, type Site, startMember } from "./members.ts";
import { Storage } from "./storage.ts";

const changesMax = 200;

export class World implements Site {
  readonly machines = ["m1", "m2", "m3", "m4", "m5", "m6"].map((name) => new Machine(name));
  readonly storage = new Storage();
  readonly judge = new Judge(this.machines, this.storage);
  readonly random: RandomSource;
  /** What has happened, for the report of a failure. */
  readonly story: string[] = [];
  nowMs = Date.UTC(2027, 0);
  #lastId = 0n;

  constructor(seed: number) {
    this.random = seededRandom(seed);
  }

  /** The machines that have a member. */
  get installed(): Machine[] {
    return this.machines.filter(({ settings }) => settings !== undefined);
  }

  get leaders(): Machine[] {
    return this.machines.filter((one) => one.process?.leader === one && one.isServing);
  }

  machine(name: string): Machine {
    return this.machines.find((one) => one.name === name)!;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.random.below(items.length)]!;
  }

  oneIn(count: number): boolean {
    return this.random.below(count) === 0;
  }

  newId(): bigint {
    return ++this.#lastId;
  }

  newLineage(origin: Lineage["origin"], clusterId = this.newId()): Lineage {
    const lineage = { origin, clusterId, beganMs: ++this.nowMs };
    this.judge.began(lineage);
    return lineage;
  }

  /** Sets up a cluster on the first machines, with one write. */
  bootstrap(size: number): void {
    const founders = this.machines.slice(0, size);
    const list = founders.map(({ name, url }) => ({ name, peerUrls: [url] }));
    for (const machine of founders) machine.settings = { list, mayBootstrap: true };
    for (const machine of founders) this.start(machine);
    this.settle();
    this.write();
    this.settle();
  }

  start(machine: Machine): void {
    startMember(this, machine);
  }

  powerOn(machine: Machine): void {
    if (machine.isOn) return;
    machine.isOn = true;
    this.start(machine);
  }

  /** The member crashes, and its machine gets an empty disk. */
  loseDisk(machine: Machine): void {
    machine.stop();
    machine.data = undefined;
    machine.aside = [];
    machine.pendingRestore = undefined;
    this.judge.diskFailed();
  }

  /** Clients write to every side that serves. */
  write(): void {
    for (const leader of this.leaders) {
      const { revision, index, writes, lineage } = leader.data!.log;
      const write = { revision: revision + 1, index: index + 1, timeMs: this.nowMs };
      commit(this.machines, leader, { revision: write.revision, writes: [...writes, write] });
      this.judge.acknowledged(write, lineage);
    }
  }

  /** Lets a minute pass, in which the members do all that they can. Call it after every change. */
  settle(): void {
    this.nowMs += 60_000;
    for (let changes = 0; ; changes++) {
      hold(changes < changesMax, invariants.advice, () => "the autopilot never comes to rest");
      elect(this.machines);
      const first = this.random.below(this.machines.length);
      const order = [...this.machines.slice(first), ...this.machines.slice(0, first)];
      if (!order.some((machine) => poll(this, machine))) break;
    }
    for (const { data } of this.leaders) this.storage.upload(data!.log, this.nowMs);
    this.judge.check();
  }
}
