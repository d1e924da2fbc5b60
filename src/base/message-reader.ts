// Splits a body into gRPC messages. Each has a compression flag of one byte, a length of four
// bytes, and then its content. Only a message that spans frames is copied.
import { assert } from "./assert.ts";
import { readUint32BE } from "./big-endian.ts";
import { releaseBuffer, takeBuffer } from "./buffer-pool.ts";
import { emptyBytes } from "./bytes.ts";

export const prefixBytes = 5;
const firstBufferBytes = 4096;

export interface MessageSink {
  /**
   * Whether a message of this length is allowed. It may be called more than once for one message.
   * After false, the reader discards the input at hand, so the sink must also end the stream.
   */
  admits(length: number): boolean;
  /**
   * Delivers the message bytes[start, end) with its compression flag. The bytes are valid only
   * during the call.
   */
  onMessage(flag: number, bytes: Uint8Array, start: number, end: number): void;
  /** While this is false, messages are buffered. */
  readonly wantsMessages: boolean;
  /** True when no further input is needed. */
  readonly isDone: boolean;
}

export class MessageReader {
  readonly #sink: MessageSink;
  /** The incomplete message with its prefix, or all bytes received while paused. */
  #buffer: Uint8Array = emptyBytes;
  #length = 0;

  constructor(sink: MessageSink) {
    this.#sink = sink;
  }

  /** The number of buffered bytes. */
  get held(): number {
    return this.#length;
  }

  /** The bytes that the current message still lacks; 0 between messages. */
  get missing(): number {
    if (this.#length === 0) return 0;
    if (this.#length < prefixBytes) return prefixBytes - this.#length;
    return Math.max(0, prefixBytes + lengthAt(this.#buffer, 0) - this.#length);
  }

  /** Whether the input so far ends inside a message. As in grpc-go, a partial prefix does not count. */
  get endsInMessage(): boolean {
    return this.#length >= prefixBytes;
  }

  push(bytes: Uint8Array, start: number, end: number): void {
    let at = start;
    // Complete the buffered message first. The rest of the input is then read without a copy.
    while (at < end && this.#length > 0 && this.#sink.wantsMessages) {
      const part = Math.min(this.missing, end - at);
      this.#keep(bytes, at, at + part);
      at += part;
      this.drain();
    }
    if (this.#length === 0) at = this.#readWhole(bytes, at, end);
    if (at < end && !this.#sink.isDone) this.#keep(bytes, at, end);
  }

  /** Delivers the complete buffered messages, for as long as the sink wants them. */
  drain(): void {
    if (this.#length === 0) return;
    const buffer = this.#buffer;
    const end = this.#length;
    const at = this.#readWhole(buffer, 0, end);
    if (at === 0) return;
    this.#length = 0;
    this.#buffer = emptyBytes;
    if (at < end) this.#keep(buffer, at, end);
    releaseBuffer(buffer);
  }

  /** Delivers complete messages, and returns the offset of the first byte that is left. */
  #readWhole(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    while (end - at >= prefixBytes && this.#sink.wantsMessages) {
      const length = lengthAt(bytes, at);
      if (!this.#sink.admits(length)) return end;
      const next = at + prefixBytes + length;
      if (next > end) break;
      this.#sink.onMessage(bytes[at]!, bytes, at + prefixBytes, next);
      at = next;
    }
    return at;
  }

  #keep(bytes: Uint8Array, start: number, end: number): void {
    const length = this.#length + end - start;
    if (length > this.#buffer.length) this.#grow(length, bytes, start);
    this.#buffer.set(bytes.subarray(start, end), this.#length);
    this.#length = length;
  }

  /**
   * Enlarges the buffer to at least `needed` bytes. It allocates up to three times that much, so
   * that a large message is copied only a few times, but never more than the message's announced
   * size. It does not allocate the announced size at once, because a peer could claim a huge length
   * and send nothing.
   */
  #grow(needed: number, bytes: Uint8Array, start: number): void {
    const known = this.#length >= prefixBytes;
    const whole = known
      ? prefixBytes + lengthAt(this.#buffer, 0)
      : this.#length === 0 && needed >= prefixBytes
        ? prefixBytes + lengthAt(bytes, start)
        : needed;
    const ahead = this.#length === 0 ? needed : 3 * needed;
    const capacity = Math.max(needed, Math.min(whole, Math.max(firstBufferBytes, ahead)));
    assert(capacity >= needed, "a message buffer holds what is kept in it", capacity, needed);
    const larger = takeBuffer(capacity);
    larger.set(this.#buffer.subarray(0, this.#length));
    releaseBuffer(this.#buffer);
    this.#buffer = larger;
  }
}

const lengthAt = (bytes: Uint8Array, at: number): number => readUint32BE(bytes, at + 1);
