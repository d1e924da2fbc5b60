import { EtcdError } from "../errors/index.ts";
import {
  choosePathInSteps,
  PiecedWriter,
  type PinnedRange,
  SlicedRange,
  type SlicedSort,
  type Store,
  type TxnPath,
} from "../mvcc/index.ts";
import type { TxnRequest } from "../proto/index.ts";
import { txnRanges } from "./txn-range.ts";
import { countReads, appendRange, rangeHeadBytes, rangesOf, writeSucceeded } from "./txn.ts";

/** Bytes read in one step of 1 to 2 ms. */
const stepBytesMax = 1024 * 1024;
const stepRangesMax = 256;

type Plans = readonly (() => SlicedRange | SlicedSort)[];

/** Plans a branch. Its error is returned, because the branch may not be chosen. */
function plansOrError(store: Store, request: TxnRequest, succeeded: boolean): Plans | EtcdError {
  try {
    return rangesOf(store, request, succeeded).map((range) => SlicedRange.plan(store, range));
  } catch (error) {
    if (error instanceof EtcdError) return error;
    throw error;
  }
}

/**
 * A read-only transaction with large ranges or comparisons, read in steps between which the store may
 * change. It is answered as if it had been read at once, at the revision of the first step.
 */
export class SlicedTxn {
  /** The answer's body, whole when `step` has returned true. */
  readonly body = new PiecedWriter();
  /** For the header: the store's revision when the transaction began. */
  readonly headerRevision: number;
  readonly ranges: readonly PinnedRange[];
  readonly #store: Store;
  readonly #release: () => void;
  #plans: Plans = [];
  /** The remaining steps of long comparisons. */
  #comparing: Generator<void, void> | undefined;
  /** The ranges that have been started. */
  readonly #ranges: (SlicedRange | SlicedSort)[] = [];
  #read = 0;
  #isClosed = false;

  /** @throws futureRev, compacted */
  constructor(store: Store, request: TxnRequest) {
    this.#store = store;
    this.headerRevision = store.readRevision;
    const choosing = choosePathInSteps(store, request);
    const { value: path } = choosing.next();
    if (path === undefined) {
      const success = plansOrError(store, request, true);
      this.#comparing = this.#compare(choosing, success, plansOrError(store, request, false));
    } else this.#choose(path, plansOrError(store, request, path.branches[0]!));
    this.ranges = [...txnRanges(request, this.headerRevision)];
    this.#release = store.pin(this.ranges);
  }

  *#compare(
    choosing: Generator<void, TxnPath>,
    success: Plans | EtcdError,
    failure: Plans | EtcdError,
  ): Generator<void, void> {
    const path = yield* choosing;
    this.#choose(path, path.branches[0]! ? success : failure);
  }

  #choose({ branches, comparisons }: TxnPath, plans: Plans | EtcdError): void {
    countReads(this.#store, comparisons + (plans instanceof EtcdError ? 0 : plans.length));
    if (plans instanceof EtcdError) throw plans;
    this.#plans = plans;
    writeSucceeded(this.body.writerFor(rangeHeadBytes), branches[0]!);
  }

  /** The number of keys in the answer, range by range. */
  get counts(): readonly number[] {
    return this.#ranges.flatMap(({ counts }) => counts);
  }

  /**
   * Continues reading until a limit, a cold record or `isSliceOver`. Returns true when the answer is
   * complete.
   * @throws futureRev, compacted, for a branch that long comparisons have chosen
   */
  step(isSliceOver?: () => boolean): boolean {
    if (this.#isClosed) return true;
    if (this.#comparing?.next().done === false) return false;
    this.#comparing = undefined;
    let bytesLeft = stepBytesMax;
    for (let left = stepRangesMax; left > 0 && bytesLeft > 0; left--) {
      const begin = this.#plans[this.#read];
      if (begin === undefined) return true;
      const range = (this.#ranges[this.#read] ??= begin());
      const body = this.body.adopt(range.body);
      const before = body.length;
      if (!range.step(isSliceOver)) return false;
      this.#read++;
      bytesLeft -= body.length - before;
      appendRange(this.body, range, this.headerRevision);
      if (this.#read < this.#plans.length && isSliceOver?.() === true) break;
    }
    return false;
  }

  /** Releases the transaction, whether or not it has finished. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const range of this.#ranges) range.close();
    this.#release();
  }
}
