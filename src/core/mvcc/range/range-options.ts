// What the sort, limit and filter fields of a RangeRequest mean.
import { type RangeRequest, SortOrder, SortTarget } from "../../proto/index.ts";
import type { KeyState } from "../tree/index.ts";

/** Whether the request has no sort order (with any target), or sorts ascending by key. */
export function isDefaultOrdering(request: RangeRequest): boolean {
  return (
    request.sortOrder === SortOrder.NONE ||
    (request.sortTarget === SortTarget.KEY && request.sortOrder === SortOrder.ASCEND)
  );
}

export function hasRevisionFilters(request: RangeRequest): boolean {
  return (
    request.minModRevision !== 0 ||
    request.maxModRevision !== 0 ||
    request.minCreateRevision !== 0 ||
    request.maxCreateRevision !== 0
  );
}

export const isSorted = (request: RangeRequest): boolean =>
  request.sortTarget !== SortTarget.KEY || request.sortOrder === SortOrder.DESCEND;

/**
 * Returns the most keys that a sort collects. If the request has no sort order, etcd reads only one
 * key more than the limit, and sorts just those.
 */
export function sortedItemsMax(request: RangeRequest): number {
  const isEarly = isDefaultOrdering(request) && !hasRevisionFilters(request) && request.limit > 0;
  return isEarly ? request.limit + 1 : Infinity;
}

/** How many keys a range reads at most. A sort may read all of them, whatever its limit. */
export function visitedKeysMax(request: RangeRequest): number {
  if (request.countOnly) return 0;
  if (request.rangeEnd.length === 0) return 1;
  if (isSorted(request)) return sortedItemsMax(request);
  return request.limit > 0 ? request.limit : Infinity;
}

/**
 * Whether a revision filter excludes the key. Bounds are inclusive, and 0 means no bound
 * (filterRangeResults).
 */
export function isFiltered(request: RangeRequest, state: KeyState): boolean {
  const { maxModRevision, minModRevision, maxCreateRevision, minCreateRevision } = request;
  return (
    (maxModRevision !== 0 && state.main > maxModRevision) ||
    (minModRevision !== 0 && state.main < minModRevision) ||
    (maxCreateRevision !== 0 && state.createRevision > maxCreateRevision) ||
    (minCreateRevision !== 0 && state.createRevision < minCreateRevision)
  );
}
