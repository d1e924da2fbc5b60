import { keyAfter, ownBytes } from "../../base/index.ts";
import {
  ByteWriter,
  pieceBytes,
  type PiecedWriter,
  type RangeEnd,
  ReadAttempts,
  type Store,
  visitRecordsOf,
  type WantedRecords,
} from "../mvcc/index.ts";
import { makeRangeRequest } from "../proto/index.ts";

/** Relative cost of a key whose record is read, at worst from a page of its own. */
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
  // Copy the keys, because the answer outlives its log entry.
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
