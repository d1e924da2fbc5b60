// A long read takes many steps, and a snapshot from the leader can replace the member's database
// between two of them. For example, a follower streams a list to a slow client, falls behind, and
// installs a snapshot. The rest of the list must still come from the old database.
//
// Every long read therefore runs inside `hold`, which gives it the current store and keeps that
// store's file open. The read's pins are in that store too. A replaced file is unlinked, but uses
// disk space until it is closed. That happens when its last read has finished, or when no read has
// taken a step for a minute.
import { type Job, stepWhen } from "../../base/index.ts";
import { Code, errors, EtcdError } from "../../core/errors/index.ts";
import type { Store } from "../../core/mvcc/index.ts";
import { committingUntil } from "../../io/backend/index.ts";
import { type Clock, drive, type Log } from "../../io/host/index.ts";
import type { DurableBackend } from "./backend-host.ts";

/** A read of a replaced database fails if it takes no step for this long. */
const stalledMsMax = 60_000;
const closeCheckMs = 50;

export interface LongReadDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly isStopped: () => boolean;
}

/** The long reads of one database. */
export class LongReads {
  readonly #store: Store;
  readonly #file: DurableBackend;
  readonly #deps: LongReadDeps;
  #count = 0;
  /** When any of the reads last took a step. */
  #stepMs = 0;
  #isClosed = false;

  constructor(store: Store, file: DurableBackend, deps: LongReadDeps) {
    this.#store = store;
    this.#file = file;
    this.#deps = deps;
  }

  get isReading(): boolean {
    return this.#count > 0;
  }

  /**
   * Runs the job that `read` creates. The job must use the store that it is given, and never get it
   * from the member again.
   * @throws stopped, or Unavailable if the file has been closed
   */
  *hold<Wait, Result>(
    read: (store: Store) => Generator<Wait, Result, void>,
  ): Generator<Wait | void, Result, void> {
    this.#count++;
    try {
      return yield* stepWhen(this.#mayStep, read(this.#store));
    } finally {
      this.#count--;
    }
  }

  readonly #mayStep = (): true => {
    if (this.#deps.isStopped()) throw errors.stopped();
    if (this.#isClosed) {
      throw new EtcdError(
        Code.Unavailable,
        "quorate: a snapshot replaced the database while this response was being sent",
      );
    }
    this.#stepMs = this.#deps.clock.nowMs();
    return true;
  };

  /**
   * Closes the file once its reads have finished or stalled. Call it when a snapshot has replaced
   * the database.
   */
  closeWhenUnused(): void {
    drive(this.#deps.clock, this.#closing());
  }

  *#closing(): Job {
    const { clock, log, isStopped } = this.#deps;
    const file = this.#file;
    this.#stepMs = clock.nowMs();
    // Commit once more, because callers may be waiting for that commit, or for a copy that follows
    // it.
    let isCommitted = false;
    file.commit(() => (isCommitted = true));
    const isUnused = (): boolean => {
      const isStalled = clock.nowMs() - this.#stepMs > stalledMsMax;
      return file.openReaders === 0 && (isStalled || (isCommitted && this.#count === 0));
    };
    yield* committingUntil(() => isStopped() || isUnused(), file, { clock, idleMs: closeCheckMs });
    log.info("closing old backend file");
    this.#isClosed = true;
    file.close();
    log.info("closed old backend file");
  }
}
