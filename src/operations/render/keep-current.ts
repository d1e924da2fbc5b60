// The loop of `render --watch`. It carries out the steps of a Schedule, and reports what goes wrong.
import { OperationError } from "../connection/index.ts";
import { type RenderResult, Schedule } from "./schedule.ts";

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
}

interface LoopOptions {
  /** The name of the file, for messages. */
  readonly name: string;
  readonly settleMs: number;
  readonly signal: AbortSignal;
}

/**
 * Runs until the signal aborts.
 * @throws OperationError if the first render fails for another reason than an outage.
 */
export async function keepCurrent(
  host: RenderHost,
  { name, settleMs, signal }: LoopOptions,
): Promise<void> {
  const schedule = new Schedule(settleMs);
  let wakeUp = new AbortController();
  let staleReason: string | undefined;
  signal.addEventListener("abort", () => wakeUp.abort(), { once: true });
  host.subscribe(() => {
    schedule.changed(host.nowMs());
    wakeUp.abort("changed");
  });
  const render = async (): Promise<void> => {
    const result = await host.render();
    if (signal.aborted) return;
    const exitReason = schedule.rendered(host.nowMs(), result);
    if (exitReason !== undefined) throw new OperationError(exitReason);
    const reason = "reason" in result ? result.reason : undefined;
    if (reason === staleReason) return;
    host.log(reason === undefined ? `${name} is up to date again` : `${name} is stale: ${reason}`);
    staleReason = reason;
  };
  const reload = async (): Promise<void> => {
    const failure = await host.reload();
    if (signal.aborted) return;
    if (failure === undefined) return schedule.reloadSucceeded();
    const retryMs = schedule.reloadFailed(host.nowMs());
    host.log(`${failure}; retrying in ${retryMs / 1000} s`);
  };
  while (!signal.aborted) {
    const step = schedule.next(host.nowMs());
    if (step.action === "wait") {
      wakeUp = new AbortController();
      await host.pause(step.ms, wakeUp.signal);
    } else if (step.action === "render") await render();
    else await reload();
  }
}
