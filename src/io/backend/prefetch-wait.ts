import type { Database, Prefetch } from "../bbolt/index.ts";

/** Suspends one stepwise task, such as a commit, while its pages are loaded off the main thread. */
export class PrefetchWait {
  /** The job must take no step while this is set. */
  isWaiting = false;
  readonly #database: Database;
  readonly #wake: (() => void) | undefined;

  /** `wake` is called when the pages are loaded. Without it, nothing is prefetched. */
  constructor(database: Database, wake: (() => void) | undefined) {
    this.#database = database;
    this.#wake = wake;
  }

  /** The callback for the job's next step; undefined if the file is not prefetched. */
  get prefetch(): Prefetch | undefined {
    return this.#wake !== undefined && this.#database.prefetches ? this.#start : undefined;
  }

  readonly #start: Prefetch = (request) => {
    this.isWaiting = this.#database.prefetch(request, () => {
      this.isWaiting = false;
      this.#wake?.();
    });
    return this.isWaiting;
  };
}
