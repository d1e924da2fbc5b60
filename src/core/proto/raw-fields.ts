// Reads and writes fields without a generated codec.
import { concatBytes, emptyBytes, encodeVarint, id64Signed, varintEnd } from "../../base/index.ts";
import { longTag, readId64, skipField, viewAt } from "./wire-read.ts";

/** Returns the values by field number. A varint is a signed bigint, and any other value is a view of its bytes. */
export function rawFields(bytes: Uint8Array): Map<number, (bigint | Uint8Array)[]> {
  const fields = new Map<number, (bigint | Uint8Array)[]>();
  const end = bytes.length;
  for (let at = 0; at < end;) {
    const tag = longTag(bytes, at, end);
    const start = varintEnd(bytes, at);
    at = skipField(bytes, start, end, tag);
    const values = fields.get(tag >>> 3) ?? [];
    if ((tag & 7) === 0) values.push(id64Signed(readId64(bytes, start, end)));
    else values.push((tag & 7) === 2 ? viewAt(bytes, start, at) : bytes.subarray(start, at));
    fields.set(tag >>> 3, values);
  }
  return fields;
}

/** Reads all 64 bits of the id in a WatchRequest that creates or cancels. */
export function exactWatchId(request: Uint8Array): bigint {
  const [create, cancel] = [1, 2].map((field) => rawFields(request).get(field)?.at(-1));
  const [message, idField] = create === undefined ? [cancel, 1] : [create, 7];
  const id = message instanceof Uint8Array ? rawFields(message).get(idField)?.at(-1) : 0n;
  return typeof id === "bigint" ? id : 0n;
}

const watchIdTag = Uint8Array.of(0x10);

/**
 * Encodes all 64 bits of a WatchResponse's watch_id, because the generated codec cannot represent IDs
 * above 2^53. As usual in proto3, the value 0 is omitted.
 */
export const watchIdField = (id: number | bigint): Uint8Array =>
  id === 0 || id === 0n ? emptyBytes : concatBytes([watchIdTag, encodeVarint(id)]);
