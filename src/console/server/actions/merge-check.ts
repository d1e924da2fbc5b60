// Checks a merge of lines against what the settings mean.
//
// Lines that do not touch can still conflict. Two people add the same field, one at the top and one at the
// end. Or one changes the port of a list's first server, while the other swaps the servers. So JSON and YAML
// are merged a second time as data, and both results must agree.
import { isDeepStrictEqual } from "node:util";
import { settingsOf } from "../syntax.ts";
import { cleanMergeOf, mapVersions, type Versions } from "./merge-lines.ts";

const conflict = Symbol("conflict");

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isList = (value: unknown): value is unknown[] => Array.isArray(value);
const isText = (value: unknown): value is string => typeof value === "string";

const areAll = <Kind>(
  versions: Versions<unknown>,
  is: (value: unknown) => value is Kind,
): versions is Versions<Kind> => is(versions.ours) && is(versions.base) && is(versions.theirs);

/** An absent field is undefined. A list's elements have no names, so only one person may change each. */
function mergeData(versions: Versions<unknown>): unknown {
  const { ours, base, theirs } = versions;
  if (isDeepStrictEqual(base, ours)) return theirs;
  if (isDeepStrictEqual(base, theirs) || isDeepStrictEqual(ours, theirs)) return ours;
  if (areAll(versions, isText))
    return cleanMergeOf(mapVersions(versions, (text) => text.split("\n")))?.join("\n") ?? conflict;
  if (areAll(versions, isList)) {
    const texts = mapVersions(versions, (list) => list.map((each) => JSON.stringify(each)));
    return cleanMergeOf(texts)?.map((text) => JSON.parse(text) as unknown) ?? conflict;
  }
  if (!areAll(versions, isFields)) return conflict;
  const maps = mapVersions(versions, (fields) => new Map(Object.entries(fields)));
  const merged = [...new Set([...maps.ours.keys(), ...maps.theirs.keys()])].map(
    (name) => [name, mergeData(mapVersions(maps, (map) => map.get(name)))] as const,
  );
  return Object.fromEntries(merged.filter(([, value]) => value !== undefined));
}

/** How often each name stands before a `=`, as in `.properties`, `.env` and INI files. */
function nameCountsOf(text: string): Map<string, number> {
  const counts = new Map<string, number>();
  for (const [, name = ""] of text.matchAll(/^[ \t]*(?:export )?([\w.-]+)[ \t]*=/gm))
    counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}

/** Whether `merged` has both people's changes in their places, as far as its format tells. */
export function keepsBothChanges(versions: Versions<string>, merged: string): boolean {
  const settings = mapVersions(versions, settingsOf);
  if (areAll(settings, isFields)) return isDeepStrictEqual(mergeData(settings), settingsOf(merged));
  const { ours, theirs } = mapVersions(versions, nameCountsOf);
  return [...nameCountsOf(merged)].every(
    ([name, count]) => count <= Math.max(ours.get(name) ?? 0, theirs.get(name) ?? 0),
  );
}
