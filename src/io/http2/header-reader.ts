// Assembles header blocks from HEADERS and CONTINUATION frames (RFC 9113 §6.2, §6.10, §4.3), and limits
// their size.
import { ConnectionError, errorCode } from "./error-code.ts";
import { frameFlag, framePayloadBytesMax, frameType, readUint31 } from "./frame.ts";
import { HeadCache } from "./head-cache.ts";
import { HpackDecoder } from "./hpack/decoder.ts";
import type { HeaderField } from "./hpack/header-field.ts";
import { checkRequestHead, RequestHead } from "./request-head.ts";

/** CONTINUATION frames allowed beyond what the block's size needs. Tiny frames are a known flood. */
export const continuationsMax = 8;
const fullPartBytes = framePayloadBytesMax / 2;
/**
 * A longer block ends the connection. One that only exceeds the header list limit is read, and its
 * request refused.
 */
export const blockBytesMax = 1024 * 1024;
const priorityBytes = 5;

/** One whole header section. */
export interface HeaderSection {
  readonly streamId: number;
  readonly isEnd: boolean;
  /** The priority fields named the stream itself (RFC 7540 §5.3.1). */
  readonly dependsOnItself: boolean;
  readonly block: Uint8Array;
  readonly start: number;
  readonly end: number;
}

/** The limit on the buffered bytes of oversized header blocks, across all connections. */
export const longHeadBytesMax = 16 * 1024 * 1024;

export class HeaderReader {
  readonly #decoder: HpackDecoder;
  readonly #cache = new HeadCache();
  readonly #listBytesMax: number;
  readonly #longHeads: { bytes: number };
  #parts: Uint8Array[] = [];
  #partsBytes = 0;
  /** What an oversized block has added to `#longHeads`. */
  #longBytes = 0;
  #first: HeaderSection | undefined;
  /** When the current header block began. */
  openedMs = 0;

  constructor(listBytesMax: number, longHeads = { bytes: 0 }) {
    this.#decoder = new HpackDecoder(listBytesMax);
    this.#listBytesMax = listBytesMax;
    this.#longHeads = longHeads;
  }

  /** The stream whose CONTINUATION must come next; 0 for none. */
  get continues(): number {
    return this.#first?.streamId ?? 0;
  }

  /** Throws if this frame interrupts a header block (RFC 9113 §6.10). */
  checkNextFrame(type: number, streamId: number): void {
    const { continues } = this;
    if (continues !== 0 && (type !== frameType.continuation || streamId !== continues)) {
      throw new ConnectionError(errorCode.protocolError, "a header block interrupted");
    }
  }

  /** Reads a HEADERS payload. Returns the section if it is complete. */
  onHeaders(
    flags: number,
    streamId: number,
    payload: Uint8Array,
    start: number,
    end: number,
    nowMs: number,
  ): HeaderSection | undefined {
    let from = start;
    let to = end;
    if (flags & frameFlag.padded) {
      const padding = from < to ? payload[from++]! : 0;
      to -= padding;
    }
    let dependsOnItself = false;
    if (flags & frameFlag.priority) {
      dependsOnItself = from + 4 <= to && readUint31(payload, from) === streamId;
      from += priorityBytes;
    }
    if (from > to || (start === end && flags & frameFlag.padded)) {
      throw new ConnectionError(errorCode.protocolError, "HEADERS padding longer than the frame");
    }
    const isEnd = (flags & frameFlag.endStream) !== 0;
    const section = { streamId, isEnd, dependsOnItself, block: payload, start: from, end: to };
    if (flags & frameFlag.endHeaders) return section;
    this.#first = section;
    this.openedMs = nowMs;
    this.#parts = [];
    this.#partsBytes = 0;
    this.#addPart(payload, from, to);
    return undefined;
  }

  /** Reads a CONTINUATION payload. Returns the section if it is complete. */
  onContinuation(
    flags: number,
    payload: Uint8Array,
    start: number,
    end: number,
  ): HeaderSection | undefined {
    const first = this.#first!;
    this.#addPart(payload, start, end);
    if ((flags & frameFlag.endHeaders) === 0) return undefined;
    const block = Buffer.concat(this.#parts);
    this.drop();
    return { ...first, block, start: 0, end: block.length };
  }

  /** Discards the incomplete section. */
  drop(): void {
    this.#first = undefined;
    this.#parts = [];
    this.#longHeads.bytes -= this.#longBytes;
    this.#longBytes = 0;
  }

  /** The head of a request, or why it is malformed. */
  requestHead(section: HeaderSection): RequestHead | string {
    const { block, start, end } = section;
    const generation = this.#decoder.generation;
    const known = this.#cache.find(block, start, end, generation);
    if (known !== undefined) return known;
    const fields = this.#decoder.decode(block, start, end);
    const head = new RequestHead(fields, this.#decoder.overflowed);
    const reason = checkRequestHead(head);
    if (reason !== undefined) return reason;
    if (generation === this.#decoder.generation && !head.truncated) {
      this.#cache.keep(block, start, end, head);
    }
    return head;
  }

  /** Decodes any other section. Even unwanted ones must be read, to keep the HPACK table in step. */
  fields(section: HeaderSection): readonly HeaderField[] {
    return this.#decoder.decode(section.block, section.start, section.end);
  }

  #addPart(payload: Uint8Array, start: number, end: number): void {
    this.#partsBytes += end - start;
    if (this.#partsBytes > this.#listBytesMax) {
      this.#longBytes += end - start;
      this.#longHeads.bytes += end - start;
    }
    const framesMax = continuationsMax + this.#partsBytes / fullPartBytes;
    const isScarce = this.#longBytes > 0 && this.#longHeads.bytes > longHeadBytesMax;
    if (this.#parts.length > framesMax || this.#partsBytes > blockBytesMax || isScarce) {
      throw new ConnectionError(errorCode.enhanceYourCalm, "header block too large");
    }
    this.#parts.push(Uint8Array.prototype.slice.call(payload, start, end));
  }
}
