import { assert } from "../../../base/index.ts";
import type { CallUsage, ServerCall } from "../../../io/grpc/index.ts";
import { FairQueue } from "./fair-queue.ts";

/** A piece of a call's work that can wait in a gate's queue. */
export interface Step {
  readonly call: Pick<ServerCall, "usage">;
  /**
   * True if the call has already run a step. It then gets its own share in the queue, so that a
   * long call does not delay the short ones on its connection.
   */
  readonly isLong: boolean;
  run(): void;
}

interface Queued {
  readonly step: Step;
  readonly sinceMs: number;
}

interface GateLimits {
  /** Queued steps are admitted until this much is in use. */
  readonly limit: number;
  /** While the queue is empty, calls are admitted without queueing until this much is in use. */
  readonly burstLimit: number;
}

export interface GateHost {
  nowMs(): number;
  /** Asks the host to call `drain` soon. */
  wake(): void;
}

/**
 * Creates a usage record for work that belongs to no connection. It is scheduled as a separate
 * client.
 */
export const anonymousUsage = (): CallUsage => ({
  client: {},
  group: {},
  sentBytes: 0,
  stepsMs: 0,
  waitMs: 0,
  unreadBytes: 0,
  watchers: 0,
});

/** The member's own calls, such as the transactions of a lock, count as one client. */
const own = anonymousUsage();
/**
 * The fair queue's quantum, as a fraction of the limit. Running several steps of one connection in
 * a row lets their responses share one socket write.
 */
const quantumFraction = 1 / 8;

/** A reservation of part of a gate's limit. Its owner must release it exactly once. */
export class Permit {
  readonly #weight: number;
  #giveBack: ((weight: number) => void) | undefined;

  constructor(weight: number, giveBack: (weight: number) => void) {
    this.#weight = weight;
    this.#giveBack = giveBack;
  }

  release(): void {
    const giveBack = this.#giveBack;
    assert(giveBack !== undefined, "a permit is released once");
    this.#giveBack = undefined;
    giveBack(this.#weight);
  }
}

/**
 * Gate limits the use of a resource, and queues the calls that exceed the limit fairly. It can be
 * used in two ways.
 *
 * If the amount is known in advance, as for the bytes of a write, a job calls `acquire` and later
 * releases the permit.
 *
 * The CPU time of a step is known only afterwards. The scheduler therefore checks `admits`, runs or
 * enqueues the step, and reports its cost with `spend`. It calls `reset` at the start of each
 * round.
 */
export class Gate {
  #limit: number;
  #burstLimit: number;
  /** The amount that admitted steps have taken and not yet released. */
  #used = 0;
  readonly #host: GateHost;
  readonly #queue: FairQueue<Queued>;
  /** The amount taken by calls that have overtaken the queue since it last advanced. */
  #overtakingAmount = 0;
  /** The total ever taken. `drain` compares it before and after a step to find the step's cost. */
  #takenTotal = 0;

  constructor({ limit, burstLimit }: GateLimits, host: GateHost) {
    this.#limit = limit;
    this.#burstLimit = burstLimit;
    this.#host = host;
    this.#queue = new FairQueue(limit * quantumFraction);
  }

  get limit(): number {
    return this.#limit;
  }
  get used(): number {
    return this.#used;
  }
  /** The total ever released. */
  get returned(): number {
    return this.#takenTotal - this.#used;
  }
  get waiting(): number {
    return this.#queue.size;
  }

  resize({ limit, burstLimit }: GateLimits): void {
    this.#limit = limit;
    this.#burstLimit = burstLimit;
  }

  /**
   * Returns true if a call may proceed without queueing.
   *
   * While others are queued, a call may overtake them if nothing is queued for its own group (the
   * same client, method and prefix). This keeps light traffic fast during a flood. Overtaking calls
   * may take one extra `limit` between two advances of the queue, so they cannot starve it.
   */
  admits({ usage = own }: Step["call"]): boolean {
    if (this.#queue.size === 0) return this.#used < this.#burstLimit;
    return this.#overtakingAmount < this.#limit && !this.#queue.has(usage.group);
  }

  /** Waits in the queue if necessary, and returns a permit for `weight`. */
  *acquire(call: Step["call"], weight: number): Generator<(step: Step) => void, Permit, void> {
    if (!this.admits(call)) yield this.enqueue;
    return this.#permit(weight);
  }

  /** Returns undefined where `acquire` would wait. */
  tryAcquire(call: Step["call"], weight: number): Permit | undefined {
    return this.admits(call) ? this.#permit(weight) : undefined;
  }

  /**
   * Rounds the weight up, because with fractions, rounding errors would keep `#used` from returning
   * to zero.
   */
  #permit(weight: number): Permit {
    const whole = Math.ceil(weight);
    this.spend(whole);
    return new Permit(whole, this.#giveBack);
  }

  spend(amount: number): void {
    this.#used += amount;
    this.#takenTotal += amount;
    if (this.#queue.size > 0) this.#overtakingAmount += amount;
  }

  reset(): void {
    this.#giveBack(this.#used);
  }

  readonly #giveBack = (amount: number): void => {
    this.#used -= amount;
    assert(this.#used >= 0, "no more is given back than was taken", this.#used);
    if (this.#queue.size > 0 && this.#used < this.#limit) this.#host.wake();
  };

  /** Queues a step. Nothing is reserved for it: when it runs, it must take a permit or call `spend`. */
  readonly enqueue = (step: Step): void => {
    const { usage = own } = step.call;
    const queued = { step, sinceMs: this.#host.nowMs() };
    this.#queue.push([usage.client, usage.group, step.isLong ? step : usage], queued);
    this.#host.wake();
  };

  /** Runs queued steps until the limit is reached. */
  drain(nowMs: number): void {
    const run = ({ step, sinceMs }: Queued): number => {
      (step.call.usage ?? own).waitMs += Math.max(0, nowMs - sinceMs);
      const before = this.#takenTotal;
      step.run();
      return this.#takenTotal - before;
    };
    while (this.#queue.size > 0 && this.#used < this.#limit) {
      this.#queue.runNext(run);
      this.#overtakingAmount = 0;
    }
  }
}
