// Writes a client's frames. Requests go out at once as far as flow control allows, and the rest is queued.
import { writeUint32BE } from "../../../base/index.ts";
import {
  clientPreface,
  defaultWindowBytes,
  frameFlag,
  frameHeaderBytes,
  framePayloadBytesMax,
  frameType,
  setting,
  windowBytesMax,
  writeFrameHeader,
} from "../frame.ts";
import { type FieldToSend, HpackEncoder } from "../hpack/encoder.ts";
import { OutputBuffer } from "../output-buffer.ts";
import { SendBlock } from "../send-block.ts";
import type { PeerSettings } from "../settings.ts";
import type { ClientStream } from "./client-stream.ts";

/** The high-water mark of the output buffer. Further payload stays queued in its stream. */
const outputBytesHigh = 256 * 1024;
/** The bytes that one stream may send before the next stream sends. */
const quantumBytes = 2 * framePayloadBytesMax;

/** Header fields that a connection sends repeatedly, with their cached HPACK block. */
export class RequestFields {
  readonly fields: readonly FieldToSend[];
  block: Uint8Array | undefined = undefined;
  generation = -1;

  constructor(fields: readonly FieldToSend[]) {
    this.fields = fields;
  }
}

export class RequestSender {
  readonly output = new OutputBuffer();
  readonly #encoder = new HpackEncoder();
  /** The initial send window of new streams. */
  #streamWindow = defaultWindowBytes;
  #window = defaultWindowBytes;
  /** Streams with queued data, in round-robin order. */
  #waiting = new Set<ClientStream>();

  /** Writes the connection preface and our SETTINGS. */
  sendPreface(windows: { readonly stream: number; readonly connection: number }): void {
    this.output.append(clientPreface);
    const settings = [
      [setting.enablePush, 0],
      [setting.initialWindowSize, windows.stream],
    ] as const;
    const at = this.#frame(6 * settings.length, frameType.settings, 0, 0);
    const { chunk } = this.output;
    for (const [index, [name, value]] of settings.entries()) {
      chunk[at + 6 * index] = 0;
      chunk[at + 6 * index + 1] = name;
      writeUint32BE(value, chunk, at + 6 * index + 2);
    }
    this.control(frameType.windowUpdate, 0, windows.connection - defaultWindowBytes);
  }

  /** Writes a frame whose payload is one number. */
  control(type: number, streamId: number, value: number): void {
    const at = this.#frame(4, type, 0, streamId);
    writeUint32BE(value, this.output.chunk, at);
  }

  acknowledge(type: number, payload: Uint8Array, start: number, end: number): void {
    const at = this.#frame(end - start, type, frameFlag.ack, 0);
    this.output.chunk.set(payload.subarray(start, end), at);
  }

  ping(payload: Uint8Array = new Uint8Array(8)): void {
    const at = this.#frame(8, frameType.ping, 0, 0);
    this.output.chunk.set(payload, at);
  }

  /** `last` is a field that differs from call to call; its name and value have less than 127 octets. */
  headers(
    stream: ClientStream,
    fields: RequestFields,
    last?: readonly [name: string, value: string],
  ): void {
    stream.sendWindow = this.#streamWindow;
    const block = this.#block(fields);
    const lastBytes = last === undefined ? 0 : 3 + last[0].length + last[1].length;
    if (block.length + lastBytes > framePayloadBytesMax) {
      return this.#longHeaders(stream.id, last === undefined ? block : withField(block, last));
    }
    const length = block.length + lastBytes;
    const from = this.#frame(length, frameType.headers, frameFlag.endHeaders, stream.id);
    const { chunk } = this.output;
    for (let at = 0; at < block.length; at++) chunk[from + at] = block[at]!;
    if (last !== undefined) writeField(chunk, from + block.length, last);
  }

  /** Sends or queues a copy of the bytes. */
  body(stream: ClientStream, prefix: Uint8Array, payload: Uint8Array, isEnd: boolean): void {
    const size = prefix.length + payload.length;
    const isFree = stream.blocks === undefined && this.output.bytes < outputBytesHigh;
    stream.isSendEnded = isEnd;
    if (
      !isFree ||
      size > framePayloadBytesMax ||
      size > Math.min(stream.sendWindow, this.#window)
    ) {
      (stream.blocks ??= []).push(new SendBlock(stream.id, prefix, payload, isEnd));
      this.#waiting.add(stream);
      return;
    }
    const flags = isEnd ? frameFlag.endStream : 0;
    const at = this.#frame(size, frameType.data, flags, stream.id);
    const { chunk } = this.output;
    for (let index = 0; index < prefix.length; index++) chunk[at + index] = prefix[index]!;
    chunk.set(payload, at + prefix.length);
    stream.sendWindow -= size;
    this.#window -= size;
  }

  /** Whether `pump` could write anything now. */
  get hasReady(): boolean {
    return this.#waiting.size > 0 && this.#window > 0;
  }

  /** Writes queued data, as far as flow control and the output buffer allow. */
  pump(): void {
    if (this.#waiting.size === 0) return;
    for (const stream of this.#waiting) {
      if (this.output.bytes >= outputBytesHigh) return;
      const blocks = stream.blocks!;
      const block = blocks[0]!;
      const allowed = Math.min(this.#window, stream.sendWindow, quantumBytes);
      if (allowed <= 0 && block.left > 0) {
        // A stream's own WINDOW_UPDATE requeues it. Only streams blocked by the connection stay queued.
        if (stream.sendWindow <= 0) this.#waiting.delete(stream);
        continue;
      }
      const before = block.left;
      block.writeTo(this.output, Math.max(0, allowed));
      stream.sendWindow -= before - block.left;
      this.#window -= before - block.left;
      if (block.done) blocks.shift();
      this.#waiting.delete(stream);
      if (blocks.length > 0) {
        this.#waiting.add(stream);
        continue;
      }
      stream.blocks = undefined;
      stream.onSent();
    }
  }

  drop(stream: ClientStream): void {
    this.#waiting.delete(stream);
    stream.blocks = undefined;
    stream.early = undefined;
  }

  /** Applies a WINDOW_UPDATE. Returns false if the window overflows (RFC 9113 §6.9.1). */
  increaseWindow(stream: ClientStream | undefined, bytes: number): boolean {
    if (stream === undefined) {
      this.#window += bytes;
      return this.#window <= windowBytesMax;
    }
    stream.sendWindow += bytes;
    if (stream.blocks !== undefined) this.#waiting.add(stream);
    return stream.sendWindow <= windowBytesMax;
  }

  change(settings: PeerSettings, streams: Iterable<ClientStream>): void {
    if (settings.headerTableSize !== undefined) this.#encoder.limitTable(settings.headerTableSize);
    if (settings.initialWindowSize === undefined) return;
    const change = settings.initialWindowSize - this.#streamWindow;
    this.#streamWindow = settings.initialWindowSize;
    for (const stream of streams) this.increaseWindow(stream, change);
  }

  /** Writes a frame header, and returns the payload's offset. */
  #frame(length: number, type: number, flags: number, streamId: number): number {
    const { output } = this;
    output.reserve(frameHeaderBytes + length);
    const at = writeFrameHeader(output.chunk, output.at, length, type, flags, streamId);
    output.at = at + length;
    return at;
  }

  #block(fields: RequestFields): Uint8Array {
    const encoder = this.#encoder;
    const { generation, announces } = encoder;
    if (fields.block !== undefined && fields.generation === generation && !announces) {
      return fields.block;
    }
    const block = encoder.encode(fields.fields);
    // A block that inserts into the dynamic table cannot be reused.
    const isLasting = generation === encoder.generation && !announces;
    fields.block = isLasting ? block : undefined;
    fields.generation = generation;
    return block;
  }

  #longHeaders(streamId: number, block: Uint8Array): void {
    for (let from = 0; from < block.length; from += framePayloadBytesMax) {
      const part = block.subarray(from, from + framePayloadBytesMax);
      const isLast = from + framePayloadBytesMax >= block.length;
      const type = from === 0 ? frameType.headers : frameType.continuation;
      const at = this.#frame(part.length, type, isLast ? frameFlag.endHeaders : 0, streamId);
      this.output.chunk.set(part, at);
    }
  }
}

/** Writes a literal without indexing (RFC 7541 §6.2.2), which may follow any block. */
function writeField(
  target: Uint8Array,
  start: number,
  [name, value]: readonly [string, string],
): void {
  let at = start;
  target[at++] = 0;
  for (const text of [name, value]) {
    target[at++] = text.length;
    for (let index = 0; index < text.length; index++) target[at++] = text.charCodeAt(index);
  }
}

function withField(block: Uint8Array, field: readonly [string, string]): Uint8Array {
  const whole = new Uint8Array(block.length + 3 + field[0].length + field[1].length);
  whole.set(block);
  writeField(whole, block.length, field);
  return whole;
}
