/** A binary search for the first item that has reached something; the length if none has. */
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
