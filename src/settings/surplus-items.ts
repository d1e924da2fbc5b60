// The rule for a list that becomes shorter, when each of its items is a key such as `nodes[2]`.
import { type Entry, indexesOf, propertyOf } from "./names.ts";

type Named = Pick<Entry, "path">;

/** Returns the numbers that follow each name in brackets. */
function numbersByStem(entries: readonly Named[]): Map<string, Set<number>> {
  const byStem = new Map<string, Set<number>>();
  for (const { path } of entries)
    for (const { stem, number } of indexesOf(propertyOf(path)))
      byStem.set(stem, (byStem.get(stem) ?? new Set<number>()).add(number));
  return byStem;
}

const countsFromZero = (numbers: ReadonlySet<number>): boolean =>
  [...numbers].every((number) => number < numbers.size);

/**
 * Returns the stored keys of the items past the end of a list that `wanted` gives, as items or as one value.
 * Numbers with a gap, such as `pages[0]` and `pages[404]`, may be the names of a map, and are never surplus.
 * Neither is a field that a remaining item lacks, which may be a secret that no file has.
 *
 * @param wanted All settings of the source, whether or not they change.
 */
export function surplusItems<Stored extends Named>(
  stored: readonly Stored[],
  wanted: readonly Named[],
): Stored[] {
  const wantedNames = new Set(wanted.map(({ path }) => propertyOf(path)));
  const wantedNumbers = numbersByStem(wanted);
  const lengths = new Map<string, number>();
  for (const [stem, storedNumbers] of numbersByStem(stored)) {
    const numbers = wantedNumbers.get(stem) ?? new Set<number>();
    const isGiven = numbers.size > 0 || wantedNames.has(stem);
    const isList =
      countsFromZero(numbers) && countsFromZero(new Set([...numbers, ...storedNumbers]));
    if (isGiven && isList) lengths.set(stem, numbers.size);
  }
  return stored.filter(({ path }) =>
    indexesOf(propertyOf(path)).some(
      ({ stem, number }) => number >= (lengths.get(stem) ?? Infinity),
    ),
  );
}
