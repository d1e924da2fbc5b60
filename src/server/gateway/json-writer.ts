// Converts protobuf bytes to JSON bytes as they arrive, without decoding to objects. A response may
// be gigabytes, so only the start of a field that spans two parts is buffered.
import { emptyBytes, readId } from "../../base/index.ts";
import type { JsonBytes } from "../../io/json-bytes/index.ts";
import { type FieldShape, type MessageShape, print, shapeOf } from "./message-shape.ts";

const wire = { varint: 0, fixed64: 1, length: 2 } as const;

/** The longest tag with its number or length. */
const headBytesMax = 20;
/** Estimated size of the JSON relative to the message. */
const growth = 1.5;
/** The most that one write needs beyond its value's bytes. */
const spareBytes = 64;
const exactMax = Number.MAX_SAFE_INTEGER;

const mark = {
  quote: 0x22,
  closeList: 0x5d,
  openObject: 0x7b,
  closeObject: 0x7d,
} as const;
const trueJson = Buffer.from("true");
const falseJson = Buffer.from("false");
const int32Max = 0x7fff_ffff;

/** A message that is being written. */
interface Level {
  shape: MessageShape;
  /** Its end offset, counted from the start of the outermost message. */
  end: number;
  /** The number of the field written last; 0 before the first. */
  last: number;
  isInList: boolean;
}

export class JsonWriter {
  readonly json: JsonBytes;
  /** Set if fields are out of order or repeated. The message must then go through a full decoder. */
  isOdd = false;
  readonly #levels: Level[] = [];
  #depth = -1;
  /** The bytes of the message that came before `#bytes`. */
  #before = 0;
  #bytes: Uint8Array = emptyBytes;
  #at = 0;
  #total = 0;
  #escapesHtml = false;
  /** What is left of a value that continues in the next part; `#isPrinted` when it is base64. */
  #valueLeft = 0;
  #isPrinted = false;

  constructor(json: JsonBytes) {
    this.json = json;
  }

  /** Begins a message of `total` bytes. */
  begin(type: string, total: number, escapesHtml = false): void {
    this.isOdd = false;
    this.#escapesHtml = escapesHtml;
    this.#total = total;
    this.#before = 0;
    this.#bytes = emptyBytes;
    this.#at = 0;
    this.#valueLeft = 0;
    this.#depth = -1;
    this.#open(shapeOf(type), total);
  }

  /** Converts the next bytes of the message. They are borrowed until this returns. */
  push(part: Uint8Array): void {
    const left = this.#bytes.length - this.#at;
    this.#before += this.#at;
    this.#bytes = left === 0 ? part : Buffer.concat([this.#bytes.subarray(this.#at), part]);
    this.#at = 0;
    this.json.ensure(Math.ceil(part.length * growth) + spareBytes);
    this.#run();
    const rest = this.#bytes.subarray(this.#at);
    this.#bytes = rest.length === 0 ? emptyBytes : Uint8Array.from(rest);
    this.#before += this.#at;
    this.#at = 0;
  }

  #run(): void {
    const bytes = this.#bytes;
    const isLast = this.#before + bytes.length >= this.#total;
    const safeEnd = isLast ? bytes.length : bytes.length - headBytesMax;
    if (this.#valueLeft > 0 && !this.#continueValue()) return;
    while (this.#depth >= 0) {
      const level = this.#levels[this.#depth]!;
      if (this.#before + this.#at >= level.end) this.#close(level);
      else if (this.#at >= safeEnd || !this.#field(level)) return;
    }
  }

  #open(shape: MessageShape, end: number): void {
    const depth = ++this.#depth;
    const level = this.#levels[depth];
    if (level === undefined) this.#levels.push({ shape, end, last: 0, isInList: false });
    else {
      level.shape = shape;
      level.end = end;
      level.last = 0;
      level.isInList = false;
    }
    this.json.octet(mark.openObject);
  }

  #close(level: Level): void {
    if (level.isInList) this.json.octet(mark.closeList);
    this.json.octet(mark.closeObject);
    this.#depth--;
  }

  /** Writes the next field; false when more of it must come first. */
  #field(level: Level): boolean {
    const start = this.#at;
    const tag = this.#number();
    const field = level.shape.fields[tag >>> 3];
    if ((tag & 7) === wire.length) {
      const length = this.#number();
      if (field !== undefined && field.print <= print.string) {
        return this.#long(level, field, start, length);
      }
      // Only requests have packed lists of numbers.
      if (field !== undefined) this.isOdd = true;
      this.#isPrinted = false;
      this.#valueLeft = length;
      return this.#continueValue();
    }
    if ((tag & 7) !== wire.varint) {
      this.isOdd = true;
      this.#valueLeft = (tag & 7) === wire.fixed64 ? 8 : 4;
      this.#isPrinted = false;
      return this.#continueValue();
    }
    const from = this.#at;
    const value = this.#number();
    if (field === undefined) return true;
    if (field.print <= print.string) this.isOdd = true;
    else if (value !== 0 || field.isChoice || field.repeated) {
      this.#label(level, field);
      this.#scalar(field, value, from);
    }
    return true;
  }

  /** A message, bytes or a string. */
  #long(level: Level, field: FieldShape, start: number, length: number): boolean {
    if (field.print === print.message) {
      this.#label(level, field);
      this.#open((field.shape ??= shapeOf(field.type)), this.#before + this.#at + length);
      return true;
    }
    if (length === 0 && !field.isChoice && !field.repeated) return true;
    const end = this.#at + length;
    const isWhole = end <= this.#bytes.length;
    if (field.print === print.string) {
      if (!isWhole) {
        this.#at = start;
        return false;
      }
      this.#label(level, field);
      this.json.string(this.#bytes, this.#at, end, this.#escapesHtml);
      this.#at = end;
      return true;
    }
    this.#label(level, field);
    if (isWhole) {
      this.json.base64(this.#bytes, this.#at, end);
      this.json.octet(mark.quote);
      this.#at = end;
      return true;
    }
    this.#valueLeft = length;
    this.#isPrinted = true;
    return this.#continueValue();
  }

  /** Prints or skips the received part of a value. Returns false if more must come. */
  #continueValue(): boolean {
    const here = this.#bytes.length - this.#at;
    const isAll = here >= this.#valueLeft;
    let length = isAll ? this.#valueLeft : here;
    if (this.#isPrinted) {
      // Base64 encodes groups of three bytes, so an incomplete group waits for the next part.
      if (!isAll) length -= length % 3;
      this.json.base64(this.#bytes, this.#at, this.#at + length);
      if (isAll) this.json.octet(mark.quote);
    }
    this.#at += length;
    this.#valueLeft -= length;
    return isAll;
  }

  /** Writes the text before a value. */
  #label(level: Level, field: FieldShape): void {
    const { last } = level;
    const { number } = field;
    if (number === last && field.repeated) return this.json.plain(field.nextItem);
    if (number <= last) this.isOdd = true;
    if (level.isInList) this.json.octet(mark.closeList);
    this.json.plain(last === 0 ? field.label : field.nextLabel);
    level.isInList = field.repeated;
    level.last = number;
  }

  #scalar(field: FieldShape, value: number, from: number): void {
    const { json } = this;
    switch (field.print) {
      case print.signed64:
      case print.unsigned64:
        if (value <= exactMax) json.count(value);
        else json.plain(longText(this.#bytes, from, field.print === print.signed64));
        return json.octet(mark.quote);
      case print.bool:
        return json.plain(value === 0 ? falseJson : trueJson);
      case print.uint32:
        return json.count(value % 2 ** 32);
      default: {
        const number = value <= int32Max ? value : int32Of(this.#bytes, from);
        const name = field.names?.get(number);
        if (name !== undefined) json.plain(name);
        else json.text(String(number));
      }
    }
  }

  /** Reads a varint. Values above 2^53 are inexact. */
  #number(): number {
    const bytes = this.#bytes;
    let at = this.#at;
    let octet = bytes[at++]!;
    let value = octet & 0x7f;
    for (let factor = 0x80; octet >= 0x80; factor *= 0x80) {
      octet = bytes[at++]!;
      value += (octet & 0x7f) * factor;
    }
    this.#at = at;
    return value;
  }
}

const int32Of = (bytes: Uint8Array, from: number): number =>
  Number(BigInt.asIntN(32, readId(bytes, from)));

interface LongText {
  readonly high: number;
  readonly low: number;
  readonly isSigned: boolean;
  readonly text: Uint8Array;
}

/**
 * A cache of formatted ids. Every response has the same member and cluster ids, which are slow to
 * format.
 */
let longTexts: LongText[] = [];
const longTextsMax = 8;

/** Formats a 64-bit varint as a decimal. */
function longText(bytes: Uint8Array, from: number, isSigned: boolean): Uint8Array {
  // The cache key only has to be unique, so any split into two numbers works.
  const low = bits(bytes, from, from + 4);
  const high = bits(bytes, from + 4, from + 10);
  for (const known of longTexts) {
    if (known.low === low && known.high === high && known.isSigned === isSigned) return known.text;
  }
  const big = readId(bytes, from);
  const text = Buffer.from(String(isSigned ? BigInt.asIntN(64, big) : BigInt.asUintN(64, big)));
  if (longTexts.length >= longTextsMax) longTexts = [];
  longTexts.push({ high, low, isSigned, text });
  return text;
}

/** Decodes the bytes [from, to) of a varint, or up to its end. */
function bits(bytes: Uint8Array, from: number, to: number): number {
  let value = 0;
  for (let at = from, factor = 1; at < to; at++, factor *= 0x80) {
    value += (bytes[at]! & 0x7f) * factor;
    if (bytes[at]! < 0x80) break;
  }
  return value;
}
