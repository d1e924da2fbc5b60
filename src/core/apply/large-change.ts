// Applies requests that change very many keys in steps. A million deletions at once would block
// heartbeats for seconds. The revision is invisible until it is complete.
import type { Store, WriteTx } from "../mvcc/index.ts";
import type { KeyRange, Machine } from "./machine.ts";
import type { Outcome } from "./answer.ts";

/** Keys changed in one step: a few milliseconds. A request that changes no more is applied at once. */
export const stepKeysDefault = 2048;
/** Bytes of records answered in one step. */
export const stepBytes = 1024 * 1024;

export interface LargeWork {
  /** Contains every changed key. It is read after the last step. */
  readonly range: KeyRange;
  /** Makes the changes, and yields after each step. It must not throw an EtcdError. */
  run(tx: WriteTx): Iterator<void, void>;
  /** Runs after all keys are changed, and returns the answer. */
  finish(revision: number): Outcome;
}

/** One transaction in steps, between which the store may be read and compacted, but not written. */
export class LargeChange {
  readonly #machine: Machine;
  readonly #store: Store;
  readonly #work: LargeWork;
  readonly #release: () => void;
  readonly #tx: WriteTx;
  readonly #steps: Iterator<void, void>;

  constructor(machine: Machine, work: LargeWork) {
    this.#machine = machine;
    this.#store = machine.store;
    this.#work = work;
    // A compaction's deletions sort before a huge batch, so each would shift the whole batch.
    this.#release = this.#store.delayCompactions(-Infinity);
    this.#tx = this.#store.write(true);
    this.#steps = work.run(this.#tx);
    this.#store.pauseWrite();
  }

  /** Runs one step. The last one returns the answer. */
  step(): Outcome | undefined {
    const { effects, lessor } = this.#machine;
    this.#store.resumeWrite();
    const isDone = this.#steps.next().done === true;
    // As in etcd, a key leaves its lease when it is deleted, not when the revision is whole.
    for (const { key, attached } of this.#tx.takeLeaseChanges()) lessor.setLease(key, attached);
    if (!isDone) {
      this.#store.pauseWrite();
      return undefined;
    }
    const before = this.#store.currentRevision;
    const { revision } = this.#tx.end();
    this.#release();
    const outcome = this.#work.finish(revision);
    // A request that is large only in its reads makes no revision.
    if (revision > before) effects.publishedLarge(revision, this.#work.range);
    return outcome;
  }
}
