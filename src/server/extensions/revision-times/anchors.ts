// Anchors tie the recorded times to one history of the store. After a restore, for example, the
// same revision numbers belong to different records, and their checksums show that.
import { crc32c } from "../../../base/index.ts";
import type { Backend } from "../../../core/mvcc/index.ts";

/** A revision, and the checksum of its first record. */
export interface Anchor {
  readonly revision: number;
  readonly sum: number;
}

export const anchorsMax = 32;

/** Undefined if the revision's first record is compacted, or not there yet. */
export function recordSum({ records }: Backend, revision: number): number | undefined {
  const cursor = records.cursor();
  if (!cursor.seekFrom(revision, 0) || cursor.main !== revision || cursor.sub !== 0)
    return undefined;
  return crc32c(0, cursor.buffer, cursor.start, cursor.end) >>> 0;
}

/** The anchors that the store confirms, up to the first that it contradicts. */
export function confirmedAnchors(
  anchors: readonly Anchor[],
  sumOf: (revision: number) => number | undefined,
): Anchor[] {
  const confirmed: Anchor[] = [];
  for (const anchor of anchors) {
    const sum = sumOf(anchor.revision);
    if (sum === anchor.sum) confirmed.push(anchor);
    else if (sum !== undefined) break;
  }
  return confirmed;
}

/**
 * Adds the newest anchor. If the list is full, drops the anchor whose neighbours are closest
 * together relative to their age, so that old anchors thin out.
 */
export function withAnchor(anchors: readonly Anchor[], newest: Anchor): Anchor[] {
  const all = [...anchors.filter(({ revision }) => revision < newest.revision), newest];
  if (all.length <= anchorsMax) return all;
  const gaps = all
    .slice(2)
    .map((next, at) => (next.revision - all[at]!.revision) / (newest.revision - all[at]!.revision));
  return all.toSpliced(gaps.indexOf(Math.min(...gaps)) + 1, 1);
}
