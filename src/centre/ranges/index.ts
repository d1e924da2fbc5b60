// centre/ranges: ranges of keys, and how to read them in pages and batches that any etcd accepts.
export {
  batchesOf,
  changesMax,
  fitsOneTransaction,
  flatOperationsMax,
  groupLengthMax,
  isOutOfSpace,
  isTooLarge,
  isTooManyOperations,
  requestBytesOf,
  unitsOf,
} from "./batches.ts";
export {
  covers,
  eventsBetween,
  historyOf,
  intersect,
  listRanges,
  type RangeSet,
  unionOf,
} from "./range-sets.ts";
export {
  contains,
  currentRevision,
  isOneKey,
  type KeyRange,
  rangeOf,
  type ReadOptions,
  scan,
  withPairs,
  withRanges,
} from "./ranges.ts";
export {
  appliedKeyOf,
  decisionsPrefix,
  isAppliedKey,
  isOwnTarget,
  isRecordKey,
  isSecretListKey,
  ownRange,
  requestsPrefix,
} from "./record-keys.ts";
