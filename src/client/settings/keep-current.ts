// The loop of `render --watch` and of `settings`. It carries out the steps of a Schedule, and reports what goes wrong.
import { OperationError } from "../../base/index.ts";
import type { StaleCode } from "../../settings/index.ts";
import { type RenderResult, Schedule, type ScheduleOptions } from "./schedule.ts";

/** The state of the loop after a render or a reload. */
export interface RenderStatus {
  readonly stale: StaleCode | undefined;
  /** It stays `failed` until a reload succeeds, whatever happens to the file meanwhile. */
  readonly reload: "done" | "due" | "failed";
}

export interface RenderHost {
  readonly nowMs: () => number;
  /** Returns early when the signal aborts. */
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  /** Starts to report changes. */
  readonly subscribe: (onChange: () => void) => void;
  readonly render: () => Promise<RenderResult>;
  /** Returns the reason if it fails. */
  readonly reload: () => Promise<string | undefined>;
  readonly log: (message: string) => void;
  readonly onStatus?: (status: RenderStatus) => void;
}

interface LoopOptions extends ScheduleOptions {
  /** The name of the file, for messages. */
  readonly name: string;
  readonly signal: AbortSignal;
}

/**
 * Runs until the signal aborts.
 * @throws OperationError if the first render fails for another reason than an outage.
 */
export async function keepCurrent(
  host: RenderHost,
  { name, signal, ...timing }: LoopOptions,
): Promise<void> {
  const schedule = new Schedule(timing);
  let wakeUp = new AbortController();
  let stale: { readonly outcome: StaleCode; readonly reason: string } | undefined;
  let hasReloadFailed = false;
  let hasChanges = false;
  signal.addEventListener("abort", () => wakeUp.abort(), { once: true });
  host.subscribe(() => {
    hasChanges = true;
    schedule.changed(host.nowMs());
    wakeUp.abort("changed");
  });
  const render = async (): Promise<void> => {
    const followsChange = hasChanges;
    hasChanges = false;
    const result = await host.render();
    if (signal.aborted) return;
    const exitReason = schedule.rendered(host.nowMs(), result);
    const before = stale;
    stale = "reason" in result ? result : undefined;
    if (exitReason !== undefined) {
      reportStatus();
      throw new OperationError(exitReason);
    }
    // A check also fails if it cannot write to our log, and only a message of our own reveals that.
    const isNewCheckFailure = followsChange && stale?.outcome === "check-failed";
    if (stale?.reason === before?.reason && !isNewCheckFailure) return;
    host.log(stale ? `${name} is stale: ${stale.reason}` : `${name} is up to date again`);
  };
  const reload = async (): Promise<void> => {
    const failure = await host.reload();
    if (signal.aborted) return;
    hasReloadFailed = failure !== undefined;
    if (failure === undefined) return schedule.reloadSucceeded();
    const retryMs = schedule.reloadFailed(host.nowMs());
    host.log(`${failure}; retrying in ${retryMs / 1000} s`);
  };
  const reloadStatus = (): RenderStatus["reload"] => {
    if (hasReloadFailed) return "failed";
    return schedule.isReloadDue ? "due" : "done";
  };
  const reportStatus = (): void =>
    host.onStatus?.({ stale: stale?.outcome, reload: reloadStatus() });
  while (!signal.aborted) {
    const step = schedule.next(host.nowMs());
    if (step.action === "wait") {
      wakeUp = new AbortController();
      await host.pause(step.ms, wakeUp.signal);
      continue;
    }
    await (step.action === "render" ? render() : reload());
    if (!signal.aborted) reportStatus();
  }
}
