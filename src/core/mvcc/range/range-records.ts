import { type RangeRequest, SortTarget } from "../../proto/index.ts";
import { type Moment, rangeEndOf } from "../key.ts";
import type { PieceSource } from "../record/pieced-writer.ts";
import type { Store } from "../store.ts";
import { KeyState } from "../tree/index.ts";
import { isFiltered, visitedKeysMax } from "./range-options.ts";

/** Bounds the time spent on keys that are deleted or filtered. */
const lookedAtMax = 32_768;

const state = new KeyState();

/**
 * Visits the revisions of the records that a range may read, in key order, until `visit` returns false.
 * It uses only the index. A revision that cannot be read has no records.
 */
export function visitRecordsOf(
  store: Store,
  request: RangeRequest,
  visit: (main: number, sub: number) => boolean,
  pinned?: Moment,
): void {
  if (request.countOnly || (request.keysOnly && request.sortTarget !== SortTarget.VALUE)) return;
  const { index, readRevision } = store;
  const at = pinned?.at ?? (request.revision > 0 ? request.revision : readRevision);
  if (pinned === undefined && (at > readRevision || at < store.compactedRevision)) return;
  const end = rangeEndOf(request.rangeEnd);
  if (end === "single") {
    if (index.get(request.key, at, state, pinned?.subEnd)) visit(state.main, state.sub);
    return;
  }
  const { keyCursor } = store;
  keyCursor.start(request.key, end);
  for (let left = visitedKeysMax(request), seen = 0; left > 0 && seen < lookedAtMax; seen++) {
    const entry = keyCursor.next();
    if (entry === 0) return;
    if (!index.keys.getAt(entry, at, state, pinned?.subEnd) || isFiltered(request, state)) continue;
    left--;
    if (!visit(state.main, state.sub)) return;
  }
}

/** Returns a source that can read this part of a range again, as it was at `moment`. */
export const sourceOf = (store: Store, part: RangeRequest, moment: Moment): PieceSource => ({
  write: (writer) => store.ranges.write(part, writer, true, moment),
  want: ({ add }) => visitRecordsOf(store, part, add, moment),
});
