// A simulated cluster with backup writers. Their code uses promises, which settle after every event.
// A seed still decides the whole run.
import { createHash } from "node:crypto";
import {
  Archive,
  type BackupOptions,
  BackupStatus,
  type Policy,
  Recorder,
} from "../../src/backup/index.ts";
import { blockingCodec } from "../../src/backup/archive/compression.ts";
import type { ObjectStore } from "../../src/backup/store/object-store.ts";
import type { Wire } from "../../src/client/wire/index.ts";
import {
  type Clock,
  type Disk,
  type LogFields,
  type Random,
  repeatableRandom,
  silentLog,
} from "../../src/io/host/index.ts";
import { LeaderBackup } from "../../src/server/extensions/backup/index.ts";
import { localWire, type Methods } from "../../src/server/extensions/backup/local-wire.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import { services } from "../../src/server/rpc/index.ts";
import type { SimDiskOptions } from "../disk/disk.ts";
import { Process } from "../loop.ts";
import { SimClock } from "../member/clock.ts";
import type { SimMember } from "../member/member.ts";
import { type Plan, seedFor } from "../plan.ts";
import { World } from "../world.ts";

/** Small enough that a short run has snapshots of several parts, full batches and merges. */
const sizes = {
  partBytes: 16 << 10,
  batchBytesMax: 32 << 10,
  mergedBatchesMax: 3,
  replacedMs: 0,
  replayBytesMax: 256 << 10,
};

/** Node runs a nextTick callback only after all pending promise callbacks. */
export const promisesSettled = (): Promise<void> =>
  new Promise((resolve) => process.nextTick(resolve));

export interface Machine {
  readonly process: Process;
  readonly disk: Disk;
  readonly store: ObjectStore;
}

export class BackedUpWorld {
  readonly world: World;
  readonly random: Random;
  readonly keys: Uint8Array[];
  /** By revision, the wall time at which the first member had applied it. */
  readonly madeAtMs = [0, 0];
  readonly clock: Clock;
  /** What the writers have logged. */
  readonly lines: string[] = [];
  /** Called after every event. */
  observe = (): void => {};
  readonly #policy: Policy;
  readonly #wires = new Map<Wire, readonly Process[]>();

  constructor(plan: Plan, policy: Policy) {
    this.world = new World(plan);
    this.random = repeatableRandom(seedFor(plan.seed, "backup"));
    this.keys = plan.seed % 2 === 0 ? [] : [new Uint8Array(32).fill(plan.seed)];
    this.clock = this.#clockOf(new Process("observer"));
    this.#policy = policy;
    for (const member of this.world.members) this.world.start(member);
    this.world.faults.schedule();
  }

  /** Runs for `ms`, or until `isDone`. Returns whether that came true. */
  async run(ms: number, isDone = (): boolean => false): Promise<boolean> {
    const { world } = this;
    const untilUs = world.loop.nowUs + ms * 1000;
    for (await promisesSettled(); !isDone() && world.step(untilUs); await promisesSettled()) {
      this.#noteHistory();
      for (const [wire, ends] of this.#wires) {
        if (ends.some(({ isDead }) => isDead) && this.#wires.delete(wire)) wire.close();
      }
      this.observe();
    }
    return isDone();
  }

  diskOptions(process: Process): SimDiskOptions {
    return { defer: (fn) => void this.world.loop.after(500, process, "backup disk", fn) };
  }

  /** Starts backups inside a running member, as its flags would. */
  startInMember({ server }: SimMember, machine: Machine): BackupStatus {
    const options = this.#optionsOn(machine);
    new LeaderBackup({
      ...options,
      member: server!,
      methods: methodsOf(server!),
      policy: this.#policy,
    });
    return options.status;
  }

  /** Starts `quorate backup` on a machine of its own. Each connection goes to a random member. */
  startCommand(machine: Machine): BackupStatus {
    const options = this.#optionsOn(machine);
    const connect = (): Wire => {
      const { members } = this.world;
      const { server, clock, process, isReady } = members[this.random.below(members.length)]!;
      if (!isReady || server === undefined) throw new Error("connection refused");
      const wire = localWire(methodsOf(server), { clock: clock!, random: this.random });
      this.#wires.set(wire, [process!, machine.process]);
      return wire;
    };
    new Recorder({ ...options, connect, timeoutMs: 5000 }, this.#policy);
    return options.status;
  }

  #optionsOn({ process, disk, store }: Machine): Omit<BackupOptions, "connect" | "timeoutMs"> {
    const host = { disk, clock: this.#clockOf(process), random: this.random };
    const say = (line: string, fields: LogFields = {}): void =>
      void this.lines.push(
        `${this.world.loop.nowUs} ${process.name}: ${line} ${Object.values(fields).join(" ")}`,
      );
    const archive = new Archive(store, { keys: this.keys, host, codec: blockingCodec });
    return {
      host,
      archive,
      sizes,
      writer: process.name,
      log: { ...silentLog, info: say, warn: say },
      status: new BackupStatus(),
      scratchStem: "/scratch",
    };
  }

  #clockOf(process: Process): Clock {
    return new SimClock(this.world.loop, process, this.random, { rate: 1, wallOffsetMs: 0 });
  }

  #noteHistory(): void {
    const { model } = this.world.oracle;
    while (this.madeAtMs.length <= model.revision) this.madeAtMs.push(this.clock.wallMs());
  }
}

export const methodsOf = (server: EtcdMember): Methods =>
  services(server, {
    maxRequestBytes: 1_572_864,
    maxTxnOps: 128,
    sha256: () => createHash("sha256"),
  }).methods;
