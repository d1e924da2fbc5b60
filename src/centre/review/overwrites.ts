// What the user says about single names of a file: they overwrite what is stored, or they are left out.
import { isWholeFile, type Reader, settingNameOf, stemNameOf } from "../applications/index.ts";
import { isPattern, matchesName } from "../values/index.ts";

/** Each entry is a key, with or without its prefix. A trailing `*` matches all that begin alike. */
export interface Overwrites {
  readonly overwrite: readonly string[];
  readonly exclude: readonly string[];
}

export const noOverwrites: Overwrites = { overwrite: [], exclude: [] };

export type Choice = keyof Overwrites | undefined;

/**
 * A list is one name, and so are a name's spellings. An exact name counts before a pattern. If both lists
 * match equally well, the name is excluded, because that loses nothing.
 */
export function choiceFor(
  { overwrite, exclude }: Overwrites,
  { application: { definition }, prefix }: Pick<Reader, "application" | "prefix">,
  keyName: string,
): Choice {
  const stem = stemNameOf(definition, keyName);
  const isExact = (name: string): boolean =>
    !isPattern(name) &&
    (stemNameOf(definition, name) === stem ||
      (name.startsWith(prefix) && stemNameOf(definition, name.slice(prefix.length)) === stem));
  const covers = (name: string): boolean => {
    if ([keyName, prefix + keyName].some((each) => matchesName(name, each))) return true;
    if (!isPattern(name) || isWholeFile(definition, keyName)) return false;
    const start = name.slice(name.startsWith(prefix) ? prefix.length : 0, -1);
    return settingNameOf(definition, keyName).startsWith(settingNameOf(definition, start));
  };
  for (const matches of [isExact, covers]) {
    if (exclude.some(matches)) return "exclude";
    if (overwrite.some(matches)) return "overwrite";
  }
  return undefined;
}
