// A handshake takes the main thread nearly a millisecond, so each listener limits their rate. Each
// address has its own queue, so a flooding client mostly delays itself.
import { assert } from "../../../base/index.ts";

export interface HandshakePace {
  readonly perSecond: number;
  /** How many handshakes may begin at once after an idle period. */
  readonly burst: number;
  /** The most queued handshakes. Beyond it, the longest queue drops its newest entry. */
  readonly waitingMax: number;
}

interface Waiting<T> {
  readonly item: T;
  readonly sinceMs: number;
}

/** Rate-limits handshakes. Time is an argument, in milliseconds. */
export class HandshakeQueue<T> {
  readonly #pace: HandshakePace;
  /** Queues by address. The first one is served next. */
  readonly #lines = new Map<string, Waiting<T>[]>();
  #waiting = 0;
  #tokens: number;
  #tokensMs: number;

  constructor(pace: HandshakePace, nowMs: number) {
    this.#pace = pace;
    this.#tokens = pace.burst;
    this.#tokensMs = nowMs;
  }

  get waiting(): number {
    return this.#waiting;
  }

  /** Admits a handshake now or queues it. `dropped` is the one that was evicted for it. */
  offer(
    item: T,
    address: string,
    nowMs: number,
    { mustWait = false } = {},
  ): { isImmediate: boolean; dropped?: T } {
    this.#refill(nowMs);
    if (!mustWait && this.#waiting === 0 && this.#tokens >= 1) {
      this.#tokens--;
      return { isImmediate: true };
    }
    const line = this.#lines.get(address);
    if (line === undefined) this.#lines.set(address, [{ item, sinceMs: nowMs }]);
    else line.push({ item, sinceMs: nowMs });
    this.#waiting++;
    if (this.#waiting <= this.#pace.waitingMax) return { isImmediate: false };
    return { isImmediate: false, dropped: this.#dropLast() };
  }

  /** Returns the next handshake that may begin, or undefined if the rate allows none now. */
  next(nowMs: number): Waiting<T> | undefined {
    this.#refill(nowMs);
    if (this.#waiting === 0 || this.#tokens < 1) return undefined;
    this.#tokens--;
    for (const [address, line] of this.#lines) {
      const first = line.shift();
      assert(first !== undefined, "a line that is kept has somebody in it");
      this.#waiting--;
      this.#lines.delete(address);
      if (line.length > 0) this.#lines.set(address, line);
      return first;
    }
    return undefined;
  }

  /** Returns the slot of a handshake that did not begin after all. */
  giveBack(): void {
    this.#tokens++;
  }

  #refill(nowMs: number): void {
    const { perSecond, burst } = this.#pace;
    const more = ((nowMs - this.#tokensMs) * perSecond) / 1000;
    this.#tokens = Math.min(burst, this.#tokens + more);
    this.#tokensMs = nowMs;
  }

  #dropLast(): T {
    let longest: Waiting<T>[] = [];
    let of = "";
    for (const [address, line] of this.#lines) {
      if (line.length <= longest.length) continue;
      longest = line;
      of = address;
    }
    const last = longest.pop();
    assert(last !== undefined, "who waits stands in a line");
    if (longest.length === 0) this.#lines.delete(of);
    this.#waiting--;
    return last.item;
  }
}
