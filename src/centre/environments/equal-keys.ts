// Spares a promotion the settings that cannot differ, because both environments store them alike.
import { compareBytes, equalBytes } from "../../base/index.ts";
import {
  hasRelatedNames,
  layerPrefixesOf,
  type PrefixContent,
  type PrefixKey,
  type PrefixReader,
  RelatedNames,
} from "../applications/index.ts";
import { isFolder } from "../../settings/index.ts";
import type { Environments } from "./settings.ts";

/** With more differences, little would be left out. */
const differencesMax = 5000;

const keysOf = (content: PrefixContent = []): readonly PrefixKey[] =>
  typeof content === "string" ? [] : content;

/** Yields the names that only one side has, or that have another value or a lease. Both sides are sorted. */
function* unequalNames(
  one: readonly PrefixKey[],
  other: readonly PrefixKey[],
): Generator<Uint8Array> {
  for (let [at, otherAt] = [0, 0]; at < one.length || otherAt < other.length;) {
    const a = one[at];
    const b = other[otherAt];
    const order = a && b ? compareBytes(a.name, b.name) : a ? -1 : 1;
    if (order !== 0 || a!.lease !== 0n || b!.lease !== 0n || !equalBytes(a!.value, b!.value))
      yield (order <= 0 ? a! : b!).name;
    if (order <= 0) at++;
    if (order >= 0) otherAt++;
  }
}

/** Returns a reader whose comparison has every difference, and every one of the `named` settings. */
export async function withoutEqualKeys(
  reader: PrefixReader,
  { definition, source, target }: Environments,
  named: readonly Uint8Array[],
): Promise<PrefixReader> {
  if (!hasRelatedNames(definition) || source.prefixes.length !== target.prefixes.length)
    return reader;
  const from = await reader.read(layerPrefixesOf(source));
  const to = await reader.read(layerPrefixesOf(target));
  const related = new RelatedNames();
  for (const name of named) related.add(name);
  let count = 0;
  for (let at = 0; at < Math.max(from.length, to.length); at++) {
    const keys = keysOf(from[at]);
    // One setting shows that the source is not empty.
    const sample = keys.find((each) => !isFolder(each));
    if (sample !== undefined) related.add(sample.name);
    for (const name of unequalNames(keys, keysOf(to[at]))) {
      if (++count > differencesMax) return reader;
      related.add(name);
    }
  }
  return reader.narrowed(related);
}
