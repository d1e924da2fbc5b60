// Events as bytes. Each is encoded once, in one or both of two variants, and shared by every
// watcher and stream that receives it.
import { assert, sizeCount, writeCount } from "../../../base/index.ts";
import type { StoreEvent } from "../store-event.ts";
import type { FrameMemory } from "./frame-memory.ts";
import { option, variantMask } from "./watcher.ts";

/** One event, framed as WatchResponse.events (field 11), so that frames in a row are a message. */
export interface EncodedEvent {
  readonly revision: number;
  readonly tombstone: boolean;
  readonly created: boolean;
  /** The frame without prev_kv; undefined if no watcher wants it. */
  readonly plain: Uint8Array | undefined;
  /** The frame with prev_kv; undefined if no watcher wants it. */
  readonly withPrevious: Uint8Array | undefined;
}

/** Events of whole revisions, in order, for one response to one or more watchers. */
export interface EventRun {
  /** The revision of the first event. */
  readonly firstRevision: number;
  /** The revision in the response's header. */
  readonly headerRevision: number;
  /** One frame per event: tag, length and Event message. */
  readonly frames: readonly Uint8Array[];
  /** The total length of the frames. */
  readonly byteLength: number;
  /** Events for which etcd would read the previous value, once for each watcher. */
  readonly previousReads: number;
  /** True if the bytes are too large to be reused, so the sink may keep them. */
  readonly isLong: boolean;
  /** A cache for the sink's encoding of this run, shared by all watchers that receive it. */
  carried: object | undefined;
}

// The size limit for a response that combines several revisions, for a watcher that is behind.
// Clients with gRPC's usual receive limit of 4 MiB must be able to read whatever etcd would have
// sent them as separate responses. This is also how much a stream that has stopped reading holds
// while memory is scarce.
const sharedRunBytesMax = 64 * 1024;

/** A run longer than this is sent in slices, after the delivery has finished. */
const longRunBytes = 1024 * 1024;

// (field << 3) | 2, length-delimited.
const eventsTag = 0x5a;
const kvTag = 0x12;
const previousTag = 0x1a;
// Event.type = DELETE; PUT is zero and not written.
const typeTag = 0x08;
const typeDelete = 1;

/** Encodes in the variants asked for. `previous` is the KeyValue before this change. */
export function encodeEvent(
  memory: FrameMemory,
  event: StoreEvent,
  wanted: { plain: boolean; withPrevious: boolean },
  previous: Uint8Array | undefined,
): EncodedEvent {
  const plain = wanted.plain ? frame(memory, event, undefined) : undefined;
  const withPrevious = !wanted.withPrevious
    ? undefined
    : previous === undefined && plain !== undefined
      ? plain
      : frame(memory, event, previous);
  const { mainRevision: revision, tombstone, created } = event;
  return { revision, tombstone, created, plain, withPrevious };
}

function frame(
  memory: FrameMemory,
  event: StoreEvent,
  previous: Uint8Array | undefined,
): Uint8Array {
  const { kv } = event;
  let length = 1 + sizeCount(kv.length) + kv.length;
  if (event.tombstone) length += 2;
  if (previous !== undefined) length += 1 + sizeCount(previous.length) + previous.length;
  const bytes = memory.allocate(1 + sizeCount(length) + length);
  bytes[0] = eventsTag;
  let at = writeCount(length, bytes, 1);
  if (event.tombstone) {
    bytes[at++] = typeTag;
    bytes[at++] = typeDelete;
  }
  bytes[at++] = kvTag;
  at = writeCount(kv.length, bytes, at);
  bytes.set(kv, at);
  at += kv.length;
  if (previous !== undefined) {
    bytes[at++] = previousTag;
    at = writeCount(previous.length, bytes, at);
    bytes.set(previous, at);
    at += previous.length;
  }
  assert(at === bytes.length, "an event fills its frame", at, bytes.length);
  return bytes;
}

/**
 * Groups the events from revision `from` on into runs, filtered by a watcher's options. A run holds
 * whole revisions, and several only while it is small. The last run's header has `coveredRevision` if
 * given. Otherwise a header has the revision of its last event.
 */
export function runsOf(
  events: readonly EncodedEvent[],
  options: number,
  from: number,
  coveredRevision: number | undefined,
): EventRun[] {
  const runs: EventRun[] = [];
  let frames: Uint8Array[] = [];
  let [byteLength, firstRevision, lastRevision, previousReads] = [0, 0, 0, 0];
  const variant = options & variantMask;
  for (const event of events) {
    if (event.revision < from) continue;
    if ((variant & (event.tombstone ? option.noDelete : option.noPut)) !== 0) continue;
    const bytes = (variant & option.previous) !== 0 ? event.withPrevious : event.plain;
    assert(bytes !== undefined, "an event was encoded for each of its receivers");
    const full = event.revision !== lastRevision && byteLength + bytes.length > sharedRunBytesMax;
    if (full && frames.length > 0) {
      runs.push(run(firstRevision, lastRevision, frames, byteLength, previousReads));
      [frames, byteLength, previousReads] = [[], 0, 0];
    }
    if (frames.length === 0) firstRevision = event.revision;
    lastRevision = event.revision;
    frames.push(bytes);
    byteLength += bytes.length;
    if ((variant & option.previous) !== 0 && !event.created) previousReads++;
  }
  if (frames.length > 0) {
    runs.push(
      run(firstRevision, coveredRevision ?? lastRevision, frames, byteLength, previousReads),
    );
  }
  return runs;
}

const run = (
  firstRevision: number,
  headerRevision: number,
  frames: readonly Uint8Array[],
  byteLength: number,
  previousReads: number,
): EventRun => ({
  firstRevision,
  headerRevision,
  frames,
  byteLength,
  previousReads,
  isLong: byteLength > longRunBytes,
  carried: undefined,
});
