// Merges two edits of one text, line by line.
import { diff3Merge } from "node-diff3";
import { isJson } from "../../../operations/values/index.ts";
import { layOut } from "../syntax.ts";

interface Versions<Text> {
  readonly ours: Text;
  readonly base: Text;
  readonly theirs: Text;
}

interface Merged {
  readonly text: string;
  /** The text has conflict markers, like those of git. */
  readonly hasConflicts: boolean;
}

/** The library's time grows with the pairs of equal lines, and it would hold up everybody's calls. */
const equalPairsMax = 4_000_000;
const linesMax = 20_000;

export const hasConflictMarkers = (value: Uint8Array): boolean =>
  /^(<{7} yours|>{7} theirs)\r?$/m.test(String(Buffer.from(value)));

const mapVersions = <From, To>(
  { ours, base, theirs }: Versions<From>,
  change: (text: From) => To,
): Versions<To> => ({ ours: change(ours), base: change(base), theirs: change(theirs) });

const isOneLine = (text: string): boolean => !text.trim().includes("\n");

/** Undefined if the texts are too long. JSON on one line is merged as if it were indented. */
export function mergeTexts(versions: Versions<string>): Merged | undefined {
  const texts = [versions.ours, versions.base, versions.theirs];
  if (!texts.some(isOneLine) || !texts.every((text) => isJson(Buffer.from(text))))
    return mergeLines(versions);
  const merged = mergeLines(mapVersions(versions, (text) => layOut(text, "JSON")));
  if (merged === undefined || !isOneLine(versions.ours) || !isJson(Buffer.from(merged.text)))
    return merged;
  return { ...merged, text: layOut(merged.text, "compact JSON") };
}

function isTooLong({ ours, base, theirs }: Versions<string[]>): boolean {
  if (Math.max(ours.length, base.length, theirs.length) > linesMax) return true;
  const counts = new Map<string, number>();
  for (const line of base) counts.set(line, (counts.get(line) ?? 0) + 1);
  const pairs = [...ours, ...theirs].reduce((sum, line) => sum + (counts.get(line) ?? 0), 0);
  return pairs > equalPairsMax;
}

function mergeLines(versions: Versions<string>): Merged | undefined {
  // A line keeps its carriage return, so that joining the lines changes no byte.
  const lines = mapVersions(versions, (text) => text.split("\n"));
  if (isTooLong(lines)) return undefined;
  const end = versions.ours.includes("\r\n") ? "\r" : "";
  let hasConflicts = false;
  const merged = diff3Merge(lines.ours, lines.base, lines.theirs).flatMap(({ ok, conflict }) => {
    if (conflict === undefined) return ok;
    const { a: ours, o: base, b: theirs } = conflict;
    const neighbours = mergeNeighbours({ ours, base, theirs });
    if (neighbours !== undefined) return neighbours;
    hasConflicts = true;
    return [`<<<<<<< yours${end}`, ...ours, `=======${end}`, ...theirs, `>>>>>>> theirs${end}`];
  });
  return { text: merged.join("\n"), hasConflicts };
}

/** diff3 calls changes of neighbouring lines a conflict. In settings, they are two separate settings. */
function mergeNeighbours({ ours, base, theirs }: Versions<string[]>): string[] | undefined {
  if (ours.length !== base.length || theirs.length !== base.length) return undefined;
  if (base.some((line, at) => ours[at] !== line && theirs[at] !== line)) return undefined;
  return base.map((line, at) => (ours[at] === line ? theirs[at]! : ours[at]!));
}
