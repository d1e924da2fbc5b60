// Handles transactions that are nested deeper than we decode. Go decodes up to 10,000 levels and then
// reports too many operations. Beyond that it reports a decoding error.

const goNestingMax = 10_000;
const nestedTxnTag = 0x22;

/**
 * Returns true if a TxnRequest is within Go's nesting limit. Only the first field on each level is
 * followed.
 */
export function isDecodedByGo(bytes: Uint8Array): boolean {
  let [start, end] = [0, bytes.length];
  let level = 0;
  // A transaction's operations are fields 2 and 3, an operation's transaction is field 4.
  for (let inTxn = true; level <= goNestingMax; level++, inTxn = !inTxn) {
    const tags = inTxn ? [0x12, 0x1a] : [nestedTxnTag];
    const inner = firstField(bytes, start, end, tags);
    if (inner === undefined) break;
    [start, end] = inner;
  }
  return level < goNestingMax;
}

/**
 * Returns the bounds of the first field's content in [start, end), if that field has one of the
 * tags.
 */
function firstField(
  bytes: Uint8Array,
  start: number,
  end: number,
  tags: readonly number[],
): [start: number, end: number] | undefined {
  if (start >= end || !tags.includes(bytes[start]!)) return undefined;
  let length = 0;
  let at = start + 1;
  for (let shift = 0; at < end && shift < 35; shift += 7) {
    const byte = bytes[at++]!;
    length += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) return at + length <= end ? [at, at + length] : undefined;
  }
  return undefined;
}
