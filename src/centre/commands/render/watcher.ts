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
import { type Identity, nameOfCanary } from "../../../settings/index.ts";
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
  readonly isInProgram: boolean;
  /** Only `run` has these: whether its program may still turn out to be a short job, and has exited by itself. */
  readonly mayBeJob?: () => boolean;
  readonly hasExited?: () => boolean;
}

export class Watcher {
  readonly reader: SettingsReader;
  readonly #job: WatchJob;
  readonly #stop = new AbortController();
  readonly #host;
  #follower: Follower | undefined;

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

  /** Runs until `stop`, and then writes the last status. */
  async follow(
    destination: Destination,
    { isInProgram, mayBeJob, hasExited }: Following,
  ): Promise<void> {
    const { call, etcd, selection, identity } = this.#job;
    const { environment } = selection;
    const outlastsProcess = !call.flags.bool("no-record");
    const follower = new Follower(destination, {
      isInProgram,
      etcd,
      reader: this.reader,
      settleMs: call.flags.durationMs("settle"),
      report: identity && { etcd, identity, environment, outlastsProcess, mayBeJob },
      host: this.#host,
    });
    this.#follower = follower;
    try {
      await follower.run(this.signal);
    } finally {
      const isOrderly = this.signal.aborted;
      this.stop();
      await follower.close({ isOrderly, hasExited: hasExited?.() === true });
    }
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
