// A real member that is a cluster by itself, on a simulated disk whose files can be copied and put back.
import { type Job, type RandomSource, seededRandom } from "../../src/base/index.ts";
import { existsOn, repeatableRandom } from "../../src/io/host/index.ts";
import type { SparseBytes } from "../../src/io/memory-disk/index.ts";
import type { EtcdMember } from "../../src/server/member/index.ts";
import { Healer } from "../../src/server/extensions/healing/index.ts";
import { openingFiles, type StartDeps, starting } from "../../src/server/start/index.ts";
import { SimDisk, type SimDiskOptions } from "../disk/disk.ts";
import { hold } from "../judge/violation.ts";
import { drainSoon, Loop, Process, runEvent } from "../loop.ts";
import { SimClock } from "../member/clock.ts";
import { simAsker } from "../member/peer-questions.ts";
import { runStart, simPorts, simStartDeps } from "../member/startup.ts";
import {
  authorsPath,
  clusterNames,
  healingOptions,
  serverOptions,
  snapDirectory,
  walDirectory,
} from "../member/settings.ts";
import type { Plan } from "../plan.ts";

/** "other" stands for Go's etcd, which leaves the file, and erases the stamp. */
export type Program = "recording" | "flag off" | "other";

export type Files = ReadonlyMap<string, SparseBytes>;

const waitUsMax = 60_000_000;

export class LoneMember {
  readonly #loop = new Loop();
  readonly #plan: Plan;
  readonly #random: RandomSource;
  #disk: SimDisk;
  #process = new Process("m0");
  #server: EtcdMember | undefined;

  constructor(plan: Plan, random: RandomSource) {
    this.#plan = plan;
    this.#random = random;
    this.#disk = new SimDisk(this.#diskOptions());
    this.#disk.mkdir(snapDirectory);
    this.#disk.settleEverything();
  }

  get server(): EtcdMember {
    return this.#server!;
  }

  /** Returns when the member has applied its log, and is ready. */
  start(program: Program, { isForced = false } = {}): void {
    this.#process = new Process("m0");
    this.#disk = this.#disk.reopened(this.#diskOptions());
    const disk = this.#disk;
    const random = repeatableRandom(this.#random.bits32());
    const clockRandom = seededRandom(this.#random.bits32());
    const clock = new SimClock(this.#loop, this.#process, clockRandom, {
      rate: 1,
      wallOffsetMs: 0,
    });
    const deps = simStartDeps({
      config: {
        ...clusterNames(1, 0),
        forceNewCluster: isForced,
        recordsAuthors: program === "recording",
      },
      options: serverOptions(this.#plan, "m0"),
      segmentBytes: this.#plan.cluster.segmentBytes,
      host: { disk, clock, random },
      fail: (error) => {
        throw error;
      },
    });
    this.wait((ready) => runStart(deps, this.#starting(deps, program, ready)));
  }

  *#starting(deps: StartDeps, program: Program, ready: () => void): Job {
    const healer = new Healer(healingOptions(this.#plan.cluster, deps.host));
    const files = yield* openingFiles(deps);
    if (program === "other") files.backend.host.durable.authorsStamp = undefined;
    const ask = simAsker(deps.host.clock, () => undefined);
    const ports = simPorts({ ask, ready, starts: (server) => (this.#server = server) });
    yield* starting({ ...deps, ...files, healer }, ports);
  }

  /** Runs the member until `done` is called. */
  wait(begin: (done: () => void) => void): void {
    let isDone = false;
    begin(() => (isDone = true));
    this.#run(waitUsMax, () => isDone);
    hold(isDone, "a run comes to its end", () => "the member does not respond");
  }

  runFor(us: number): void {
    this.#run(us, () => false);
  }

  /** The system writes all that it has buffered. */
  writeBack(): void {
    this.#disk.settleEverything();
  }

  end(how: "stop" | "kill" | "power loss"): void {
    if (how === "stop") this.wait((done) => this.server.stop(done));
    this.#process.isDead = true;
    this.#server = undefined;
    const options = this.#diskOptions();
    this.#disk =
      how === "power loss" ? this.#disk.crash(this.#random, options) : this.#disk.reopened(options);
  }

  /** Copies the files that etcd has too. */
  copyData(): Files {
    const paths = [walDirectory, snapDirectory].flatMap((directory) =>
      this.#disk.readdir(directory).map((name) => `${directory}/${name}`),
    );
    return new Map(paths.map((path) => [path, this.#disk.copyOf(path)]));
  }

  copyAuthors(): Files {
    const paths = [authorsPath].filter((path) => existsOn(this.#disk, path));
    return new Map(paths.map((path) => [path, this.#disk.copyOf(path)]));
  }

  /** Replaces the log and the database, and leaves the file of authors. */
  putBackData(files: Files): void {
    for (const directory of [walDirectory, snapDirectory]) {
      this.#disk.rmtree(directory);
      this.#disk.mkdir(directory);
    }
    this.putBack(files);
  }

  putBack(files: Files): void {
    for (const [path, content] of files) this.#disk.putBack(path, content);
    this.writeBack();
  }

  #run(us: number, isDone: () => boolean): void {
    const loop = this.#loop;
    const untilUs = loop.nowUs + us;
    drainSoon(this.#process);
    while (!isDone()) {
      const event = loop.next(untilUs);
      if (event === undefined) return void (loop.nowUs = untilUs);
      runEvent(event);
    }
  }

  /** Some operations are slow, so that the file of authors can be ahead of the database or behind it. */
  #diskOptions(): SimDiskOptions {
    const process = this.#process;
    return {
      defer: (run, operation) => {
        const usMax = this.#random.below(5) === 0 ? 200_000 : 2000;
        this.#loop.after(1 + this.#random.below(usMax), process, operation, run);
      },
    };
  }
}
