import { Claim } from "./claim.ts";
import type { WaitQueue, LockOptions } from "./wait-queue.ts";

/** One of the permits of a semaphore. */
export class Permit extends Claim {}

/** Lets some have a permit at a time, and the others wait. */
export class Semaphore {
  readonly #queue: WaitQueue;

  constructor(queue: WaitQueue) {
    this.#queue = queue;
  }

  async acquire(options: LockOptions = {}): Promise<Permit> {
    return new Permit(this.#queue.space, await this.#queue.join("", options));
  }

  /** Undefined when all are taken. */
  async tryAcquire(options: LockOptions = {}): Promise<Permit | undefined> {
    const entry = await this.#queue.joinIfFree("", options);
    return entry === undefined ? undefined : new Permit(this.#queue.space, entry);
  }
}
