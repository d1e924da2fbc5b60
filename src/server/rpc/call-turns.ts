import type { ServerCall } from "../../io/grpc/index.ts";

interface Waiter {
  readonly call: ServerCall;
  readonly names: readonly string[];
  readonly start: (done: () => void) => void;
}

/** The next call is chosen among this many at each end of the queue. */
const candidatesMax = 1024;

/**
 * Runs a few long calls of one kind at a time, so that they finish. The next is the one whose connection
 * and user have the fewest waiting. The limit on concurrent streams bounds the queue.
 */
export class CallTurns {
  readonly #runningMax: number;
  #running = 0;
  #isStarting = false;
  #waiters: Waiter[] = [];
  /** Waiters by connection, and by user. */
  readonly #counts = new Map<string, number>();
  #cancelled = 0;

  constructor(runningMax: number) {
    this.#runningMax = runningMax;
  }

  /** Calls `start` at the call's turn, unless it is cancelled first. `start` must not throw. */
  take(call: ServerCall, user: string, start: Waiter["start"]): void {
    const waiter = { call, names: [call.peer.address, ` ${user}`], start };
    this.#count(waiter, 1);
    this.#waiters.push(waiter);
    call.onCancel = () => {
      this.#count(waiter, -1);
      if (2 * ++this.#cancelled > this.#waiters.length) this.#dropCancelled();
    };
    this.#startNext();
  }

  #count({ call, names }: Waiter, change: number): void {
    if (call.usage !== undefined) call.usage.waitingCalls += change;
    for (const name of names) {
      const count = (this.#counts.get(name) ?? 0) + change;
      if (count === 0) this.#counts.delete(name);
      else this.#counts.set(name, count);
    }
  }

  #dropCancelled(): void {
    this.#waiters = this.#waiters.filter(({ call }) => !call.ended);
    this.#cancelled = 0;
  }

  #startNext(): void {
    if (this.#isStarting) return;
    this.#isStarting = true;
    while (this.#running < this.#runningMax && this.#waiters.length > 0) {
      const waiter = this.#waiters.splice(this.#lightest(), 1)[0]!;
      if (waiter.call.ended) continue;
      this.#count(waiter, -1);
      waiter.call.onCancel = undefined;
      this.#running++;
      let isDone = false;
      waiter.start(() => {
        if (isDone) return;
        isDone = true;
        this.#running--;
        this.#startNext();
      });
    }
    this.#isStarting = false;
  }

  #lightest(): number {
    const waiters = this.#waiters;
    let [lightest, least] = [0, Infinity];
    for (let at = 0; at < waiters.length; at++) {
      if (at === candidatesMax) at = Math.max(at, waiters.length - candidatesMax);
      const { call, names } = waiters[at]!;
      if (call.ended) return at;
      const weight = names.reduce((sum, name) => sum + this.#counts.get(name)!, 0);
      if (weight < least) [lightest, least] = [at, weight];
    }
    return lightest;
  }
}
