// One machine: a name, an address, a list and a disk. It runs the server's own startup.
import { type Job, type RandomSource, seededRandom } from "../../src/base/index.ts";
import type { Message } from "../../src/core/raft/index.ts";
import { calledBack, type Log, repeatableRandom, sleep } from "../../src/io/host/index.ts";
import {
  type Admission,
  Autopilot,
  type AutopilotSettings,
} from "../../src/server/extensions/autopilot/index.ts";
import type { EtcdMember, ServerOptions } from "../../src/server/member/index.ts";
import { Healer } from "../../src/server/extensions/healing/index.ts";
import {
  openingAutopilot,
  openingFiles,
  type StartDeps,
  starting,
} from "../../src/server/start/index.ts";
import { SimDisk, type SimDiskOptions } from "../disk/disk.ts";
import { PowerLoss, Violation } from "../judge/violation.ts";
import { type Loop, Process } from "../loop.ts";
import { SimClock } from "../member/clock.ts";
import { runStart, sha1, simPorts, simStartDeps } from "../member/startup.ts";
import { healingOptions, directory, walDirectory } from "../member/settings.ts";
import { AddressTransport, askerOf, type Life, type Wires } from "./transport.ts";

export interface Site extends Wires {
  readonly loop: Loop;
  readonly random: RandomSource;
  readonly settings: AutopilotSettings;
  logOf(machine: Machine): Log;
}

/** A short log, so that most newcomers get a snapshot. */
const serverOptions: Omit<ServerOptions, "name" | "clientUrls"> = {
  heartbeatMs: 200,
  electionMs: 1000,
  preVote: true,
  maxRequestBytes: 1_572_864,
  snapshotCatchUpEntries: 20,
  quotaBackendBytes: 0,
  snapshotCount: 40,
  maxWalFiles: 5,
  maxSnapshotFiles: 5,
  maxLearners: 1,
  // etcd's own check would hide the autopilot's mistakes.
  strictReconfigCheck: false,
  compactionSleepMs: 10,
  autoCompaction: { mode: "periodic", retention: 0 },
  watchProgressNotifyMs: 600_000,
  serverVersion: "3.7.0",
};

export class Machine {
  readonly index: number;
  readonly name: string;
  url: string;
  resolvesItself = false;
  /** The value of --initial-cluster. */
  list = "";
  life: Life | undefined;
  isReady = false;
  /** Counts the disks that this machine has had. */
  disks = 1;
  /** When the process ended; Infinity while it runs. */
  downSinceUs = 0;
  readonly #site: Site;
  #disk: SimDisk;
  #crashAt = Infinity;

  constructor(index: number, name: string, site: Site) {
    this.index = index;
    this.name = name;
    this.url = `http://${name}:2380`;
    this.#site = site;
    this.#disk = new SimDisk(this.#diskOptions());
  }

  get process(): Process | undefined {
    return this.life?.process;
  }
  get server(): EtcdMember | undefined {
    return this.life?.server;
  }

  /** Whether it says that it has stopped serving, because another side lacks its writes. */
  get isSplit(): boolean {
    const waits = this.life?.autopilot?.status.waits ?? [];
    return waits.some(({ what }) => what.startsWith(`${this.name} has stopped serving`));
  }

  /** Stops the process as SIGTERM does. */
  terminate(done: () => void): void {
    const end = (): void => {
      this.kill({ power: false });
      done();
    };
    if (!this.isReady) return end();
    this.life!.autopilot!.awaitStop(() => this.#site.loop.after(0, undefined, "exit", end));
  }

  receive(message: Message): void {
    this.server?.peers?.process(message, () => {});
  }

  start({ forceNewCluster = false, movedFrom = [] as readonly string[] } = {}): void {
    if (this.life !== undefined) return;
    const { loop, random, settings } = this.#site;
    const process = new Process(this.name);
    const rate = 0.95 + random.below(11) / 100;
    const clock = new SimClock(loop, process, seededRandom(random.bits32()), {
      rate,
      wallOffsetMs: 0,
    });
    const life: Life = { process, clock };
    this.life = life;
    this.downSinceUs = Infinity;
    this.#disk = this.#disk.reopened(this.#diskOptions());
    const host = { disk: this.#disk, clock, random: repeatableRandom(random.bits32()) };
    const names = { name: this.name, peerUrls: [this.url], initialCluster: this.list, token: "" };
    const files = { directory, walDirectory, sha1, log: this.#site.logOf(this) };
    const restart = (): void => {
      this.kill({ power: false });
      this.start();
    };
    const autopilot = new Autopilot(
      {
        ...serverOptions,
        ...settings,
        ...host,
        ...names,
        ...files,
        mayBootstrap: true,
        forceNewCluster,
        movedFrom,
      },
      { ask: askerOf(this.#site, this, life), restart, fail: this.#failureOf(life) },
    );
    life.autopilot = autopilot;
    const deps = simStartDeps({
      config: { initialCluster: this.list, initialClusterToken: "", autopilot: settings },
      options: { ...serverOptions, name: this.name, clientUrls: [`http://${this.name}:2379`] },
      segmentBytes: 16_384,
      host,
      fail: this.#failureOf(life),
    });
    runStart(deps, this.#starting(life, deps, restart));
  }

  /** With `power`, the disk loses a random part of what was not synced. */
  kill({ power }: { power: boolean }): void {
    if (this.life === undefined) return;
    this.life.process.isDead = true;
    this.life = undefined;
    this.isReady = false;
    this.downSinceUs = this.#site.loop.nowUs;
    this.#crashAt = Infinity;
    if (power) this.#disk = this.#disk.crash(this.#site.random, this.#diskOptions());
    else this.#disk = this.#disk.reopened(this.#diskOptions());
  }

  wipe(): void {
    this.kill({ power: false });
    this.#disk = new SimDisk(this.#diskOptions());
    this.disks++;
  }

  /** Becomes a clone of `original`. Its disk is what a power loss would leave of the original's now. */
  copyFrom(original: Machine): void {
    this.kill({ power: false });
    const choices = original.#disk.crashChoices();
    choices.takeRandom(this.#site.random);
    this.#disk = original.#disk.restarted(choices, this.#diskOptions());
    this.list = original.list;
  }

  /** Cuts the power after this many more disk operations, and restores it a second later. */
  crashAfter(operations: number): void {
    this.#crashAt = operations;
  }

  #failureOf({ process }: Life): (error: Error) => void {
    return (error) => {
      if (process.isDead) return;
      if (error instanceof Violation) throw error;
      // Nothing is promised to a copy.
      if (this.#site.copies.includes(this)) return this.kill({ power: false });
      throw new Violation(
        "a member never stops by itself",
        `${this.name}: ${String(error)}`,
        error,
      );
    };
  }

  *#starting(life: Life, deps: StartDeps, restart: () => void): Job {
    const autopilot = life.autopilot!;
    const healer = new Healer(healingOptions(serverOptions, deps.host));
    const lock = yield* openingAutopilot(deps, autopilot);
    if (lock === undefined) return restart();
    const admission = yield* calledBack<Admission | undefined>((done) =>
      autopilot.awaitAdmission(done),
    );
    yield sleep(life.clock, this.#site.random.below(300));
    lock.release();
    const files = yield* openingFiles(deps);
    const ports = simPorts({
      ask: askerOf(this.#site, this, life),
      connect: () => ({
        connect: (port) => (life.transport = new AddressTransport(this.#site, this, port)),
        removed: () => autopilot.removed(),
      }),
      starts: (server) => Object.assign(life, { server, snapshotter: files.snapshotter }),
      ready: () => {
        autopilot.ready();
        this.isReady = !life.process.isDead;
      },
    });
    yield* starting({ ...deps, ...files, healer, autopilot, admission }, ports);
  }

  #diskOptions(): SimDiskOptions {
    const { loop, random } = this.#site;
    const { process } = this;
    return {
      defer: (fn, operation) => void loop.after(100 + random.below(3000), process, operation, fn),
      fault: (operation) => {
        if (this.#crashAt-- > 0) return undefined;
        this.kill({ power: true });
        loop.after(1_000_000, undefined, "power", () => this.start());
        throw new PowerLoss(`${this.name} before ${operation}`);
      },
    };
  }
}
