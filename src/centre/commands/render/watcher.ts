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
  ClusterTurns,
  LocalTurns,
  nameOfCanary,
  patchStateIn,
  type Program,
  Rollout,
  sourcesOfRead,
  targetOfRead,
} from "../../rollout/index.ts";
import type { Call } from "../../../io/command-line/index.ts";
import { hashOfKey, type Identity, placeOf, statusesPrefixOf } from "../../../settings/index.ts";
import { pause } from "../../../terminal/connection/index.ts";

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
    options: { readonly isInProgram: boolean },
  ): Promise<void> {
    const { call, etcd, selection, identity } = this.#job;
    const outlastsProcess = !call.flags.bool("no-record");
    const follower = new Follower(destination, {
      ...options,
      etcd,
      reader: this.reader,
      settleMs: call.flags.durationMs("settle"),
      report: identity && { etcd, identity, environment: selection.environment, outlastsProcess },
      host: this.#host,
    });
    this.#follower = follower;
    try {
      await follower.run(this.signal);
    } finally {
      const isOrderly = this.signal.aborted;
      this.stop();
      await follower.close({ isOrderly });
    }
  }

  rolloutOf(program: Program): Rollout {
    const { call, etcd, selection, identity } = this.#job;
    const { flags } = call;
    const { environment } = selection;
    // Replicas that `run` starts on one host differ only in such things.
    const instance = identity?.kind === "program" ? [flags.string("health"), process.cwd()] : [];
    return new Rollout({
      name: identity?.name ?? "this machine",
      place: hashOfKey(JSON.stringify([identity && placeOf(identity), ...instance])).slice(0, 16),
      timeoutMs: flags.durationMs("health-timeout"),
      minHealthyMs: flags.durationMs("min-healthy"),
      program,
      readSources: () =>
        new SettingsReader(etcd, selection).read(this.signal).then(sourcesOfRead, () => undefined),
      turns:
        environment !== undefined && flags.isChanged("health")
          ? new ClusterTurns(etcd, {
              folder: statusesPrefixOf(environment),
              atOnce: flags.integer("at-once"),
            })
          : new LocalTurns(),
      host: { ...this.#host, onChange: () => this.#follower?.refresh() },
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
