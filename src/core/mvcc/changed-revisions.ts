import type { TreeIndex } from "./tree/index.ts";

export interface ChangeSearch {
  /** The keys in [key, end). Without an `end`, all keys from `key` on. */
  readonly ranges: readonly { readonly key: Uint8Array; readonly end: Uint8Array | undefined }[];
  /** It must be above the compacted revision, because the index may have dropped the changes up to that. */
  readonly from: number;
  /** The search gives up after visiting this many keys and revisions. */
  readonly visitsMax: number;
}

/** Returns the revisions that changed a key of the ranges, in no order, or undefined if it gave up. */
export function changedRevisions(
  index: TreeIndex,
  { ranges, from, visitsMax }: ChangeSearch,
): number[] | undefined {
  const { keys } = index;
  const cursor = index.cursor();
  const revisions: number[] = [];
  let left = visitsMax;
  for (const { key, end } of ranges) {
    cursor.start(key, end);
    for (let entry = cursor.next(); entry !== 0; entry = cursor.next()) {
      if (--left < 0) return undefined;
      for (let ref = entry; ref !== 0 && keys.main(ref) >= from; ref = keys.older(ref)) {
        if (--left < 0) return undefined;
        revisions.push(keys.main(ref));
      }
    }
  }
  return revisions;
}
