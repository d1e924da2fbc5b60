// Applies requests that change very many keys in steps. A million deletions at once would block
// heartbeats for seconds. The revision is invisible until it is complete.
import type { Store, WriteTx } from "../mvcc/index.ts";
import type { KeyRange, Machine } from "./machine.ts";
import type { Outcome } from "./answer.ts";

/** Keys changed in one step: a few milliseconds. A request that changes no more is applied at once. */
export const stepKeysDefault = 2048;
/** The most bytes of records that one step adds to a response. */
export const stepBytes = 1024 * 1024;

export interface LargeWork {
  /** Contains every changed key. It is read after the last step. */
  readonly range: KeyRange;
  /** Makes the changes, and yields after each step. It must not throw an EtcdError. */
  run(tx: WriteTx): Iterator<void, void>;
  /** Runs after all keys are changed, and returns the response. */
  finish(revision: number): Outcome;
}

/** A transaction that runs in steps. Between steps the store may be read, but not written. */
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
    // Delay all compactions. Their deletions sort before this transaction's records in the write
    // batch, so each deletion would have to shift the whole batch.
    this.#release = this.#store.delayCompactions(-Infinity);
    this.#tx = this.#store.write(true);
    this.#steps = work.run(this.#tx);
    this.#store.pauseWrite();
  }

  /** Runs one step. The last one returns the response. */
  step(): Outcome | undefined {
    const { effects, lessor } = this.#machine;
    this.#store.resumeWrite();
    const isDone = this.#steps.next().done === true;
    // As in etcd, a key is detached from its lease when it is deleted, before the revision is
    // complete.
    for (const { key, attached } of this.#tx.takeLeaseChanges()) lessor.setLease(key, attached);
    if (!isDone) {
      this.#store.pauseWrite();
      return undefined;
    }
    const before = this.#store.currentRevision;
    const { revision } = this.#tx.end();
    this.#release();
    const outcome = this.#work.finish(revision);
    // A request that is large only in what it reads may have created no revision.
    if (revision > before) effects.publishedLarge(revision, this.#work.range);
    return outcome;
  }
}
