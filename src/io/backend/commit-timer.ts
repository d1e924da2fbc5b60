// Times a commit as etcd's metric does: the writing of its pages, and its syncs.
import type { Database, Prefetch } from "../bbolt/index.ts";

/**
 * A commit is built in small steps, and the member serves clients between them. Those pauses say nothing
 * about the disk, which is what alerts on this metric watch, so they are left out. The time that a finished
 * sync waits for the main thread is counted, because Node does not say when the sync itself ended.
 */
export class CommitTimer {
  readonly #nowMs: () => number;
  /** Moves forward by the length of each pause. */
  #startedMs = 0;
  #pausedAtMs = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get elapsedMs(): number {
    return this.#nowMs() - this.#startedMs;
  }

  start(): void {
    this.#startedMs = this.#pausedAtMs = this.#nowMs();
  }

  /** Runs one step of the commit, and returns true if more can be done right away. */
  step(database: Database, pages: number, prefetch: Prefetch | undefined): boolean {
    if (database.stage !== "building") return database.step(pages, prefetch);
    this.#startedMs += this.#nowMs() - this.#pausedAtMs;
    const hasMore = database.step(pages, prefetch);
    this.#pausedAtMs = this.#nowMs();
    return hasMore;
  }
}
