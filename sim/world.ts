// Runs a whole cluster in one thread and in simulated time. One plan defines its members, network,
// clients, watchers and faults. Invariants are checked after every event.
import { type Id64, seededRandom } from "../src/base/index.ts";
import { DiskError } from "../src/io/host/index.ts";
import { isWalError } from "../src/io/wal/index.ts";
import type { Message } from "../src/core/raft/index.ts";
import { FullDiskExit } from "../src/server/member/index.ts";
import { Clients } from "./load/clients.ts";
import { Connections } from "./network/connections.ts";
import { Faults } from "./faults.ts";
import { checkHashes } from "./judge/hash-checks.ts";
import { checkLiveness } from "./judge/liveness.ts";
import { checkMemberLists } from "./judge/member-checks.ts";
import { History } from "./judge/history.ts";
import { Loop, runEvent, type SimEvent } from "./loop.ts";
import { founderOf, type Joining, SimMember } from "./member/member.ts";
import { Network } from "./network/network.ts";
import { Oracle } from "./judge/oracle.ts";
import { type Plan, seedFor } from "./plan.ts";
import { RaftChecks } from "./judge/raft-checks.ts";
import { ByteNetwork } from "./network/rafthttp/network.ts";
import { connectByBytes } from "./network/rafthttp/world.ts";
import { Trace } from "./judge/trace.ts";
import type { DatabaseCarrier, LinkedMember } from "./network/transport.ts";
import { hold, PowerLoss, Violation } from "./judge/violation.ts";
import { checkPromptness } from "./judge/watch-promptness.ts";
import { WatchClient } from "./load/watch-client.ts";
import { ByteChecks } from "./network/rafthttp/checks.ts";
import type { Stage } from "./stage.ts";

const hashCheckUs = 5_000_000;
/** Ten times what the busiest run needs. */
const eventsMax = 4_000_000;
const watchStepUs = 50_000;

export class World implements Stage {
  readonly plan: Plan;
  readonly loop = new Loop();
  readonly trace = new Trace();
  readonly checks = new RaftChecks();
  readonly byteChecks = new ByteChecks();
  readonly oracle: Oracle;
  readonly members: SimMember[] = [];
  readonly network: Network;
  readonly connections: Connections;
  readonly clients: Clients;
  /** The clients of the final liveness check. */
  finalClients: Clients | undefined;
  /** Set only for plans with `isHistoryKept`. */
  readonly history: History | undefined;
  readonly watchers: WatchClient[];
  readonly faults: Faults;
  readonly clusterId: Id64;
  /** One network slot per possible member. */
  readonly #endpoints: { member: SimMember | undefined }[];
  hashesCompared = 0;
  /** The number of writes in the history that took effect but got no response. */
  unanswered = 0;
  isHealed = false;
  /** The supervisor's delay before it restarts a member that has exited by itself. */
  restartMs = 500;

  constructor(plan: Plan) {
    this.plan = plan;
    this.oracle = new Oracle({
      electionMs: plan.cluster.electionMs,
      heartbeatMs: plan.cluster.heartbeatMs,
      clockRateMax: clockRateMaxOf(plan),
      nowUs: () => this.loop.nowUs,
    });
    const founders = Array.from({ length: plan.members }, (_, index) =>
      founderOf(plan.members, index),
    );
    this.clusterId = founders[0]!.clusterId;
    // The extra slot is for a learner.
    this.#endpoints = Array.from({ length: plan.members + 1 }, () => ({ member: undefined }));
    for (const [index, { local }] of founders.entries()) {
      this.addMember(index, `m${index}`, local.id, { kind: "founder" });
    }
    const random = seededRandom(seedFor(plan.seed, "network"));
    const endpoints = this.#endpoints.map((endpoint) => ({
      get process() {
        return endpoint.member?.process;
      },
      receive: (message: Message) => endpoint.member?.receive(message),
    }));
    this.network =
      plan.bytes === undefined
        ? new Network(this.loop, random, plan.network, endpoints)
        : new ByteNetwork(this.loop, random, plan.network, endpoints, plan.bytes);
    this.connections = new Connections({
      isByBytes: plan.bytes !== undefined,
      loop: this.loop,
      hostCount: endpoints.length,
      isBlocked: (from, to) => this.network.isBlocked(from, to),
      processAt: (hostIndex) => this.#endpoints[hostIndex]!.member?.process,
      lost: (at, other) => this.#connectionLost(at, other),
    });
    this.history = plan.isHistoryKept === true ? new History() : undefined;
    const { loop, oracle, history } = this;
    this.clients = new Clients({ loop, oracle, members: () => this.members, history }, plan.ops);
    this.watchers = plan.streams.map((planned, at) => new WatchClient(`w${at}`, planned));
    this.faults = new Faults(this);
  }

  addMember(index: number, name: string, id: Id64, joining: Joining): SimMember {
    const member = new SimMember(
      { index, name, id },
      {
        plan: this.plan,
        loop: this.loop,
        trace: this.trace,
        checks: this.checks,
        authorChecks: this.oracle.authors,
        carrier: this.#carrier,
        connect: this.plan.bytes && ((deps) => connectByBytes(this, deps)),
        beforeCut: (cut) => {
          this.checks.observe(cut.witness);
          this.#reportApplied(cut);
        },
        reach: (from, to) => {
          const peer = this.members.find((other) => other.id === to);
          return peer && !this.network.isBlocked(from.index, peer.index) ? peer.server : undefined;
        },
        stopped: (stopped, error) => this.#stopped(stopped, error),
        stopInOrder: (stopping, done) => this.faults.stopInOrder(stopping, done),
      },
      joining,
    );
    this.members.push(member);
    this.#endpoints[index]!.member = member;
    return member;
  }

  removeMember(member: SimMember): void {
    member.kill({ power: false });
    this.network.hostDied(member.name, false);
    this.#afterDeath(member);
    this.members.splice(this.members.indexOf(member), 1);
    this.#endpoints[member.index]!.member = undefined;
  }

  /** Runs the whole plan. Throws a Violation if an invariant fails. */
  run(): void {
    const { healAtMs, endMs } = this.plan;
    for (const member of this.members) this.start(member);
    this.faults.schedule();
    this.#scheduleWatchers();
    this.#scheduleHashes();
    this.runUntil(healAtMs * 1000);
    this.heal();
    checkLiveness(this, endMs * 1000, (untilUs) => this.runUntil(untilUs));
    this.hashesCompared += checkHashes(this.members);
    checkMemberLists(this.members);
    this.unanswered = this.history?.close((call) => this.oracle.effectOf(call)) ?? 0;
  }

  start(member: SimMember): void {
    if (member.process !== undefined || !this.members.includes(member)) return;
    this.trace.line(this.loop.nowUs, member.name, "starts");
    member.start();
  }

  /** Ends all faults and starts every member that is down. */
  heal(): void {
    this.trace.line(this.loop.nowUs, "world", "heals");
    this.isHealed = true;
    this.clients.stop();
    this.network.calm();
    for (const member of this.members) {
      member.calmDisk();
      if (member.process !== undefined) this.loop.resume(member.process);
      this.start(member);
    }
  }

  crash(member: SimMember, options: { power: boolean; restartMs: number }): void {
    if (!member.isUp && member.process === undefined) return;
    const how = options.power ? "loses power" : "is killed";
    this.trace.line(this.loop.nowUs, member.name, how);
    // Entries applied in the member's last event may already be on its disk.
    this.#reportApplied(member);
    member.kill(options);
    this.network.hostDied(member.name, options.power);
    this.#afterDeath(member);
    if (!options.power) this.connections.processEnded(member.index);
    const us = this.isHealed ? 0 : options.restartMs * 1000;
    this.loop.after(us, undefined, "restart", () => this.start(member));
  }

  #afterDeath(member: SimMember): void {
    this.clients.forget();
    this.finalClients?.forget();
    for (const watcher of this.watchers) {
      if (watcher.member === member.index) watcher.disconnect();
    }
  }

  /** Runs the next event that is due by `untilUs`. Returns false when there is none. */
  step(untilUs: number): boolean {
    const event = this.loop.next(untilUs);
    if (event === undefined) return false;
    hold(this.loop.count < eventsMax, "a run comes to its end", () => `${eventsMax} events`);
    this.trace.event(event);
    this.#runOne(event);
    return true;
  }

  runUntil(untilUs: number): void {
    while (this.step(untilUs));
    this.loop.nowUs = untilUs;
  }

  #runOne(event: SimEvent): void {
    const { owner } = event;
    try {
      runEvent(event);
    } catch (error) {
      if (error instanceof Violation) throw error;
      // Ignore errors from a process that died in this event: its stack is only unwinding.
      if (owner === undefined || !owner.isDead) {
        if (!(error instanceof PowerLoss)) throw failed(owner?.name ?? "world", error);
      }
    }
    if (owner === undefined) return;
    const member = this.members.find(({ process }) => process === owner);
    if (member?.server !== undefined) this.#observe(member);
  }

  /** Checks a member's state after one of its events. */
  #observe(member: SimMember): void {
    const { server, booted, witness } = member;
    if (server === undefined || booted === undefined) return;
    this.checks.observe(witness);
    this.#reportApplied(member);
    this.oracle.checkStore(member.name, member.stateIndex, server);
    this.oracle.authors.check(member.name, server);
    this.clients.settle(member);
    this.finalClients?.settle(member);
    for (const watcher of this.watchers) {
      if (watcher.member === member.index) {
        watcher.check(this.oracle.model, server.store.compactedRevision);
      }
    }
    this.trace.mix(server.loop.term);
    this.trace.mix(witness.committed);
    this.trace.mix(server.loop.appliedIndex);
  }

  /** Tells the oracle what a member has applied since the last time. */
  #reportApplied(member: SimMember): void {
    const { server, booted } = member;
    if (server === undefined || booted === undefined) return;
    const { appliedIndex } = server.loop;
    if (appliedIndex <= member.toldIndex) return;
    const { storage } = booted;
    const entries = storage.entries(member.toldIndex + 1, appliedIndex + 1, Infinity);
    hold(
      entries?.length === appliedIndex - member.toldIndex,
      "applied is durable",
      () => `${member.name} applied ${appliedIndex} and has ${storage.lastIndex()} on disk`,
    );
    for (const entry of entries) this.oracle.applied(member.name, entry);
    member.toldIndex = appliedIndex;
  }

  #connectionLost(at: number, other: number): void {
    const { member } = this.#endpoints[at]!;
    const { member: gone } = this.#endpoints[other]!;
    if (gone !== undefined) member?.server?.peers?.reportDown(gone.id);
  }

  readonly #carrier: DatabaseCarrier = {
    isConnected: (from, id) => {
      const to = this.members.find((member) => member.id === id);
      return to !== undefined && this.connections.isUp(from.index, to.index);
    },
    sends: (from, messages) => this.#send(from, messages),
    memberOf: (id) => this.members.find((member) => member.id === id),
    carry: ({ from, to }, arrived, lost) => {
      const link = { from: from.index, to: to.index, sender: from.process! };
      const arrive = (): void => {
        const member = this.members.find(({ index }) => index === to.index);
        if (member?.server !== undefined) arrived(member);
      };
      this.network.carry(link, arrive, lost);
    },
  };

  #send(from: LinkedMember, messages: readonly Message[]): void {
    for (const message of messages) {
      this.checks.sends(from.witness, message);
      const to = this.members.find(({ id }) => id === message.to);
      if (to !== undefined) this.network.send(from.index, to.index, message);
    }
  }

  /** Restarts a member that stopped itself. Only damage or a disk fault is a valid reason to stop. */
  #stopped(member: SimMember, error: Error): void {
    if (error instanceof Violation) throw error;
    if (member.healing.diagnose(error)) {
      this.trace.line(this.loop.nowUs, member.name, "finds damage", error.message);
      return this.crash(member, { power: false, restartMs: 10 });
    }
    const isFull = error instanceof FullDiskExit;
    // A start wraps some disk errors in its own.
    const isOfStart = !member.isUp && !(error instanceof TypeError);
    const isDisk = isFull || isOfStart || error instanceof DiskError || isWalError(error, "failed");
    if (!member.hasFailedDisk || !isDisk) throw failed(member.name, error);
    this.trace.line(this.loop.nowUs, member.name, "stops", error.message);
    // Crash it in a later event, because its code is still on the stack.
    const { restartMs } = this;
    this.loop.after(0, undefined, "exit", () => {
      this.crash(member, { power: this.faults.nextIsPower(), restartMs });
    });
    this.loop.pause(member.process!, Infinity);
  }

  #scheduleWatchers(): void {
    for (const watcher of this.watchers) {
      const step = (): void => {
        this.#stepWatcher(watcher);
        this.loop.after(watchStepUs, undefined, "watcher", step);
      };
      this.loop.after(watchStepUs, undefined, "watcher", step);
      for (const atMs of watcher.planned.progressAtMs) {
        this.loop.at(atMs * 1000, undefined, "ask progress", () => {
          this.askProgress(watcher);
        });
      }
      for (const { atMs, ms } of watcher.planned.stalls) {
        this.loop.at(atMs * 1000, undefined, "stall", () => watcher.stall(atMs + ms));
        this.loop.at((atMs + ms) * 1000, undefined, "drained", () => {
          this.#onMember(watcher, () => watcher.drained(this.loop.nowUs / 1000));
        });
      }
    }
  }

  #stepWatcher(watcher: WatchClient): void {
    const nowMs = this.loop.nowUs / 1000;
    watcher.tick(nowMs);
    if (watcher.member === undefined) {
      const up = this.members.filter(({ isReady }) => isReady);
      if (up.length === 0) return;
      const wanted = up.find(({ index }) => index === watcher.planned.member);
      const { index, name, server } = wanted ?? up[watcher.planned.member % up.length]!;
      watcher.connect({ index, name, server: server! }, nowMs);
    }
    this.#onMember(watcher, () => {
      watcher.advance(nowMs);
      watcher.restartEnded();
    });
    const { faults, cluster } = this.plan;
    if (!this.isHealed && faults.length > 0) return;
    const wellSinceMs = this.isHealed ? this.plan.healAtMs : 0;
    const { watchProgressMs: intervalMs, heartbeatMs } = cluster;
    checkPromptness(watcher, wellSinceMs, { loop: this.loop, intervalMs, heartbeatMs });
  }

  /** Sends a progress request on the client's watch stream. */
  askProgress(watcher: WatchClient): void {
    this.#onMember(watcher, () => watcher.requestProgress());
  }

  /** Schedules a watch client's request in its member's process, even if that is paused. */
  #onMember(watcher: WatchClient, run: () => void): void {
    const member = this.members.find(({ index }) => index === watcher.member);
    if (member?.process === undefined) return;
    this.loop.after(100, member.process, "watch call", () => {
      if (watcher.member === member.index) run();
    });
  }

  #scheduleHashes(): void {
    const check = (): void => {
      this.hashesCompared += checkHashes(this.members);
      checkMemberLists(this.members);
      this.loop.after(hashCheckUs, undefined, "hashes", check);
    };
    this.loop.after(hashCheckUs, undefined, "hashes", check);
  }
}

const clockRateMaxOf = ({ cluster, faults }: Plan): number =>
  Math.max(
    1,
    ...cluster.clockRates,
    ...faults.map((fault) => (fault.kind === "clock rate" ? fault.rate : 1)),
  );

const failed = (who: string, error: unknown): Violation =>
  new Violation("members do not fail by themselves", `${who}: ${String(error)}`, error);
