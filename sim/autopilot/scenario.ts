// Runs one seed of the autopilot's simulation: random faults, forks, copies of machines, or the chart's sizes.
import { seededRandom } from "../../src/base/index.ts";
import { hold, Violation } from "../judge/violation.ts";
import { faultlessNetwork, seedFor } from "../plan.ts";
import { Copies } from "./copies.ts";
import { Fleet } from "./fleet.ts";
import { forkAndMeet } from "./fork.ts";
import { quorumOf } from "./judge.ts";
import type { Machine } from "./machine.ts";
import { Mishaps, namesOf } from "./mishaps.ts";
import { resizeAtRandom, stopTimeoutMs } from "./stateful-set.ts";

type Trace = ((line: string) => void) | undefined;

const deadAfterMs = 8000;
const settleMsMax = 90_000;
/** Longer than every fault, and than every wait of the autopilot. */
const calmMs = 26_000;
const everybody = "abcde";
const kinds = ["faults", "faults", "fork", "chart", "faults", "copies", "fork", "chart"] as const;

const lossyNetwork = {
  ...faultlessNetwork,
  delayUsMax: 20_000,
  heavyTailPpm: 2000,
  dropPpm: 10_000,
  duplicatePpm: 10_000,
  reorderPpm: 20_000,
};

class Scenario {
  readonly fleet: Fleet;
  readonly #mishaps: Mishaps;
  /** The member that was just started with --force-new-cluster. */
  #forced: Machine | undefined;
  forcedStarts = 0;
  /** How often an operator had to choose between two sides. */
  choices = 0;
  readonly #kind: (typeof kinds)[number];

  constructor(seed: number, trace: Trace) {
    const random = seededRandom(seedFor(seed, "settings"));
    this.#kind = kinds[seed % kinds.length]!;
    const voters = random.below(4) === 0 && this.#kind === "faults" ? 3 : 0;
    const isChart = this.#kind === "chart";
    const settings = {
      voters,
      deadAfterMs,
      rejoins: isChart,
      stopTimeoutMs: isChart ? stopTimeoutMs : 0,
    };
    const network = random.below(2) === 0 ? lossyNetwork : faultlessNetwork;
    this.fleet = new Fleet({ seed, settings, network, trace });
    this.#mishaps = new Mishaps(
      this.fleet,
      ["a", "abc", "abc", "abcd", everybody][random.below(5)]!,
    );
  }

  run(): void {
    if (this.#kind === "faults") this.#faults();
    else if (this.#kind === "fork") this.#forks();
    else if (this.#kind === "copies") this.#copies();
    else resizeAtRandom(this.fleet, (list) => this.#settle(list));
  }

  #copies(): void {
    const mishaps = this.#mishaps;
    new Copies(this.fleet, mishaps, () => this.#settle(mishaps.wanted)).run();
  }

  #forks(): void {
    this.#rollOut(everybody, this.fleet.machines);
    this.#settle(everybody);
    for (let round = 0; round < 2; round++) {
      this.forcedStarts++;
      if (forkAndMeet(this.fleet, this.#mishaps, everybody)) this.choices++;
      this.#settle(everybody);
    }
    if (this.fleet.random.below(2) === 0) this.#losesQuorum();
  }

  /** Most disks are lost at once, so the operator has to follow the advice. */
  #losesQuorum(): void {
    const { fleet } = this;
    this.#rollOut(everybody, fleet.machines);
    this.#settle(everybody);
    const lost = this.#mishaps.shuffled(fleet.machines).slice(0, quorumOf(fleet.machines));
    fleet.note(`${namesOf(lost)} are wiped`);
    for (const machine of lost) machine.wipe();
    for (const machine of lost) machine.start();
    this.#settle(everybody);
  }

  #faults(): void {
    const { fleet } = this;
    const mishaps = this.#mishaps;
    for (const machine of mishaps.shuffled(fleet.named(mishaps.wanted))) {
      mishaps.restart(machine);
      if (fleet.random.below(4) === 0) machine.crashAfter(fleet.random.below(60));
      fleet.pass(fleet.random.below(1500));
    }
    for (let steps = 4 + fleet.random.below(8); steps > 0; steps--) {
      fleet.pass(fleet.random.below(7000));
      if (fleet.random.below(3) === 0) mishaps.changeList();
      else mishaps.fault();
    }
    this.#calm();
    this.#rollOut(everybody, fleet.machines);
    this.#settle(everybody);
    [() => this.#shrink(), () => this.#shrinkBesideDead(), () => this.#wipeAlone()][
      fleet.random.below(3)
    ]!();
  }

  /** The faults end, and the lists stay as different as they are. */
  #calm(): void {
    const { fleet } = this;
    fleet.pass(calmMs);
    fleet.note("calm");
    fleet.network.calm();
    for (const machine of fleet.machines) machine.crashAfter(Infinity);
    this.#becomesStill();
  }

  #becomesStill(): void {
    const { fleet } = this;
    const isStill = (): boolean => {
      const { changes } = fleet.judge;
      fleet.pass(deadAfterMs + 4000);
      return fleet.judge.changes === changes;
    };
    const isSettled = Array.from({ length: 6 }).some(isStill);
    hold(isSettled, "the members stop changing", () => `${fleet.judge.changes} changes so far`);
  }

  #rollOut(list: string, machines: readonly Machine[]): void {
    for (const machine of this.#mishaps.shuffled(machines)) {
      this.#mishaps.restart(machine, list);
      this.fleet.pass(this.fleet.random.below(2500));
    }
  }

  /** Shrinks the list. Removed members keep running with either list, and are restarted and wiped. */
  #shrink(): void {
    const { fleet } = this;
    const [voter] = this.#mishaps.shuffled(fleet.named(namesOf(fleet.judge.voters)));
    const machines = [
      voter!,
      ...this.#mishaps.shuffled(fleet.machines.filter((one) => one !== voter)),
    ];
    const surplus = machines.splice(1 + fleet.random.below(4));
    const list = namesOf(machines);
    this.#rollOut(list, [...machines, ...surplus.filter(() => fleet.random.below(2) === 0)]);
    this.#settle(list);
    const { changes } = fleet.judge;
    surplus[0]!.wipe();
    for (const machine of surplus) this.#mishaps.restart(machine, everybody);
    fleet.pass(10_000);
    hold(fleet.judge.changes === changes, "the surplus stays out", () => namesOf(surplus));
  }

  /** Two voters die, and the list shrinks to them and one other. With a spare, that replaces one. */
  #shrinkBesideDead(): void {
    const { fleet } = this;
    const voters = this.#mishaps.shuffled(fleet.named(namesOf(fleet.judge.voters)));
    const dead = voters.slice(0, fleet.settings.voters === 0 ? 2 : 1);
    fleet.note(`${namesOf(dead)} dies`);
    for (const machine of dead) machine.kill({ power: true });
    if (fleet.settings.voters > 0) {
      this.#settle(namesOf(fleet.machines.filter((one) => !dead.includes(one))));
      return;
    }
    const list = namesOf(voters.slice(0, 3));
    fleet.pass(deadAfterMs);
    this.#rollOut(list, [voters[2]!]);
    fleet.pass(calmMs);
    this.#rollOut(list, dead);
    this.#settle(list);
  }

  /** A wiped member lists itself alone. The others meet it, and are then down for a while. */
  #wipeAlone(): void {
    const [machine] = this.#mishaps.shuffled(this.fleet.machines);
    machine!.wipe();
    this.#mishaps.restart(machine!, machine!.name);
    this.fleet.pass(1200);
    const others = this.fleet.machines.filter((one) => one !== machine);
    for (const other of others) other.kill({ power: true });
    this.fleet.pass(15_000);
    this.#rollOut(everybody, others);
    if (this.fleet.settings.voters === 0) this.#settle(everybody);
    this.#becomesStill();
  }

  #hasMembers(list: string): boolean {
    const { judge, settings } = this.fleet;
    const voters = Math.min(list.length, settings.voters || Infinity);
    const isInPlace = judge.members.every((member) => {
      const holder = judge.holderOf(member);
      return (
        holder?.isReady && list.includes(holder.name) && String(member.peerUrls) === holder.url
      );
    });
    const members = Math.min(list.length, voters + 1);
    return isInPlace && judge.voters.length === voters && judge.members.length === members;
  }

  #settle(list: string): void {
    const { fleet } = this;
    const { judge } = fleet;
    const isOver = (): boolean => this.#hasMembers(list) || this.#lostQuorum() !== undefined;
    fleet.passUntil(isOver, settleMsMax);
    if (!this.#hasMembers(list) && this.#followsAdvice()) {
      fleet.passUntil(() => this.#keepsForcedSide() && this.#hasMembers(list), settleMsMax);
      this.#forgetsFlag();
      fleet.passUntil(() => this.#hasMembers(list), settleMsMax);
    }
    const state = (): string =>
      `wanted ${list}, voters ${namesOf(judge.voters)}, members ${namesOf(judge.members)}`;
    hold(this.#hasMembers(list), "the wanted members are there in the end", state);
    for (const machine of fleet.named(namesOf(judge.voters))) {
      const isChecked = (): boolean => {
        let isCurrent = false;
        const keys = [...judge.acknowledged];
        machine.server?.loop.readIndex((error) => {
          isCurrent = error === undefined;
          if (isCurrent) judge.checkWrites(machine, keys);
        });
        fleet.pass(300);
        return isCurrent;
      };
      hold(Array.from({ length: 30 }).some(isChecked), "every voter serves", () => machine.name);
    }
  }

  /** Empties the survivors that hold writes which the forced member lacks. Returns whether there is none. */
  #keepsForcedSide(): boolean {
    const stopped = this.fleet.machines.filter(({ isSplit }) => isSplit);
    for (const machine of stopped) {
      hold(this.#forced !== undefined, "only unique writes need a person", () => machine.name);
      this.choices++;
      machine.wipe();
      machine.start();
    }
    return stopped.length === 0;
  }

  /** The advice of a machine that finds the quorum lost. */
  #lostQuorum(): string | undefined {
    const waits = this.fleet.machines.flatMap(({ life }) => life?.autopilot?.status.waits ?? []);
    return waits.find(({ reason }) => reason === "quorum-lost")?.advice;
  }

  /** Starts the member that the advice names with --force-new-cluster, if the advice lasts. */
  #followsAdvice(): boolean {
    const { fleet } = this;
    const { judge } = fleet;
    fleet.pass(calmMs);
    const [, name] = /data directory of (\w),/.exec(this.#lostQuorum() ?? "") ?? [];
    if (name === undefined) return true;
    const [survivor] = fleet.named(name);
    const voters = survivor!.server!.cluster.members().filter(({ isLearner }) => !isLearner);
    const disks = voters.filter((voter) => judge.holderOf(voter) !== undefined);
    hold(disks.length < quorumOf(voters), "only a lost quorum needs an operator", () => name);
    fleet.note(`${name} starts with --force-new-cluster`);
    this.forcedStarts++;
    survivor!.kill({ power: false });
    judge.forced();
    survivor!.start({ forceNewCluster: true });
    this.#forced = survivor;
    return true;
  }

  /** The forced member misses some writes, and then starts first, with the flag still there. */
  #forgetsFlag(): void {
    const { fleet } = this;
    const forced = this.#forced;
    if (forced === undefined) return;
    this.#forced = undefined;
    fleet.note(`${forced.name} starts with --force-new-cluster again`);
    forced.kill({ power: true });
    fleet.pass(5000);
    const others = fleet.machines.filter(({ life }) => life !== undefined);
    for (const other of others) other.kill({ power: true });
    forced.start({ forceNewCluster: true });
    fleet.pass(5000);
    for (const other of others) other.start();
  }
}

export interface AutopilotResult {
  readonly violation: Violation | undefined;
  readonly counts: Record<
    "seconds" | "changes" | "writes" | "wipes" | "forced starts" | "choices of a side",
    number
  >;
}

export function runAutopilotSeed(seed: number, trace?: Trace): AutopilotResult {
  const scenario = new Scenario(seed, trace);
  let violation: Violation | undefined;
  try {
    scenario.run();
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    violation = error;
  }
  const { loop, judge, machines } = scenario.fleet;
  const counts = {
    seconds: Math.round(loop.nowUs / 1e6),
    changes: judge.changes,
    writes: judge.acknowledged.length,
    wipes: machines.reduce((sum, { disks }) => sum + disks - 1, 0),
    "forced starts": scenario.forcedStarts,
    "choices of a side": scenario.choices,
  };
  return { violation, counts };
}

/** Runs seeds until one violates a promise. Returns whether one did. */
export function runAutopilotSeeds(
  { from, seeds, trace }: { from: number; seeds: number; trace: boolean },
  print: (line: string) => void,
): boolean {
  const totals = new Map<string, number>();
  for (let seed = from; seed < from + seeds; seed++) {
    const { violation, counts } = runAutopilotSeed(seed, trace ? print : undefined);
    for (const [name, count] of Object.entries(counts)) {
      totals.set(name, (totals.get(name) ?? 0) + count);
    }
    if (violation === undefined) continue;
    print(`seed ${seed} (5 members; autopilot)`);
    print(`VIOLATION ${violation.message}`);
    if (violation.cause instanceof Error) print(violation.cause.stack ?? "");
    print(`replay: npm run sim -- --autopilot --seed ${seed} --trace`);
    return true;
  }
  print(
    `${seeds} seeds hold: ${[...totals].map(([name, count]) => `${count} ${name}`).join(", ")}`,
  );
  return false;
}
