import type { Job } from "../../base/index.ts";
import { ByteWriter, SlicedRange, type Store } from "../mvcc/index.ts";
import type { RangeRequest } from "../proto/index.ts";
import type { KvResponse, ReadInSteps } from "./response.ts";

/**
 * The initial buffer size. Most responses are small, and a large range grows the buffer once two
 * keys have given it an estimate.
 */
const bytesExpected = 512;

/**
 * Reads a range at the request's revision (etcdserver/txn/range.go). The header's revision is the
 * current one, even if an older revision is read.
 * @throws futureRev, compacted
 */
export function readRange(store: Store, request: RangeRequest): KvResponse {
  const body = new ByteWriter(request.countOnly ? 16 : bytesExpected);
  store.ranges.write(request, body);
  return { revision: store.readRevision, body };
}

/**
 * Reads a range at once. Returns undefined if the response is too long; the caller then starts over
 * in steps.
 * @throws futureRev, compacted
 */
export function readShortRange(
  store: Store,
  request: RangeRequest,
  lengthMax: number,
): KvResponse | undefined {
  if (SlicedRange.isNeeded(store, request)) return undefined;
  const body = new ByteWriter(request.countOnly ? 16 : bytesExpected);
  const { isCut } = store.ranges.write(request, body, false, undefined, lengthMax);
  if (!isCut && body.length <= lengthMax) return { revision: store.readRevision, body };
  body.release();
  return undefined;
}

/**
 * Plans a long range read as of now. A step also ends early when `isSliceOver` returns true.
 * @throws futureRev, compacted
 */
export function readRangeInSteps(
  store: Store,
  request: RangeRequest,
  isSliceOver?: () => boolean,
): ReadInSteps {
  const range = SlicedRange.of(store, request);
  const counts: number[] = [];
  function* rest(): Job {
    yield* range.reading(isSliceOver);
    counts.push(range.written);
  }
  const { headerRevision: revision, body, ranges } = range;
  return { revision, body, ranges, counts, rest: rest() };
}
