// The invariants of src/centre/rollout/next.ts, judged from outside: by what programs get, and by what the cluster
// has acknowledged. I3 is about the future, so the seeded test checks it by releasing a fix after its last fault.
import assert from "node:assert/strict";
import type { Rollout, Target, Turns } from "../../src/centre/rollout/index.ts";
import { type Machine, minHealthyMs } from "./rollout-machine.ts";

/** What one process has done. */
interface Life {
  /** The machines that had stored the failure of each value when this one last began to read the attempts. */
  holds: ReadonlyMap<string, string>;
  /** The value that it has tried, until it stores a failure or delivers something else. */
  tried: string | undefined;
  /** The value of each version of the stored settings that it was offered. */
  readonly values: Map<string, string>;
}

const textOf = (content: Uint8Array): string => Buffer.from(content).toString();

export class Invariants {
  readonly #lives = new Map<Machine, Life>();
  /** The value that each healthy machine has failed with, while the cluster is known to have that attempt. */
  readonly #holds = new Map<string, string>();
  /** Counts the requests that may have changed each machine's attempt. */
  readonly #writes = new Map<string, number>();
  readonly #failedCanaries = new Set<string>();

  /** Watches the requests of a new process. */
  follow(machine: Machine, turns: { -readonly [Name in keyof Turns]: Turns[Name] }): void {
    const life: Life = { holds: new Map(), tried: undefined, values: new Map() };
    this.#lives.set(machine, life);
    const attempts = turns.attempts.bind(turns);
    const begin = turns.begin.bind(turns);
    const record = turns.record.bind(turns);
    const remove = turns.remove.bind(turns);
    turns.attempts = () => {
      life.holds = new Map(this.#holds);
      return attempts();
    };
    turns.begin = (attempt) => {
      if (attempt.canary === undefined) this.#mayChange(machine.name);
      return begin(attempt);
    };
    turns.record = async (attempt) => {
      if (attempt.failed) life.tried = undefined;
      if (attempt.canary !== undefined) return record(attempt);
      const write = this.#mayChange(machine.name);
      const revision = await record(attempt);
      const value = life.values.get(JSON.stringify(attempt.sources));
      const isHold = attempt.failed && !attempt.wasDown && machine.ownKey === undefined;
      if (isHold && value !== undefined && write === this.#writes.get(machine.name))
        this.#holds.set(machine.name, `${attempt.sources["settings"]} ${value}`);
      return revision;
    };
    turns.remove = (removed) => {
      for (const { name, canary } of removed) if (canary === undefined) this.#mayChange(name);
      return remove(removed);
    };
  }

  /** I1. Call it after every step. */
  checkPrograms(machines: readonly Machine[], atOnce: number): void {
    const down = machines.filter(({ isUp, isExcused }) => !isUp && !isExcused);
    if (down.length > atOnce) assert.fail(`I1: ${down.map(({ name }) => name).join()} are down`);
  }

  /** I2 and I5. */
  willDeliver(machine: Machine, value: string, { isLastGood }: { isLastGood: boolean }): void {
    const life = this.#lives.get(machine)!;
    const wasBad = /^(?:bad|late)/.test(life.tried ?? "") && machine.file === life.tried;
    if (isLastGood && wasBad && !machine.isStopping)
      assert.fail(`I5: ${machine.name} goes back from ${life.tried} without storing a failure`);
    // It proves nothing against a value that a program which was down stays down with it.
    const isTrial = !isLastGood && (machine.isUp || life.tried !== undefined);
    life.tried = isTrial ? value : undefined;
    if (isLastGood || machine.file === "") return;
    const [sources] = [...life.values].findLast(([, each]) => each === value) ?? [];
    const version = sources && (JSON.parse(sources) as Target["sources"])["settings"];
    for (const [name, held] of life.holds)
      if (held === `${version} ${value}` && this.#holds.get(name) === held)
        assert.fail(`I2: ${machine.name} takes ${value}, with which ${name} has failed`);
  }

  canaryHasFailed(canary: string): void {
    this.#failedCanaries.add(canary);
  }

  /** I4 and I5. */
  hasReported(machine: Machine, target: Target, standing: ReturnType<Rollout["offer"]>): void {
    const value = textOf(target.content);
    const { canary, sources } = target;
    if (canary === undefined) this.#lives.get(machine)!.values.set(JSON.stringify(sources), value);
    if (standing.step === "healthy") {
      assert.equal(machine.loaded, value, `I4: ${machine.name} lacks what it calls healthy`);
      assert.ok(machine.upMs >= minHealthyMs, `I4: ${machine.name} has not stayed healthy`);
    }
    if (standing.step === "refused" && standing.outcome !== "held" && canary !== undefined)
      assert.ok(this.#failedCanaries.has(canary), `I5: the failure of ${value} is not stored`);
  }

  #mayChange(name: string): number {
    const count = (this.#writes.get(name) ?? 0) + 1;
    this.#writes.set(name, count);
    this.#holds.delete(name);
    return count;
  }
}
