// `npm test` checks each behaviour once. The long tier runs the same files with more seeds and larger sizes.

export const isLong = process.env["QUORATE_LONG"] === "1";

/** Returns `long` in the long tier, and `quick` in `npm test`. */
export const byTier = <Value>(quick: Value, long: Value): Value => (isLong ? long : quick);

/** Returns all items in the long tier, and only the first `count` in `npm test`. */
export const firstUnlessLong = <Item>(count: number, items: readonly Item[]): readonly Item[] =>
  isLong ? items : items.slice(0, count);

/** For a scenario with fixed expectations. The long tier checks that Go's etcd meets them too. */
export const kindsOfTier = byTier<readonly ("etcd" | "quorate")[]>(
  ["quorate"],
  ["etcd", "quorate"],
);
