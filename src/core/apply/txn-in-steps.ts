// Runs a Txn that changes, compares or returns too much for one step. It produces the same response
// as txn.ts, which is several times faster for a small transaction.
import { type Job, sizeCount } from "../../base/index.ts";
import { EtcdError, errors } from "../errors/index.ts";
import {
  choosePathInSteps,
  comparesRange,
  PiecedWriter,
  SlicedRange,
  type Store,
  type WriteTx,
} from "../mvcc/index.ts";
import type { RangeRequest, RequestOp, TxnRequest } from "../proto/index.ts";
import type { LeaseLookup } from "./answer.ts";
import { deleteInSteps, previousValues } from "./delete-range.ts";
import { putBytes } from "./gates.ts";
import { type LargeWork, stepBytes, stepKeysDefault } from "./large-change.ts";
import type { Machine } from "./machine.ts";
import { prevKvTag, runPut } from "./put.ts";
import { type ReadInSteps, writeInnerHeader } from "./response.ts";
import {
  countReads,
  rangesOf,
  responsesTag,
  runOperation,
  tagOf,
  writeDeletionHeader,
  writeEmptyHeader,
  writeSucceeded,
} from "./txn.ts";
import { TxnAnswer } from "./txn-answer.ts";
import { checkTxn } from "./txn-check.ts";
import { isReadOnlyTxn } from "./txn-kind.ts";
import { PathReader } from "./txn-path.ts";
import { readRanges, returnedRanges, writtenRange } from "./txn-range.ts";
import { mayBeLarge, readsPerChange, weightOf } from "./txn-weight.ts";

/** Space for the fields that precede the keys in an operation's response. */
const rangeHeadBytes = 64;

/** Returns a transaction that runs in steps, or undefined if it is small. */
export function largeTxn(
  machine: Machine,
  request: TxnRequest,
  leases: LeaseLookup,
): LargeWork | undefined {
  const { store, stepKeys = stepKeysDefault } = machine;
  if (isReadOnlyTxn(request)) return undefined;
  if (!mayBeLarge(request, stepKeys) && !comparesRange(request)) return undefined;
  const choosing = choosePathInSteps(store, request, stepKeys * readsPerChange);
  let { value: chosen } = choosing.next();
  if (chosen !== undefined) {
    const { keys, bytes } = weightOf(store, request, new PathReader(chosen.branches));
    if (keys <= stepKeys && bytes <= stepBytes) return undefined;
  }
  const bytes = putBytes(request);
  let failure = bytes > 0 && machine.isOverQuota(bytes) ? errors.noSpace() : undefined;
  const body = new PiecedWriter();
  body.cache.bytesMax = machine.cachedBytesMax ?? body.cache.bytesMax;
  const answer = new TxnAnswer(body);
  function* run(tx: WriteTx): Generator<void, void> {
    chosen ??= yield* choosing;
    const path = new PathReader(chosen.branches);
    try {
      checkTxn(store, request, leases, path);
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      failure = error;
      return;
    }
    path.rewind();
    yield* runInSteps({ store, tx, path, stepKeys, pauseAt: stepKeys, bytes: 0 }, request, answer);
  }
  return {
    range: writtenRange(request),
    run,
    finish: (revision) => {
      countReads(store, chosen!.comparisons);
      if (failure !== undefined) return failure;
      return {
        revision,
        body,
        rest: answer.rest(),
        ranges: [...returnedRanges(request, revision)],
      };
    },
  };
}

interface Steps {
  readonly store: Store;
  readonly tx: WriteTx;
  readonly path: PathReader;
  readonly stepKeys: number;
  /** The current step ends when the transaction has made this many changes. */
  pauseAt: number;
  /** Bytes added to the response since the last pause. */
  bytes: number;
}

/** Like `runTxn`, with pauses. */
function* runInSteps(steps: Steps, request: TxnRequest, answer: TxnAnswer): Generator<void, void> {
  const { store, tx, path, stepKeys } = steps;
  const succeeded = path.next();
  writeSucceeded(answer.end.writerFor(rangeHeadBytes), succeeded);
  for (const operation of succeeded ? request.success : request.failure) {
    const body = answer.end;
    const before = body.length;
    const inner = operation.request;
    if (inner === undefined || (inner.case === "requestPut" && !inner.value.prevKv)) {
      const writer = body.writerFor(rangeHeadBytes);
      runOperation({ store, tx, path, body: writer, lengthMax: Infinity }, operation);
    } else yield* runOperationInSteps(steps, inner, answer);
    steps.bytes += body.length - before;
    if (tx.changes < steps.pauseAt && steps.bytes < stepBytes) continue;
    yield;
    steps.pauseAt = tx.changes + stepKeys;
    steps.bytes = 0;
  }
}

function* runOperationInSteps(
  steps: Steps,
  inner: NonNullable<RequestOp["request"]>,
  whole: TxnAnswer,
): Generator<void, void> {
  const { store, tx, stepKeys } = steps;
  const body = whole.end;
  if (inner.case === "requestRange") {
    store.counts.ranges++;
    return whole.defer(planRange(store, inner.value));
  }
  const answer = body.adopt(new PiecedWriter());
  const head = answer.writerFor(rangeHeadBytes);
  switch (inner.case) {
    case "requestTxn": {
      writeEmptyHeader(head);
      const nested = new TxnAnswer(answer);
      yield* runInSteps(steps, inner.value, nested);
      const rest = nested.rest();
      if (rest === undefined) return appendOperation(body, tagOf.requestTxn, answer);
      return whole.defer(function* (target) {
        yield* rest;
        appendOperation(target, tagOf.requestTxn, answer);
      });
    }
    case "requestDeleteRange":
      writeDeletionHeader(store, tx, inner.value, head);
      yield* deleteInSteps(store, tx, inner.value, answer, stepKeys);
      return appendOperation(body, tagOf.requestDeleteRange, answer);
    case "requestPut":
      writeInnerHeader(head, tx.nextRevision);
      yield* previousValues(
        store,
        { key: inner.value.key, end: "single", tag: prevKvTag },
        answer,
        stepKeys,
      );
      runPut(store, tx, inner.value, undefined);
      return appendOperation(body, tagOf.requestPut, answer);
  }
}

/**
 * Plans a read-only transaction at the current revision. The store may change between its steps,
 * and a step also ends early when `isSliceOver` returns true. The steps throw futureRev or
 * compacted if a range of the chosen branch cannot be read.
 */
export function readTxnInSteps(
  store: Store,
  request: TxnRequest,
  isSliceOver?: () => boolean,
): ReadInSteps {
  const revision = store.readRevision;
  const choosing = choosePathInSteps(store, request);
  // Long comparisons may finish only after the store has changed, so plan both branches now.
  const [success, failure] = [true, false].map((branch) => planBranch(store, request, branch));
  const body = new PiecedWriter();
  const counts: number[] = [];
  function* rest(): Job {
    const { branches, comparisons } = yield* choosing;
    const plans = branches[0]! ? success! : failure!;
    countReads(store, comparisons + (plans instanceof EtcdError ? 0 : plans.length));
    if (plans instanceof EtcdError) throw plans;
    writeSucceeded(body.writerFor(rangeHeadBytes), branches[0]!);
    const answer = new TxnAnswer(body);
    for (const plan of plans) {
      answer.defer(function* (target) {
        counts.push(yield* plan(target, isSliceOver));
      });
    }
    yield* answer.rest() ?? [];
  }
  return { revision, body, counts, rest: rest(), ranges: readRanges(request, revision) };
}

/** Appends a range's response to `target`, and returns the number of its keys. */
type PlannedRange = (target: PiecedWriter, isSliceOver?: () => boolean) => Job<number>;

/**
 * Captures the state that a range will read. The caller must pin that state until the range has
 * run.
 * @throws futureRev, compacted
 */
function planRange(store: Store, request: RangeRequest): PlannedRange {
  const [begin, revision] = [SlicedRange.plan(store, request), store.readRevision];
  const isPast = request.revision > 0;
  return function* (target, isSliceOver) {
    // Counting the keys of a past revision takes a scan.
    if (isPast || isSliceOver?.() === true) yield;
    const range = begin();
    target.adopt(range.body);
    yield* range.reading(isSliceOver);
    const answer = target.adopt(new PiecedWriter());
    writeInnerHeader(answer.writerFor(rangeHeadBytes), revision);
    answer.append(range.body);
    appendOperation(target, tagOf.requestRange, answer);
    return range.written;
  };
}

/**
 * Plans a branch's ranges. An error is returned, not thrown, because the branch may not be chosen.
 */
function planBranch(
  store: Store,
  request: TxnRequest,
  succeeded: boolean,
): PlannedRange[] | EtcdError {
  try {
    return rangesOf(store, request, succeeded).map((range) => planRange(store, range));
  } catch (error) {
    if (error instanceof EtcdError) return error;
    throw error;
  }
}

/** Appends the complete response of one operation to the transaction's response. */
function appendOperation(body: PiecedWriter, tag: number, answer: PiecedWriter): void {
  const { length } = answer;
  const writer = body.writerFor(rangeHeadBytes);
  writer.countField(responsesTag, 1 + sizeCount(length) + length);
  writer.countField(tag, length);
  body.append(answer);
}
