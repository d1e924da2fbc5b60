// Writes a connection's frames. Control frames go out at once, and responses as far as flow control
// allows. Queued responses are sent round-robin, so that a large one cannot starve a small one.
import { copyFew, writeUint32BE } from "../../base/index.ts";
import { type ErrorCode, errorCode } from "./error-code.ts";
import { FieldList } from "./field-list.ts";
import type { FloodGuard } from "./flood-guard.ts";
import {
  defaultWindowBytes,
  frameFlag,
  frameHeaderBytes,
  framePayloadBytesMax,
  frameType,
  windowBytesMax,
  writeFrameHeader,
} from "./frame.ts";
import { type FieldToSend, HpackEncoder } from "./hpack/encoder.ts";
import { OutputBuffer } from "./output-buffer.ts";
import type { Pings } from "./pings.ts";
import { SendBlock } from "./send-block.ts";
import type { Http2Stream } from "./stream.ts";

/** The high-water mark of the output buffer. Further payload stays queued in its stream. */
const outputBytesHigh = 256 * 1024;
/**
 * Replaces `outputBytesHigh` while the blocked writes of all connections exceed `blockedBytesHigh`.
 */
const outputBytesLow = 16 * 1024;
const blockedBytesHigh = 16 * 1024 * 1024;
/** What the streams of a connection should queue together while memory is scarce. */
const scarceRoomBytes = 32 * 1024;
/** The bytes that one stream may send before the next stream sends. */
const quantumBytes = 2 * framePayloadBytesMax;

type Fields = FieldList | readonly FieldToSend[];

/** The sender's callbacks to its connection. */
export interface SenderEvents {
  /** There are bytes to write, or there will be when `pump` is called. */
  wake(): void;
  /** END_STREAM has been written. */
  onLocalEnd(stream: Http2Stream): void;
}

export class Sender {
  readonly output = new OutputBuffer();
  /** What new streams may send (the peer's SETTINGS_INITIAL_WINDOW_SIZE). */
  initialWindow = defaultWindowBytes;
  /** The connection's send window (RFC 9113 §6.9.1). */
  window = defaultWindowBytes;
  /** The peer's SETTINGS_MAX_HEADER_LIST_SIZE. */
  headerListBytesMax = Infinity;
  /** Queued payload bytes of all streams. */
  queuedBytes = 0;
  /** Payload bytes that have left the queues. */
  sentBytes = 0;
  /** Bytes of unfinished writes. The connections of a server share one count. */
  blocked = { bytes: 0 };
  readonly #encoder = new HpackEncoder();
  readonly #events: SenderEvents;
  readonly #pings: Pings;
  readonly #guard: FloodGuard;
  /** The cached HPACK block of each `FieldList`, by its slot. */
  readonly #kept: ({ generation: number; block: Uint8Array } | undefined)[] = [];
  /** The round-robin queue of streams that can send. Its front is at `#readyAt`. */
  #ready: Http2Stream[] = [];
  #readyAt = 0;

  constructor(events: SenderEvents, pings: Pings, guard: FloodGuard) {
    this.#events = events;
    this.#pings = pings;
    this.#guard = guard;
  }

  /** Whether `pump` could write anything now. */
  get hasReady(): boolean {
    return this.window > 0 && this.#readyAt < this.#ready.length;
  }

  /**
   * The limit on buffered output. Beyond it, payloads stay queued in their streams, where they are
   * charged to the memory budget.
   */
  get outputBytesMax(): number {
    return this.blocked.bytes > blockedBytesHigh ? outputBytesLow : outputBytesHigh;
  }

  /**
   * Returns how many more bytes a stream may queue: its send window, limited to its share of the
   * next write.
   */
  roomOf({ sendWindow, queuedBytes, connection }: Http2Stream): number {
    const bytes = connection.account.isScarce ? scarceRoomBytes : outputBytesHigh;
    const share = Math.floor(bytes / (1 + this.#ready.length - this.#readyAt));
    return Math.max(0, Math.min(sendWindow, share) - queuedBytes);
  }

  limitHeaderTable(bytes: number): void {
    this.#encoder.limitTable(bytes);
    this.#kept.length = 0;
  }

  respond(
    stream: Http2Stream,
    head: FieldList,
    prefix: Uint8Array,
    payload: Uint8Array,
    trailers: FieldList,
  ): void {
    const output = this.output;
    const size = prefix.length + payload.length;
    if (stream.headSent || !this.#fitsNow(stream, size)) {
      if (!stream.headSent) this.sendHead(stream, head, false);
      this.sendBody(stream, prefix, payload, false);
      this.sendTrailers(stream, trailers);
      return;
    }
    const headBlock = this.#block(head);
    const tailBlock = this.#block(trailers);
    output.reserve(3 * frameHeaderBytes + headBlock.length + size + tailBlock.length);
    const { chunk } = output;
    const id = stream.id;
    const flags = frameFlag.endHeaders;
    let at = writeFrameHeader(chunk, output.at, headBlock.length, frameType.headers, flags, id);
    at = copyFew(headBlock, chunk, at);
    at = writeFrameHeader(chunk, at, size, frameType.data, 0, id);
    at = copyFew(prefix, chunk, at);
    chunk.set(payload, at);
    at += payload.length;
    const endFlags = flags | frameFlag.endStream;
    at = writeFrameHeader(chunk, at, tailBlock.length, frameType.headers, endFlags, id);
    output.at = copyFew(tailBlock, chunk, at);
    stream.headSent = true;
    this.#spend(stream, size, 1);
    this.#events.wake();
    this.#events.onLocalEnd(stream);
  }

  sendHead(stream: Http2Stream, fields: Fields, isEnd: boolean): void {
    stream.headSent = true;
    this.#writeHeaders(stream, fields, isEnd);
  }

  sendBody(stream: Http2Stream, prefix: Uint8Array, payload: Uint8Array, isEnd: boolean): void {
    const size = prefix.length + payload.length;
    if (this.#fitsNow(stream, size)) {
      const output = this.output;
      output.reserve(frameHeaderBytes + size);
      const flags = isEnd ? frameFlag.endStream : 0;
      const { chunk } = output;
      const at = writeFrameHeader(chunk, output.at, size, frameType.data, flags, stream.id);
      chunk.set(prefix, at);
      chunk.set(payload, at + prefix.length);
      output.at = at + size;
      this.#spend(stream, size, 1);
      this.#events.wake();
      if (isEnd) this.#events.onLocalEnd(stream);
      return;
    }
    const block = new SendBlock(stream.id, prefix, payload, isEnd);
    if (stream.lastBlock === undefined) stream.firstBlock = block;
    else stream.lastBlock.next = block;
    stream.lastBlock = block;
    stream.finishing = isEnd;
    stream.queuedBytes += size;
    this.queuedBytes += size;
    stream.holder.setUnread(stream.queuedBytes);
    this.makeReady(stream);
  }

  sendTrailers(stream: Http2Stream, fields: Fields): void {
    if (stream.firstBlock === undefined) {
      this.#writeHeaders(stream, fields, true);
      return;
    }
    stream.queuedTrailers = fields;
    stream.finishing = true;
  }

  /** Adds the stream to the round-robin, if it has data and window. */
  makeReady(stream: Http2Stream): void {
    if (stream.isReady || stream.firstBlock === undefined) return;
    if (stream.sendWindow <= 0 && stream.firstBlock.left > 0) return;
    stream.isReady = true;
    this.#ready.push(stream);
    this.#events.wake();
  }

  /** Writes queued payloads, one stream after the other, until windows or `outputBytesMax` end it. */
  pump(): void {
    while (this.hasReady && this.output.bytes < this.outputBytesMax) {
      const stream = this.#ready[this.#readyAt]!;
      this.#readyAt++;
      stream.isReady = false;
      if (stream.firstBlock !== undefined) this.#sendQuantum(stream);
      if (this.#readyAt > 64 && this.#readyAt * 2 > this.#ready.length) {
        this.#ready = this.#ready.slice(this.#readyAt);
        this.#readyAt = 0;
      }
    }
    if (this.#readyAt === this.#ready.length && this.#readyAt > 0) {
      this.#ready.length = 0;
      this.#readyAt = 0;
    }
  }

  /** Drops the queued data of a stream that is closed, or about to be. */
  forget(stream: Http2Stream): void {
    this.queuedBytes -= stream.queuedBytes;
    stream.queuedBytes = 0;
    stream.firstBlock = undefined;
    stream.lastBlock = undefined;
    stream.queuedTrailers = undefined;
    stream.finishing = false;
  }

  writeReset(streamId: number, code: ErrorCode): void {
    this.#writeControl(frameType.rstStream, 0, streamId, 4);
    writeUint32BE(code, this.output.chunk, this.output.at - 4);
  }

  writeWindowUpdate(streamId: number, increment: number): void {
    this.#writeControl(frameType.windowUpdate, 0, streamId, 4);
    writeUint32BE(increment, this.output.chunk, this.output.at - 4);
  }

  writePing(data: Uint8Array): void {
    this.#addPing(0, data, 0);
    this.#events.wake();
  }

  writePingAck(data: Uint8Array, start: number): void {
    this.#addPing(frameFlag.ack, data, start);
    this.#events.wake();
  }

  #addPing(flags: number, data: Uint8Array, start: number): void {
    this.#addControl(frameType.ping, flags, 0, 8);
    const { chunk, at } = this.output;
    for (let byte = 0; byte < 8; byte++) chunk[at - 8 + byte] = data[start + byte]!;
  }

  writeSettingsAck(): void {
    this.#writeControl(frameType.settings, frameFlag.ack, 0, 0);
  }

  writeSettings(settings: readonly (readonly [id: number, value: number])[]): void {
    this.#writeControl(frameType.settings, 0, 0, settings.length * 6);
    let at = this.output.at - settings.length * 6;
    for (const [id, value] of settings) {
      this.output.chunk[at] = 0;
      this.output.chunk[at + 1] = id;
      writeUint32BE(value, this.output.chunk, at + 2);
      at += 6;
    }
  }

  writeGoAway(lastStreamId: number, code: ErrorCode, reason: string): void {
    this.#writeControl(frameType.goAway, 0, 0, 8);
    const { chunk, at } = this.output;
    writeUint32BE(lastStreamId, chunk, at - 8);
    writeUint32BE(code, chunk, at - 4);
    const text = Buffer.from(reason.slice(0, 200), "latin1");
    writeFrameHeader(chunk, at - 17, 8 + text.length, frameType.goAway, 0, 0);
    this.output.append(text);
  }

  #writeControl(type: number, flags: number, streamId: number, payloadBytes: number): void {
    this.#addControl(type, flags, streamId, payloadBytes);
    this.#events.wake();
  }

  #addControl(type: number, flags: number, streamId: number, payloadBytes: number): void {
    const output = this.output;
    output.reserve(frameHeaderBytes + payloadBytes);
    const at = writeFrameHeader(output.chunk, output.at, payloadBytes, type, flags, streamId);
    output.at = at + payloadBytes;
  }

  #fitsNow(stream: Http2Stream, size: number): boolean {
    return (
      size <= stream.sendWindow &&
      size <= this.window &&
      size <= framePayloadBytesMax &&
      stream.firstBlock === undefined &&
      this.output.bytes < this.outputBytesMax
    );
  }

  #spend(stream: Http2Stream, bytes: number, frames: number): void {
    stream.sendWindow -= bytes;
    this.window -= bytes;
    this.#guard.onTraffic(frames, bytes);
    this.#pings.forgiven = true;
  }

  #sendQuantum(stream: Http2Stream): void {
    let budget = Math.max(0, Math.min(quantumBytes, stream.sendWindow, this.window));
    const before = stream.queuedBytes;
    let block = stream.firstBlock;
    while (block !== undefined && (budget > 0 || block.left === 0)) {
      const left = block.left;
      const frames = block.writeTo(this.output, budget);
      const sent = left - block.left;
      budget -= sent;
      stream.queuedBytes -= sent;
      this.queuedBytes -= sent;
      this.#spend(stream, sent, frames);
      if (block.done) block = block.next;
    }
    stream.firstBlock = block;
    stream.sentBytes += before - stream.queuedBytes;
    this.sentBytes += before - stream.queuedBytes;
    stream.holder.setUnread(stream.queuedBytes);
    if (block === undefined) this.#queueEmptied(stream);
    else this.makeReady(stream);
    stream.onSent();
  }

  #queueEmptied(stream: Http2Stream): void {
    stream.lastBlock = undefined;
    if (!stream.finishing) return;
    const trailers = stream.queuedTrailers;
    if (trailers !== undefined) this.#writeHeaders(stream, trailers, true);
    else this.#events.onLocalEnd(stream);
  }

  #writeHeaders(stream: Http2Stream, fields: Fields, isEnd: boolean): void {
    if (!(fields instanceof FieldList) && this.#listBytes(fields) > this.headerListBytesMax) {
      // Like grpc-go, reset the stream rather than exceed the peer's header list limit.
      stream.reset(errorCode.internalError);
      return;
    }
    const block = fields instanceof FieldList ? this.#block(fields) : this.#encoder.encode(fields);
    let start = 0;
    do {
      const length = Math.min(block.length - start, framePayloadBytesMax);
      const isLast = start + length === block.length;
      const type = start === 0 ? frameType.headers : frameType.continuation;
      const ends = start === 0 && isEnd ? frameFlag.endStream : 0;
      const flags = (isLast ? frameFlag.endHeaders : 0) | ends;
      this.#writeControl(type, flags, stream.id, length);
      this.output.chunk.set(block.subarray(start, start + length), this.output.at - length);
      start += length;
    } while (start < block.length);
    this.#pings.forgiven = true;
    if (isEnd) this.#events.onLocalEnd(stream);
  }

  #listBytes(fields: readonly FieldToSend[]): number {
    let bytes = 0;
    for (const { name, value } of fields) bytes += name.length + value.length + 32;
    return bytes;
  }

  #block(list: FieldList): Uint8Array {
    const kept = this.#kept[list.slot];
    if (kept !== undefined && kept.generation === this.#encoder.generation) return kept.block;
    const { generation, announces } = this.#encoder;
    const block = this.#encoder.encode(list.fields);
    // A block that inserts into the dynamic table cannot be reused.
    if (generation === this.#encoder.generation && !announces) {
      this.#kept[list.slot] = { generation, block };
    }
    return block;
  }
}

/** RFC 9113 §6.9.1: a window past 2^31-1 is a flow control error. */
export const isWindowOverflow = (window: number, increment: number): boolean =>
  window + increment > windowBytesMax;
