// Key ranges, as etcd's API expresses them.

/** As `key`, the smallest key. As `rangeEnd`, no upper bound. */
export const openEnd: Uint8Array = Uint8Array.of(0);

export const isOpenEnd = (rangeEnd: Uint8Array): boolean =>
  rangeEnd.length === 1 && rangeEnd[0] === 0;

/** Returns the first key after all keys that begin with `prefix` (clientv3's GetPrefixRangeEnd). */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  const last = prefix.findLastIndex((octet) => octet < 0xff);
  if (last < 0) return openEnd;
  const end = Uint8Array.from(prefix.subarray(0, last + 1));
  end[last]!++;
  return end;
}

/** The least key above `key`. */
export function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
