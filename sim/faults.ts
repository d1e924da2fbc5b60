// Carries out the faults of a plan: each begins at its time and ends by itself, at the latest when the
// world heals.
import type { Id64 } from "../src/base/index.ts";
import { type RandomSource, seededRandom } from "../src/base/index.ts";
import { encodeConfChangeContext } from "../src/core/membership/index.ts";
import { type ConfChange, ConfChangeType, makeConfChange } from "../src/core/proto/index.ts";
import { damage } from "./damage/fault.ts";
import type { SimMember } from "./member/member.ts";
import { ByteNetwork } from "./network/rafthttp/network.ts";
import { type Fault, seedFor } from "./plan.ts";
import { disarm } from "./judge/liveness.ts";
import { Violation } from "./judge/violation.ts";
import type { Stage } from "./stage.ts";

const pollUs = 200_000;
const alarmPollUs = 1_000_000;
const stopGraceUs = 2_000_000;
const firstLearnerId = 0x1ea0_0000_0000_0000n;

/** The host name derives from the id, so it is right whichever proposed learner was actually added. */
const learnerName = (id: Id64): string => `l${id - firstLearnerId + 1n}`;

type FaultOf<Kind extends Fault["kind"]> = Extract<Fault, { kind: Kind }>;

export class Faults {
  readonly #world: Stage;
  readonly #random: RandomSource;
  readonly counts: Record<string, number> = {};
  #learner: SimMember | undefined;
  #learners = 0;
  /** The servers that were told to stop. */
  readonly #stopped = new WeakSet<object>();

  constructor(world: Stage) {
    this.#world = world;
    this.#random = seededRandom(seedFor(world.plan.seed, "fault details"));
  }

  schedule(): void {
    const { loop, plan } = this.#world;
    for (const fault of plan.faults) {
      loop.at(fault.atMs * 1000, undefined, "fault", () => this.#begin(fault), fault);
    }
    if (plan.thresholds !== undefined) this.#attendAlarms();
  }

  /** An operator raises the quota by a little and disarms NOSPACE, so that the load continues. */
  #attendAlarms(): void {
    const world = this.#world;
    if (world.isHealed) return;
    world.loop.after(alarmPollUs, undefined, "poll", () => this.#attendAlarms());
    if (this.#leader() === undefined || disarm(world) === undefined) return;
    for (const { scaling, server } of world.members) {
      if (server === undefined || scaling!.quotaBytes === 0) continue;
      scaling!.quotaBytes = Math.max(scaling!.quotaBytes, 1.5 * server.backend.sizeBytes());
    }
  }

  /** Decides whether the machine also loses power when a process stops by itself. */
  nextIsPower(): boolean {
    return this.#random.below(2) === 0;
  }

  #begin(fault: Fault): void {
    if (this.#world.isHealed) return;
    this.counts[fault.kind] = (this.counts[fault.kind] ?? 0) + 1;
    switch (fault.kind) {
      case "crash":
        return this.#crash(fault);
      case "stop":
        return this.#stop(fault);
      case "crash all":
        for (const member of this.#world.members) {
          this.#world.crash(member, { power: fault.power, restartMs: fault.ms });
        }
        return;
      case "pause":
        return this.#pause(this.#member(fault.member), fault.ms);
      case "pause leader":
        return this.#pause(this.#leader(), fault.ms);
      case "partition":
        return this.#partition(fault);
      case "isolate leader":
        return this.#isolate(fault);
      case "slow link":
        return this.#slowLink(fault);
      case "reset":
        this.#world.network.reset(fault.from, fault.to);
        this.#world.network.reset(fault.to, fault.from);
        this.#world.connections.reset(fault.from, fault.to);
        return;
      case "slow disk":
      case "full disk":
      case "disk error":
      case "clock rate":
      case "wall jump":
        return this.#machine(fault);
      case "damage":
        return damage(this.#world, this.#member(fault.member)!, fault, this.#random);
      case "transfer":
        return this.#transfer(fault);
      case "defragment":
        return this.#defragment(fault);
      case "learner":
        return this.#changeLearner(fault.action);
    }
  }

  #member(index: number): SimMember | undefined {
    return this.#world.members.find((member) => member.index === index);
  }

  /** Returns the member that considers itself leader in the highest term. */
  #leader(): SimMember | undefined {
    let best: SimMember | undefined;
    for (const member of this.#world.members) {
      if (member.server?.raft.role !== "leader") continue;
      if (best === undefined || member.server.raft.term > best.server!.raft.term) best = member;
    }
    return best;
  }

  #later(ms: number, run: () => void): void {
    this.#world.loop.after(ms * 1000, undefined, "fault ends", run);
  }

  #crash({ member: index, power, operations, ms }: FaultOf<"crash">): void {
    const member = this.#member(index);
    if (member === undefined) return;
    const crash = (): void => this.#world.crash(member, { power, restartMs: ms });
    if (operations === undefined) crash();
    else member.crashAtOperation(operations, crash);
  }

  #stop({ member: index, ms }: FaultOf<"stop">): void {
    const member = this.#member(index);
    if (member?.isReady !== true) return;
    const { process } = member;
    const exit = (): void => {
      if (member.process === process) this.#world.crash(member, { power: false, restartMs: ms });
    };
    this.stopInOrder(member, () => this.#later(0, exit));
  }

  /** Stops a member in the order of server/embed: no new calls, the last answers, the hand-over. */
  stopInOrder(member: SimMember, done: () => void): void {
    const world = this.#world;
    const { server, process } = member;
    member.isReady = false;
    server!.unreadyReason = "the member is stopping";
    const endUs = world.loop.nowUs + stopGraceUs;
    const stop = (): void => {
      this.#stopped.add(server!);
      server!.stop(done);
    };
    const drain = (): void => {
      const isCalled = member.openCalls > 0 || world.clients.isCalling(member);
      if (isCalled && world.loop.nowUs < endUs) world.loop.after(1000, process, "drain", drain);
      else server!.duties.leadership.handOver(stop);
    };
    world.loop.after(0, process, "SIGTERM", drain);
  }

  #pause(member: SimMember | undefined, ms: number): void {
    if (member?.process === undefined) return;
    const { loop } = this.#world;
    loop.pause(member.process, loop.nowUs + ms * 1000);
  }

  /** Blocks traffic between two groups of members, in one or both directions. */
  #partition({ side, oneWay, ms, flapMs }: FaultOf<"partition">): void {
    const { plan } = this.#world;
    const indexes = Array.from({ length: plan.members + 1 }, (_, at) => at);
    const others = indexes.filter((at) => !side.includes(at));
    const pairs = side.flatMap((from) => others.map((to) => [from, to] as const));
    if (!oneWay) pairs.push(...pairs.map(([from, to]) => [to, from] as const));
    this.#cut(pairs, ms, flapMs);
  }

  #isolate({ oneWay, ms, rejects }: FaultOf<"isolate leader">): void {
    const leader = this.#leader();
    if (leader === undefined) return;
    if (rejects === true) {
      const { network, connections } = this.#world;
      if (network instanceof ByteNetwork) return this.#later(ms, network.reject(leader.index));
      connections.processEnded(leader.index);
    }
    const side = [leader.index];
    this.#partition({ atMs: 0, kind: "partition", side, oneWay, ms, flapMs: 0 });
  }

  #cut(pairs: readonly (readonly [number, number])[], ms: number, flapMs: number): void {
    const { network } = this.#world;
    let isCut = false;
    const cut = (on: boolean): void => {
      if (on === isCut || (on && this.#world.isHealed)) return;
      isCut = on;
      for (const [from, to] of pairs) {
        if (on) network.block(from, to);
        else network.unblock(from, to);
      }
    };
    cut(true);
    let isOver = false;
    const flap = (): void => {
      if (isOver) return;
      cut(!isCut);
      this.#later(flapMs, flap);
    };
    if (flapMs > 0) this.#later(flapMs, flap);
    this.#later(ms, () => {
      isOver = true;
      cut(false);
    });
  }

  #slowLink({ from, to, delayMs, ms }: FaultOf<"slow link">): void {
    const { network } = this.#world;
    network.slow(from, to, delayMs * 1000);
    this.#later(ms, () => network.slow(from, to, 0));
  }

  #machine(
    fault:
      | FaultOf<"slow disk">
      | FaultOf<"full disk">
      | FaultOf<"disk error">
      | FaultOf<"clock rate">
      | FaultOf<"wall jump">,
  ): void {
    const member = this.#member(fault.member);
    if (member === undefined) return;
    switch (fault.kind) {
      case "slow disk":
        member.slowSyncUs = fault.syncMs * 1000;
        this.#later(fault.ms, () => {
          member.slowSyncUs = 0;
        });
        return;
      case "full disk":
        member.fillDisk(fault.freeBytes);
        return this.#later(fault.ms, () => member.freeDisk());
      case "disk error": {
        const { code, operation, losesPages } = fault;
        const isPartial = this.#random.below(2) === 0;
        if (operation === "write") {
          member.failNext("write", isPartial ? { code, stopsAtPage: true } : { code });
        } else member.failNext("sync", losesPages ? { code, losesPages: true } : { code });
        return;
      }
      case "clock rate": {
        const { clock } = member;
        clock?.setRate(fault.rate);
        this.#later(fault.ms, () => clock?.setRate(1));
        return;
      }
      case "wall jump":
        member.clock?.jumpWall(fault.jumpMs);
    }
  }

  #transfer({ to }: FaultOf<"transfer">): void {
    const target = this.#member(to);
    if (target !== undefined)
      this.#onLeader((leader) => leader.server!.raft.transferLeader(target.id));
  }

  /** Acts like Maintenance.Defragment. Only a disk fault, an installed snapshot or a stop may make it fail. */
  #defragment({ member: index }: FaultOf<"defragment">): void {
    const member = this.#member(index);
    if (member?.process === undefined) return;
    this.#world.loop.after(0, member.process, "operator", () => {
      const { installs, server } = member;
      server?.backend.durable.defragment((error) => {
        const isClosed = member.installs > installs || this.#stopped.has(server);
        if (error === undefined) member.defragments++;
        else if (!member.hasFailedDisk && !isClosed && member.process?.isDead === false) {
          throw new Violation("a database can be defragmented", `${member.name}: ${error.message}`);
        }
      });
    });
  }

  #onLeader(run: (leader: SimMember) => void): void {
    const leader = this.#leader();
    if (leader === undefined) return;
    this.#world.loop.after(0, leader.process, "operator", () => {
      run(leader);
      leader.server?.loop.wake();
    });
  }

  // One member may join as a learner, be promoted, and be removed -------------------------------

  #changeLearner(action: "add" | "promote" | "remove"): void {
    const learner = this.#learner;
    if (action === "add") {
      if (learner === undefined) this.#addLearner();
    } else if (learner?.isUp && action === "promote") {
      this.#propose(ConfChangeType.ConfChangeAddNode, learner.id, true);
    } else if (learner?.isUp) {
      this.#propose(ConfChangeType.ConfChangeRemoveNode, learner.id, false);
      this.#awaitRemoval(learner);
    }
  }

  #addLearner(): void {
    const id = firstLearnerId + BigInt(this.#learners++);
    this.#propose(ConfChangeType.ConfChangeAddLearnerNode, id, false);
    const world = this.#world;
    let polls = 40;
    const poll = (): void => {
      if (this.#learner !== undefined) return;
      const isAdded = world.members.some(({ server }) => server?.cluster.member(id) !== undefined);
      if (isAdded) {
        const { clusterId, plan } = world;
        const joining = { kind: "learner", id, clusterId } as const;
        this.#learner = world.addMember(plan.members, learnerName(id), id, joining);
        world.start(this.#learner);
      } else if (polls-- > 0 || !world.isHealed) world.loop.after(pollUs, undefined, "poll", poll);
    };
    poll();
  }

  #awaitRemoval(learner: SimMember): void {
    const world = this.#world;
    const poll = (): void => {
      if (this.#learner !== learner) return;
      const knows = ({ server }: SimMember): boolean =>
        server !== undefined &&
        server.loop.appliedIndex > 0 &&
        server.cluster.isRemoved(learner.id);
      if (world.members.some((member) => member !== learner && knows(member))) {
        world.removeMember(learner);
        this.#learner = undefined;
      } else world.loop.after(pollUs, undefined, "poll", poll);
    };
    poll();
  }

  #propose(type: ConfChangeType, id: Id64, isPromote: boolean): void {
    const name = learnerName(id);
    const member = {
      id,
      name: "",
      peerUrls: [`http://${name}:2380`],
      clientUrls: [],
      isLearner: type === ConfChangeType.ConfChangeAddLearnerNode,
    };
    const isRemoval = type === ConfChangeType.ConfChangeRemoveNode;
    this.#onLeader((leader) => {
      const change: ConfChange = makeConfChange({
        id: leader.server!.loop.ids.next(),
        type,
        nodeId: id,
        context: isRemoval ? new Uint8Array(0) : encodeConfChangeContext({ member, isPromote }),
      });
      leader.server!.raft.proposeConfChange(change);
    });
  }
}
