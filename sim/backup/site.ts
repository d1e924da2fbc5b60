// Several clusters of one member, their backup writers and one shared store, in one simulated time.
import assert from "node:assert/strict";
import {
  Archive,
  type BackupOptions,
  BackupStatus,
  Recorder,
  saveSnapshot,
} from "../../src/backup/index.ts";
import { blockingCodec, lengthOf } from "../../src/backup/archive/compression.ts";
import { parseSchedule } from "../../src/backup/record/schedule.ts";
import type { RetentionSetting } from "../../src/backup/record/shared-retention.ts";
import { type ObjectStore, StorageFullError } from "../../src/backup/store/object-store.ts";
import type { UnaryMethod, Wire } from "../../src/client/wire/index.ts";
import { type Random, repeatableRandom, silentLog } from "../../src/io/host/index.ts";
import { localMember } from "../../src/server/extensions/backup/index.ts";
import { localWire } from "../../src/server/extensions/backup/local-wire.ts";
import { SimDisk } from "../disk/disk.ts";
import { RaftChecks } from "../judge/raft-checks.ts";
import { Loop, Process, runEvent } from "../loop.ts";
import { SimClock } from "../member/clock.ts";
import { founderOf, SimMember } from "../member/member.ts";
import type { Plan } from "../plan.ts";
import { planFrom } from "../swarm.ts";
import { methodsOf, promisesSettled } from "./backed-up-world.ts";
import { Holdings } from "./holdings.ts";
import { emptyState, type State } from "./ledger.ts";
import { immediateIo } from "./restore-checks.ts";
import { folderOn, remote } from "./stores.ts";

const basePlan = planFrom({ seed: 1, members: 1, seconds: 20, registers: true });
const plan: Plan = {
  ...basePlan,
  cluster: {
    ...basePlan.cluster,
    heartbeatMs: 500,
    electionMs: 2500,
    clockRates: [],
  },
  disk: { syncUsMin: 100, syncUsMax: 500, slowSyncPpm: 0 },
};
const sizes = {
  partBytes: 64 << 10,
  batchBytesMax: 32 << 10,
  mergedBatchesMax: 8,
  replacedMs: 0,
  replayBytesMax: 1 << 20,
};

export interface Writer {
  readonly status: BackupStatus;
  readonly clock: SimClock;
  readonly intervalMs: number;
  kill(): void;
  pause(ms: number): void;
}

export interface Cluster {
  readonly member: SimMember;
  readonly client: Wire;
  /** The state after every acknowledged request. */
  readonly history: State[];
  readonly writers: Writer[];
}

export interface WriterOptions {
  readonly intervalMs?: number;
  /** The writer is `quorate backup`, which cannot read the member's state directly. */
  readonly isCommand?: boolean;
  readonly wallOffsetMs?: number;
  /** Replaces the connections to the cluster. */
  readonly connect?: () => Wire;
}

export class Site {
  readonly loop = new Loop();
  readonly random: Random;
  /** The true time. */
  readonly clock: SimClock;
  readonly store = folderOn(new SimDisk(immediateIo));
  readonly holdings = new Holdings<Cluster>();
  readonly keys: Uint8Array[] = [];
  readonly clusters: Cluster[] = [];
  /** What the writers have logged. */
  readonly lines: string[] = [];
  /** For the writers that are started from now on. */
  retention: RetentionSetting = { count: 0 };
  /** Every request of a writer fails. */
  isStoreDown = false;
  /** An upload fails if the store would then have more than this many bytes. */
  capacityBytes = Infinity;
  /** How the store reports that. */
  fullError: new (message: string) => Error = StorageFullError;
  /** Called before each removal by a writer. If it throws, the removal fails. */
  beforeRemoval = (): void => {};
  #writers = 0;

  constructor(seed: number) {
    this.random = repeatableRandom(seed);
    this.clock = this.#clockOf(new Process("observer"));
  }

  /** Runs for `ms`, or until `isDone`. */
  async run(ms: number, isDone = (): boolean => false): Promise<void> {
    const untilUs = this.loop.nowUs + ms * 1000;
    for (await promisesSettled(); !isDone(); await promisesSettled()) {
      const event = this.loop.next(untilUs);
      if (event === undefined) return void (this.loop.nowUs = untilUs);
      runEvent(event);
    }
  }

  /** Runs until `work` has settled. */
  async until<Result>(work: Promise<Result>): Promise<Result> {
    let isSettled = false;
    const settle = (): boolean => (isSettled = true);
    work.then(settle, settle);
    await this.run(60_000, () => isSettled);
    assert.ok(isSettled, "a call ends within a simulated minute");
    return await work;
  }

  call<Request, Response>(
    { client }: Cluster,
    method: UnaryMethod<Request, Response>,
    request: Partial<Request>,
  ): Promise<Response> {
    return this.until(client.call(method, request, { timeoutMs: 10_000 }));
  }

  /** Founds a cluster. All have the same flags, and so the same id, unless `prepare` puts another on its disk. */
  async found(
    history = [emptyState],
    prepare?: (disk: SimDisk) => void,
    id = founderOf(1, 0).local.id,
  ): Promise<Cluster> {
    const member: SimMember = new SimMember(
      { index: 0, name: "m0", id },
      {
        plan,
        loop: this.loop,
        // Raft's checks know only logs that they have seen from the first entry on, unlike a restored one.
        checks: Object.assign(new RaftChecks(), { started() {} }),
        carrier: { isConnected: () => false, sends() {}, memberOf: () => undefined, carry() {} },
        beforeCut() {},
        stopped: (_, error) => assert.fail(error),
      },
      { kind: "founder" },
    );
    prepare?.(member.disk);
    member.start();
    await this.run(20_000, () => member.isReady);
    const cluster = { member, history, writers: [], client: this.#connect(member) };
    this.clusters.push(cluster);
    return cluster;
  }

  startWriter(cluster: Cluster, options: WriterOptions = {}): Writer {
    const { intervalMs = 500 } = options;
    const { backup, clock, kill, pause } = this.#machine(cluster, options);
    new Recorder(backup, {
      schedule: parseSchedule("@every 40s", 0)!,
      retention: this.retention,
      intervalMs,
    });
    const writer = { status: backup.status, clock, intervalMs, kill, pause };
    cluster.writers.push(writer);
    return writer;
  }

  killWriters({ writers }: Cluster): void {
    for (const writer of writers.splice(0)) writer.kill();
  }

  /** Runs `quorate backup save`. */
  async save(
    cluster: Cluster,
    retention: RetentionSetting = { count: 0 },
    options: WriterOptions = {},
  ): Promise<void> {
    await this.until(this.startSave(cluster, options, retention));
  }

  /** Like `save`, but the caller runs the simulation. */
  async startSave(
    cluster: Cluster,
    options: WriterOptions,
    retention: RetentionSetting = { count: 0 },
  ): Promise<void> {
    const { backup } = this.#machine(cluster, { ...options, isCommand: true });
    await saveSnapshot(backup, retention);
  }

  async storedBytes(): Promise<number> {
    let bytes = 0;
    for await (const page of this.store.list("", { withSizes: true }))
      for (const object of page) bytes += object.bytes;
    return bytes;
  }

  async #putIfItFits(name: string, pieces: readonly Uint8Array[]): Promise<void> {
    if ((await this.storedBytes()) + lengthOf(pieces) > this.capacityBytes)
      throw new this.fullError("no space left on device");
    await this.store.put(name, pieces);
  }

  #machine(cluster: Cluster, { isCommand = false, wallOffsetMs = 0, connect }: WriterOptions) {
    const [{ loop, random }, { member }] = [this, cluster];
    const process = new Process(`writer ${++this.#writers}`);
    const clock = this.#clockOf(process, wallOffsetMs);
    const disk = new SimDisk({ defer: (fn) => void loop.after(500, process, "backup disk", fn) });
    const [host, wires, server] = [{ disk, clock, random }, new Array<Wire>(), member.server!];
    const observed: ObjectStore = {
      location: this.store.location,
      get: (name) => this.store.get(name),
      list: (prefix) => this.store.list(prefix),
      folders: () => this.store.folders(),
      remove: async (name) => {
        this.beforeRemoval();
        await this.store.remove(name);
      },
      put: (name, pieces) => {
        if (this.capacityBytes < Infinity) return this.#putIfItFits(name, pieces);
        this.holdings.stored(name, cluster, this.clock.wallMs());
        return this.store.put(name, pieces);
      },
    };
    const failurePercent = (): number => (this.isStoreDown ? 100 : 0);
    const store = remote(observed, process, { loop, random, failurePercent });
    const say = (line: string, fields = {}): void =>
      void this.lines.push(
        `${loop.nowUs} ${process.name}: ${line} ${Object.values(fields).join(" ")}`,
      );
    const backup: BackupOptions = {
      host,
      sizes,
      archive: new Archive(store, { keys: this.keys, host, codec: blockingCodec }),
      log: { ...silentLog, info: say, warn: say },
      status: new BackupStatus(),
      writer: process.name,
      scratchStem: "/scratch",
      timeoutMs: 5000,
      connect: connect ?? (() => wires[wires.push(this.#connect(member)) - 1]!),
      ...(!isCommand && { local: localMember(server) }),
    };
    const kill = (): void => {
      process.isDead = true;
      // A dead process sends nothing, not even the last upload that a closed connection would cause.
      store.put = () => new Promise(() => {});
      for (const wire of wires) wire.close();
    };
    const pause = (ms: number): void => loop.pause(process, loop.nowUs + ms * 1000);
    return { backup, clock, kill, pause };
  }

  #connect({ server, clock }: SimMember): Wire {
    return localWire(methodsOf(server!), { clock: clock!, random: this.random });
  }

  #clockOf(process: Process, wallOffsetMs = 0): SimClock {
    return new SimClock(this.loop, process, this.random, { rate: 1, wallOffsetMs });
  }
}
