import type { ClaimQueue, LockOptions } from "./claim-queue.ts";
import { Claim, runWhileHeld } from "./claim.ts";

/** One of the permits of a semaphore. */
export class Permit extends Claim {}

/** Limits how many callers hold a permit at the same time. Further callers wait in order. */
export class Semaphore {
  readonly #queue: ClaimQueue;

  constructor(queue: ClaimQueue) {
    this.#queue = queue;
  }

  /**
   * Acquires a permit, waiting as long as all are taken.
   * @throws {EtcdError} Like `lock`.
   */
  async acquire(options: LockOptions = {}): Promise<Permit> {
    return new Permit(await this.#queue.acquire("", options));
  }

  /**
   * Acquires a permit, or returns undefined if all are taken.
   * @throws {EtcdError} Like `tryLock`.
   */
  async tryAcquire(options: LockOptions = {}): Promise<Permit | undefined> {
    const contender = await this.#queue.tryAcquire("", options);
    return contender && new Permit(contender);
  }

  /**
   * Acquires a permit, runs `work`, and releases the permit.
   * @throws {EtcdError} Like `withLock`.
   */
  withPermit<Result>(
    work: (permit: Permit) => Promise<Result> | Result,
    options: LockOptions = {},
  ): Promise<Result> {
    return runWhileHeld(() => this.acquire(options), work);
  }
}
