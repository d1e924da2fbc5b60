// Starts a few new connections in each round of the event loop. The first request of a connection costs
// about 0.1 ms, so a thousand at once would stall the clients that are already connected.

export const startsPerRound = 8;

export class StartQueue {
  /** The limit on connections bounds it. */
  readonly #waiting: (() => void)[] = [];
  #left = startsPerRound;

  /** Whether the next start would wait. */
  get isFull(): boolean {
    return this.#left === 0;
  }

  /** Calls `start` now, or in order in a round to come. */
  run(start: () => void): void {
    if (this.isFull) return void this.#waiting.push(start);
    if (--this.#left === 0) setImmediate(this.#onRound);
    start();
  }

  readonly #onRound = (): void => {
    this.#left = startsPerRound;
    for (const start of this.#waiting.splice(0, startsPerRound)) this.run(start);
  };
}
