/** The part of the server's clock that pacing needs. */
export interface RoundClock {
  nowMs(): number;
  /** Calls `fn` after input that waits has been handled. */
  later(fn: () => void): void;
}

interface Caller {
  readonly peer: { readonly address: string };
}

/** Time for large reads in one round of the event loop. The last read may overrun it. */
export const roundMs = 3;

/**
 * Large reads take turns. Otherwise ten large reads that became readable together would run one
 * after the other, and every small answer and watch event would wait for them all.
 * The rest waits for the rounds that follow: in order within a connection, and connections take turns.
 * The limit on concurrent streams bounds the queue.
 */
export class ReadPace {
  readonly #clock: RoundClock;
  #spentMs = 0;
  #isDue = false;
  /** By the address of the connection. */
  readonly #waiting = new Map<string, (() => void)[]>();
  readonly #round = (): void => this.#runRound();

  constructor(clock: RoundClock) {
    this.#clock = clock;
  }

  /** Whether this round has read enough. */
  get isFull(): boolean {
    return this.#isDue;
  }

  /** Does `read` now, or, when this round has read enough, in one to come. */
  run(read: () => void, caller?: Caller): void {
    if (this.#isDue) this.later(read, caller);
    else this.#do(read);
  }

  /** Does `read` in a round to come. Reads without a caller continue what was begun, and share a queue. */
  later(read: () => void, caller?: Caller): void {
    const address = caller?.peer.address ?? "";
    const queue = this.#waiting.get(address);
    if (queue === undefined) this.#waiting.set(address, [read]);
    else queue.push(read);
    this.#askForRound();
  }

  /** Counts the time of a read against this round. */
  spend(ms: number): void {
    // The sum spans rounds, because a few short reads do not justify a callback at each round's end.
    this.#spentMs += ms;
    if (this.#spentMs >= roundMs) this.#askForRound();
  }

  #do(read: () => void): void {
    const startedMs = this.#clock.nowMs();
    read();
    this.spend(this.#clock.nowMs() - startedMs);
  }

  #askForRound(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#clock.later(this.#round);
  }

  #runRound(): void {
    const waiting = this.#waiting;
    this.#isDue = false;
    this.#spentMs = 0;
    // What a read puts off belongs to the next round.
    const due = new Map([...waiting].map(([address, queue]) => [address, queue.length]));
    for (const [address, count] of due) {
      if (this.#spentMs >= roundMs) break;
      const queue = waiting.get(address)!;
      const read = queue.shift()!;
      // A key that is set anew moves to the end of its map.
      due.delete(address);
      waiting.delete(address);
      if (count > 1) due.set(address, count - 1);
      if (queue.length > 0) waiting.set(address, queue);
      this.#do(read);
    }
    if (waiting.size > 0) this.#askForRound();
  }
}
