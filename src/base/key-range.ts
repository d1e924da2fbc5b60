// Ranges of keys as the API has them.

/** In `key` the least of all keys, in `rangeEnd` no end at all. */
export const openEnd: Uint8Array = Uint8Array.of(0);

export const isOpenEnd = (rangeEnd: Uint8Array): boolean =>
  rangeEnd.length === 1 && rangeEnd[0] === 0;

/** The first key behind all that begin with `prefix` (clientv3's GetPrefixRangeEnd). */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  const last = prefix.findLastIndex((octet) => octet < 0xff);
  if (last < 0) return openEnd;
  const end = Uint8Array.from(prefix.subarray(0, last + 1));
  end[last]!++;
  return end;
}
