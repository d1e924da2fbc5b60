// io/json-bytes: writes JSON straight into a buffer: fixed text, numbers, base64 and strings. It avoids
// intermediate strings where they would be slower.
import { escapeHtml } from "../../base/index.ts";

const quote = 0x22;
const digitZero = 0x30;
const equalSign = 0x3d;
/**
 * Above this length, native encoding is faster than a loop. It runs in pieces that fit the processor's
 * cache.
 */
const loopBytesMax = 256;
const pieceBytes = 48 * 1024;
/** Largest buffer that is reused after its text was taken. */
const keptBytesMax = 1024 * 1024;
const intMax = 0x7fff_ffff;

const alphabet = Uint8Array.from(
  Buffer.from("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"),
);

/** A JSON output buffer. Its content is `buffer[0, at)`. */
export class JsonBytes {
  buffer: Buffer;
  at = 0;
  /** Nothing but ASCII was written. */
  isAscii = true;

  constructor(bytesExpected: number) {
    this.buffer = Buffer.allocUnsafeSlow(bytesExpected);
  }

  ensure(bytes: number): void {
    if (this.at + bytes > this.buffer.length) this.#grow(this.at + bytes);
  }

  #grow(needed: number): void {
    const grown = Buffer.allocUnsafeSlow(Math.max(needed, 2 * this.buffer.length));
    grown.set(this.buffer.subarray(0, this.at));
    this.buffer = grown;
  }

  octet(value: number): void {
    this.ensure(1);
    this.buffer[this.at++] = value;
  }

  /** Appends a few bytes unchanged. */
  plain(bytes: Uint8Array): void {
    const { length } = bytes;
    this.ensure(length);
    const { buffer, at } = this;
    for (let index = 0; index < length; index++) buffer[at + index] = bytes[index]!;
    this.at = at + length;
  }

  /** A whole number from 0 to 2^53. */
  count(value: number): void {
    this.ensure(16);
    const { buffer } = this;
    if (value < 10) {
      buffer[this.at++] = digitZero + value;
      return;
    }
    let digits = 2;
    for (let bound = 100; bound <= value; bound *= 10) digits++;
    const end = this.at + digits;
    let at = end;
    let rest = value;
    while (rest > intMax) {
      const next = Math.floor(rest / 10);
      buffer[--at] = digitZero + (rest - next * 10);
      rest = next;
    }
    for (let small = rest | 0; at > this.at; small = (small / 10) | 0) {
      buffer[--at] = digitZero + (small % 10);
    }
    this.at = end;
  }

  /** Base64 of bytes[start, end), padded if the length is not a multiple of three. */
  base64(bytes: Uint8Array, start: number, end: number): void {
    if (end - start > loopBytesMax) return this.#longBase64(bytes, start, end);
    this.ensure((((end - start + 2) / 3) | 0) * 4);
    const { buffer } = this;
    let { at } = this;
    let from = start;
    for (const last = end - 2; from < last; from += 3) {
      const three = (bytes[from]! << 16) | (bytes[from + 1]! << 8) | bytes[from + 2]!;
      buffer[at] = alphabet[three >> 18]!;
      buffer[at + 1] = alphabet[(three >> 12) & 63]!;
      buffer[at + 2] = alphabet[(three >> 6) & 63]!;
      buffer[at + 3] = alphabet[three & 63]!;
      at += 4;
    }
    if (from < end) {
      const isTwo = end - from === 2;
      const rest = (bytes[from]! << 16) | (isTwo ? bytes[from + 1]! << 8 : 0);
      buffer[at] = alphabet[rest >> 18]!;
      buffer[at + 1] = alphabet[(rest >> 12) & 63]!;
      buffer[at + 2] = isTwo ? alphabet[(rest >> 6) & 63]! : equalSign;
      buffer[at + 3] = equalSign;
      at += 4;
    }
    this.at = at;
  }

  #longBase64(bytes: Uint8Array, start: number, end: number): void {
    this.ensure(Math.ceil((end - start) / 3) * 4);
    const from = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    for (let at = start; at < end; at += pieceBytes) {
      const text = from.toString("base64", at, Math.min(at + pieceBytes, end));
      this.at += this.buffer.write(text, this.at, "latin1");
    }
  }

  /** UTF-8 of bytes[start, end) as a JSON string. */
  string(bytes: Uint8Array, start: number, end: number, escapesHtml: boolean): void {
    this.ensure(end - start + 2);
    const { buffer } = this;
    let { at } = this;
    buffer[at++] = quote;
    for (let from = start; from < end; from++) {
      const octet = bytes[from]!;
      if (!isPlain(octet)) return this.#oddString(bytes, start, end, escapesHtml);
      buffer[at++] = octet;
    }
    buffer[at++] = quote;
    this.at = at;
  }

  #oddString(bytes: Uint8Array, start: number, end: number, escapesHtml: boolean): void {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString();
    const json = JSON.stringify(text);
    this.text(escapesHtml ? escapeHtml(json) : json);
  }

  text(json: string): void {
    const length = Buffer.byteLength(json);
    this.ensure(length);
    if (length !== json.length) this.isAscii = false;
    this.at += this.buffer.write(json, this.at);
  }

  /** Returns the content as text and starts over. */
  takeText(): string {
    const text = this.buffer.toString(this.isAscii ? "latin1" : "utf8", 0, this.at);
    this.at = 0;
    this.isAscii = true;
    if (this.buffer.length > keptBytesMax) this.buffer = Buffer.allocUnsafeSlow(keptBytesMax);
    return text;
  }

  /** Hands the content to the caller and continues in new memory. */
  take(): Buffer {
    const { buffer } = this;
    const taken = buffer.subarray(0, this.at);
    this.at = 0;
    // Copy short content, so that it does not keep a large buffer alive.
    if (taken.length * 2 < buffer.length) return Buffer.from(taken);
    this.buffer = Buffer.allocUnsafeSlow(buffer.length);
    return taken;
  }
}

/** Printed as itself in every string: ASCII but for quotes, backslashes, controls and `<`, `>`, `&`. */
const isPlain = (octet: number): boolean =>
  octet >= 0x20 &&
  octet < 0x7f &&
  octet !== quote &&
  octet !== 0x5c &&
  octet !== 0x3c &&
  octet !== 0x3e &&
  octet !== 0x26;
