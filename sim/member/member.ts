// One member of the simulated cluster. Its disk persists, and each start (a "life") runs the real
// server on it. This file assembles the server's parts, as server/embed does in production.
import { createHash } from "node:crypto";
import { type Id64, type RandomSource, seededRandom } from "../../src/base/index.ts";
import { encodeMetadata, makeMetadata } from "../../src/core/proto/index.ts";
import { MemoryStorage, type Message, snapshotIndex } from "../../src/core/raft/index.ts";
import { repeatableRandom, silentLog } from "../../src/io/host/index.ts";
import type { RaftPort } from "../../src/io/rafthttp/index.ts";
import { Snapshotter } from "../../src/io/snap/index.ts";
import { createWal, walExists } from "../../src/io/wal/index.ts";
import {
  type Booted,
  bootstrap,
  type Credentials,
  type PeerTransport,
  EtcdMember,
} from "../../src/server/member/index.ts";
import { initialMembers } from "../../src/io/initial-cluster/index.ts";
import { authorsAsker } from "./author-requests.ts";
import { SimClock } from "./clock.ts";
import { simCredentials } from "./credentials.ts";
import { SimDatabase } from "./database.ts";
import { type HealingLife, SimHealing } from "./healing.ts";
import { simAsker } from "./peer-questions.ts";
import {
  authorsPath,
  clusterNames,
  databasePath,
  directory,
  healingOptions,
  serverOptions,
  smallAuthorSizes,
  snapDirectory,
  walDirectory,
} from "./settings.ts";
import { type DiskFault, type DiskOperation, SimDisk, type SimDiskOptions } from "../disk/disk.ts";
import { drainSoon, type Loop, Process } from "../loop.ts";
import type { Endpoint } from "../network/network.ts";
import { type Plan, seedFor } from "../plan.ts";
import type { AuthorChecks } from "../judge/author-checks.ts";
import type { RaftChecks, RaftWitness } from "../judge/raft-checks.ts";
import type { TransportDeps } from "../network/rafthttp/transport.ts";
import { type DatabaseCarrier, Reception, SimTransport } from "../network/transport.ts";
import type { Trace } from "../judge/trace.ts";
import { PowerLoss, Violation } from "../judge/violation.ts";

/** Low enough that some WAL writes are synchronous and others run in the background. */
const largeWriteBytes = 1024;
const sha1 = (bytes: Uint8Array): Uint8Array => createHash("sha1").update(bytes).digest();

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
  /** Members ask their peers whether those have founded the cluster anew. */
  readonly checksFounding?: boolean;
  /** The process ended by itself; `error` says why. */
  readonly stopped: (member: SimMember, error: Error) => void;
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
  readonly #scope: MemberScope;
  readonly #joining: Joining;
  readonly #random: RandomSource;
  readonly #diskRandom: RandomSource;
  #disk: SimDisk;
  process: Process | undefined;
  server: EtcdMember | undefined;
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
  /** Called with the id of each request proposed while it is set. */
  asking: ((requestId: Id64) => void) | undefined;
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
    this.witness = scope.checks.add(name, id);
    const { seed } = scope.plan;
    this.#random = seededRandom(seedFor(seed, `member ${name}`));
    this.#diskRandom = seededRandom(seedFor(seed, `disk ${name}`));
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
    (this.server?.peers ?? this.healing.inquiry)?.process(message, () => {});
  }

  // Start and stop ------------------------------------------------------------------------------

  /** Starts the process. Returns "dead" after a power loss during startup, "failed" after a disk error. */
  start(): "running" | "dead" | "failed" {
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
    try {
      if (plan.cluster.heals) this.#repairAndRun(process, clock);
      else this.#run(process, clock);
      return process.isDead ? "dead" : "running";
    } catch (error) {
      if (process.isDead) return "dead";
      if (error instanceof Violation) throw error;
      if (this.hasFailedDisk) return "failed";
      throw new Violation("a member starts", `${this.name}: ${String(error)}`, error);
    }
  }

  #repairAndRun(process: Process, clock: SimClock): void {
    const { plan, carrier, reach, stopped } = this.#scope;
    const { healing, disk } = this;
    if (healing.isRepairing && healing.interruption !== undefined) {
      this.crashAtOperation(healing.interruption.operations, healing.interruption.crash);
      healing.interruption = undefined;
    }
    const random = repeatableRandom(seedFor(plan.seed, `repair ${this.name} ${this.lives}`));
    const life: HealingLife = {
      options: healingOptions(plan, { disk, clock, random }),
      connect: (port) => new SimTransport(this, carrier!, port),
      reach: (id) => reach?.(this, id),
    };
    healing.begin(life, (refusal) => {
      try {
        if (refusal !== undefined) throw refusal;
        disk.mkdir(snapDirectory);
        disk.syncDirectoryNow(directory);
        this.#run(process, clock);
      } catch (error) {
        if (!process.isDead) stopped(this, error as Error);
      }
    });
  }

  #run(process: Process, clock: SimClock): void {
    const { healer } = this.healing;
    const database = this.#openDatabase(process, clock);
    // A call that swallows errors may return normally after a power loss.
    if (process.isDead) return;
    healer?.checkLogExists();
    const found = this.#boot(clock, database);
    if (process.isDead) return;
    this.#restoredIndex = database.consistentIndex;
    const booted = healer?.checkBooted(found, this.#restoredIndex) ?? found;
    this.#reportBeforeCompaction(booted.storage);
    const server = this.#makeServer(booted, database, clock, process);
    if (process.isDead) return;
    if (healer === undefined || this.#scope.checksFounding !== true)
      return this.#serve(process, server, booted);
    const { stopped } = this.#scope;
    const ask = simAsker(clock, (url) => this.#peerAt(server, url));
    healer.checkFounding(server, ask, (refusal) =>
      refusal === undefined ? this.#serve(process, server, booted) : stopped(this, refusal),
    );
  }

  #peerAt({ cluster }: EtcdMember, url: string): EtcdMember | undefined {
    const peer = cluster.members().find(({ peerUrls }) => peerUrls.includes(url));
    return peer && this.#scope.reach?.(this, peer.id);
  }

  #serve(process: Process, server: EtcdMember, booted: Booted): void {
    const { checks, stopped } = this.#scope;
    const { healer } = this.healing;
    if (this.healing.takeCleared()) checks.cleared(this.witness);
    this.booted = booted;
    this.server = server;
    checks.started(this.witness, server.raft, booted.storage);
    this.toldIndex = server.loop.appliedIndex;
    const ready = (): void => {
      if (process.isDead) return;
      this.isReady = true;
      if (!this.healing.ready()) return;
      this.#crashAt = Infinity;
      this.#scope.trace?.line(this.#scope.loop.nowUs, this.name, "is repaired");
    };
    const fail = (error: Error): void => {
      if (!process.isDead) stopped(this, error);
    };
    if (healer === undefined) server.start(ready);
    else healer.start(server, booted, { ask: undefined, ready, fail });
    drainSoon(process);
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

  #boot(clock: SimClock, database: SimDatabase): Booted {
    const { plan } = this.#scope;
    const { segmentBytes } = plan.cluster;
    if (this.#joining.kind === "learner" && !walExists(this.#disk, walDirectory)) {
      return this.#bootLearner(clock, this.#joining);
    }
    return bootstrap({
      disk: this.#disk,
      clock,
      log: silentLog,
      sha1,
      walDirectory,
      ...clusterNames(plan.members, this.index),
      // A member that joined never bootstraps a new cluster, however early it first crashed.
      initialClusterState: this.#joining.kind === "learner" ? "existing" : "new",
      unsafeNoFsync: false,
      walSizes: { segmentBytes, largeWriteBytes },
      recoverDatabase: (logBegins) => database.recover(logBegins),
    });
  }

  /** An empty log; everything else comes from the leader. */
  #bootLearner(clock: SimClock, { id, clusterId }: { id: Id64; clusterId: Id64 }): Booted {
    const { segmentBytes } = this.#scope.plan.cluster;
    const metadata = encodeMetadata(makeMetadata({ nodeID: id, clusterID: clusterId }));
    const wal = createWal(
      {
        disk: this.#disk,
        clock,
        directory: walDirectory,
        syncing: "background",
        segmentBytes,
        largeWriteBytes,
      },
      metadata,
    );
    const storage = new MemoryStorage();
    return { id, clusterId, wal, storage, peers: [], snapshotIndex: 0 };
  }

  /** Opens the database file on the simulated disk. */
  #openDatabase(process: Process, clock: SimClock): SimDatabase {
    const random = repeatableRandom(
      seedFor(this.#scope.plan.seed, `snap ${this.name} ${this.lives}`),
    );
    const disk = this.#disk;
    const directory = snapDirectory;
    this.#snapshotter = new Snapshotter({ disk, clock, random, log: silentLog, directory });
    return new SimDatabase({
      disk,
      path: databasePath,
      snapshotter: this.#snapshotter,
      wake: () => this.server?.loop.wake(),
      onFailure: (error) => {
        if (!process.isDead) this.#scope.stopped(this, error);
      },
    });
  }

  #connect(deps: Omit<TransportDeps, "member" | "snapshotter">): PeerTransport {
    const { connect, carrier } = this.#scope;
    const whole = { ...deps, member: this, snapshotter: this.#snapshotter };
    return connect?.(whole) ?? new SimTransport(this, carrier!, deps.port);
  }

  #makeServer(
    booted: Booted,
    database: SimDatabase,
    clock: SimClock,
    process: Process,
  ): EtcdMember {
    const { plan } = this.#scope;
    const random = repeatableRandom(seedFor(plan.seed, `raft ${this.name} ${this.lives}`));
    const install = database.install.bind(database);
    database.install = (index) => {
      this.installs++;
      return install(index);
    };
    const server: EtcdMember = new EtcdMember({
      options: serverOptions(plan, this.name),
      booted,
      databaseFile: database,
      verifies: true,
      snapshotter: this.#snapshotter,
      authors: plan.cluster.recordsAuthors && {
        disk: this.#disk,
        path: authorsPath,
        sizes: smallAuthorSizes,
        ask: authorsAsker({
          clock,
          random,
          reach: (url) => this.#peerAt(server, url),
          finished: (sender) => this.#scope.authorChecks?.transferred(this.name, server, sender),
        }),
      },
      credentials: this.#credentials(clock),
      clock,
      random,
      log: silentLog,
      sha1,
      connect: (port: RaftPort) => this.#connect({ port, booted, clock, process }),
      send: () => {},
      endTurn: () => {},
      fail: (error) => {
        if (!process.isDead) this.#scope.stopped(this, error);
      },
    });
    this.#scope.authorChecks?.follow(this.name, server);
    const { ids } = server.loop;
    const takeId = ids.nextSuffix.bind(ids);
    ids.nextSuffix = () => {
      const suffix = takeId();
      this.asking?.(ids.whole(suffix));
      return suffix;
    };
    return server;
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
    this.isReady = false;
    this.booted = undefined;
    this.clock = undefined;
    this.witness.raft = undefined;
    this.healing.died();
    this.#crashAt = Infinity;
    this.#nextError = undefined;
    this.hasFailedDisk = false;
  }

  /** The power fails before the disk does its `operations`-th operation from now. */
  crashAtOperation(operations: number, crashed: () => void): void {
    this.#crashAt = this.#disk.operations + operations;
    this.#onCrash = crashed;
  }

  failNext(operation: DiskOperation, fault: DiskFault): void {
    this.#nextError = { operation, fault };
  }

  /** Ends all disk faults and slowdowns. */
  calmDisk(): void {
    this.#isCalm = true;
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

/** Returns the ids of an initial member and of its cluster. */
export const founderOf = (members: number, index: number): ReturnType<typeof initialMembers> =>
  initialMembers(clusterNames(members, index), sha1);
