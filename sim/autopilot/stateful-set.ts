// The Helm chart under a StatefulSet's controller: sizes change, and changes are undone half-way.
import { hold } from "../judge/violation.ts";
import type { Fleet } from "./fleet.ts";
import type { Machine } from "./machine.ts";

const names = "abcde";
export const stopTimeoutMs = 120_000;

/** Acts as Kubernetes does with podManagementPolicy Parallel. Claims are kept. */
class StatefulSet {
  replicas = 0;
  /** Pods from this ordinal on stay Pending. */
  capacity = names.length;
  readonly #fleet: Fleet;
  /** The size that each existing pod's list has. */
  readonly #pods = new Map<Machine, number>();
  readonly #deleted = new Set<Machine>();

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
    this.#sync();
  }

  get list(): string {
    return names.slice(0, this.replicas);
  }

  get isRolledOut(): boolean {
    const pods = [...this.#pods];
    return (
      this.#deleted.size === 0 &&
      pods.length === this.replicas &&
      pods.every(([{ isReady }, size]) => isReady && size === this.replicas)
    );
  }

  scale(replicas: number): void {
    this.#fleet.note(`replicaCount is ${replicas}, and ${this.capacity} pods fit`);
    this.replicas = replicas;
  }

  #sync(): void {
    const fleet = this.#fleet;
    fleet.after(200, () => this.#sync());
    for (const machine of fleet.machines) {
      if (machine.index >= this.replicas) this.#delete(machine);
      else if (!this.#pods.has(machine)) this.#create(machine);
    }
    for (const machine of fleet.machines.slice(0, this.replicas).toReversed()) {
      const isStale = this.#pods.get(machine) !== this.replicas;
      if (isStale) this.#delete(machine);
      if (isStale || this.#deleted.has(machine) || !this.#isVoter(machine)) return;
    }
  }

  /** What /readyz says. */
  #isVoter({ isReady, server }: Machine): boolean {
    if (!isReady || server!.loop.lead === 0n) return false;
    return server!.cluster.member(server!.memberId)?.isLearner === false;
  }

  #create(machine: Machine): void {
    const fleet = this.#fleet;
    const { list, replicas } = this;
    this.#pods.set(machine, replicas);
    const schedule = (): void => {
      if (this.#deleted.has(machine) || this.#pods.get(machine) !== replicas) return;
      if (machine.index >= this.capacity) return fleet.after(1000, schedule);
      fleet.note(`pod ${machine.name} starts with ${list}`);
      machine.list = fleet.listOf(list);
      machine.start();
    };
    fleet.after(500 + fleet.random.below(5000), schedule);
  }

  /** Each kubelet hears of a deletion at another time. */
  #delete(machine: Machine): void {
    const fleet = this.#fleet;
    if (!this.#pods.has(machine) || this.#deleted.has(machine)) return;
    this.#deleted.add(machine);
    fleet.after(fleet.random.below(fleet.random.below(4) === 0 ? 5000 : 300), () => {
      fleet.note(`pod ${machine.name} gets SIGTERM`);
      machine.terminate(() => {
        fleet.note(`pod ${machine.name} has ended`);
        this.#deleted.delete(machine);
        this.#pods.delete(machine);
      });
    });
  }
}

/** Takes the set through sizes, failed growths, rollbacks and pauses. `settle` judges each outcome. */
export function resizeAtRandom(fleet: Fleet, settle: (list: string) => void): void {
  const { random } = fleet;
  const set = new StatefulSet(fleet);
  const rollOut = (replicas: number): void => {
    set.scale(replicas);
    fleet.pass(1000);
    const isDone = fleet.passUntil(() => set.isRolledOut, 2 * stopTimeoutMs);
    hold(isDone, "every change of the size ends with ready pods", () => `${replicas} replicas`);
    if (replicas > 0) settle(set.list);
  };
  rollOut(1 + random.below(names.length));
  for (let steps = 3; steps > 0; steps--) {
    const [before, next] = [set.replicas, 1 + random.below(names.length)];
    const kind = random.below(6);
    if (kind === 0 && before >= 3) {
      const machine = fleet.machines[random.below(before)]!;
      fleet.note(`pod ${machine.name} loses its claim`);
      machine.wipe();
      machine.start();
      fleet.pass(random.below(6000));
    }
    if (kind < 2) rollOut(next);
    else if (kind === 2) [0, before].forEach(rollOut);
    else {
      if (kind === 3 && next > before) set.capacity = before + random.below(next - before);
      set.scale(next);
      fleet.pass(random.below(25_000));
      rollOut(before);
      set.capacity = names.length;
    }
  }
}
