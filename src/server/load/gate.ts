import { assert } from "../../base/index.ts";
import type { CallUsage, ServerCall } from "../../io/grpc/index.ts";
import { FairQueue } from "./fair-queue.ts";

/** Something of a call that waits in a queue. */
export interface Step {
  readonly call: Pick<ServerCall, "usage">;
  /** Whether its call has had a step before. It then queues by itself, and not behind its connection. */
  readonly isLong: boolean;
  run(): void;
}

interface Queued {
  readonly step: Step;
  readonly sinceMs: number;
}

interface GateLimits {
  /** Queued steps run until this much is used. */
  readonly limit: number;
  /** Nothing is queued before this much is used. */
  readonly burstLimit: number;
}

export interface GateHost {
  nowMs(): number;
  /** Asks for a call of `drain`. */
  wake(): void;
}

/** The usage of work that belongs to no connection. It has a client's share. */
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
/** A share stays at the front of the queue for this part of the limit, so that its answers leave in one write. */
const quantumFraction = 1 / 8;

/** A part of a gate's limit. Its owner releases it exactly once. */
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
 * A limit, with a fair queue before it. A job calls `acquire`, and later releases the permit. Time is known
 * only after it is used, so its gate has `admits` or `enqueue`, then `spend`, and `reset` in each round.
 */
export class Gate {
  #limit: number;
  #burstLimit: number;
  /** What the admitted steps have taken, and not given back. */
  #used = 0;
  readonly #host: GateHost;
  readonly #queue: FairQueue<Queued>;
  /** What has passed the queue since it last moved. */
  #passed = 0;
  /** Grows with each `spend`, to find what a step has cost. */
  #taken = 0;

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
  /** All that has ever been given back. */
  get returned(): number {
    return this.#taken - this.#used;
  }
  get waiting(): number {
    return this.#queue.size;
  }

  resize({ limit, burstLimit }: GateLimits): void {
    this.#limit = limit;
    this.#burstLimit = burstLimit;
  }

  /**
   * Whether a call may go on without queueing. A method and prefix that has nothing queued may overtake
   * the others, and use the limit a second time.
   */
  admits({ usage = own }: Step["call"]): boolean {
    if (this.#queue.size === 0) return this.#used < this.#burstLimit;
    return this.#passed < this.#limit && !this.#queue.has(usage.group);
  }

  /** Waits until the queue reaches the call, and takes `weight`. */
  *acquire(call: Step["call"], weight: number): Generator<(step: Step) => void, Permit, void> {
    if (!this.admits(call)) yield this.enqueue;
    return this.#permit(weight);
  }

  /** Returns undefined where `acquire` would wait. */
  tryAcquire(call: Step["call"], weight: number): Permit | undefined {
    return this.admits(call) ? this.#permit(weight) : undefined;
  }

  /** Only whole numbers add up and subtract to exactly zero. */
  #permit(weight: number): Permit {
    const whole = Math.ceil(weight);
    this.spend(whole);
    return new Permit(whole, this.#giveBack);
  }

  spend(amount: number): void {
    this.#used += amount;
    this.#taken += amount;
    if (this.#queue.size > 0) this.#passed += amount;
  }

  reset(): void {
    this.#giveBack(this.#used);
  }

  readonly #giveBack = (amount: number): void => {
    this.#used -= amount;
    assert(this.#used >= 0, "no more is given back than was taken", this.#used);
    if (this.#queue.size > 0 && this.#used < this.#limit) this.#host.wake();
  };

  /** Runs the step when the queue reaches it. It then takes what it needs. */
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
      const before = this.#taken;
      step.run();
      return this.#taken - before;
    };
    while (this.#queue.size > 0 && this.#used < this.#limit) {
      this.#queue.runNext(run);
      this.#passed = 0;
    }
  }
}
