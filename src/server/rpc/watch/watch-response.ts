// Encodes WatchResponses on the hot path. Responses with the same events differ only in the watch id, so
// the events are joined once and the id is overwritten for each watcher. That is safe because io/grpc
// copies a message before `send` returns.
import { concatBytes, emptyBytes, sizeCount, writeCount } from "../../../base/index.ts";
import {
  encodeResponseHeader,
  encodeWatchResponse,
  makeWatchResponse,
  type ResponseHeader,
  watchIdField,
  type WatchResponse,
} from "../../../core/proto/index.ts";
import type { EventRun, WatchId } from "../../../core/mvcc/watch/index.ts";

const headerTag = 0x0a;
const watchIdTag = 0x10;
const fragmentField = Uint8Array.of(0x38, 0x01);
/** A long response is cut into pieces of at least this size, except for the last. */
const pieceBytes = 128 * 1024;
// Ids past this are rare, and encoded the slow way.
const smallIdMax = 0x0fffffff;

function smallIdLength(watchId: number): number {
  if (watchId === 0) return 0;
  if (watchId < 0x80) return 2;
  if (watchId < 0x4000) return 3;
  return watchId < 0x200000 ? 4 : 5;
}

/** Builds a response from the encoded header, the encoded id field, and the remaining fields. */
function response(
  header: Uint8Array,
  idField: Uint8Array,
  rest: readonly Uint8Array[],
): Uint8Array {
  let length = 1 + sizeCount(header.length) + header.length + idField.length;
  for (const part of rest) length += part.length;
  const bytes = Buffer.allocUnsafe(length);
  writeParts([idField, ...rest], bytes, writeHeader(header, bytes));
  return bytes;
}

/** Encodes a response without events. The generated codec would lose an id beyond 2^53. */
export const plainResponse = (
  header: ResponseHeader,
  watchId: WatchId,
  fields: Partial<WatchResponse>,
): Uint8Array =>
  response(encodeResponseHeader(header), watchIdField(watchId), [
    encodeWatchResponse(makeWatchResponse(fields)),
  ]);

/** Writes field 1 at the start of `bytes`, and returns its end. */
function writeHeader(header: Uint8Array, bytes: Uint8Array): number {
  bytes[0] = headerTag;
  const at = writeCount(header.length, bytes, 1);
  bytes.set(header, at);
  return at + header.length;
}

function writeParts(parts: readonly Uint8Array[], bytes: Uint8Array, start: number): void {
  let at = start;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
}

/** Space before the events for the longest header and id. */
const headBytesMax = 64;
/** A scratch buffer that holds the events of the last run sent, at offset `headBytesMax`. */
const shared = { bytes: emptyBytes, owner: undefined as RunResponses | undefined };
const sharedBytesMax = 320 * 1024;
/** If a run has been copied into the shared buffer this many times, it gets a buffer of its own. */
const joinsMax = 4;

/** Encodes the responses for one run of events, sharing the work among all watchers that receive it. */
export class RunResponses {
  readonly #header: Uint8Array;
  readonly #run: EventRun;
  readonly #idAt: number;
  #own: Uint8Array | undefined;
  #joins = 0;
  /** The last response, and the length of its id field. */
  #last: Uint8Array = emptyBytes;
  #lastIdLength = -1;

  /** `header` is the ResponseHeader of the run's header revision. */
  constructor(run: EventRun, header: Uint8Array) {
    this.#run = run;
    this.#header = header;
    this.#idAt = 1 + sizeCount(header.length) + header.length;
  }

  /** Returns the response for one watcher. It is valid only until the next call, on any instance. */
  for(watchId: WatchId): Uint8Array {
    if (typeof watchId === "bigint" || watchId < 0 || watchId > smallIdMax) {
      return response(this.#header, watchIdField(watchId), this.#run.frames);
    }
    const joined = this.#own ?? (shared.owner === this ? shared.bytes : this.#join());
    const idLength = smallIdLength(watchId);
    if (idLength !== this.#lastIdLength) {
      const start = headBytesMax - this.#idAt - idLength;
      this.#last = joined.subarray(start, headBytesMax + this.#run.byteLength);
      this.#lastIdLength = idLength;
      writeHeader(this.#header, this.#last);
    }
    const bytes = this.#last;
    if (idLength > 0) {
      bytes[this.#idAt] = watchIdTag;
      writeCount(watchId, bytes, this.#idAt + 1);
    }
    return bytes;
  }

  /** Copies the events into one buffer, leaving room for the header before them. */
  #join(): Uint8Array {
    const length = headBytesMax + this.#run.byteLength;
    if (length > sharedBytesMax || ++this.#joins > joinsMax) this.#own = Buffer.allocUnsafe(length);
    else {
      if (shared.bytes === emptyBytes) shared.bytes = new Uint8Array(sharedBytesMax);
      shared.owner = this;
    }
    const bytes = this.#own ?? shared.bytes;
    writeParts(this.#run.frames, bytes, headBytesMax);
    this.#lastIdLength = -1;
    return bytes;
  }

  /**
   * Splits the response into fragments below `bytesMax`, with at least one event each. A single event is
   * never split (sendFragments in v3rpc/watch.go).
   */
  fragments(watchId: WatchId, bytesMax: number): Uint8Array[] {
    const { frames, byteLength } = this.#run;
    const idField = watchIdField(watchId);
    const overhead = this.#idAt + idField.length;
    if (overhead + byteLength < bytesMax || frames.length < 2) return [this.for(watchId)];
    return Array.from(this.#cut(overhead, bytesMax), ({ from, to }) => {
      const some = frames.slice(from, to);
      const isLast = to === frames.length;
      return response(this.#header, idField, isLast ? some : [fragmentField, ...some]);
    });
  }

  /**
   * Yields a long run in pieces. Without `bytesMax` it is one message. The first piece of each message
   * carries the message's length. With `measures`, each message comes twice: first for `measurePart`.
   */
  *pieces(
    watchId: WatchId,
    bytesMax = Infinity,
    { measures = false } = {},
  ): Generator<ResponsePiece> {
    const { frames, byteLength } = this.#run;
    const idField = watchIdField(watchId);
    const overhead = this.#idAt + idField.length;
    const isWhole = overhead + byteLength < bytesMax;
    for (const { from, to, bytes } of this.#cut(overhead, isWhole ? Infinity : bytesMax)) {
      const rest = to === frames.length ? [] : [fragmentField];
      const head = response(this.#header, idField, rest);
      for (const isForMeasuring of measures ? [true, false] : [false]) {
        yield { bytes: head, total: head.length + bytes, isForMeasuring };
        for (let at = from; at < to;) {
          const first = at;
          for (let left = pieceBytes; at < to && left > 0; at++) left -= frames[at]!.length;
          const some = frames.slice(first, at);
          yield {
            bytes: some.length === 1 ? some[0]! : concatBytes(some),
            total: undefined,
            isForMeasuring,
          };
        }
      }
    }
  }

  /** Yields the range of frames that goes into each fragment, and its size. */
  *#cut(
    overhead: number,
    bytesMax: number,
  ): Generator<{ from: number; to: number; bytes: number }> {
    const { frames } = this.#run;
    const limit = bytesMax - overhead - fragmentField.length;
    let from = 0;
    let bytes = 0;
    for (const [at, frame] of frames.entries()) {
      if (at > from && bytes + frame.length >= limit) {
        yield { from, to: at, bytes };
        from = at;
        bytes = 0;
      }
      bytes += frame.length;
    }
    yield { from, to: frames.length, bytes };
  }
}

export interface ResponsePiece {
  readonly bytes: Uint8Array;
  /** Length of the whole message, if this piece begins one. */
  readonly total: number | undefined;
  readonly isForMeasuring?: boolean;
}
