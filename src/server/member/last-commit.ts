// Drives the last commit of a stopping member, whose turns have ended.
import type { Clock } from "../../io/host/index.ts";
import type { BackendDone, DurableBackend } from "./backend-host.ts";

/** Commits what was written and stops the backend; `done` when it is closed. */
export function stopBackend(durable: DurableBackend, clock: Clock, done: BackendDone): void {
  let isStopped = false;
  durable.stop((error) => {
    isStopped = true;
    done(error);
  });
  const step = (): void => {
    if (isStopped) return;
    if (durable.maybeCommit(clock.nowMs())) clock.later(step);
    else clock.after(1, step);
  };
  step();
}
