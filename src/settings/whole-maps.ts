// A key cannot hold an empty name, or one with the separator, such as `prometheus.io/port`. An import
// stores a map that has such a name as one value, which nothing can be merged into.
import { OperationError } from "../base/index.ts";
import { textOf } from "../io/text/index.ts";
import { depthMax, type Entry, pathOf, propertyOf, quotedKey } from "./names.ts";
import { isObject } from "./stored-json.ts";
import type { TypedBytes } from "./type-marks.ts";
import { jsonValueOf } from "./typed-values.ts";

type Valued = Entry & TypedBytes;

export const fitsInKey = (name: string, separator: string): boolean =>
  name !== "" && pathOf(name, separator).length === 1;

function dataOf({ value, type }: TypedBytes): unknown {
  const text = textOf(value);
  return text === undefined ? undefined : JSON.parse(jsonValueOf({ text, type }));
}

export function isWholeMap(typed: TypedBytes, separator: string): boolean {
  const data = typed.type === "object" ? dataOf(typed) : undefined;
  return isObject(data) && Object.keys(data).some((name) => !fitsInKey(name, separator));
}

/** Says whether merging the two would give more than the later one. */
function losesEntries(earlier: unknown, later: unknown): boolean {
  if (!isObject(earlier) || !isObject(later)) return false;
  return Object.entries(earlier).some(
    ([name, inner]) => !Object.hasOwn(later, name) || losesEntries(inner, later[name]),
  );
}

/** `remedy` is a sentence without its full stop. */
export const wholeMapError = (map: Entry, other: Entry, remedy: string): OperationError =>
  new OperationError(
    `the map ${quotedKey(map)} is one value, because a name in it is empty or contains the separator, ` +
      `so it cannot be merged with ${quotedKey(other)}. ${remedy}, or use another --separator for all prefixes and their readers`,
  );

/** @throws OperationError if layers would have to be merged inside a map that is one value. */
export function checkWholeMaps(layers: readonly (readonly Valued[])[], separator: string): void {
  const maps = layers.flatMap((layer) => layer.filter((entry) => isWholeMap(entry, separator)));
  if (maps.length === 0) return;
  const byName = new Map(maps.map((map) => [propertyOf(map.path), map]));
  const latest = new Map<string, Valued>();
  const remedy = "Give all of the map's entries in one place";
  for (const entry of layers.flat()) {
    for (let length = 1; length < Math.min(entry.path.length, depthMax); length++) {
      const map = byName.get(propertyOf(entry.path.slice(0, length)));
      if (map !== undefined) throw wholeMapError(map, entry, remedy);
    }
    const name = propertyOf(entry.path);
    if (!byName.has(name)) continue;
    const earlier = latest.get(name);
    if (earlier !== undefined && losesEntries(dataOf(earlier), dataOf(entry)))
      throw wholeMapError(entry, earlier, "Repeat the earlier entries in the later map");
    latest.set(name, entry);
  }
}
