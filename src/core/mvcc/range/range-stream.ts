import { keyAfter, sizeCount } from "../../../base/index.ts";
import { makeRangeRequest, type RangeRequest } from "../../proto/index.ts";
import { ReadAttempts } from "../cold-reads.ts";
import { ByteWriter } from "../record/byte-writer.ts";
import { PiecedWriter, pieceBytes } from "../record/pieced-writer.ts";
import { type PinnedRange, pinnedRange } from "../compaction/pins.ts";
import { type Moment, rangeEndOf } from "../key.ts";
import type { Store } from "../store.ts";
import { isSorted } from "./range-options.ts";
import { sourceOf, visitRecordsOf } from "./range-records.ts";
import { rangeEndBytes, type RangeOutcome, type RangeWriter } from "./range-writer.ts";

/**
 * One message of a stream: the body of its RangeResponse and, for the last one, the header's
 * revision.
 */
export interface RangeChunk {
  readonly body: PiecedWriter;
  /**
   * The ranges that the body may read again. The receiver must pin them before a compaction takes
   * another step.
   */
  readonly ranges: readonly PinnedRange[];
  /** Only the last message has a header; its revision is the store's when the stream began. */
  readonly headerRevision: number | undefined;
}

type ChunkKeys = RangeOutcome & { readonly body: PiecedWriter };

const firstChunkKeys = 10;
/** A longer chunk is read again with fewer keys. */
const chunkBytesMax = 16 * 1024 * 1024;
const moreTag = 0x18;
const countTag = 0x20;

/**
 * RangeStream: reads a range in chunks of a target size, all at one revision (etcdserver/v3_server.go
 * rangeStream). With a sort target but no order, each chunk is sorted by itself. etcd then resumes after
 * the wrong key; here every key comes once. A compaction past the revision ends the stream with
 * `compacted`.
 */
export class RangeStream {
  readonly #store: Store;
  readonly #ranges: RangeWriter;
  readonly #request: RangeRequest;
  readonly #total: number;
  readonly #chunkBytesTarget: number;
  readonly #attempts = new ReadAttempts();
  /** The mean size of the keys that were read last. */
  #keyBytes = 1;
  #sent = 0;
  #headerRevision = 0;
  #done = false;

  /** `chunkBytesTarget` is the server's max-request-bytes. */
  constructor(store: Store, request: RangeRequest, chunkBytesTarget: number) {
    this.#store = store;
    this.#ranges = store.ranges;
    this.#request = makeRangeRequest(request);
    this.#total = request.limit === 0 ? Infinity : request.limit;
    this.#request.limit = Math.min(firstChunkKeys, this.#total);
    this.#chunkBytesTarget = chunkBytesTarget;
  }

  /**
   * The next message; undefined after the last.
   * @throws futureRev, compacted
   */
  next(): RangeChunk | undefined {
    if (this.#done) return undefined;
    if (this.#headerRevision === 0) this.#pin();
    return this.#request.countOnly ? this.#countChunk() : this.#keyChunk();
  }

  /** Like `next`, but does not wait for the disk. After "cold", call it again from `whenLoaded`. */
  nextLoaded(): RangeChunk | "cold" | undefined {
    const store = this.#store;
    let chunk: RangeChunk | "cold" | undefined = "cold";
    const read = (): unknown => (chunk = this.next());
    this.#attempts.run(store, read, ({ add }) => visitRecordsOf(store, this.#request, add));
    return chunk;
  }

  #pin(): void {
    this.#headerRevision = this.#store.readRevision;
    // etcd leaves a negative revision unpinned. We pin it, so that all chunks show one state.
    if (this.#request.revision <= 0) this.#request.revision = this.#headerRevision;
  }

  #countChunk(): RangeChunk {
    const writer = new ByteWriter(16);
    const { key, rangeEnd, revision } = this.#request;
    const at = this.#store.revisionToRead(revision);
    writer.countField(countTag, this.#ranges.count(key, rangeEndOf(rangeEnd), at));
    this.#done = true;
    return { body: new PiecedWriter(writer), ranges: [], headerRevision: this.#headerRevision };
  }

  #keyChunk(): RangeChunk {
    const request = this.#request;
    const moment = this.#store.momentToRead(request.revision);
    const { body, ...outcome } = isSorted(request) ? this.#readSorted() : this.#readInOrder(moment);
    if (outcome.isCut) {
      // The chunk is too long, because large values followed small ones. Retry with fewer keys.
      body.release();
      request.limit = Math.max(1, Math.floor(Math.min(outcome.written, request.limit) / 2));
      return this.#keyChunk();
    }
    this.#store.counts.ranges++;
    const { written, more, lastKey } = outcome;
    this.#sent += written;
    const nextKey = more ? keyAfter(lastKey) : lastKey;
    const ranges = [pinnedRange(more ? { key: request.key, rangeEnd: nextKey } : request, moment)];
    if (!more || this.#sent === this.#total) {
      const end = body.writerFor(rangeEndBytes);
      let count = this.#sent;
      if (more) {
        count += this.#ranges.count(nextKey, rangeEndOf(request.rangeEnd), moment.at);
        end.countField(moreTag, 1);
      }
      end.countField(countTag, count);
      this.#done = true;
      return { body, ranges, headerRevision: this.#headerRevision };
    }
    request.key = nextKey;
    request.limit = Math.min(this.#nextLimit(written, body.length), this.#total - this.#sent);
    return { body, ranges, headerRevision: undefined };
  }

  /**
   * Reads a chunk in key order. A chunk can have megabytes, so it is split into short pieces: a
   * piece that was evicted from the cache has to be read again in full.
   */
  #readInOrder(moment: Moment): ChunkKeys {
    const { limit } = this.#request;
    const body = new PiecedWriter();
    for (let { key } = this.#request, written = 0; ;) {
      const keys = Math.min(limit - written, Math.ceil(pieceBytes / this.#keyBytes));
      const part = makeRangeRequest({ ...this.#request, key, limit: keys });
      const writer = new ByteWriter(1024);
      const outcome = this.#ranges.write(part, writer, true, undefined, pieceBytes);
      if (outcome.written > 0) this.#keyBytes = writer.length / outcome.written;
      part.limit = outcome.written;
      body.addDeferred(writer, sourceOf(this.#store, part, moment));
      written += outcome.written;
      const isWhole = !outcome.more || written === limit;
      if (isWhole || body.length >= chunkBytesMax)
        return { ...outcome, body, written, isCut: !isWhole };
      key = keyAfter(outcome.lastKey);
    }
  }

  /** A part of a sorted chunk cannot be read again, so all of it stays in memory. */
  #readSorted(): ChunkKeys {
    const writer = new ByteWriter(1024);
    const bytesMax = this.#request.limit > 1 ? chunkBytesMax : Infinity;
    const outcome = this.#ranges.write(this.#request, writer, true, undefined, bytesMax);
    return { ...outcome, body: new PiecedWriter(writer) };
  }

  /** Doubles or halves the key limit, to keep chunks near the target size (adjustChunkLimit). */
  #nextLimit(written: number, bodyBytes: number): number {
    // etcd measures the whole response: header with revision, `more`, and a count of one key more.
    const header = 3 + sizeCount(this.#headerRevision);
    const bytes = bodyBytes + header + 2 + 1 + sizeCount(written + 1);
    const limit = this.#request.limit;
    if (bytes < Math.floor(this.#chunkBytesTarget / 2)) return limit * 2;
    if (bytes > this.#chunkBytesTarget * 2) return Math.max(1, Math.floor(limit / 2));
    return limit;
  }
}
