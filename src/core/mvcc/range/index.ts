// core/mvcc/range: reads a range of keys at one revision, directly into the bytes of a response.
// Sorting, limits and filters match etcd's Range.
export { type RangeChunk, RangeStream } from "./range-stream.ts";
export { SlicedRange } from "./sliced-range.ts";
export { SlicedSort } from "./sliced-sort.ts";
export { hasRevisionFilters, isDefaultOrdering, visitedKeysMax } from "./range-options.ts";
export { visitRecordsOf } from "./range-records.ts";
