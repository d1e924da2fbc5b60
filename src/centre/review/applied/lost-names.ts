// Compares each file with the names that are on record for it. An empty or cut file, or an error page in its
// place, must neither delete settings nor give them the values of an earlier file.
import { counted, groupBy, latin1FromBytes } from "../../../base/index.ts";
import { escapeText, keyList } from "../../values/index.ts";
import type { Finding } from "../finding.ts";
import type { SourceFile } from "../intent.ts";
import { choiceFor } from "../overwrites.ts";
import { isOfSecret } from "./names.ts";
import { type Entry, isSameFile } from "./record.ts";
import { isExcluded, isSecretName, type Run } from "./run.ts";
import { leftSecretFindings, type Move, segmentsOf } from "./sections.ts";

type Keys = readonly { readonly key: Uint8Array; readonly value: Uint8Array | undefined }[];

/** Fewer lost names are an ordinary change, unless they are all that the file had. */
const suspectCountMin = 3;

/** A `*` that is passed in every run says nothing about what a file has lost. */
function isOverwritten({ overwrites, files }: Run, keyName: string): boolean {
  const overwrite = overwrites.overwrite.filter((each) => each !== "*");
  return choiceFor({ ...overwrites, overwrite }, files, keyName) === "overwrite";
}

const fileText = ({ name }: SourceFile): string =>
  name === "-" ? "standard input" : escapeText(name.replace(/^\.\//, ""));

function refusalOf(run: Run, keyNames: readonly string[], text: string): Finding {
  const names = keyNames.filter((keyName) => !isSecretName(run, keyName));
  return { kind: "emptying", blocks: true, text, names };
}

function emptyFindings(run: Run, source: SourceFile): Finding[] {
  const text = `${fileText(source)} is empty`;
  if (source.content === "empty")
    return [refusalOf(run, [], `${text}. If it is meant to have no settings, write {} in it`)];
  const { key, value } = source.keys[0]!;
  const keyName = run.names.keyNameOf(key);
  const isRefused =
    !/\S/.test(latin1FromBytes(value!)) &&
    run.written.has(run.names.ofKey(key)) &&
    !isOverwritten(run, keyName);
  return isRefused ? [refusalOf(run, [keyName], text)] : [];
}

/** What a name keeps when its section is renamed: the last segment, and the value. */
function endingOf({ names, files }: Run, keys: Keys): string {
  const endings = keys.map(({ key, value }) => {
    const last = segmentsOf(files, names.keyNameOf(key)).at(-1);
    return JSON.stringify([last, value && latin1FromBytes(value)]);
  });
  return endings.sort().join();
}

/** Returns the moves by their old name. Only a name that is new in the file is a move's target, and only once. */
function movesOf(run: Run, source: SourceFile, missing: readonly Entry[]): Map<Entry, Move> {
  const { names, record } = run;
  const added = [...names.group(source.keys)].filter(([name]) => {
    const entry = record.entries.get(name);
    return entry === undefined || !isSameFile(entry.file, source.name);
  });
  const targets = groupBy(added, ([, keys]) => endingOf(run, keys));
  const moves = new Map<Entry, Move>();
  for (const entry of missing) {
    const stored = run.before.settings.get(names.ofKeyName(entry.keyName));
    const target = stored && targets.get(endingOf(run, stored))?.pop();
    if (target === undefined) continue;
    const [from, to] = [stored!, target[1]].map((keys) => names.keyNameOf(keys[0]!.key));
    moves.set(entry, { from: from!, to: to! });
  }
  return moves;
}

/** Returns the file's entries, as those that it still gives and those that it does not. */
function recordedFor(run: Run, source: SourceFile): { keptCount: number; missing: Entry[] } {
  const namesOf = new Map<SourceFile, ReadonlyMap<string, unknown>>();
  const gives = (other: SourceFile, name: string): boolean => {
    if (other.content === "none" || run.given.get(name)?.[0]!.file === other.name) return true;
    if (!namesOf.has(other)) namesOf.set(other, run.names.group(other.keys));
    return namesOf.get(other)!.has(name);
  };
  let keptCount = 0;
  const missing: Entry[] = [];
  for (const [name, entry] of run.record.entries) {
    if (!isSameFile(entry.file, source.name)) continue;
    // A base name may stand for several files of the run.
    const isKept = run.files.sources.some(
      (other) => isSameFile(entry.file, other.name) && gives(other, name),
    );
    if (isKept) keptCount++;
    else if (!isOfSecret(entry.version) && !isExcluded(run, entry.keyName)) missing.push(entry);
  }
  return { keptCount, missing };
}

function lossFindings(run: Run, source: SourceFile): Finding[] {
  const { keptCount, missing } = recordedFor(run, source);
  if (missing.length === 0) return [];
  const moves = movesOf(run, source, missing);
  const warnings = leftSecretFindings(run, [...moves.values()]);
  const lost = missing.filter((entry) => !moves.has(entry));
  const count = keptCount + missing.length;
  const isSuspect =
    lost.length === count || (lost.length >= suspectCountMin && lost.length * 2 > count);
  const changed = lost
    .map(({ keyName }) => keyName)
    .filter((keyName) => run.written.has(run.names.ofKeyName(keyName)))
    .filter((keyName) => !isOverwritten(run, keyName));
  if (!isSuspect || changed.length === 0) return warnings;
  const keys = changed.map((keyName) => ({ key: Buffer.from(keyName) }));
  const text = `${fileText(source)} has lost ${lost.length} of its ${counted(count, "setting")}, which would change or delete ${keyList(keys)}. Make sure that it is the right file, and that it is complete`;
  return [refusalOf(run, changed, text), ...warnings];
}

export const lostNameFindings = (run: Run): Finding[] =>
  run.files.sources.flatMap((source) => {
    if (source.content === "none") return [];
    return source.content === "settings" ? lossFindings(run, source) : emptyFindings(run, source);
  });
