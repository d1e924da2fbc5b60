import type { Extent } from "../../host/index.ts";

/** A gap of up to this many pages is loaded too. It is often the overflow of the page before. */
const gapPagesMax = 16;

/** The parts of a file that hold these pages, in the file's order. */
export function extentsOf(ids: readonly number[], pageBytes: number): Extent[] {
  const sorted = Float64Array.from(ids).sort();
  const extents: Extent[] = [];
  for (let at = 0; at < sorted.length; at++) {
    const first = sorted[at]!;
    while (at + 1 < sorted.length && sorted[at + 1]! - sorted[at]! <= gapPagesMax) at++;
    extents.push({ position: first * pageBytes, length: (sorted[at]! - first + 1) * pageBytes });
  }
  return extents;
}
