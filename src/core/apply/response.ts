// Encodes responses. The constant part of the header is encoded once, and a body has free space in front,
// so the header is added without a copy.
import {
  assert,
  copyFew,
  emptyBytes,
  type Id64,
  type Job,
  sizeCount,
  writeCount,
} from "../../base/index.ts";
import {
  type ByteWriter,
  headroomBytes,
  type PiecedWriter,
  type PinnedRange,
  type RangeChunk,
} from "../mvcc/index.ts";
import { encodeResponseHeader, makeResponseHeader } from "../proto/index.ts";

/**
 * A response without its header: the revision to put in the header, and the other encoded fields.
 */
export interface KvResponse {
  readonly revision: number;
  /** Undefined when there is nothing but the header. Its headroom can be used once. */
  readonly body: ByteWriter | undefined;
}

const headerTag = 0x0a;
const revisionTag = 0x18;
/** The tag of the RangeStreamResponse field that holds a chunk. */
const streamedTag = 0x0a;

/** A member's ResponseHeader, with every field except the revision already encoded. */
export class HeaderTemplate {
  readonly #before: Uint8Array;
  #after: Uint8Array;
  #term: number;

  constructor(clusterId: Id64, memberId: Id64, raftTerm: number) {
    this.#before = encodeResponseHeader(makeResponseHeader({ clusterId, memberId }));
    this.#term = raftTerm;
    this.#after = encodeResponseHeader(makeResponseHeader({ raftTerm }));
  }

  setTerm(raftTerm: number): void {
    if (raftTerm === this.#term) return;
    this.#term = raftTerm;
    this.#after = encodeResponseHeader(makeResponseHeader({ raftTerm }));
  }

  /** Bytes of the header as a field of a response, tag and length included. */
  size(revision: number): number {
    return 2 + this.#length(revision);
  }

  /** Writes the header as a field of a response; returns the position after it. */
  write(revision: number, target: Uint8Array, start: number): number {
    target[start] = headerTag;
    target[start + 1] = this.#length(revision);
    let at = copyFew(this.#before, target, start + 2);
    if (revision !== 0) {
      target[at] = revisionTag;
      at = writeCount(revision, target, at + 1);
    }
    return copyFew(this.#after, target, at);
  }

  /** The header's length. It is at most 44 bytes, so its length prefix is one byte. */
  #length(revision: number): number {
    const revisionBytes = revision === 0 ? 0 : 1 + sizeCount(revision);
    return this.#before.length + revisionBytes + this.#after.length;
  }
}

/** Encodes the whole response. It takes over the body's memory, so `response` must not be used again. */
export function encodeResponse(response: KvResponse, header: HeaderTemplate): Uint8Array {
  const size = header.size(response.revision);
  const { body } = response;
  if (body === undefined) {
    const alone = new Uint8Array(size);
    header.write(response.revision, alone, 0);
    return alone;
  }
  assert(size <= headroomBytes, "a header fits into the headroom", size);
  header.write(response.revision, body.buffer, body.start - size);
  return body.buffer.subarray(body.start - size, body.at);
}

/** A response that is built in steps, without its header. */
export interface PiecedResponse {
  readonly revision: number;
  readonly body: PiecedWriter;
  /** Steps that complete `body` from history. */
  readonly rest?: Job | undefined;
  /**
   * The ranges that `rest` and the deferred pieces read. The receiver must pin them before a
   * compaction takes another step.
   */
  readonly ranges?: readonly PinnedRange[];
}

/** The response to a read that has been planned, but has not run yet. */
export interface ReadInSteps extends PiecedResponse {
  readonly rest: Job;
  readonly ranges: readonly PinnedRange[];
  /** The number of keys in each range that `rest` has completed. */
  readonly counts: readonly number[];
}

/** The header of a response, which goes before its body. */
export const encodeHead = (revision: number, header: HeaderTemplate): Uint8Array =>
  encodeResponse({ revision, body: undefined }, header);

/** The whole response message in one piece of memory. Its `ranges` must be pinned. */
export function encodeWhole(response: PiecedResponse, header: HeaderTemplate): Uint8Array {
  while (response.rest?.next().done === false);
  return response.body.whole(encodeHead(response.revision, header));
}

/** What goes before a chunk's body in its RangeStreamResponse. Only the last chunk has a header. */
export function encodeChunkHead(
  { body, headerRevision }: RangeChunk,
  header: HeaderTemplate,
): Uint8Array {
  const head = headerRevision === undefined ? emptyBytes : encodeHead(headerRevision, header);
  const length = head.length + body.length;
  const bytes = new Uint8Array(1 + sizeCount(length) + head.length);
  bytes[0] = streamedTag;
  bytes.set(head, writeCount(length, bytes, 1));
  return bytes;
}

/** Writes the header of a response nested in a transaction's response. It has only the revision. */
export function writeInnerHeader(writer: ByteWriter, revision: number): void {
  const start = writer.beginMessage(headerTag);
  writer.countField(revisionTag, revision);
  writer.endMessage(start);
}
