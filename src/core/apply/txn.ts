// Applies a Txn. It chooses the branches and checks all their operations before the first change
// (etcdserver/txn/txn.go).
import { sizeCount } from "../../base/index.ts";
import { EtcdError, errors } from "../errors/index.ts";
import {
  ByteWriter,
  choosePath,
  choosePathInSteps,
  comparesRange,
  PiecedWriter,
  rangeEndOf,
  SlicedRange,
  type SlicedSort,
  type Store,
  type WriteTx,
} from "../mvcc/index.ts";
import {
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  SortTarget,
  type TxnRequest,
} from "../proto/index.ts";
import { type KvOutcome, type LeaseLookup, noChanges } from "./answer.ts";
import { deleteInSteps, previousValues, runDeleteRange } from "./delete-range.ts";
import { putBytes } from "./gates.ts";
import { type LargeWork, stepBytes, stepKeysDefault } from "./large-change.ts";
import type { Machine } from "./machine.ts";
import { prevKvTag, runPut } from "./put.ts";
import { mayBeLarge, readsPerChange, weightOf } from "./txn-weight.ts";
import { checkTxn } from "./txn-check.ts";
import { isReadOnlyTxn } from "./txn-kind.ts";
import { PathReader } from "./txn-path.ts";
import { txnRanges, writtenRange } from "./txn-range.ts";
import { type KvResponse, writeInnerHeader } from "./response.ts";
import { TxnAnswer } from "./txn-answer.ts";

const succeededTag = 0x10;
const responsesTag = 0x1a;
const headerTag = 0x0a;
/** Tags of ResponseOp's oneof. */
const rangeTag = 0x0a;
const putTag = 0x12;
const deleteRangeTag = 0x1a;
const txnTag = 0x22;

/**
 * Runs a transaction as one revision. With an error nothing has changed. Without `answered` nobody
 * waits for the response: ranges are not read and the body stays undefined.
 * @throws leaseNotFound, keyNotFound, futureRev, compacted
 */
export function applyTxn(
  store: Store,
  request: TxnRequest,
  leases: LeaseLookup,
  answered = true,
): KvOutcome {
  const { branches, comparisons } = choosePath(store, request);
  countReads(store, comparisons);
  const steps = new PathReader(branches);
  checkTxn(store, request, leases, steps);
  steps.rewind();
  const body = answered ? new ByteWriter(256) : undefined;
  if (isReadOnlyTxn(request)) {
    runTxn(store, undefined, request, steps, body);
    return {
      response: { revision: store.readRevision, body },
      changes: noChanges(store.readRevision),
    };
  }
  const tx = store.write();
  runTxn(store, tx, request, steps, body);
  const changes = tx.end();
  return { response: { revision: changes.revision, body }, changes };
}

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
      return { revision, body, rest: answer.rest(), ranges: [...txnRanges(request, revision)] };
    },
  };
}

interface Steps {
  readonly store: Store;
  readonly tx: WriteTx;
  readonly path: PathReader;
  readonly stepKeys: number;
  /** The step ends at this count of changes. */
  pauseAt: number;
  /** Bytes answered since the last pause. */
  bytes: number;
}

/** Like `runTxn`, with pauses. */
function* runInSteps(steps: Steps, request: TxnRequest, answer: TxnAnswer): Generator<void, void> {
  const { tx, path, stepKeys } = steps;
  const succeeded = path.next();
  writeSucceeded(answer.end.writerFor(rangeHeadBytes), succeeded);
  for (const operation of succeeded ? request.success : request.failure) {
    const body = answer.end;
    const before = body.length;
    yield* runOperationInSteps(steps, operation, answer);
    steps.bytes += body.length - before;
    if (tx.changes < steps.pauseAt && steps.bytes < stepBytes) continue;
    yield;
    steps.pauseAt = tx.changes + stepKeys;
    steps.bytes = 0;
  }
}

function* runOperationInSteps(
  steps: Steps,
  operation: RequestOp,
  whole: TxnAnswer,
): Generator<void, void> {
  const { store, tx, path, stepKeys } = steps;
  const body = whole.end;
  const inner = operation.request;
  if (inner?.case === "requestRange") {
    store.counts.ranges++;
    const [begin, revision] = [SlicedRange.plan(store, inner.value), store.readRevision];
    const isPast = inner.value.revision > 0;
    return whole.defer(function* (target) {
      if (isPast) yield;
      const range = begin();
      target.adopt(range.body);
      try {
        while (!range.step()) yield;
      } finally {
        // The sender of the answer has a pin of its own.
        range.close();
      }
      appendRange(target, range, revision);
    });
  }
  if (inner === undefined || (inner.case === "requestPut" && !inner.value.prevKv)) {
    const writer = body.writerFor(rangeHeadBytes);
    const start = writer.beginMessage(responsesTag);
    runOperation(store, tx, operation, path, writer);
    return writer.endMessage(start);
  }
  const answer = body.adopt(new PiecedWriter());
  const head = answer.writerFor(rangeHeadBytes);
  switch (inner.case) {
    case "requestTxn": {
      writeEmptyHeader(head);
      const nested = new TxnAnswer(answer);
      yield* runInSteps(steps, inner.value, nested);
      const rest = nested.rest();
      if (rest === undefined) return appendOperation(body, txnTag, answer);
      return whole.defer(function* (target) {
        yield* rest;
        appendOperation(target, txnTag, answer);
      });
    }
    case "requestDeleteRange":
      writeDeletionHeader(store, tx, inner.value, head);
      yield* deleteInSteps(store, tx, inner.value, answer, stepKeys);
      return appendOperation(body, deleteRangeTag, answer);
    case "requestPut":
      writeInnerHeader(head, tx.nextRevision);
      yield* previousValues(
        store,
        { key: inner.value.key, end: "single", tag: prevKvTag },
        answer,
        stepKeys,
      );
      runPut(store, tx, inner.value, undefined);
      return appendOperation(body, putTag, answer);
  }
}

/** Appends a range that has been read, as the response of one operation. */
export function appendRange(
  body: PiecedWriter,
  range: SlicedRange | SlicedSort,
  revision = range.headerRevision,
): void {
  const answer = body.adopt(new PiecedWriter());
  writeInnerHeader(answer.writerFor(rangeHeadBytes), revision);
  answer.append(range.body);
  appendOperation(body, rangeTag, answer);
}

/** Puts the response of one operation, which is whole, behind the others. */
function appendOperation(body: PiecedWriter, tag: number, answer: PiecedWriter): void {
  const { length } = answer;
  const writer = body.writerFor(rangeHeadBytes);
  writer.countField(responsesTag, 1 + sizeCount(length) + length);
  writer.countField(tag, length);
  body.append(answer);
}

/** Returns the ranges of one branch of a read-only transaction. @throws futureRev, compacted */
export function rangesOf(store: Store, request: TxnRequest, succeeded: boolean): RangeRequest[] {
  checkTxn(store, request, { leaseExists: () => false }, new PathReader([succeeded]));
  const ranges: RangeRequest[] = [];
  for (const { request: operation } of succeeded ? request.success : request.failure) {
    if (operation?.case === "requestRange") ranges.push(operation.value);
  }
  return ranges;
}

/** A transaction with more scans is read in steps. */
const scansMax = 4;

/** Whether a range may visit many keys, however short its answer is. */
const isScan = ({ rangeEnd, revision, sortTarget }: RangeRequest): boolean =>
  rangeEnd.length > 0 && (revision > 0 || sortTarget !== SortTarget.KEY);

/**
 * Runs a read-only transaction at once. Returns undefined if its comparisons or its answer are too long;
 * the caller then starts over in steps.
 * @throws futureRev, compacted
 */
export function readShortTxn(
  store: Store,
  request: TxnRequest,
  lengthMax: number,
): KvResponse | undefined {
  const { value: path } = choosePathInSteps(store, request).next();
  if (path === undefined) return undefined;
  const succeeded = path.branches[0]!;
  let ranges: RangeRequest[];
  try {
    ranges = rangesOf(store, request, succeeded);
  } catch (error) {
    // The error is the answer, and the comparisons were made.
    countReads(store, path.comparisons);
    throw error;
  }
  if (ranges.length > scansMax && ranges.filter(isScan).length > scansMax) return undefined;
  if (ranges.some((range) => SlicedRange.isNeeded(store, range))) return undefined;
  const body = new ByteWriter(256);
  writeSucceeded(body, succeeded);
  for (const range of ranges) {
    const start = body.beginMessage(responsesTag);
    const isWhole = runRange(store, range, body, lengthMax);
    body.endMessage(start);
    if (!isWhole || body.length > lengthMax) {
      body.release();
      return undefined;
    }
  }
  countReads(store, path.comparisons + ranges.length);
  return { revision: store.readRevision, body };
}

/** Counts what a transaction reads before it writes. For etcd's metrics, two or more reads are a transaction. */
export function countReads({ counts }: Store, reads: number): void {
  counts.ranges += reads;
  if (reads > 1) counts.txns++;
}

/** Begins the response of a transaction. */
export const writeSucceeded = (body: ByteWriter, succeeded: boolean): void =>
  body.countField(succeededTag, succeeded ? 1 : 0);

/** The most bytes that an operation's response has before its range. */
export const rangeHeadBytes = 64;

/** Runs the chosen branch, and writes every field of the response after the header. */
function runTxn(
  store: Store,
  tx: WriteTx | undefined,
  request: TxnRequest,
  steps: PathReader,
  body: ByteWriter | undefined,
): void {
  const succeeded = steps.next();
  body?.countField(succeededTag, succeeded ? 1 : 0);
  for (const operation of succeeded ? request.success : request.failure) {
    const start = body?.beginMessage(responsesTag) ?? 0;
    runOperation(store, tx, operation, steps, body);
    body?.endMessage(start);
  }
}

function runOperation(
  store: Store,
  tx: WriteTx | undefined,
  { request: operation }: RequestOp,
  steps: PathReader,
  body: ByteWriter | undefined,
): void {
  if (operation === undefined) return;
  switch (operation.case) {
    case "requestRange":
      if (body === undefined) return;
      store.counts.ranges++;
      runRange(store, operation.value, body);
      return;
    case "requestPut":
      return runPutOperation(store, tx!, operation.value, body);
    case "requestDeleteRange":
      return runDeleteOperation(store, tx!, operation.value, body);
    case "requestTxn": {
      const start = body === undefined ? 0 : beginNested(body);
      runTxn(store, tx, operation.value, steps, body);
      return body?.endMessage(start);
    }
  }
}

function beginNested(body: ByteWriter): number {
  const start = body.beginMessage(txnTag);
  writeEmptyHeader(body);
  return start;
}

/** A nested transaction's header is present but empty. */
const writeEmptyHeader = (body: ByteWriter): void => body.endMessage(body.beginMessage(headerTag));

function runPutOperation(
  store: Store,
  tx: WriteTx,
  request: PutRequest,
  body: ByteWriter | undefined,
): void {
  const start = body?.beginMessage(putTag) ?? 0;
  if (body !== undefined) writeInnerHeader(body, tx.nextRevision);
  runPut(store, tx, request, body);
  body?.endMessage(start);
}

function runDeleteOperation(
  store: Store,
  tx: WriteTx,
  request: DeleteRangeRequest,
  body: ByteWriter | undefined,
): void {
  const start = body === undefined ? 0 : beginDeletion(store, tx, request, body);
  runDeleteRange(store, tx, request, body);
  body?.endMessage(start);
}

function beginDeletion(
  store: Store,
  tx: WriteTx,
  request: DeleteRangeRequest,
  body: ByteWriter,
): number {
  const start = body.beginMessage(deleteRangeTag);
  writeDeletionHeader(store, tx, request, body);
  return start;
}

function writeDeletionHeader(
  store: Store,
  tx: WriteTx,
  request: DeleteRangeRequest,
  body: ByteWriter,
): void {
  // The header comes first and its revision depends on the outcome, so count before deleting.
  const count = store.ranges.count(request.key, rangeEndOf(request.rangeEnd), tx.revision);
  writeInnerHeader(body, count > 0 ? tx.nextRevision : tx.revision);
}

/** Returns false if it stopped early because the body grew too long. */
function runRange(
  store: Store,
  request: RangeRequest,
  body: ByteWriter,
  lengthMax = Infinity,
): boolean {
  const start = body.beginMessage(rangeTag);
  writeInnerHeader(body, store.readRevision);
  const { isCut } = store.ranges.write(request, body, false, undefined, lengthMax);
  body.endMessage(start);
  return !isCut;
}
