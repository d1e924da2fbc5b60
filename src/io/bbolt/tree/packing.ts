// Divides a sequence of elements into leaves that take as few pages as possible.
import { isLong } from "../format/lone.ts";
import { headerBytes } from "../format/page.ts";

export interface Packing {
  readonly pages: number;
  /** The position after the last element of each leaf. */
  readonly ends: number[];
}

/**
 * Finds the best division in which a leaf is either one page or at most two elements. bbolt's
 * splits obey the same rule, so etcd's defragmentation cannot do better, except that it lets long
 * elements share a leaf. `sizes` include the elements' headers. It works backwards from the last
 * element, by dynamic programming.
 */
export function bestPacking(sizes: readonly number[], pageBytes: number): Packing {
  const count = sizes.length;
  // For the elements from each position on: the pages that they need, and the end of their first leaf.
  const pagesFrom = new Uint32Array(count + 1);
  const endFrom = new Uint32Array(count);
  const pagesOf = (bytes: number): number => Math.ceil((headerBytes + bytes) / pageBytes);
  let end = count;
  let bytes = 0;
  for (let at = count - 1; at >= 0; at--) {
    bytes += sizes[at]!;
    while (end > at + 1 && headerBytes + bytes > pageBytes) bytes -= sizes[--end]!;
    pagesFrom[at] = pagesOf(bytes) + pagesFrom[end]!;
    endFrom[at] = end;
    if (at + 1 === count || isLong(0, Math.max(sizes[at]!, sizes[at + 1]!) - headerBytes)) continue;
    const paired = pagesOf(sizes[at]! + sizes[at + 1]!) + pagesFrom[at + 2]!;
    if (paired >= pagesFrom[at]!) continue;
    pagesFrom[at] = paired;
    endFrom[at] = at + 2;
  }
  const ends: number[] = [];
  for (let at = 0; at < count; at = endFrom[at]!) ends.push(endFrom[at]!);
  return { pages: pagesFrom[0]!, ends };
}
