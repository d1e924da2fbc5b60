import { escapeBytes } from "./escape.ts";

export const namedKeysMax = 5;

/** The first few keys, escaped, and how many more there are. */
export function keyList(
  items: readonly { readonly key: Uint8Array }[],
  count = items.length,
): string {
  const names = items.slice(0, namedKeysMax).map(({ key }) => escapeBytes(key));
  return names.join(", ") + (count > names.length ? ` and ${count - names.length} more` : "");
}
