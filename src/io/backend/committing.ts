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
    yield hasMore || idleMs === 0 ? undefined : sleep(clock, idleMs);
  }
}

/** Commits what was written. A member waits for space on a full disk, but this throws, and leaves the file as it was. */
export function* committingAll(backend: FileBackend, clock: Clock): Job {
  let outcome: { readonly error: Error | undefined } | undefined;
  backend.commit((error) => (outcome = { error }));
  const isOver = (): boolean => outcome !== undefined || backend.fullError !== undefined;
  // A timer would not keep the process alive.
  yield* committingUntil(isOver, backend, { clock, idleMs: 0 });
  const error = outcome?.error ?? backend.fullError;
  if (error !== undefined) throw error;
}
