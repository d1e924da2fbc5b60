import { escapeBytes } from "./escape.ts";

export const namedKeysMax = 5;

/** The first `limit` keys, escaped, and how many more there are. `count` includes keys that are not in `items`. */
export function keyList(
  items: readonly { readonly key: Uint8Array }[],
  { count = items.length, limit = namedKeysMax }: { count?: number; limit?: number } = {},
): string {
  const names = items.slice(0, limit).map(({ key }) => escapeBytes(key));
  return names.join(", ") + (count > names.length ? ` and ${count - names.length} more` : "");
}
