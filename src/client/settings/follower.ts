// Keeps a destination up to date with its sources, and reports how far it has come.
import type { Source } from "../../settings/index.ts";
import type { Kv } from "../kv.ts";
import type { CanaryMember } from "./canary-member.ts";
import { keepCurrent, type RenderHost } from "./keep-current.ts";
import { DeliveryProgress } from "./progress.ts";
import { targetOfSource, watchTarget } from "./read-layers.ts";
import { Reporter, type ReportOptions } from "./reporter.ts";
import type { RenderResult, ScheduleOptions } from "./schedule.ts";

const watchRetryMsDefault = 1000;

/** Whatever receives the settings, such as a file. */
export interface Destination {
  /** What messages call it. */
  readonly name: string;
  /** Reads the sources, delivers their content, and tells `progress` what the destination now has. */
  readonly render: (progress: DeliveryProgress) => Promise<RenderResult>;
  /** Called if a render has asked for it. Returns the reason if it fails. */
  readonly reload: (progress: DeliveryProgress) => Promise<string | undefined>;
  /** Gets the messages about its own state. By default, they go to the host's log with those of the report. */
  readonly log?: (message: string) => void;
}

interface FollowerOptions extends Omit<ScheduleOptions, "isInCanaryGroup"> {
  readonly etcd: Pick<Kv, "watch">;
  readonly sources: readonly Source[];
  /** The pause before a watch that has ended is replaced. */
  readonly watchRetryMs?: number;
  /** Undefined if no report is written. */
  readonly report: ReportOptions | undefined;
  /** Only for a machine in a canary group. The destination must read through it. */
  readonly canary?: CanaryMember | undefined;
  readonly host: Pick<RenderHost, "nowMs" | "pause" | "log">;
}

export class Follower {
  readonly #destination: Destination;
  readonly #options: FollowerOptions;
  readonly #progress: DeliveryProgress;
  readonly #reporter: Reporter | undefined;
  #tasks: Promise<void>[] = [];
  #onChange = (): void => {};

  constructor(destination: Destination, options: FollowerOptions) {
    const { report, host } = options;
    this.#destination = destination;
    this.#options = options;
    this.#progress = new DeliveryProgress(options.canary?.group);
    const onLost = (): void => {
      this.#progress.doubtRevisions();
      this.requestRender();
    };
    const state = () => this.#progress.state;
    this.#reporter = report && new Reporter(report, { ...host, state, onLost });
  }

  /** Has the sources read again, as if they had changed. */
  requestRender(): void {
    this.#onChange();
  }

  /**
   * Runs until the signal aborts. However it ends, the caller must then abort the signal and call `close`.
   * @throws OperationError if the first render fails for another reason than an outage.
   */
  run(signal: AbortSignal): Promise<void> {
    const { sources, settleMs, isInProgram, host } = this.#options;
    const destination = this.#destination;
    const progress = this.#progress;
    this.#tasks = sources.map((source) => this.#watch(source, signal));
    if (this.#reporter !== undefined) this.#tasks.push(this.#reporter.run(signal));
    const onChange = (): void => this.requestRender();
    const { canary } = this.#options;
    if (canary !== undefined) this.#tasks.push(canary.watch(onChange, host.pause, signal));
    const loopHost: RenderHost = {
      ...host,
      log: destination.log ?? host.log,
      subscribe: (onChange) => (this.#onChange = onChange),
      render: () => destination.render(progress),
      reload: () => destination.reload(progress),
      onStatus: (status) => {
        progress.stepIsDone(status);
        this.#reporter?.notify();
      },
    };
    return keepCurrent(loopHost, {
      name: destination.name,
      settleMs,
      isInProgram,
      isInCanaryGroup: canary !== undefined,
      signal,
    });
  }

  /** Waits for the watches to end, and writes the last report. */
  async close(ending: { readonly isOrderly: boolean }): Promise<void> {
    await Promise.all(this.#tasks);
    await this.#reporter?.close(ending);
  }

  async #watch(source: Source, signal: AbortSignal): Promise<void> {
    const { etcd, host, watchRetryMs = watchRetryMsDefault } = this.#options;
    const onChange = (revision?: number): void => {
      if (revision !== undefined) this.#progress.keysChanged(revision);
      this.requestRender();
    };
    while (!signal.aborted) {
      await watchTarget(etcd, targetOfSource(source), onChange, signal);
      await host.pause(watchRetryMs, signal);
    }
  }
}
