import { keyAfter, ownBytes } from "../../base/index.ts";
import {
  ByteWriter,
  pieceBytes,
  PiecedWriter,
  pinnedRange,
  type RangeEnd,
  rangeEndOf,
  ReadAttempts,
  type Store,
  visitRecordsOf,
  type WantedRecords,
  type WriteTx,
} from "../mvcc/index.ts";
import { type DeleteRangeRequest, makeRangeRequest } from "../proto/index.ts";
import type { KvOutcome } from "./answer.ts";
import { type LargeWork, stepBytes, stepKeysDefault } from "./large-change.ts";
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

/**
 * Plans a DeleteRange that runs in steps. Returns undefined if it is small enough to run at once.
 */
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
  // Previous values are read from history after the deletion. Later entries and reads then do not
  // wait for them, and only the member with the waiting client reads them.
  const rest = request.prevKv
    ? previousValues(store, { key, end, tag: prevKvsTag }, body, stepKeys)
    : undefined;
  const pinned = request.prevKv ? [pinnedRange(request, store.momentToRead())] : [];
  return {
    range: { key, end },
    run: (tx) => deleteInSteps(store, tx, { ...request, prevKv: false }, body, stepKeys),
    finish: (revision) => ({ revision, body, rest, ranges: pinned }),
  };
}

/** Like `runDeleteRange`, with a pause after every `stepKeys` keys. */
export function* deleteInSteps(
  store: Store,
  tx: WriteTx,
  request: DeleteRangeRequest,
  body: PiecedWriter,
  stepKeys: number,
): Generator<void, void> {
  const end = rangeEndOf(request.rangeEnd);
  const { key } = request;
  const { ranges } = store;
  body.writerFor(16).countField(deletedTag, ranges.count(key, end, tx.revision));
  if (request.prevKv) yield* previousValues(store, { key, end, tag: prevKvsTag }, body, stepKeys);
  if (end === "single") return void tx.deleteRange(key, end);
  store.counts.deletes++;
  for (let from = key; ; yield) {
    const to = ranges.partEnd(from, end, stepKeys);
    tx.deletePart(from, to);
    if (to === undefined || to === end) return;
    from = to;
  }
}

/** Deletes the range, and writes the fields `deleted` and, if requested, `prev_kvs` to `body`. */
export function runDeleteRange(
  store: Store,
  tx: WriteTx,
  request: DeleteRangeRequest,
  body: ByteWriter | undefined,
): void {
  const { key } = request;
  const end = rangeEndOf(request.rangeEnd);
  if (request.prevKv) store.counts.ranges++;
  if (body !== undefined && request.prevKv) {
    body.countField(deletedTag, store.ranges.count(key, end, tx.revision));
    store.ranges.writeRecords({ key, end }, prevKvsTag, body);
    tx.deleteRange(key, end);
  } else {
    const deleted = tx.deleteRange(key, end);
    body?.countField(deletedTag, deleted);
  }
}

/**
 * Reading a key's record costs as much as changing this many keys, because it may take a page read.
 */
const recordCost = 8;

/**
 * Returns the steps that write a range's current records as fields of `tag`. The records may be
 * read again when `body` is sent, so the caller must pin the range until then.
 */
export function previousValues(
  store: Store,
  { key, end, tag }: { readonly key: Uint8Array; readonly end: RangeEnd; readonly tag: number },
  body: PiecedWriter,
  stepKeys: number,
): Generator<void, void> {
  const { ranges } = store;
  const most = { keys: Math.ceil(stepKeys / recordCost), bytes: pieceBytes };
  const reserved = end === "single" ? 0 : pieceBytes;
  // Copy the keys, because the response outlives its log entry.
  const range = {
    ...store.momentToRead(),
    end: end === "single" ? keyAfter(key) : end && ownBytes(end),
  };
  const attempts = new ReadAttempts();
  const wantFrom = (from: Uint8Array) => (wanted: WantedRecords) => {
    const request = makeRangeRequest({ key: from, rangeEnd: range.end ?? Uint8Array.of(0) });
    visitRecordsOf(store, request, wanted.add, range);
  };
  function* stepsFrom(first: Uint8Array): Generator<void, void> {
    for (let from = first; ; yield) {
      const writer = new ByteWriter(reserved);
      let next: Uint8Array | undefined;
      const read = (): void => {
        next = ranges.writeRecordsAt({ ...range, from }, tag, writer, most);
      };
      if (!attempts.run(store, read, wantFrom(from))) {
        writer.release();
        continue;
      }
      const part = { ...range, from, end: next ?? range.end };
      const write = (again: ByteWriter): unknown => ranges.writeRecordsAt(part, tag, again);
      body.addDeferred(writer, { write, want: wantFrom(from) });
      if (next === undefined) return;
      from = next;
    }
  }
  return stepsFrom(ownBytes(key));
}
