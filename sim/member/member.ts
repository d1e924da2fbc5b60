// One member of the simulated cluster. Its disk persists, and each start (a "life") runs the real
// server on it. This file gives the server its simulated ports, and connects it to the judges.
import { type Id64, type Job, type RandomSource, seededRandom } from "../../src/base/index.ts";
import { ClusterRecords } from "../../src/core/apply/index.ts";
import { type MemoryStorage, type Message, snapshotIndex } from "../../src/core/raft/index.ts";
import { calledBack, type Host, repeatableRandom } from "../../src/io/host/index.ts";
import type { Snapshotter } from "../../src/io/snap/index.ts";
import type {
  Booted,
  Credentials,
  PeerTransport,
  EtcdMember,
} from "../../src/server/member/index.ts";
import { initialMembers } from "../../src/io/initial-cluster/index.ts";
import type { Healer } from "../../src/server/extensions/healing/index.ts";
import {
  type FirstCluster,
  openingFiles,
  type StartDeps,
  starting,
} from "../../src/server/start/index.ts";
import { authorsAsker } from "./author-requests.ts";
import { SimClock } from "./clock.ts";
import { simCredentials } from "./credentials.ts";
import { type HealingLife, SimHealing } from "./healing.ts";
import { type LabelOptions, labelOlder, randomLabel } from "./older-labels.ts";
import { Scaling } from "./scaling.ts";
import { simAsker } from "./peer-questions.ts";
import { clusterNames, healingOptions, serverOptions, snapDirectory } from "./settings.ts";
import { runStart, sha1, simPorts, simStartDeps } from "./startup.ts";
import { type DiskFault, type DiskOperation, SimDisk, type SimDiskOptions } from "../disk/disk.ts";
import { type Loop, Process } from "../loop.ts";
import type { Endpoint } from "../network/network.ts";
import { type Plan, seedFor } from "../plan.ts";
import type { AuthorChecks } from "../judge/author-checks.ts";
import type { RaftChecks, RaftWitness } from "../judge/raft-checks.ts";
import type { TransportDeps } from "../network/rafthttp/transport.ts";
import { type DatabaseCarrier, Reception, SimTransport } from "../network/transport.ts";
import type { Trace } from "../judge/trace.ts";
import { PowerLoss } from "../judge/violation.ts";

const openingMsMax = 20;
const unlimitedBytes = Number.MAX_SAFE_INTEGER;

export interface MemberScope {
  readonly plan: Plan;
  readonly loop: Loop;
  readonly trace?: Trace;
  readonly checks: RaftChecks;
  readonly authorChecks?: AuthorChecks;
  /** Required unless the plan uses byte streams. */
  readonly carrier?: DatabaseCarrier;
  /** Creates the real transport if the plan uses byte streams. */
  readonly connect?: ((deps: TransportDeps) => PeerTransport) | undefined;
  /** Called before the log drops entries, so that the applied ones can be reported to the oracle. */
  readonly beforeCut: (member: SimMember) => void;
  /** The member with this id, if it runs and `from` can reach it. */
  readonly reach?: (from: SimMember, id: Id64) => EtcdMember | undefined;
  /** The process ended by itself; `error` says why. */
  readonly stopped: (member: SimMember, error: Error) => void;
  /** Stops a member that serves clients, and then calls `done`. Without it, the member ends at once. */
  readonly stopInOrder?: (member: SimMember, done: () => void) => void;
}

/** How a member comes into the cluster. */
export type Joining =
  | { readonly kind: "founder" }
  /** Added while the cluster runs; it learns everything from the leader. */
  | { readonly kind: "learner"; readonly id: Id64; readonly clusterId: Id64 };

export class SimMember implements Endpoint {
  readonly index: number;
  readonly name: string;
  readonly witness: RaftWitness;
  readonly healing = new SimHealing();
  readonly scaling: Scaling | undefined;
  readonly #scope: MemberScope;
  readonly #joining: Joining;
  readonly #random: RandomSource;
  readonly #diskRandom: RandomSource;
  #disk: SimDisk;
  process: Process | undefined;
  server: EtcdMember | undefined;
  /** The server from the moment at which peers can reach it, which is before its Raft starts. */
  #built: EtcdMember | undefined;
  booted: Booted | undefined;
  clock: SimClock | undefined;
  /** The last index reported to the oracle since the member started. */
  toldIndex = 0;
  lives = 0;
  crashes = 0;
  // Faults.
  /** The power fails before the operation with this number. */
  #crashAt = Infinity;
  #onCrash: (() => void) | undefined;
  #nextError: { operation: DiskOperation; fault: DiskFault } | undefined;
  /** An injected disk error has occurred, so the member is allowed to stop. */
  hasFailedDisk = false;
  /**
   * A failed sync marked dirty pages clean, so reads return data that is not on disk. Only a reboot
   * clears the page cache, so this member's next crash is a power loss.
   */
  #hasLostPages = false;
  slowSyncUs = 0;
  #capacityBytes = unlimitedBytes;
  /** Called with the id of each request proposed while it is set. */
  asking: ((requestId: Id64) => void) | undefined;
  /** Chooses the index of each snapshot that it sends, if the plan has `labelsLike`. */
  chooseLabel: LabelOptions["choose"];
  #isCalm = false;

  constructor(
    { index, name, id }: { readonly index: number; readonly name: string; readonly id: Id64 },
    scope: MemberScope,
    joining: Joining,
  ) {
    this.index = index;
    this.name = name;
    this.#scope = scope;
    this.#joining = joining;
    this.scaling = scope.plan.thresholds && new Scaling(scope.plan.thresholds);
    this.witness = scope.checks.add(name, id);
    const { seed } = scope.plan;
    this.#random = seededRandom(seedFor(seed, `member ${name}`));
    this.#diskRandom = seededRandom(seedFor(seed, `disk ${name}`));
    this.chooseLabel = randomLabel(seededRandom(seedFor(seed, `labels ${name}`)));
    this.#disk = new SimDisk(this.#diskOptions(undefined));
    this.#disk.mkdir(snapDirectory);
    this.#disk.settleEverything();
  }

  get id(): Id64 {
    return this.witness.id;
  }

  /**
   * Whether the member serves clients. As in server/embed, it must first apply the entry that it
   * publishes at each start.
   */
  isReady = false;
  /** The calls of a scenario's own clients, for which a stop waits. */
  openCalls = 0;

  /** The index that its state reflects, whether applied or restored from disk. */
  get stateIndex(): number {
    return Math.max(this.server?.loop.appliedIndex ?? 0, this.#restoredIndex);
  }
  #restoredIndex = 0;
  #snapshotter: Snapshotter | undefined;
  /** The number of snapshots installed, across restarts. */
  installs = 0;
  defragments = 0;

  get disk(): SimDisk {
    return this.#disk;
  }

  /** Whether a disk fault is planned or has occurred. */
  get hasDiskTrouble(): boolean {
    return this.hasFailedDisk || this.#nextError !== undefined || this.#crashAt < Infinity;
  }

  get isUp(): boolean {
    return this.server !== undefined;
  }

  receive(message: Message): void {
    (this.#built?.peers ?? this.healing.inquiry)?.process(message, () => {});
  }

  // Start and stop ------------------------------------------------------------------------------

  /** Starts the process. The member is up once it has opened its files and passed its checks. */
  start({ forceNewCluster = false } = {}): void {
    const { plan, loop } = this.#scope;
    this.lives++;
    const process = new Process(this.name);
    const clockRandom = seededRandom(seedFor(plan.seed, `clock ${this.name} ${this.lives}`));
    const clock = new SimClock(loop, process, clockRandom, {
      rate: plan.cluster.clockRates[this.index] ?? 1,
      wallOffsetMs: this.index * 1000,
    });
    this.process = process;
    this.clock = clock;
    this.#disk = this.#disk.reopened(this.#diskOptions(process));
    const random = repeatableRandom(seedFor(plan.seed, `raft ${this.name} ${this.lives}`));
    const deps = simStartDeps({
      config: {
        ...clusterNames(plan.members, this.index),
        // A member that joined never bootstraps a new cluster, however early it first crashed.
        initialClusterState: this.#joining.kind === "learner" ? "existing" : "new",
        forceNewCluster,
        recordsAuthors: plan.cluster.recordsAuthors === true,
      },
      options: serverOptions(plan, this.name, this.lives),
      segmentBytes: plan.cluster.segmentBytes,
      host: { disk: this.#disk, clock, random },
      fail: (error) => {
        if (!process.isDead) this.#scope.stopped(this, error);
      },
    });
    runStart(deps, this.#starting(this.scaling?.scale(deps) ?? deps, process, clock));
  }

  *#starting(deps: StartDeps, process: Process, clock: SimClock): Job {
    const healer = yield* this.#repairing(deps.host);
    const files = yield* openingFiles(deps);
    this.#snapshotter = files.snapshotter;
    const reach = (url: string): EtcdMember | undefined => {
      const known = this.#built?.cluster ?? new ClusterRecords(files.backend.host.backend);
      const peer = known.members().find(({ peerUrls }) => peerUrls.includes(url));
      return peer && this.#scope.reach?.(this, peer.id);
    };
    const finished = (sender: EtcdMember): void =>
      this.#scope.authorChecks?.transferred(this.name, this.#built!, sender);
    const ports = simPorts({
      ask: simAsker(clock, reach),
      cluster: firstClusterOf(this.#joining),
      connect: (booted) => ({
        authors: { ask: authorsAsker({ ...deps.host, reach, finished }) },
        credentials: this.#credentials(clock),
        connect: (port) => this.#connect({ port, booted, clock, process }),
      }),
      built: (server) => {
        if (!process.isDead) this.#built = server;
      },
      openingMs: this.lives === 1 ? 0 : this.#random.below(openingMsMax),
      starts: (server, booted) => this.#observe(server, booted),
      ready: () => {
        if (!process.isDead) this.#ready();
      },
      leave: (reason) => {
        const { stopInOrder } = this.#scope;
        if (this.isReady && stopInOrder) stopInOrder(this, () => deps.fail(reason));
        else if (!this.#built!.unreadyReason) deps.fail(reason);
      },
    });
    yield* starting({ ...deps, ...files, healer }, ports);
  }

  /** Waits until a damaged member has set its files aside. */
  *#repairing(host: Host): Job<Healer> {
    const { plan, carrier, reach } = this.#scope;
    const { healing } = this;
    if (healing.isRepairing && healing.interruption !== undefined) {
      this.crashAtOperation(healing.interruption.operations, healing.interruption.crash);
      healing.interruption = undefined;
    }
    const life: HealingLife = {
      options: healingOptions(plan.cluster, host),
      connect: (port) => new SimTransport(this, carrier!, port),
      reach: (id) => reach?.(this, id),
    };
    const refusal = yield* calledBack<Error | undefined>((done) => healing.begin(life, done));
    if (refusal !== undefined) throw refusal;
    return healing.healer!;
  }

  /** Connects the judges to a server whose Raft is about to start. */
  #observe(server: EtcdMember, booted: Booted): void {
    const { checks, authorChecks } = this.#scope;
    if (this.healing.takeCleared()) checks.cleared(this.witness);
    this.#restoredIndex = server.database.records.consistentIndex();
    this.booted = booted;
    this.server = server;
    this.toldIndex = server.loop.appliedIndex;
    this.#reportBeforeCompaction(booted.storage);
    checks.started(this.witness, server.raft, booted.storage);
    authorChecks?.follow(this.name, server);
    this.scaling?.keepCool(server);
    const restoreFrom = server.restoreFrom.bind(server);
    server.restoreFrom = (...received) => {
      this.installs++;
      restoreFrom(...received);
      this.#restoredIndex = server.database.appliedIndex;
    };
    const like = this.#scope.plan.cluster.labelsLike;
    const choose: LabelOptions["choose"] = (...range) => this.chooseLabel(...range);
    if (like !== undefined) labelOlder(server, booted.storage, { like, choose });
    const { ids } = server.loop;
    const takeId = ids.nextSuffix.bind(ids);
    ids.nextSuffix = () => {
      const suffix = takeId();
      this.asking?.(ids.whole(suffix));
      return suffix;
    };
  }

  #ready(): void {
    this.isReady = true;
    if (!this.healing.ready()) return;
    this.#crashAt = Infinity;
    this.#scope.trace?.line(this.#scope.loop.nowUs, this.name, "is repaired");
  }

  /** Starts receiving a database snapshot. */
  receiveSnapshot(message: Message): Reception {
    return new Reception(message, this.#snapshotter!, this.server!.peers!);
  }

  /** One event can apply entries and compact them away, so the oracle must see them first. */
  #reportBeforeCompaction(storage: MemoryStorage): void {
    const { beforeCut } = this.#scope;
    const compact = storage.compact.bind(storage);
    const applySnapshot = storage.applySnapshot.bind(storage);
    storage.compact = (index) => {
      beforeCut(this);
      return compact(index);
    };
    storage.applySnapshot = (snapshot) => {
      beforeCut(this);
      this.toldIndex = Math.max(this.toldIndex, snapshotIndex(snapshot));
      return applySnapshot(snapshot);
    };
  }

  #connect(deps: Omit<TransportDeps, "member" | "snapshotter">): PeerTransport {
    const { connect, carrier } = this.#scope;
    const whole = { ...deps, member: this, snapshotter: this.#snapshotter };
    return connect?.(whole) ?? new SimTransport(this, carrier!, deps.port);
  }

  #credentials(clock: SimClock): Credentials {
    const { seed, cluster } = this.#scope.plan;
    return simCredentials({
      clock,
      random: seededRandom(seedFor(seed, `passwords ${this.name} ${this.lives}`)),
      tokenTtlMs: cluster.tokenTtlMs ?? 300_000,
      withCaller: (run) => {
        const { asking } = this;
        return () => {
          this.asking = asking;
          try {
            run();
          } finally {
            this.asking = undefined;
          }
        };
      },
    });
  }

  /** Kills the process. With `power`, the disk also loses a random part of its unsynced changes. */
  kill({ power }: { power: boolean }): void {
    if (this.process === undefined) return;
    this.crashes++;
    this.process.isDead = true;
    this.process.soon.length = 0;
    const options = this.#diskOptions(undefined);
    const isPowerLoss = power || this.#hasLostPages;
    if (isPowerLoss) this.#hasLostPages = false;
    this.#disk = isPowerLoss
      ? this.#disk.crash(this.#random, options)
      : this.#disk.reopened(options);
    this.process = undefined;
    this.server = undefined;
    this.#built = undefined;
    this.isReady = false;
    this.openCalls = 0;
    this.booted = undefined;
    this.clock = undefined;
    this.witness.raft = undefined;
    this.healing.died();
    this.#crashAt = Infinity;
    this.#nextError = undefined;
    this.hasFailedDisk = this.#capacityBytes < unlimitedBytes;
  }

  /** The power fails before the disk does its `operations`-th operation from now. */
  crashAtOperation(operations: number, crashed: () => void): void {
    this.#crashAt = this.#disk.operations + operations;
    this.#onCrash = crashed;
  }

  failNext(operation: DiskOperation, fault: DiskFault): void {
    this.#nextError = { operation, fault };
  }

  /** Another program takes all space but `freeBytes`, until `freeDisk`. */
  fillDisk(freeBytes: number): void {
    this.freeDisk();
    this.#capacityBytes = unlimitedBytes - this.#disk.freeBytes("/") + freeBytes;
    this.#disk.capacityBytes = this.#capacityBytes;
    this.hasFailedDisk = true;
  }

  freeDisk(): void {
    this.#capacityBytes = unlimitedBytes;
    this.#disk.capacityBytes = unlimitedBytes;
  }

  /** Ends all disk faults and slowdowns. */
  calmDisk(): void {
    this.#isCalm = true;
    this.freeDisk();
    if (this.scaling !== undefined) this.scaling.quotaBytes = 0;
    this.#crashAt = Infinity;
    this.#nextError = undefined;
    this.slowSyncUs = 0;
  }

  #diskOptions(process: Process | undefined): SimDiskOptions {
    const { loop, plan } = this.#scope;
    const { syncUsMin, syncUsMax, slowSyncPpm } = plan.disk;
    return {
      defer: (fn, operation) => {
        let us = syncUsMin + this.#diskRandom.below(syncUsMax - syncUsMin + 1);
        const isSlow = slowSyncPpm > 0 && this.#diskRandom.below(1_000_000) < slowSyncPpm;
        if (isSlow && !this.#isCalm) us *= 100;
        us += this.slowSyncUs;
        loop.after(us, process, operation, fn);
      },
      capacityBytes: this.#capacityBytes,
      fault: (operation) => this.#faultOf(operation),
    };
  }

  #faultOf(operation: DiskOperation): DiskFault | undefined {
    if (this.process === undefined) return undefined;
    if (this.#disk.operations > this.#crashAt) {
      const crashed = this.#onCrash;
      this.#crashAt = Infinity;
      crashed?.();
      throw new PowerLoss(`${this.name} before ${operation}`);
    }
    if (this.#nextError?.operation !== operation) return undefined;
    const { fault } = this.#nextError;
    this.#nextError = undefined;
    this.hasFailedDisk = true;
    if ("losesPages" in fault) this.#hasLostPages = true;
    return fault;
  }
}

/** A learner is told only its ids. Everything else comes from the leader. */
function firstClusterOf(joining: Joining): FirstCluster {
  if (joining.kind === "founder") return {};
  const local = { id: joining.id, name: "", peerUrls: [], clientUrls: [], isLearner: true };
  return { joined: { local, clusterId: joining.clusterId, members: [], remotes: [] } };
}

/** Returns the ids of an initial member and of its cluster. */
export const founderOf = (members: number, index: number): ReturnType<typeof initialMembers> =>
  initialMembers(clusterNames(members, index), sha1);
