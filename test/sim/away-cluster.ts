// Three simulated members with a tiny log in memory and tiny log files, of which one is away for a while.
import assert from "node:assert/strict";
import { tinySizes } from "../../sim/catch-up.ts";
import { SmallCluster } from "../../sim/founding/small-cluster.ts";
import { checkHashes } from "../../sim/judge/hash-checks.ts";
import type { SimMember } from "../../sim/member/member.ts";
import { walDirectory } from "../../sim/member/settings.ts";
import type { ClusterPlan } from "../../sim/plan.ts";
import {
  encodePutRequest,
  type InternalRaftRequestRequestCase,
  makePutRequest,
} from "../../src/core/proto/index.ts";
import type { CatchUpSizes, Settled } from "../../src/server/member/index.ts";

export interface AwayOptions extends Partial<ClusterPlan> {
  readonly seed?: number;
  readonly sizes?: Partial<CatchUpSizes>;
}

export const segmentsOf = ({ disk }: SimMember): string[] =>
  disk.readdir(walDirectory).filter((name) => name.endsWith(".wal"));

export const has = ({ server }: SimMember, key: string): boolean =>
  server?.store.recordAt(Buffer.from(key), server.store.currentRevision) !== undefined;

export const putOf = (key: string, bytes: number): Uint8Array =>
  encodePutRequest(makePutRequest({ key: Buffer.from(key), value: new Uint8Array(bytes).fill(1) }));

export class AwayCluster extends SmallCluster {
  constructor({ seed = 1, sizes, ...settings }: AwayOptions = {}) {
    const log = { snapshotCount: 10, catchUpEntries: 5, segmentBytes: 2048 };
    const catchUpSizes = { ...tinySizes, ...sizes };
    const plain = { labelsLike: undefined, applySteps: undefined, preVote: true };
    super(seed, 3, { ...plain, ...log, catchUpSizes, ...settings } as Partial<ClusterPlan>);
  }

  get leader(): SimMember {
    const leaders = this.members.filter(({ server }) => server?.loop.isLeader);
    return leaders.toSorted((a, b) => b.server!.loop.term - a.server!.loop.term)[0]!;
  }

  /** Starts all members, and returns a follower. */
  async begin(): Promise<SimMember> {
    await this.start(this.members);
    await this.run(5000);
    await this.write("first", 3);
    return this.members.find((member) => member !== this.leader)!;
  }

  async propose(kind: InternalRaftRequestRequestCase, request: Uint8Array): Promise<Settled> {
    const outcomes: Settled[] = [];
    await this.run(10_000, () => this.leader !== undefined);
    this.leader.server!.loop.propose("upkeep", kind, request, (outcome) => outcomes.push(outcome));
    assert.ok(await this.run(10_000, () => outcomes.length > 0));
    return outcomes[0]!;
  }

  async write(prefix: string, count: number, bytes = 100): Promise<void> {
    for (let at = 0; at < count; at++) {
      const outcome = await this.propose("put", putOf(`${prefix}${at}`, bytes));
      assert.ok(!(outcome instanceof Error), "a quorum takes a write");
    }
  }

  /** Starts the member unless it runs, and returns how it was caught up. */
  async bringBack(member: SimMember): Promise<"log" | "snapshot"> {
    const { installs } = member;
    if (member.process === undefined) member.start();
    await this.settle();
    return member.installs > installs ? "snapshot" : "log";
  }

  /** Waits until all running members have applied the same entries, and compares their data. */
  async settle(): Promise<void> {
    const running = this.members.filter(({ process }) => process !== undefined);
    const isLevel = (): boolean =>
      running.every(
        ({ isReady, server }) =>
          isReady && server!.loop.appliedIndex === this.leader?.server!.raft.committed,
      );
    assert.ok(
      await this.run(60_000, isLevel),
      `all catch up: ${[...this.endings.values()].join()}`,
    );
    assert.equal(new Set(running.map(({ server }) => server!.store.currentRevision)).size, 1);
    checkHashes(running);
  }
}
