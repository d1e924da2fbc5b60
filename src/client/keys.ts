// Keys, ranges of keys, and the part of the key space that a namespace sees.
import { compareBytes, emptyBytes, isOpenEnd } from "../base/index.ts";
import { errors } from "../core/errors/index.ts";
import { CallError, openEnd, prefixEnd } from "./wire/index.ts";

/** A key or a value. Text is stored as UTF-8. */
export type Bytes = string | Uint8Array;

/**
 * The keys that begin with `prefix`, or those from `from` up to, but not including, `to`. An empty
 * prefix means all keys, and a missing `to` means no upper bound.
 */
export type Range = { readonly prefix: Bytes } | { readonly from: Bytes; readonly to?: Bytes };

/** One key, or a range of them. */
export type Target = Bytes | Range;

/** A key range in the form of etcd's requests. */
export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

export function contains({ key: from, rangeEnd }: KeyRange, key: Uint8Array): boolean {
  if (rangeEnd.length === 0) return compareBytes(key, from) === 0;
  return compareBytes(key, from) >= 0 && (isOpenEnd(rangeEnd) || compareBytes(key, rangeEnd) < 0);
}

export function toBytes(bytes: Bytes): Uint8Array {
  if (typeof bytes === "string") return Buffer.from(bytes);
  // Avoid instanceof, because a test runner's sandbox may have its own Uint8Array class.
  if (ArrayBuffer.isView(bytes) && bytes.BYTES_PER_ELEMENT === 1) return bytes;
  throw new TypeError(`keys and values must be strings or Uint8Arrays, not ${typeof bytes}`);
}

export const isOneKey = (target: Target): target is Bytes =>
  typeof target !== "object" || ArrayBuffer.isView(target);

/** A misspelt `to` would leave the range open, and a delete would remove every key after `from`. */
function checkRange(range: Range): void {
  const { from, to, ...others } = (range ?? {}) as Record<string, unknown>;
  const isKey = (value: unknown): boolean => typeof value === "string" || ArrayBuffer.isView(value);
  const isWhole =
    "prefix" in others
      ? from === undefined && to === undefined
      : from !== undefined && (to !== undefined || !Object.values(others).some(isKey));
  if (!isWhole) throw new TypeError("a range must be { prefix } or { from, to }");
}

/** Adds a namespace's prefix to keys and ranges, and strips it from results (client/v3/namespace). */
export class Scope {
  readonly prefix: Uint8Array;

  constructor(prefix: Uint8Array) {
    this.prefix = prefix;
  }

  within(prefix: Bytes): Scope {
    return new Scope(Buffer.concat([this.prefix, toBytes(prefix)]));
  }

  key(key: Bytes): Uint8Array {
    const bytes = toBytes(key);
    if (bytes.length === 0) {
      const { code, message } = errors.emptyKey();
      throw new CallError(code, message);
    }
    return this.prefix.length === 0 ? bytes : Buffer.concat([this.prefix, bytes]);
  }

  range(target: Target): KeyRange {
    if (isOneKey(target)) return { key: this.key(target), rangeEnd: emptyBytes };
    checkRange(target);
    if ("prefix" in target) {
      const prefix = Buffer.concat([this.prefix, toBytes(target.prefix)]);
      return { key: prefix.length === 0 ? openEnd : prefix, rangeEnd: prefixEnd(prefix) };
    }
    const from = Buffer.concat([this.prefix, toBytes(target.from)]);
    const to = toBytes(target.to ?? emptyBytes);
    const rangeEnd = to.length === 0 ? prefixEnd(this.prefix) : Buffer.concat([this.prefix, to]);
    return { key: from.length === 0 ? openEnd : from, rangeEnd };
  }

  /** Removes the scope's prefix from a key. */
  strip(key: Uint8Array): Uint8Array {
    return this.prefix.length === 0 ? key : key.subarray(this.prefix.length);
  }
}
