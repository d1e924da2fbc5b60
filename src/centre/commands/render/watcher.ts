// What render and run share while they follow the settings: the reader, the status, and the rollout.
import { setMaxListeners } from "node:events";
import type { Etcd } from "../../../client/index.ts";
import {
  type Accepted,
  CanaryMember,
  type DeliveryProgress,
  type Destination,
  Follower,
  readFailureOf,
  type Receiver,
  type RenderResult,
  type Selection,
  type SettingsRead,
  SettingsReader,
} from "../../../client/settings/index.ts";
import {
  patchStateIn,
  type Program,
  Rollout,
  sourcesOfRead,
  targetOfRead,
} from "../../rollout/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { type Identity, nameOfCanary, type Reading } from "../../../settings/index.ts";
import { pause } from "../../../terminal/connection/index.ts";
import { rolloutConfigOf, turnsOf } from "./turn-flags.ts";

export interface WatchJob {
  readonly call: Call;
  readonly etcd: Etcd;
  readonly selection: Selection;
  readonly identity: Identity | undefined;
}

/** How one read becomes content. `note` prints what is new about that content. */
export type ContentSource = Pick<Receiver, "reading" | "contentOf"> & {
  readonly note: (...args: Parameters<Receiver["accept"]>) => void;
};

interface Following {
  /** What the status says until the first read. */
  readonly reading: Reading;
  /** Only `run` has it: whether its program has crashed. */
  readonly hasExited?: () => boolean;
}

export class Watcher {
  readonly reader: SettingsReader;
  readonly #job: WatchJob;
  readonly #stop = new AbortController();
  readonly #host;
  #follower: Follower | undefined;
  #mayBeJob = false;

  /** Only a process with --watch can take a canary. */
  constructor(job: WatchJob) {
    const { call, etcd, selection, identity } = job;
    const { environment } = selection;
    const log = (message: string): void => call.err(`${message}\n`);
    const group = call.flags.string("canary") || undefined;
    const name = call.flags.bool("watch") ? identity?.name : undefined;
    const canary =
      name === undefined
        ? undefined
        : CanaryMember.of({ etcd, name, environment, group, log, warn: log });
    setMaxListeners(Infinity, this.signal);
    this.#job = job;
    this.#host = { nowMs: () => performance.now(), pause, log };
    this.reader = new SettingsReader(etcd, selection, canary);
  }

  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  stop(): void {
    this.#stop.abort();
  }

  requestRender(): void {
    this.#follower?.requestRender();
  }

  /** Reads the settings, and gives them to the receiver for that read. */
  render(
    progress: DeliveryProgress,
    receiverOf: (read: SettingsRead) => Receiver,
  ): Promise<RenderResult> {
    return this.reader
      .read(this.signal)
      .then((read) => this.reader.deliver(read, receiverOf(read), progress))
      .catch((error: unknown) => readFailureOf(error, this.#job.etcd.endpoints));
  }

  /**
   * Reports that a program is about to start with this read, and then reads again. A wait has either
   * seen the report, or is about a change that the second read has. The status ends with the process until `keepStatus`.
   */
  async announce<Read>(
    { revision, version: { keyCounts } }: SettingsRead,
    reading: Reading,
    readAgain: () => Promise<Read>,
  ): Promise<Read> {
    const { canary } = this.reader;
    const delivered = { revision, contentRevision: revision, keyCounts };
    const starting = {
      revision: 0,
      contentRevision: 0,
      keyCounts: [],
      rollout: { step: "starting", revision, keyCounts },
    } as const;
    this.#mayBeJob = true;
    const follower = this.#followerOf(reading);
    await follower.announce({
      ...reading,
      ...(this.#job.call.flags.bool("watch") ? starting : delivered),
      stale: null,
      reloadFailed: false,
      ...(canary && { canary: { group: canary.group, revision: 0, state: "none", holds: 0 } }),
    });
    try {
      return await readAgain();
    } catch (error) {
      await follower.close({ isOrderly: true });
      throw error;
    }
  }

  /** The program is no short job, so its status outlasts it. */
  keepStatus(): void {
    this.#mayBeJob = false;
    this.requestRender();
  }

  /** Runs until `stop`, and then writes the last status. */
  async follow(destination: Destination, { reading, hasExited }: Following): Promise<void> {
    const follower = this.#followerOf(reading);
    try {
      await follower.run(destination, this.signal);
    } finally {
      const isOrderly = this.signal.aborted;
      this.stop();
      await follower.close({ isOrderly, hasExited: hasExited?.() === true });
    }
  }

  #followerOf(reading: Reading): Follower {
    const { call, etcd, selection, identity } = this.#job;
    const { environment } = selection;
    const outlastsProcess = !call.flags.bool("no-record");
    const mayBeJob = (): boolean => this.#mayBeJob;
    return (this.#follower ??= new Follower(reading, {
      isInProgram: reading.isEnvironment === true,
      etcd,
      reader: this.reader,
      settleMs: call.flags.durationMs("settle"),
      report: identity && { etcd, identity, environment, outlastsProcess, mayBeJob },
      host: this.#host,
    }));
  }

  rolloutOf(program: Program): Rollout {
    const { etcd, selection } = this.#job;
    return new Rollout(rolloutConfigOf(this.#job), {
      program,
      readSources: () =>
        new SettingsReader(etcd, selection).read(this.signal).then(sourcesOfRead, () => undefined),
      turns: turnsOf(this.#job),
      host: {
        ...this.#host,
        onChange: () => this.#follower?.refresh(),
        onFailedCanary: ({ canary, patch }, cause) =>
          this.reader.canary?.fail({ name: canary!, patch: patch! }, cause),
      },
    });
  }

  /** A destination that only offers the settings to a rollout, and reports how far that has come. */
  offering(
    rollout: Rollout,
    sourceOf: (read: SettingsRead) => ContentSource,
  ): Destination["render"] {
    const hasHealthCheck = this.#job.call.flags.isChanged("health");
    return (progress) =>
      this.render(progress, (read) => {
        const source = sourceOf(read);
        const accept: Receiver["accept"] = async (layers, origin): Promise<Accepted> => {
          const content = source.contentOf(layers);
          source.note(layers, origin);
          const target = targetOfRead(read, { content, origin });
          const standing = rollout.offer(target, (patch) => patchStateIn(read, patch));
          const isReported =
            standing.step !== "refused" && (standing.step !== "healthy" || hasHealthCheck);
          progress.rolloutIs(isReported ? standing : undefined);
          if (standing.step === "refused")
            return { outcome: standing.outcome, reason: standing.reason };
          return standing.step === "healthy"
            ? { outcome: "delivered", content }
            : { outcome: "deferred" };
        };
        return {
          ...source,
          accept,
          admitsCanary: (pointer, stored) => rollout.admitsCanary(nameOfCanary(pointer), stored),
        };
      });
  }
}
