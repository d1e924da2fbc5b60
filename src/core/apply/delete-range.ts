import { assert, ownBytes } from "../../base/index.ts";
import {
  ByteWriter,
  type ItemRange,
  PiecedWriter,
  rangeEndOf,
  type Store,
  type WriteTx,
} from "../mvcc/index.ts";
import type { DeleteRangeRequest } from "../proto/index.ts";
import type { KvOutcome } from "./kv-outcome.ts";
import { type LargeWork, stepKeysDefault } from "./large-change.ts";
import type { Machine } from "./machine.ts";

const deletedTag = 0x10;
const prevKvsTag = 0x1a;

/** DeleteRange, as one transaction (etcdserver/txn/delete.go). It cannot fail. */
export function applyDeleteRange(store: Store, request: DeleteRangeRequest): KvOutcome {
  const tx = store.write();
  const body = new ByteWriter(16);
  runDeleteRange(store, tx, request, body);
  const changes = tx.end();
  return { response: { revision: changes.revision, body }, changes };
}

/** DeleteRange in steps; undefined when few keys are to be deleted. */
export function largeDeletion(
  { store, stepKeys = stepKeysDefault }: Machine,
  request: DeleteRangeRequest,
): LargeWork | undefined {
  const { key } = request;
  const end = rangeEndOf(request.rangeEnd);
  if (end === "single") return undefined;
  const { ranges } = store;
  if (ranges.count(key, end, store.currentRevision) <= stepKeys) {
    const most = { keys: Infinity, bytes: stepBytes };
    if (!request.prevKv || ranges.recordBytes(key, end, most) <= stepBytes) return undefined;
  }
  const body = new PiecedWriter();
  const before = ownRange(key, end, store.currentRevision);
  // Later entries and reads need not wait for previous values, and only one member needs them.
  const rest = request.prevKv ? writePrevious(store, before, body, stepKeys) : undefined;
  return {
    range: { key, end },
    run: (tx) => deleteInSteps(store, tx, { ...request, prevKv: false }, body, stepKeys),
    finish: (revision) => ({ revision, body, rest }),
  };
}

/** Bytes of records answered in one step. */
export const stepBytes = 1024 * 1024;
/** Free in a piece before records are written to it. */
const roomBytes = 64 * 1024;
/** Relative cost of a key whose record is read, at worst from a page of its own. */
const recordCost = 8;

/**
 * Like `runDeleteRange` for a range, with a pause after every `stepKeys` keys, or sooner.
 * Previous values beyond what `body` holds are read again later. Whoever keeps it must pin the store.
 */
export function* deleteInSteps(
  store: Store,
  tx: WriteTx,
  request: DeleteRangeRequest,
  body: PiecedWriter,
  stepKeys: number,
): Generator<void, void> {
  const end = rangeEndOf(request.rangeEnd);
  assert(end !== "single", "one key is deleted in one step");
  store.counts.deletes++;
  const { ranges } = store;
  body.room(16).countField(deletedTag, ranges.count(request.key, end, tx.revision));
  if (request.prevKv) {
    // No revision shows what a transaction sees after its first change, so all of that is held.
    if (tx.changes > 0) body.heldBytesMax = Infinity;
    yield* writePrevious(store, ownRange(request.key, end, tx.revision), body, stepKeys);
  }
  for (let from = request.key; ; yield) {
    const to = ranges.partEnd(from, end, stepKeys);
    tx.deletePart(from, to);
    if (to === undefined || to === end) return;
    from = to;
  }
}

/** An answer outlives its log entry. */
function ownRange(key: Uint8Array, end: Uint8Array | undefined, at: number): ItemRange {
  return { from: ownBytes(key), end: end && ownBytes(end), at };
}

/** Writes the records of a range as `prev_kvs`, with pauses. */
function* writePrevious(
  { ranges }: Store,
  range: ItemRange,
  body: PiecedWriter,
  stepKeys: number,
): Generator<void, void> {
  const most = { keys: Math.ceil(stepKeys / recordCost), bytes: stepBytes };
  for (let { from } = range; ; yield) {
    const isLate = body.isFull;
    const writer = isLate ? new ByteWriter(stepBytes + roomBytes) : body.room(roomBytes);
    const next = ranges.writeRecordsAt({ ...range, from }, prevKvsTag, writer, most);
    if (isLate) {
      const part = { from, end: next ?? range.end, at: range.at };
      body.addLate({
        length: writer.length,
        write: (late) => ranges.writeRecordsAt(part, prevKvsTag, late),
      });
      writer.release();
    }
    if (next === undefined) return;
    from = next;
  }
}

/** Deletes, and writes `deleted` and the `prev_kvs` asked for to `body`. */
export function runDeleteRange(
  store: Store,
  tx: WriteTx,
  request: DeleteRangeRequest,
  body: ByteWriter | undefined,
): void {
  const { key } = request;
  const end = rangeEndOf(request.rangeEnd);
  if (body !== undefined && request.prevKv) {
    body.countField(deletedTag, store.ranges.count(key, end, tx.revision));
    store.ranges.writeRecords({ key, end }, prevKvsTag, body);
    tx.deleteRange(key, end);
  } else {
    const deleted = tx.deleteRange(key, end);
    body?.countField(deletedTag, deleted);
  }
}
