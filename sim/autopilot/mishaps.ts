// What happens to a fleet: the operator's changes of the list, and faults.
import type { Fleet } from "./fleet.ts";
import { quorumOf } from "./judge.ts";
import type { Machine } from "./machine.ts";

export const namesOf = (machines: readonly { name: string }[]): string =>
  machines
    .map(({ name }) => name)
    .toSorted()
    .join("");

export class Mishaps {
  /** The names of the list that the operator rolls out. */
  wanted: string;
  readonly #fleet: Fleet;
  #addresses = 0;

  constructor(fleet: Fleet, wanted: string) {
    this.#fleet = fleet;
    this.wanted = wanted;
  }

  shuffled<Item>(items: readonly Item[]): Item[] {
    const rest = [...items];
    return items.map(() => rest.splice(this.#fleet.random.below(rest.length), 1)[0]!);
  }

  /** Ends the process, and starts it with the wanted list. */
  restart(machine: Machine, list = this.wanted): void {
    this.#fleet.note(`${machine.name} starts with ${list}`);
    machine.kill({ power: false });
    machine.list = this.#fleet.listOf(list);
    machine.start();
  }

  /** One fault, drawn at random. */
  fault(): void {
    const { random, machines } = this.#fleet;
    const [one, other] = this.shuffled(machines.filter(({ list }) => list !== ""));
    const faults = [
      () => this.#kill(one!),
      () => machines.forEach((machine) => machine.life && this.#kill(machine)),
      () => this.#crashInWrite(one!),
      () => this.#wipe(one!),
      () => this.#wipe(one!),
      () => this.#partition(),
      () => this.#pause(one!),
      () => this.#move(one!, other),
    ];
    faults[random.below(faults.length)]!();
  }

  /** Draws a list that keeps a voter, and gives it to some of the machines. */
  changeList(): void {
    const { random, machines } = this.#fleet;
    const [kept] = this.shuffled(this.#holders());
    if (kept === undefined) return;
    const others = this.shuffled(machines.filter((one) => one !== kept));
    this.wanted = namesOf([kept, ...others.slice(0, [0, 1, 2, 2, 2, 3, 4, 4][random.below(8)])]);
    for (const machine of this.shuffled(machines)) {
      const isAffected = machine.list !== "" || this.wanted.includes(machine.name);
      if (!isAffected || random.below(5) === 0) continue;
      this.restart(machine);
      this.#fleet.pass(random.below(3000));
    }
  }

  /** The machines that have a voter's disk. */
  #holders(): Machine[] {
    const { judge } = this.#fleet;
    return judge.voters.flatMap((voter) => judge.holderOf(voter) ?? []);
  }

  #startLater(machine: Machine): void {
    const { random } = this.#fleet;
    this.#fleet.after(random.below(random.below(4) === 0 ? 25_000 : 3000), () => machine.start());
  }

  #kill(machine: Machine): void {
    this.#fleet.note(`${machine.name} is killed`);
    machine.kill({ power: this.#fleet.random.below(2) === 0 });
    this.#startLater(machine);
  }

  #crashInWrite(machine: Machine): void {
    this.#fleet.note(`${machine.name} will lose power in a write`);
    machine.crashAfter(this.#fleet.random.below(60));
  }

  /**
   * Mostly leaves a quorum of disks. It always leaves each list a member with data, because members that
   * know of none cannot be told from a first start.
   */
  #wipe(machine: Machine): void {
    const { judge, random, machines } = this.#fleet;
    const left = this.#holders().filter((one) => one !== machine);
    const namesHolder = (list: string): boolean =>
      list === "" || left.some(({ name }) => list.includes(`${name}=`));
    const lists = [...machines.map(({ list }) => list), this.#fleet.listOf(this.wanted)];
    if (!lists.every(namesHolder)) return;
    if (left.length < quorumOf(judge.voters) && random.below(4) > 0) return;
    this.#fleet.note(`${machine.name} is wiped`);
    machine.wipe();
    this.#startLater(machine);
    if (random.below(3) === 0) machine.crashAfter(random.below(60));
  }

  #partition(): void {
    const { random, machines, network } = this.#fleet;
    const side = this.shuffled(machines).slice(0, 1 + random.below(2));
    const isOneWay = random.below(4) === 0;
    const ms = random.below(20_000);
    this.#fleet.note(`${namesOf(side)} is cut off for ${ms} ms${isOneWay ? ", one way" : ""}`);
    for (const { index: from } of side) {
      for (const { index: to } of machines.filter((one) => !side.includes(one))) {
        network.block(from, to);
        if (!isOneWay) network.block(to, from);
        this.#fleet.after(ms, () => {
          network.unblock(from, to);
          if (!isOneWay) network.unblock(to, from);
        });
      }
    }
  }

  #pause({ process, name }: Machine): void {
    const { loop, random } = this.#fleet;
    this.#fleet.note(`${name} is paused`);
    if (process !== undefined) loop.pause(process, loop.nowUs + random.below(6_000_000));
  }

  /** One machine gets a new address, or two exchange theirs, or all get new ones. */
  #move(one: Machine, other: Machine | undefined): void {
    const { random, machines } = this.#fleet;
    const kind = random.below(3);
    const isExchange = kind === 0 && other !== undefined;
    const used = machines.filter(({ list }) => list !== "");
    const moved = isExchange ? [one, other] : kind === 1 ? used : [one];
    this.#fleet.note(`${namesOf(moved)} moves`);
    for (const machine of moved) machine.kill({ power: false });
    if (isExchange) [one.url, other.url] = [other.url, one.url];
    else for (const machine of moved) machine.url = `http://host${this.#addresses++}:2380`;
    for (const machine of moved) {
      machine.list = this.#fleet.listOf(this.wanted);
      this.#startLater(machine);
    }
  }
}
