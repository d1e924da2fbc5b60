// Disks fill and empty in any order, an operator stops members, and a supervisor restarts those that
// exit, while a client like Go's writes and reads through all of them.
import { type RandomSource, seededRandom } from "../../src/base/index.ts";
import { checkHashes } from "../judge/hash-checks.ts";
import { hold, Violation } from "../judge/violation.ts";
import type { SimMember } from "../member/member.ts";
import { type PlannedAction, seedFor, type ThresholdsPlan } from "../plan.ts";
import { QuietCluster } from "../quiet-cluster.ts";
import { scaledPlanFrom } from "../thresholds.ts";
import { RoundRobinClient } from "./client.ts";
import { FullDiskJudge } from "./judge.ts";

const KiB = 1024;
/** As in production, which is more than a simulated member can free by itself. */
const reservedBytes = 16 * 1024 * KiB;
const stepsEach = 12;
const pollMs = 5;
const requestIntervalMs = 25;

interface FullDiskResult {
  readonly violation: Violation | undefined;
  readonly counts: FullDiskJudge["counts"];
}

export function runFullDiskSeed(seed: number): FullDiskResult {
  const run = new FullDiskRun(seed);
  const { counts } = run.judge;
  try {
    run.run();
    return { violation: undefined, counts };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { violation: error, counts };
  }
}

export function runFullDiskSeeds(
  { from, seeds }: { readonly from: number; readonly seeds: number },
  print: (line: string) => void,
): boolean {
  for (let seed = from; seed < from + seeds; seed++) {
    const { violation, counts } = runFullDiskSeed(seed);
    if (violation !== undefined) {
      print(`VIOLATION ${violation.message}\nseed ${seed}`);
      return true;
    }
    print(`${seed} holds ${JSON.stringify(counts)}`);
  }
  return false;
}

function thresholdsOf(seed: number): ThresholdsPlan {
  const scaled = scaledPlanFrom({ seed }).thresholds!;
  const batchBytesMax = 64 * KiB;
  const sizes = {
    diskReservedBytes: reservedBytes,
    batchBytesMax,
    backlogBytesMax: 2 * batchBytesMax,
  };
  return { ...scaled, quotaBytes: 0, sizes: { ...scaled.sizes, ...sizes } };
}

class FullDiskRun {
  readonly judge: FullDiskJudge;
  readonly #cluster: QuietCluster;
  readonly #random: RandomSource;
  readonly #client: RoundRobinClient;
  /** With large values, the log is full before the member has noticed the lack of space. */
  readonly #valueBytes: number;
  #requests = 0;

  constructor(seed: number) {
    this.#random = seededRandom(seedFor(seed, "full disks"));
    this.#cluster = new QuietCluster({
      seed,
      members: this.#pick(3, 3, 3, 4, 5),
      roundTripMs: this.#pick(1, 4),
      catchUpEntries: this.#pick(50, 5000),
      thresholds: thresholdsOf(seed),
    });
    const { world } = this.#cluster;
    world.restartMs = this.#pick(500, 3000, 10_000);
    this.#valueBytes = this.#pick(100, 5000);
    this.judge = new FullDiskJudge(world);
    this.#client = new RoundRobinClient(world, (outcome) => this.judge.answered(outcome));
  }

  run(): void {
    const { world } = this.#cluster;
    const { members } = world;
    for (let step = 0; step < stepsEach; step++) {
      // The leader's disk is the hardest case.
      this.#change(this.#pick(...members, this.#cluster.leader ?? members[0]!));
      this.#pass(this.#pick(0, 50, 500, 2000, 4000, 8000));
    }
    for (const member of members) this.#free(member);
    for (const member of this.judge.stopped) this.#start(member);
    const isWhole = (): boolean => members.every(({ isReady }) => isReady);
    // A member may have decided to exit just before its disk was freed.
    this.#pass(2000);
    for (let left = 60; left > 0 && !isWhole(); left--) this.#pass(500);
    hold(isWhole(), "every member returns when it has space", () => "after 30 s");
    this.#pass(6000);
    checkHashes(members);
  }

  #pick<Item>(...items: Item[]): Item {
    return items[this.#random.below(items.length)]!;
  }

  #change(member: SimMember): void {
    const { filledMs, stopped } = this.judge;
    if (stopped.has(member)) this.#start(member);
    else if (member.isReady && !filledMs.has(member) && this.#random.below(4) === 0)
      this.#stop(member);
    else if (filledMs.has(member)) this.#free(member);
    else {
      member.fillDisk(this.#pick(0, 0, 16 * KiB, reservedBytes / 2));
      filledMs.set(member, this.#cluster.nowMs);
      // These are in flight before the member can know.
      for (let left = this.#pick(0, 20); left > 0; left--) this.#client.call(this.#nextAction());
    }
  }

  #free(member: SimMember): void {
    if (this.judge.filledMs.has(member)) this.judge.checkDeparture(member);
    member.freeDisk();
    this.judge.filledMs.delete(member);
  }

  #stop(member: SimMember): void {
    const { world } = this.#cluster;
    this.judge.stopped.add(member);
    const exit = (): void => world.crash(member, { power: false, restartMs: 1e9 });
    world.faults.stopInOrder(member, () => world.loop.after(0, undefined, "exit", exit));
  }

  #start(member: SimMember): void {
    while (member.process !== undefined) this.#pass(requestIntervalMs);
    this.judge.stopped.delete(member);
    this.#cluster.world.start(member);
  }

  #pass(ms: number): void {
    for (let passedMs = 0; passedMs < ms; passedMs += pollMs) {
      if (passedMs % requestIntervalMs === 0) this.#client.call(this.#nextAction());
      this.#cluster.pass(pollMs);
      this.judge.observe();
      this.#client.poll();
    }
  }

  #nextAction(): PlannedAction {
    const number = ++this.#requests;
    const key = `k${number % 20}`;
    return this.#pick<PlannedAction>(
      { kind: "put", key, value: `${number}`.padEnd(this.#valueBytes, ".") },
      { kind: "range", key },
    );
  }
}
