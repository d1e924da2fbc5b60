import type { Database } from "../bbolt/index.ts";
import type { BackendOptions } from "./backend-options.ts";
import { Defragmentation, type Defragmented } from "./defrag.ts";

/** Lets concurrent requests share one defragmentation, and reports its duration to the meter. */
export class DefragRequests {
  readonly #database: Database;
  readonly #options: BackendOptions;
  #waiting: Defragmented[] = [];

  constructor(database: Database, options: BackendOptions) {
    this.#database = database;
    this.#options = options;
  }

  /**
   * Starts a defragmentation for the first request. At its end, `onEnd` is called before the
   * requests' callbacks. Returns undefined if a failpoint has failed the request.
   */
  start(done: Defragmented, onEnd: () => void): Defragmentation | undefined {
    const { failpoint, meter } = this.#options;
    // We create no file here, but these failpoints must fail the request as they do in etcd.
    const failed = failpoint?.("defragOpenFileError") ?? failpoint?.("defragdbFail");
    if (failed !== undefined) {
      done(new Error(failed));
      return undefined;
    }
    failpoint?.("defragBeforeCopy");
    this.#waiting = [done];
    const startedMs = meter?.nowMs() ?? 0;
    meter?.defragmenting();
    const ended: Defragmented = (error, shortfall) => {
      const callbacks = this.#waiting;
      this.#waiting = [];
      onEnd();
      meter?.defragmented((meter.nowMs() - startedMs) / 1000);
      for (const one of callbacks) one(error, shortfall);
    };
    return new Defragmentation(this.#database, ended, () => this.#options.wake?.());
  }

  /** Adds a request to the defragmentation that is running. */
  join(running: Defragmentation, done: Defragmented): void {
    this.#waiting.push(done);
    running.joined();
  }
}
