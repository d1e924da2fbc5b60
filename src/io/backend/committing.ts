import type { Job } from "../../base/index.ts";
import { type Clock, sleep } from "../host/index.ts";
import type { FileBackend } from "./backend.ts";

/**
 * Drives commits and defragmentation when no member's turn does: at startup, at shutdown, for a
 * replaced database and in tools. While the backend waits for the disk, this polls every `idleMs`.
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
    // Wait for the sync's callback and not for a timer, which would not keep the process alive.
    yield backend.isSyncingLastCommit ? (task) => void (waiting = task) : undefined;
  }
  const error = outcome?.error ?? backend.fullError;
  if (error !== undefined) throw error;
}
