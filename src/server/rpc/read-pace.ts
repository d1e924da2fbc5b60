import type { CallUsage } from "../../io/grpc/index.ts";
import type { TimeSlices } from "./time-slices.ts";

interface Caller {
  readonly peer: { readonly address: string };
  readonly usage?: Pick<CallUsage, "readMs" | "goesFirst"> | undefined;
}

interface Read {
  readonly run: () => void;
  readonly usage: Caller["usage"];
  /** The round in which it was put off. */
  readonly round: number;
}

/**
 * Large reads take turns. Otherwise ten large reads that became readable together would run one
 * after the other, and every small answer and watch event would wait for them all.
 * The rest waits for the rounds that follow: in order within a connection, and connections take turns.
 * The limit on concurrent streams bounds the queue. A read's time goes on its caller's account.
 */
export class ReadPace {
  readonly #slices: TimeSlices;
  #spentMs = 0;
  /** Time of the reads that went first, since the round was full. */
  #firstMs = 0;
  #isDue = false;
  #round = 0;
  /** By the address of the connection. */
  readonly #waiting = new Map<string, Read[]>();
  readonly #onRound = (): void => this.#runRound();

  constructor(slices: TimeSlices) {
    this.#slices = slices;
  }

  /** Whether this round has read enough. */
  get isFull(): boolean {
    return this.#isDue;
  }

  /** Does `read` now, or, when this round has read enough, in one to come. */
  run(read: () => void, caller?: Caller): void {
    const usage = caller?.usage;
    if (!this.#isDue) this.spend(this.#do(read, usage));
    else if (usage?.goesFirst !== true || this.#firstMs >= this.#slices.sliceMs) {
      this.later(read, caller);
    } else this.#firstMs += this.#do(read, usage);
  }

  /** Does `read` in a round to come. Reads without a caller share a queue. */
  later(read: () => void, caller?: Caller): void {
    this.#enqueue(caller?.peer.address ?? "", read, caller?.usage);
  }

  /** Continues an admitted read in a round to come. It does not wait behind its connection's new ones. */
  resume(read: () => void, { usage }: Caller): void {
    this.#enqueue("", read, usage);
  }

  /** Counts the time of a read against this round. */
  spend(ms: number): void {
    // The sum spans rounds, because a few short reads do not justify a callback at each round's end.
    this.#spentMs += ms;
    if (this.#spentMs >= this.#slices.sliceMs) this.#askForRound();
  }

  #enqueue(address: string, run: () => void, usage: Caller["usage"]): void {
    const read = { run, usage, round: this.#round };
    const queue = this.#waiting.get(address);
    if (queue === undefined) this.#waiting.set(address, [read]);
    else queue.push(read);
    this.#askForRound();
  }

  #do(read: () => void, usage: Caller["usage"]): number {
    const beforeMs = usage?.readMs ?? 0;
    const startedMs = this.#slices.nowMs();
    read();
    const tookMs = this.#slices.nowMs() - startedMs;
    // This includes reads that it ran itself.
    if (usage !== undefined) usage.readMs = beforeMs + tookMs;
    return tookMs;
  }

  #askForRound(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#slices.later(this.#onRound);
  }

  #runRound(): void {
    const waiting = this.#waiting;
    this.#isDue = false;
    this.#spentMs = 0;
    this.#firstMs = 0;
    this.#round++;
    for (const [address, queue] of waiting) {
      if (this.#spentMs >= this.#slices.sliceMs) break;
      // What a read puts off belongs to the next round.
      if (queue[0]!.round === this.#round) continue;
      const { run, usage } = queue.shift()!;
      // A key that is set anew moves to the end of its map, where this loop meets it again.
      waiting.delete(address);
      if (queue.length > 0) waiting.set(address, queue);
      this.spend(this.#do(run, usage));
    }
    if (waiting.size > 0) this.#askForRound();
  }
}
