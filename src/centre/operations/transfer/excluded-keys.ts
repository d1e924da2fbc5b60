// Decides which keys an import leaves out, whether they are settings, secrets or neither.
import { type Application, type Reader, readersOf, stemNameOf } from "../../applications/index.ts";
import { contains, rangeOf } from "../../ranges/index.ts";
import { choiceFor, noOverwrites, type Overwrites } from "../../review/index.ts";
import type { Exclusion } from "../bulk/exclusions.ts";

interface Asked {
  readonly exclude?: readonly Exclusion[] | undefined;
  readonly overwrites?: Overwrites | undefined;
}

interface ExcludedKeys {
  readonly isExcluded: (key: Uint8Array) => boolean;
  /** The exclusions that match no key of the import. */
  readonly unmatched: readonly Exclusion[];
  /** Where the settings and secrets that those may name are stored. */
  readonly namePrefixes: readonly string[];
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

const patternOf = (exclusion: Exclusion): string =>
  "prefix" in exclusion ? `${textOf(exclusion.prefix)}*` : textOf(exclusion);

const nameIn = ({ prefix }: Reader, key: Uint8Array): string => textOf(key).slice(prefix.length);

/** An exclusion matches a whole key or, as in `apply`, a setting's name. A list is left out as a whole. */
export function excludedKeysOf(
  applications: readonly Application[],
  keys: readonly Uint8Array[],
  { exclude = [], overwrites = noOverwrites }: Asked,
): ExcludedKeys {
  if (exclude.length + overwrites.exclude.length === 0)
    return { isExcluded: () => false, unmatched: [], namePrefixes: [] };
  const matcherOf = (exclusions: readonly Exclusion[], others: Overwrites) => {
    const ranges = exclusions.map((each) => rangeOf(each));
    const names = { ...others, exclude: [...others.exclude, ...exclusions.map(patternOf)] };
    return (key: Uint8Array): boolean => {
      const choices = readersOf(applications, key).map((reader) =>
        choiceFor(names, reader, nameIn(reader, key)),
      );
      if (choices.some((each) => each !== undefined)) return choices.includes("exclude");
      return ranges.some((range) => contains(range, key));
    };
  };
  const stemsOf = (key: Uint8Array): string[] =>
    readersOf(applications, key).map(
      (reader) => reader.prefix + stemNameOf(reader.application.definition, nameIn(reader, key)),
    );
  const matches = matcherOf(exclude, overwrites);
  const stems = new Set(keys.filter(matches).flatMap(stemsOf));
  const prefixes = keys
    .flatMap((key) => readersOf(applications, key))
    .flatMap(({ prefix, environment }) => [prefix, environment.secrets ?? prefix]);
  return {
    isExcluded: (key) => matches(key) || stemsOf(key).some((stem) => stems.has(stem)),
    unmatched: exclude.filter((each) => !keys.some(matcherOf([each], noOverwrites))),
    namePrefixes: [...new Set(prefixes)],
  };
}
