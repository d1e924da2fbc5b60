// Runs a Txn at once. It chooses the branches and checks all their operations before the first change
// (etcdserver/txn/txn.go). A large one runs in txn-in-steps.ts instead.
import {
  ByteWriter,
  choosePath,
  choosePathInSteps,
  rangeEndOf,
  SlicedRange,
  type Store,
  type WriteTx,
} from "../mvcc/index.ts";
import {
  type DeleteRangeRequest,
  type RangeRequest,
  type RequestOp,
  SortTarget,
  type TxnRequest,
} from "../proto/index.ts";
import { type KvOutcome, type LeaseLookup, noChanges } from "./answer.ts";
import { runDeleteRange } from "./delete-range.ts";
import { runPut } from "./put.ts";
import { type KvResponse, writeInnerHeader } from "./response.ts";
import { checkTxn } from "./txn-check.ts";
import { isReadOnlyTxn } from "./txn-kind.ts";
import { PathReader } from "./txn-path.ts";

const succeededTag = 0x10;
export const responsesTag = 0x1a;
const headerTag = 0x0a;
/** Tags of ResponseOp's oneof. */
export const tagOf = {
  requestRange: 0x0a,
  requestPut: 0x12,
  requestDeleteRange: 0x1a,
  requestTxn: 0x22,
} as const;

interface Run {
  readonly store: Store;
  /** Undefined for a transaction that only reads. */
  readonly tx: WriteTx | undefined;
  readonly path: PathReader;
  readonly body: ByteWriter;
  /** The run is abandoned when the body exceeds this length. */
  readonly lengthMax: number;
}

/**
 * Runs a transaction as one revision. With an error nothing has changed.
 * @throws leaseNotFound, keyNotFound, futureRev, compacted
 */
export function applyTxn(store: Store, request: TxnRequest, leases: LeaseLookup): KvOutcome {
  const { branches, comparisons } = choosePath(store, request);
  countReads(store, comparisons);
  const path = new PathReader(branches);
  checkTxn(store, request, leases, path);
  path.rewind();
  const body = new ByteWriter(256);
  const tx = isReadOnlyTxn(request) ? undefined : store.write();
  runTxn({ store, tx, path, body, lengthMax: Infinity }, request);
  const changes = tx?.end() ?? noChanges(store.readRevision);
  return { response: { revision: changes.revision, body }, changes };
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

/** Whether a range may visit many keys, however short its response is. */
const isScan = ({ rangeEnd, revision, sortTarget }: RangeRequest): boolean =>
  rangeEnd.length > 0 && (revision > 0 || sortTarget !== SortTarget.KEY);

/**
 * Runs a read-only transaction at once. Returns undefined if its comparisons or its response are
 * too long; the caller then starts over in steps.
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
    // The read will not start over after an error, so count its comparisons now.
    countReads(store, path.comparisons);
    throw error;
  }
  if (ranges.length > scansMax && ranges.filter(isScan).length > scansMax) return undefined;
  if (ranges.some((range) => SlicedRange.isNeeded(store, range))) return undefined;
  const body = new ByteWriter(256);
  const run = { store, tx: undefined, path: new PathReader(path.branches), body, lengthMax };
  if (!runTxn(run, request)) {
    body.release();
    return undefined;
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

/**
 * Runs the chosen branch, and writes every field of the response after the header. Returns false if
 * the body has exceeded `lengthMax`.
 */
function runTxn(run: Run, request: TxnRequest): boolean {
  const succeeded = run.path.next();
  writeSucceeded(run.body, succeeded);
  for (const operation of succeeded ? request.success : request.failure) {
    if (!runOperation(run, operation)) return false;
  }
  return true;
}

/**
 * Runs one operation, and appends its response. Returns false if the body has exceeded `lengthMax`.
 */
export function runOperation(run: Run, { request: operation }: RequestOp): boolean {
  const { store, tx, body, lengthMax } = run;
  const outer = body.beginMessage(responsesTag);
  let isWhole = true;
  if (operation !== undefined) {
    const inner = body.beginMessage(tagOf[operation.case]);
    switch (operation.case) {
      case "requestRange":
        // A read-only transaction may be abandoned and run again in steps, so its caller counts its
        // ranges once it has finished.
        if (tx !== undefined) store.counts.ranges++;
        writeInnerHeader(body, store.readRevision);
        isWhole = !store.ranges.write(operation.value, body, false, undefined, lengthMax).isCut;
        break;
      case "requestPut":
        writeInnerHeader(body, tx!.nextRevision);
        runPut(store, tx!, operation.value, body);
        break;
      case "requestDeleteRange":
        writeDeletionHeader(store, tx!, operation.value, body);
        runDeleteRange(store, tx!, operation.value, body);
        break;
      case "requestTxn":
        writeEmptyHeader(body);
        isWhole = runTxn(run, operation.value);
    }
    body.endMessage(inner);
  }
  body.endMessage(outer);
  return isWhole && body.length <= lengthMax;
}

/** A nested transaction's header is present but empty. */
export const writeEmptyHeader = (body: ByteWriter): void =>
  body.endMessage(body.beginMessage(headerTag));

export function writeDeletionHeader(
  store: Store,
  tx: WriteTx,
  request: DeleteRangeRequest,
  body: ByteWriter,
): void {
  // The header comes first and its revision depends on the outcome, so count before deleting.
  const count = store.ranges.count(request.key, rangeEndOf(request.rangeEnd), tx.revision);
  writeInnerHeader(body, count > 0 ? tx.nextRevision : tx.revision);
}
