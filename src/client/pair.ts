// A key with its value and revisions.
import { isUtf8 } from "node:buffer";
import { errorText } from "../base/index.ts";
import { decodeKeyValue, type KeyValue } from "../core/proto/codecs/index.ts";
import type { Scope } from "./keys.ts";

/** A longer value is decoded only when its text is read, so that it does not take twice its size. */
const eagerTextBytesMax = 4096;

const asBuffer = (bytes: Uint8Array): Buffer =>
  Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

/** Returns undefined for bytes that are not UTF-8. A byte order mark is kept. */
function decodeText(bytes: Uint8Array): string | undefined {
  const text = asBuffer(bytes).toString();
  return text.includes("\uFFFD") && !isUtf8(bytes) ? undefined : text;
}

export class NotText extends TypeError {}

/** Unlike the error of `JSON.parse`, it does not quote the text. */
export class NotJson extends SyntaxError {}

function throwNotText(what: string): never {
  throw new NotText(`${what} is not UTF-8 text: read it as bytes instead`);
}

export const textOf = (bytes: Uint8Array, what: string): string =>
  decodeText(bytes) ?? throwNotText(what);

/** Ignores a byte order mark, as RFC 8259 allows. Editors on Windows save files with one. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text.startsWith("\uFEFF") ? text.slice(1) : text);
  } catch (error) {
    const position = /(?<=JSON) at position \d+/.exec(errorText(error))?.[0] ?? "";
    throw new NotJson(`the value is not JSON${position}`);
  }
}

// These are not enumerable, so that binary pairs can be compared, spread and cloned, too.
const binaryKey: PropertyDescriptor = { get: () => throwNotText("the key") };
const binaryText: PropertyDescriptor = { get: () => throwNotText("the value") };
const lazyText: PropertyDescriptor = {
  enumerable: true,
  get(this: Pair) {
    return asBuffer(this.bytes).toString();
  },
};

/** The base class of everything that has a key: pairs, events, and the changes of a view. */
export class Keyed {
  /** The key as text. Reading it throws a TypeError if the key is not UTF-8. */
  declare readonly key: string;
  /** The key's bytes, without the prefix of the namespace. */
  declare readonly keyBytes: Uint8Array;

  constructor(keyBytes: Uint8Array) {
    const key = decodeText(keyBytes);
    if (key === undefined) Object.defineProperty(this, "key", binaryKey);
    else this.key = key;
    this.keyBytes = asBuffer(keyBytes);
  }
}

/** A key and its value. The fields are plain data, so a pair can be compared, spread and cloned. */
export class Pair extends Keyed {
  /** The value as text. Reading it throws a TypeError if the value is not UTF-8. */
  declare readonly text: string;
  /** The value's bytes. */
  readonly bytes: Uint8Array;
  /** The revision that wrote this value. */
  readonly modRevision: number;
  /** The revision that created the key. */
  readonly createRevision: number;
  /** The number of writes to the key since it was created. */
  readonly version: number;
  /** The ID of the key's lease, or 0n if it has none. */
  readonly lease: bigint;
  readonly #scope: Scope;

  constructor(source: Uint8Array | KeyValue, scope: Scope) {
    const stored = "modRevision" in source ? source : decodeKeyValue(source);
    super(scope.strip(stored.key));
    const { value } = stored;
    const text = value.length > eagerTextBytesMax ? undefined : decodeText(value);
    if (text !== undefined) this.text = text;
    else Object.defineProperty(this, "text", isUtf8(value) ? lazyText : binaryText);
    this.bytes = asBuffer(value);
    this.modRevision = stored.modRevision;
    this.createRevision = stored.createRevision;
    this.version = stored.version;
    this.lease = stored.lease;
    this.#scope = scope;
  }

  /** Returns the prefix of the namespace that a pair was read from. A copy of a pair has none. */
  static prefixOf(pair: object): Uint8Array | undefined {
    return #scope in pair ? pair.#scope.prefix : undefined;
  }

  /**
   * Parses the value as JSON, without validating its shape.
   * @throws {SyntaxError} If the value is not JSON.
   */
  json(): unknown {
    return parseJson(this.text);
  }

  /**
   * Returns a representation for logging. Invalid UTF-8 is replaced, and the lease ID is in
   * hexadecimal.
   */
  toJSON(): object {
    const { modRevision, createRevision, version } = this;
    const [key, value] = [asBuffer(this.keyBytes).toString(), asBuffer(this.bytes).toString()];
    return { key, value, modRevision, createRevision, version, lease: this.lease.toString(16) };
  }

  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return this.toJSON();
  }
}

export const pairOf = (encoded: Uint8Array | undefined, scope: Scope): Pair | undefined =>
  encoded === undefined ? undefined : new Pair(encoded, scope);
