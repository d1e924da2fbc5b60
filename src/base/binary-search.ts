/**
 * Returns the index of the first item that satisfies the predicate, or the length if none does. It
 * is a binary search, so all later items must satisfy it too.
 */
export function firstIndex<Item>(
  items: readonly Item[],
  hasReached: (item: Item) => boolean,
): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (hasReached(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
}
