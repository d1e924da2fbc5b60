// Members on the real transport with a fixed round trip, in which nothing happens but what a test does.
import { assert } from "../src/base/index.ts";
import type { EtcdMember } from "../src/server/member/index.ts";
import type { SimMember } from "./member/member.ts";
import { ByteNetwork } from "./network/rafthttp/network.ts";
import { type ClusterPlan, faultlessNetwork, type ThresholdsPlan } from "./plan.ts";
import { planFrom } from "./swarm.ts";
import { World } from "./world.ts";

export interface QuietOptions {
  readonly seed: number;
  readonly members?: number;
  readonly roundTripMs?: number;
  readonly electionMs?: number;
  /** The applied entries that stay in memory. A member that lacks more gets a snapshot. */
  readonly catchUpEntries?: number;
  /** Further settings of the members. */
  readonly settings?: Partial<ClusterPlan>;
  readonly thresholds?: ThresholdsPlan;
}

export class QuietCluster {
  readonly world: World;
  readonly network: ByteNetwork;

  /** Runs until all members serve. The seed chooses the moment between two quorum checks. */
  constructor({
    seed,
    members = 3,
    roundTripMs = 1,
    electionMs = 1000,
    catchUpEntries = 5000,
    settings = {},
    thresholds,
  }: QuietOptions) {
    const plan = planFrom({ seed, members, registers: true });
    const { leaseCheckpointMs: _, labelsLike: __, ...cluster } = plan.cluster;
    const delayUs = 500 * roundTripMs;
    this.world = new World({
      ...plan,
      ...(thresholds && { thresholds }),
      cluster: {
        ...cluster,
        catchUpEntries,
        heartbeatMs: 100,
        electionMs,
        preVote: true,
        clockRates: [],
        ...settings,
      },
      network: { ...faultlessNetwork, delayUsMin: delayUs, delayUsMax: delayUs + 500 },
      disk: { syncUsMin: 200, syncUsMax: 2000, slowSyncPpm: 0 },
      bytes: {
        splitPpm: 0,
        refusePpm: 0,
        halfOpenPpm: 0,
        windowBytes: 1 << 24,
        sendBufferBytes: 1 << 16,
        readTimeoutMs: 5000,
        writeTimeoutMs: 5000,
        postTimeoutMs: 30_000,
        snapshotStallMs: 30_000,
      },
      faults: [],
      ops: [],
      streams: [],
    });
    const { world } = this;
    assert(world.network instanceof ByteNetwork, "the plan has bytes");
    this.network = world.network;
    for (const member of world.members) world.start(member);
    this.passUntil(() => world.members.every(({ isReady }) => isReady));
    this.pass(1000 + Math.floor(((seed * 0.618) % 1) * electionMs));
  }

  get nowMs(): number {
    return this.world.loop.nowUs / 1000;
  }

  /** The member that leads the highest term. */
  get leader(): SimMember | undefined {
    const leaders = this.world.members.filter(({ server }) => server?.lessor.isPrimary);
    return leaders.toSorted((a, b) => b.server!.loop.term - a.server!.loop.term)[0];
  }

  get followers(): SimMember[] {
    return this.world.members.filter((member) => member.isUp && member !== this.leader);
  }

  pass(ms: number): void {
    this.world.runUntil(this.world.loop.nowUs + ms * 1000);
  }

  /** Returns the milliseconds that have passed. */
  passUntil(holds: () => boolean): number {
    const startMs = this.nowMs;
    while (!holds()) {
      assert(this.nowMs - startMs < 120_000, "the awaited state comes within two minutes");
      this.pass(5);
    }
    return this.nowMs - startMs;
  }

  /** Runs `act` in the member's process, and lets time pass until it calls back. */
  call<Result>(
    member: SimMember,
    act: (server: EtcdMember, done: (result: Result) => void) => void,
  ): Result {
    const results: Result[] = [];
    this.world.loop.after(0, member.process, "call", () => {
      act(member.server!, (result) => results.push(result));
    });
    this.passUntil(() => results.length > 0);
    return results[0]!;
  }
}
