// The keys that differ between two revisions.
import { compareBytes, equalBytes } from "../../base/index.ts";
import type { Etcd, Pair, Target } from "../../client/index.ts";

type Change = readonly [before: Pair | undefined, after: Pair | undefined];

/** Both states are walked side by side, in the order of keys; neither is held whole. */
export async function* changesBetween(
  etcd: Etcd,
  target: Target,
  from: number,
  to: number | undefined,
): AsyncGenerator<Change, void, undefined> {
  const older = etcd.list(target, { revision: from })[Symbol.asyncIterator]();
  const newer = etcd.list(target, { revision: to })[Symbol.asyncIterator]();
  let before = (await older.next()).value ?? undefined;
  let after = (await newer.next()).value ?? undefined;
  while (before !== undefined || after !== undefined) {
    const order = orderOf(before, after);
    const change: Change = [order <= 0 ? before : undefined, order >= 0 ? after : undefined];
    if (order !== 0 || !equalBytes(before!.bytes, after!.bytes)) yield change;
    if (order <= 0) before = (await older.next()).value ?? undefined;
    if (order >= 0) after = (await newer.next()).value ?? undefined;
  }
}

/** Below 0 when the key of `before` comes first or alone. */
function orderOf(before: Pair | undefined, after: Pair | undefined): number {
  if (before === undefined) return 1;
  if (after === undefined) return -1;
  return compareBytes(before.keyBytes, after.keyBytes);
}
