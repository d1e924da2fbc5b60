import { Code } from "../../core/errors/index.ts";
import { isCompacted } from "../error.ts";
import type { Bytes } from "../keys.ts";
import { op } from "../operations.ts";
import type { Pair } from "../pair.ts";
import type { CallOptions } from "../session.ts";
import { CallError, isClosed } from "../wire/index.ts";
import { Claim } from "./claim.ts";
import type { WaitQueue, LockOptions } from "./wait-queue.ts";

/** A won election. No other candidate leads until `lost` aborts. */
export class Leadership extends Claim {
  /** Publishes a new value to observers, and keeps the leadership. */
  async proclaim(value: Bytes, options: CallOptions = {}): Promise<void> {
    const { key, lease } = this;
    const txn = this.space
      .txn()
      .if(this.held)
      .then(op.put(key, value, { lease }));
    const { succeeded } = await txn.commit(options);
    if (!succeeded) throw new CallError(Code.FailedPrecondition, "election: not leader");
  }
}

export class Election {
  readonly name: string;
  readonly #queue: WaitQueue;

  constructor(queue: WaitQueue, name: string) {
    this.#queue = queue;
    this.name = name;
  }

  /** Resolves when it is won. `value` is what observers see: an address, say. */
  async campaign(value: Bytes, options: LockOptions = {}): Promise<Leadership> {
    return new Leadership(this.#queue.space, await this.#queue.join(value, options));
  }

  /** Returns the current leader, or undefined if there is none. */
  async leader(options: CallOptions = {}): Promise<Pair | undefined> {
    return (await this.#first(options)).pairs[0];
  }

  /** Yields the leader, and again whenever it or its value changes. An abort ends the loop. */
  async *observe({ signal }: Pick<CallOptions, "signal"> = {}): AsyncGenerator<
    Pair,
    void,
    undefined
  > {
    const range = { prefix: `${this.name}/` };
    let told: number | undefined;
    const isAborted = (): boolean => signal?.aborted === true;
    while (!isAborted()) {
      try {
        const { pairs, revision } = await this.#first({ signal, timeoutMs: Infinity });
        const [leader] = pairs;
        if (leader !== undefined && leader.modRevision !== told) yield leader;
        told = leader?.modRevision;
        const from = { revision: revision + 1, signal };
        for await (const _ of this.#queue.space.watch(range, from).batches()) break;
      } catch (error) {
        if (isAborted() || isClosed(error)) return;
        if (!isCompacted(error)) throw error;
      }
    }
  }

  #first(options: CallOptions) {
    const oldest = { limit: 1, sort: { by: "createRevision" }, ...options } as const;
    return this.#queue.space.list({ prefix: `${this.name}/` }, oldest).first();
  }
}
