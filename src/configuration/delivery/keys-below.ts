import { compareBytes, firstIndex, hasPrefix } from "../../base/index.ts";

/**
 * Yields the keys that start with the prefix. It uses binary search, because a change can have many
 * keys and is compared with many prefixes.
 */
export function* keysBelow(
  sorted: readonly Uint8Array[],
  prefix: Uint8Array,
): Generator<Uint8Array> {
  const first = firstIndex(sorted, (key) => compareBytes(key, prefix) >= 0);
  for (let at = first; at < sorted.length; at++) {
    const key = sorted[at]!;
    if (!hasPrefix(key, prefix)) return;
    yield key;
  }
}
