import type { Done } from "./backend-options.ts";

/**
 * The callers that wait until their writes are durable. A caller that arrives during a commit waits
 * for the next one, because the running commit does not contain the open batch.
 */
export class CommitWaiters {
  #ofOpenBatch: Done[] = [];
  #ofRunningCommit: Done[] = [];

  get isEmpty(): boolean {
    return this.#ofRunningCommit.length + this.#ofOpenBatch.length === 0;
  }

  /** True if a caller waits for a commit that has not begun yet. */
  get needsNextCommit(): boolean {
    return this.#ofOpenBatch.length > 0;
  }

  add(done: Done): void {
    this.#ofOpenBatch.push(done);
  }

  /** Call this when the open batch is closed. Its waiters then wait for the commit that begins. */
  batchClosed(): void {
    this.#ofRunningCommit = this.#ofOpenBatch;
    this.#ofOpenBatch = [];
  }

  /** Reports the result of the running commit to its waiters. */
  notify(error: Error | undefined): void {
    const callbacks = this.#ofRunningCommit;
    this.#ofRunningCommit = [];
    for (const done of callbacks) done(error);
  }

  /** Fails every waiter, for when no further commit will run. */
  failAll(error: Error): void {
    this.#ofRunningCommit.push(...this.#ofOpenBatch.splice(0));
    this.notify(error);
  }
}
