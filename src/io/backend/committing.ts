import type { Job } from "../../base/index.ts";
import { type Clock, sleep } from "../host/index.ts";
import type { FileBackend } from "./backend.ts";

/**
 * Advances commits and defragmentation where no member's turn does: at a start, at a stop, in a replaced
 * database and in a tool. While the backend waits for the disk, it looks again every `idleMs`.
 */
export function* committingUntil(
  isDone: () => boolean,
  backend: Pick<FileBackend, "maybeCommit">,
  { clock, idleMs }: { readonly clock: Clock; readonly idleMs: number },
): Job {
  while (!isDone()) {
    const hasMore = backend.maybeCommit(clock.nowMs());
    yield hasMore ? undefined : sleep(clock, idleMs);
  }
}

/** Commits what was written. A member waits for space on a full disk, but this throws, and leaves the file as it was. */
export function* committingAll(backend: FileBackend, clock: Clock): Job {
  let outcome: { readonly error: Error | undefined } | undefined;
  let waiting: { resume(): void } | undefined;
  backend.commit((error) => {
    outcome = { error };
    waiting?.resume();
  });
  while (outcome === undefined && backend.fullError === undefined) {
    backend.maybeCommit(clock.nowMs());
    // A timer would not keep the process alive, but a sync does.
    yield backend.isSyncingLastCommit ? (task) => void (waiting = task) : undefined;
  }
  const error = outcome?.error ?? backend.fullError;
  if (error !== undefined) throw error;
}
