// Keeps a destination up to date with its sources, and reports how far it has come.
import type { DeliveryState, Reading, Source } from "../../settings/index.ts";
import type { Kv } from "../kv.ts";
import type { Batch, Watch } from "../watch/watch.ts";
import type { ProgressCheck } from "../watch/watcher.ts";
import { keepCurrent, type RenderHost } from "./keep-current.ts";
import { DeliveryProgress } from "./progress.ts";
import { followWatch } from "./read-layers.ts";
import type { SettingsReader } from "./reader.ts";
import { type Ending, Reporter, type ReportOptions } from "./reporter.ts";
import type { RenderResult, ScheduleOptions } from "./schedule.ts";
import { targetOfSource } from "./source-keys.ts";

const watchRetryMsDefault = 1000;

/** Whatever receives the settings, such as a file. */
export interface Destination {
  /** What messages call it. */
  readonly name: string;
  /** Reads the sources, delivers their content, and tells `progress` what the destination now has. */
  readonly render: (progress: DeliveryProgress) => Promise<RenderResult>;
  /** Called if a render has asked for it. Returns the reason if it fails. */
  readonly reload?: (progress: DeliveryProgress) => Promise<string | undefined>;
  /** Gets the messages about its own state. By default, they go to the host's log with those of the report. */
  readonly log?: (message: string) => void;
}

interface FollowerOptions extends ScheduleOptions {
  readonly etcd: Pick<Kv, "watch">;
  /** The destination must read through it. */
  readonly reader: SettingsReader;
  /** The pause before a watch that has ended is replaced. */
  readonly watchRetryMs?: number;
  /** Undefined if no report is written. */
  readonly report: ReportOptions | undefined;
  readonly host: Pick<RenderHost, "nowMs" | "pause" | "log">;
}

interface SourceWatch {
  readonly stop: AbortController;
  /** It is replaced some time after it has ended. */
  newest?: Watch;
}

export class Follower {
  readonly #options: FollowerOptions;
  readonly #progress: DeliveryProgress;
  readonly #reporter: Reporter | undefined;
  readonly #tasks = new Set<Promise<void>>();
  readonly #watches = new Map<string, SourceWatch>();
  #onChange = (): void => {};

  /** The status has `reading` until the first read. */
  constructor(reading: Reading, options: FollowerOptions) {
    const { report, host } = options;
    this.#options = options;
    this.#progress = new DeliveryProgress(reading, options.reader.canary);
    const onLost = (): void => {
      this.#progress.doubtRevisions();
      this.requestRender();
    };
    const state = () => this.#progress.state;
    const failures = options.reader.canary?.failures;
    this.#reporter = report && new Reporter(report, { ...host, state, onLost, failures });
  }

  /** Writes a status before `run`. It returns when that has succeeded or failed, and the caller must call `close`. */
  async announce(state: DeliveryState): Promise<void> {
    await this.#reporter?.announce(state);
  }

  /** Has the sources read again, as if they had changed. */
  requestRender(): void {
    this.#options.reader.changed();
    this.#onChange();
  }

  /** Has the destination render again, because its own state has changed. */
  refresh(): void {
    this.#onChange();
  }

  /**
   * Runs until the signal aborts. However it ends, the caller must then abort the signal and call `close`.
   * @throws OperationError if the first render fails for another reason than an outage.
   */
  run(destination: Destination, signal: AbortSignal): Promise<void> {
    const { reader, settleMs, isInProgram, host } = this.#options;
    const progress = this.#progress;
    this.#updateWatches(signal);
    reader.relyOn(() => this.#beginCheck());
    if (this.#reporter !== undefined) this.#tasks.add(this.#reporter.run(signal));
    const onChange = (): void => this.requestRender();
    if (reader.canary) this.#tasks.add(reader.canary.watch(onChange, host.pause, signal));
    const loopHost: RenderHost = {
      ...host,
      log: destination.log ?? host.log,
      subscribe: (onChange) => (this.#onChange = onChange),
      render: () => destination.render(progress).finally(() => this.#updateWatches(signal)),
      async reload() {
        const failure = await destination.reload?.(progress);
        if (failure !== undefined && !signal.aborted) reader.canary?.reloadHasFailed();
        return failure;
      },
      onStatus: (status) => {
        progress.stepIsDone(status);
        this.#reporter?.notify();
      },
    };
    return keepCurrent(loopHost, { name: destination.name, settleMs, isInProgram, signal });
  }

  /** Waits for the watches to end, and writes the last report. */
  async close(ending: Ending): Promise<void> {
    await Promise.all(this.#tasks);
    await this.#reporter?.close(ending);
  }

  /** It asks one watch after the other, because one progress notification advances all of a stream. */
  #beginCheck(): ProgressCheck {
    const checks = Array.from(this.#watches.values(), ({ newest }) => newest?.beginCheck());
    return async (revision) => {
      for (const check of checks) if ((await check?.(revision)) !== true) return false;
      return true;
    };
  }

  #updateWatches(signal: AbortSignal): void {
    if (signal.aborted) return;
    const wanted = new Map(
      this.#options.reader.watched.map((each) => [each.kind + each.key, each]),
    );
    for (const [id, { stop }] of this.#watches) {
      if (wanted.has(id)) continue;
      stop.abort();
      this.#watches.delete(id);
    }
    for (const [id, source] of wanted) {
      if (this.#watches.has(id)) continue;
      const watch = { stop: new AbortController() };
      this.#watches.set(id, watch);
      const task = this.#watch(source, watch, AbortSignal.any([signal, watch.stop.signal]));
      this.#tasks.add(task);
      void task.then(() => this.#tasks.delete(task));
    }
  }

  async #watch(source: Source, watch: SourceWatch, signal: AbortSignal): Promise<void> {
    const { etcd, host, watchRetryMs = watchRetryMsDefault } = this.#options;
    const onChange = (batch?: Batch): void => {
      if (batch === undefined) this.#reporter?.doubtCluster();
      else {
        const deletes = batch.events.some(({ type }) => type === "delete");
        this.#progress.keysChanged(batch.revision, { deletes });
      }
      this.#reporter?.notify();
      this.requestRender();
    };
    while (!signal.aborted) {
      watch.newest = etcd.watch(targetOfSource(source), { signal });
      await followWatch(watch.newest, onChange);
      await host.pause(watchRetryMs, signal);
    }
  }
}
