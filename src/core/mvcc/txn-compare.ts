// Evaluates a transaction's comparisons, which choose its branch (etcdserver/txn/txn.go applyCompare).
import { compareBytes, id64Signed, ownBytes, zeroId } from "../../base/index.ts";
import {
  type Compare,
  CompareResult,
  CompareTarget,
  type RequestOp,
  type TxnRequest,
} from "../proto/index.ts";
import { rangeEndOf } from "./key.ts";
import { KeyValueView } from "./record/key-value.ts";
import type { Store } from "./store.ts";
import { KeyState } from "./tree/index.ts";

/** Keys compared in one step of about a millisecond. */
const comparedKeysPerStep = 16_384;
/** Reading a record costs as much as visiting this many keys, and one more for every `bytesPerKey`. */
const keysPerRecord = 16;
const bytesPerKey = 64;

const state = new KeyState();
const view = new KeyValueView();

/** The outcome of a transaction's comparisons. */
export interface TxnPath {
  /** Whether the transaction and each nested one succeeded, depth first. */
  readonly branches: boolean[];
  /** The comparisons that were evaluated. etcd's metrics count each as a range. */
  comparisons: number;
}

/** Chooses the branches of a transaction and its nested ones. All see the state before the transaction. */
export function choosePath(store: Store, request: TxnRequest, path = emptyPath()): TxnPath {
  let succeeded = true;
  for (const compare of request.compare) {
    path.comparisons++;
    succeeded = holds(store, compare);
    if (!succeeded) break;
  }
  path.branches.push(succeeded);
  for (const { request: inner } of succeeded ? request.success : request.failure) {
    if (inner?.case === "requestTxn") choosePath(store, inner.value, path);
  }
  return path;
}

const emptyPath = (): TxnPath => ({ branches: [], comparisons: 0 });

/** Whether the transaction, or one nested in it, compares a range of keys. */
export const comparesRange = ({ compare, success, failure }: TxnRequest): boolean =>
  compare.some(hasRange) || success.some(nestsRange) || failure.some(nestsRange);

const hasRange = ({ rangeEnd }: Compare): boolean => rangeEnd.length > 0;
const nestsRange = ({ request }: RequestOp): boolean =>
  request?.case === "requestTxn" && comparesRange(request.value);

/**
 * Like `choosePath`, with a pause after about `stepKeys` keys. All steps see the present revision, so
 * the caller must pin `readRanges` before it lets others run.
 */
export const choosePathInSteps = (
  store: Store,
  request: TxnRequest,
  stepKeys = comparedKeysPerStep,
): Generator<void, TxnPath> =>
  chooseInSteps(
    { store, revision: store.readRevision, stepKeys, left: stepKeys },
    request,
    emptyPath(),
  );

interface Steps {
  readonly store: Store;
  readonly revision: number;
  readonly stepKeys: number;
  /** Keys that this step may still visit. */
  left: number;
}

function* chooseInSteps(
  steps: Steps,
  request: TxnRequest,
  path: TxnPath,
): Generator<void, TxnPath> {
  let succeeded = true;
  for (const compare of request.compare) {
    path.comparisons++;
    const scan = { compare, from: compare.key, found: false };
    let outcome: boolean | undefined;
    while ((outcome = continueScan(steps, scan)) === undefined) {
      yield;
      steps.left = steps.stepKeys;
    }
    succeeded = outcome;
    if (!succeeded) break;
  }
  path.branches.push(succeeded);
  for (const { request: inner } of succeeded ? request.success : request.failure) {
    if (inner?.case === "requestTxn") yield* chooseInSteps(steps, inner.value, path);
  }
  return path;
}

/** Whether the comparison holds for every key of its range. An empty range compares as a missing key. */
function holds(store: Store, compare: Compare): boolean {
  const revision = store.readRevision;
  if (!hasRange(compare)) return holdsForOne(store, compare, revision);
  const steps = { store, revision, stepKeys: Infinity, left: Infinity };
  return continueScan(steps, { compare, from: compare.key, found: false })!;
}

const holdsForOne = (store: Store, compare: Compare, revision: number): boolean =>
  store.index.get(compare.key, revision, state)
    ? holdsForKey(store, compare)
    : holdsWithoutKey(compare);

interface Scan {
  readonly compare: Compare;
  from: Uint8Array;
  found: boolean;
}

/** Returns whether the comparison holds, or undefined if the step ended first. */
function continueScan(steps: Steps, scan: Scan): boolean | undefined {
  const { store, revision } = steps;
  const { index, keyCursor } = store;
  const { compare } = scan;
  const end = rangeEndOf(compare.rangeEnd);
  if (end === "single") return holdsForOne(store, compare, revision);
  keyCursor.start(scan.from, end);
  const isLive = revision >= store.liveRevision;
  const readsRecords = comparesRecords(compare);
  for (;;) {
    const entry = isLive ? keyCursor.nextLive() : keyCursor.next();
    if (entry === 0) return scan.found || holdsWithoutKey(compare);
    if (steps.left-- <= 0) {
      scan.from = ownBytes(index.keys.key(entry));
      return undefined;
    }
    if (!index.keys.getAt(entry, revision, state)) continue;
    scan.found = true;
    if (!holdsForKey(store, compare)) return false;
    if (!readsRecords) continue;
    steps.left -= keysPerRecord + view.value.length / bytesPerKey;
  }
}

const comparesRecords = ({ target }: Compare): boolean =>
  target === CompareTarget.VALUE || target === CompareTarget.LEASE;

/** Estimates the most steps that the comparisons of all branches can take. */
export function comparisonSteps(store: Store, { compare, success, failure }: TxnRequest): number {
  let steps = 0;
  for (const one of compare) {
    const keys = store.ranges.count(one.key, rangeEndOf(one.rangeEnd), store.liveRevision);
    steps += (keys * (comparesRecords(one) ? keysPerRecord : 1)) / comparedKeysPerStep;
  }
  for (const { request } of [...success, ...failure]) {
    if (request?.case === "requestTxn") steps += comparisonSteps(store, request.value);
  }
  return steps;
}

function holdsWithoutKey(compare: Compare): boolean {
  // A missing value looks like an empty one, so the comparison always fails.
  if (compare.target === CompareTarget.VALUE) return false;
  if (compare.target === CompareTarget.LEASE) return judge(compare, orderOfLease(compare, zeroId));
  return judge(compare, orderOfCount(compare, 0));
}

/** Compares the key that `state` describes. */
function holdsForKey(store: Store, compare: Compare): boolean {
  switch (compare.target) {
    case CompareTarget.VALUE:
      readState(store);
      return judge(compare, orderOfValue(compare, view.value));
    case CompareTarget.LEASE:
      readState(store);
      return judge(compare, orderOfLease(compare, view.lease));
    case CompareTarget.VERSION:
      return judge(compare, orderOfCount(compare, state.version));
    case CompareTarget.CREATE:
      return judge(compare, orderOfCount(compare, state.createRevision));
    case CompareTarget.MOD:
      return judge(compare, orderOfCount(compare, state.main));
    default:
      return judge(compare, 0);
  }
}

function readState(store: Store): void {
  const { buffer, start, end } = store.pins.recordOf(store.recordCursor, state);
  view.read(buffer, start, end);
}

/** Compares with the request's number. A missing or mismatched one counts as 0. */
function orderOfCount(compare: Compare, actual: number): number {
  const union = compare.targetUnion;
  let asked = 0;
  if (compare.target === CompareTarget.VERSION && union?.case === "version") asked = union.value;
  if (compare.target === CompareTarget.CREATE && union?.case === "createRevision") {
    asked = union.value;
  }
  if (compare.target === CompareTarget.MOD && union?.case === "modRevision") asked = union.value;
  return actual < asked ? -1 : actual > asked ? 1 : 0;
}

function orderOfValue(compare: Compare, actual: Uint8Array): number {
  const union = compare.targetUnion;
  return union?.case === "value" ? compareBytes(actual, union.value) : actual.length;
}

/** Lease ids are compared as the signed numbers they are in Go. */
function orderOfLease(compare: Compare, actual: bigint): number {
  const union = compare.targetUnion;
  const asked = union?.case === "lease" ? id64Signed(union.value) : 0n;
  const signed = id64Signed(actual);
  return signed < asked ? -1 : signed > asked ? 1 : 0;
}

function judge(compare: Compare, order: number): boolean {
  switch (compare.result) {
    case CompareResult.EQUAL:
      return order === 0;
    case CompareResult.NOT_EQUAL:
      return order !== 0;
    case CompareResult.GREATER:
      return order > 0;
    case CompareResult.LESS:
      return order < 0;
    default:
      return true;
  }
}
