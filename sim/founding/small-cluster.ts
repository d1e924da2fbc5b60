// A cluster whose members can lose their volumes. Raft's invariants do not hold across that, so they are off.
import assert from "node:assert/strict";
import { methods } from "../../src/client/wire/index.ts";
import { type Random, repeatableRandom } from "../../src/io/host/index.ts";
import { localWire } from "../../src/server/extensions/backup/local-wire.ts";
import { methodsOf, promisesSettled } from "../backup/backed-up-world.ts";
import { RaftChecks } from "../judge/raft-checks.ts";
import { Loop, runEvent } from "../loop.ts";
import { founderOf, type Joining, SimMember } from "../member/member.ts";
import { Network } from "../network/network.ts";
import type { DatabaseCarrier } from "../network/transport.ts";
import { type ClusterPlan, faultlessNetwork, type Plan } from "../plan.ts";
import { planFrom } from "../swarm.ts";

export class SmallCluster {
  readonly random: Random;
  readonly members: SimMember[];
  /** Why each member that is down has ended. */
  readonly endings = new Map<SimMember, Error>();
  readonly #loop = new Loop();
  readonly #plan: Plan;
  readonly #network: Network;

  constructor(seed: number, size: number, settings: Partial<ClusterPlan> = {}) {
    this.random = repeatableRandom(seed);
    const base = planFrom({ seed, members: size, damage: true });
    const timing = { heartbeatMs: 100, electionMs: 500, clockRates: [] };
    // With few kept entries a leader sends its snapshot, which replaces the receiver's database.
    const log = seed % 2 === 0 ? { snapshotCount: 10, catchUpEntries: 2 } : {};
    this.#plan = {
      ...base,
      cluster: { ...base.cluster, ...timing, ...log, ...settings },
      disk: { syncUsMin: 60, syncUsMax: 300, slowSyncPpm: 0 },
    };
    const members = Array.from({ length: size }, (_, index) => this.#newMember(index));
    this.members = members;
    const endpoints = members.map((_, index) => ({
      get process() {
        return members[index]!.process;
      },
      receive: (message: Parameters<SimMember["receive"]>[0]) => members[index]!.receive(message),
    }));
    this.#network = new Network(this.#loop, this.random, faultlessNetwork, endpoints);
  }

  /** Runs for `ms`, or until `isDone`. Returns whether that came true. */
  async run(ms: number, isDone = (): boolean => false): Promise<boolean> {
    const untilUs = this.#loop.nowUs + ms * 1000;
    for (await promisesSettled(); !isDone(); await promisesSettled()) {
      const event = this.#loop.next(untilUs);
      if (event === undefined) break;
      runEvent(event);
    }
    if (!isDone()) this.#loop.nowUs = untilUs;
    return isDone();
  }

  async start(members: readonly SimMember[]): Promise<void> {
    for (const member of members) member.start();
    const isReady = await this.run(30_000, () => members.every((member) => member.isReady));
    assert.ok(isReady, "a quorum starts");
  }

  /** Returns the member with an empty disk that takes this one's place. It is not started. */
  wipe(member: SimMember): SimMember {
    member.kill({ power: false });
    return (this.members[member.index] = this.#newMember(member.index));
  }

  /** Like `wipe`, for a member that has been added to the cluster with this ID. */
  replace(member: SimMember, id: bigint): SimMember {
    member.kill({ power: false });
    const { clusterId } = founderOf(this.#plan.members, member.index);
    const joining = { kind: "learner", id, clusterId } as const;
    return (this.members[member.index] = this.#newMember(member.index, joining));
  }

  cutOff({ index }: SimMember): void {
    for (const other of this.members) {
      this.#network.block(index, other.index);
      this.#network.block(other.index, index);
    }
  }

  reconnect(): void {
    this.#network.calm();
  }

  /** Returns whether the put was acknowledged. It is repeated across elections. */
  async put({ server, clock }: SimMember, key: string): Promise<boolean> {
    const wire = localWire(methodsOf(server!), { clock: clock!, random: this.random });
    const request = { key: Buffer.from(key), value: Buffer.from("value") };
    let isAcknowledged = false;
    for (let attempts = 0; attempts < 10 && !isAcknowledged; attempts++) {
      wire.call(methods.put, request, { timeoutMs: 1000 }).then(
        () => (isAcknowledged = true),
        () => {},
      );
      await this.run(1000, () => isAcknowledged);
    }
    wire.close();
    return isAcknowledged;
  }

  #newMember(index: number, joining: Joining = { kind: "founder" }): SimMember {
    const { members: size } = this.#plan;
    const byId = (id: bigint) => this.members.find((member) => member.id === id);
    const reach = (from: { index: number }, id: bigint) => {
      const peer = byId(id);
      return peer && !this.#network.isBlocked(from.index, peer.index) ? peer.server : undefined;
    };
    const carrier: DatabaseCarrier = {
      isConnected: (from, id) => reach(from, id) !== undefined,
      memberOf: byId,
      sends: (from, messages) => {
        for (const message of messages.filter(({ to }) => byId(to) !== undefined))
          this.#network.send(from.index, byId(message.to)!.index, message);
      },
      carry: ({ from, to }, arrived, lost) => {
        const link = { from: from.index, to: to.index, sender: from.process! };
        const receiver = this.members[to.index]!;
        this.#network.carry(link, () => receiver.isUp && arrived(receiver), lost);
      },
    };
    const { id } = joining.kind === "learner" ? joining : founderOf(size, index).local;
    return new SimMember(
      { index, name: `m${index}`, id },
      {
        plan: this.#plan,
        loop: this.#loop,
        checks: Object.assign(new RaftChecks(), { started() {}, cleared() {} }),
        carrier,
        reach,
        beforeCut() {},
        stopped: (member, error) => this.#stopped(member, error),
      },
      joining,
    );
  }

  #stopped(member: SimMember, error: Error): void {
    // A log that ends before the peers' commit index looks like damage.
    member.healing.harmedInLife ??= member.lives;
    const isRepaired = member.healing.diagnose(error);
    member.kill({ power: false });
    if (isRepaired) this.#loop.after(10_000, undefined, "restart", () => member.start());
    else this.endings.set(member, error);
  }
}
