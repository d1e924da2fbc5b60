/** The search ends when the first failing size is at most this factor above the last good one. */
const precision = 1.1;
const stepNodes = 1000;

/**
 * Finds the most nodes for which `holds` is true, by doubling from `first` and then bisecting. Returns 0 if
 * not even a thousand are held, and `most` if that many are.
 */
export async function mostNodes(
  { first, most }: { readonly first: number; readonly most: number },
  holds: (nodes: number) => Promise<boolean>,
): Promise<number> {
  let [good, bad] = [0, Infinity];
  for (let nodes = first; good < most && bad > Math.max(good * precision, good + stepNodes);) {
    if (await holds(nodes)) good = nodes;
    else bad = nodes;
    const next = bad === Infinity ? Math.min(2 * good, most) : (good + bad) / 2;
    nodes = Math.floor(next / stepNodes) * stepNodes;
  }
  return good;
}
