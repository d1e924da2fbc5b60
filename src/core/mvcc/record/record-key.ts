// Checks that a record has the key under which the index lists it.
import { assert, equalBytes, readCount, varintEnd } from "../../../base/index.ts";
import type { Ref, TreeIndex } from "../tree/index.ts";
import { keyTag, KeyValueView } from "./key-value.ts";

const view = new KeyValueView();

/** Asserts that the stored KeyValue at buffer[start, end) has the key of `entry`. */
export function assertKeyOf(
  { keys }: TreeIndex,
  entry: Ref,
  buffer: Uint8Array,
  start: number,
  end: number,
): void {
  // etcd writes the key first, so the rest need not be decoded.
  if (buffer[start] === keyTag) {
    const length = readCount(buffer, start + 1);
    if (keys.hasKey(entry, buffer, varintEnd(buffer, start + 1), length)) return;
  }
  view.read(buffer, start, end);
  assert(equalBytes(view.key, keys.key(entry)), "an indexed record has the key that was asked for");
}
