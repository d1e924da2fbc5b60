// core/mvcc/range: reads many keys at one revision, straight into response bytes. Orders, limits and
// filters match etcd's Range.
export { type RangeChunk, RangeStream } from "./range-stream.ts";
export { SlicedRange } from "./sliced-range.ts";
export { SlicedSort } from "./sliced-sort.ts";
export { hasRevisionFilters, isDefaultOrdering, visitedKeysMax } from "./range-options.ts";
export { visitRecordsOf } from "./range-records.ts";
