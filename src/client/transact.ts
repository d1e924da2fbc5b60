// Optimistic transactions. All reads see one revision, and the writes happen only if nothing that was
// read has changed.
import { type Condition, when } from "./conditions.ts";
import { isCompacted } from "./error.ts";
import type { Bytes, Target } from "./keys.ts";
import type { Namespace } from "./namespace.ts";
import { op, type Operation, type WriteOptions } from "./operations.ts";
import type { Pair } from "./pair.ts";
import type { CallOptions } from "./session.ts";

export class Draft {
  readonly #space: Namespace;
  readonly #limits: CallOptions;
  /** Revision of the first read. Later reads use it too. */
  #revision: number | undefined;
  readonly #conditions: Condition[] = [];
  readonly #writes: Operation<unknown>[] = [];

  constructor(space: Namespace, limits: CallOptions) {
    this.#space = space;
    this.#limits = limits;
  }

  /** Reads the state before this transaction, without its own writes. */
  async get(key: Bytes): Promise<Pair | undefined> {
    const options = { revision: this.#revision, ...this.#limits };
    const { pairs, revision } = await this.#space.list(key, options).first();
    this.#revision ??= revision;
    const [pair] = pairs;
    this.#conditions.push(when.modRevision(key, "=", pair?.modRevision ?? 0));
    return pair;
  }

  put(key: Bytes, value: Bytes, options?: WriteOptions): void {
    this.#writes.push(op.put(key, value, options));
  }

  delete(target: Target): void {
    this.#writes.push(op.delete(target));
  }

  /** False when something that was read has changed, and nothing was written. */
  async commit(): Promise<boolean> {
    const txn = this.#space
      .txn()
      .if(...this.#conditions)
      .then(...this.#writes);
    return (await txn.commit(this.#limits)).succeeded;
  }
}

/** Does `work` again until it went through undisturbed. */
export async function transact<Result>(
  space: Namespace,
  work: (draft: Draft) => Promise<Result> | Result,
  limits: CallOptions,
): Promise<Result> {
  for (;;) {
    const draft = new Draft(space, limits);
    try {
      const result = await work(draft);
      if (await draft.commit()) return result;
    } catch (error) {
      // The revision that was read from is gone: the next one is as good.
      if (!isCompacted(error)) throw error;
    }
  }
}
