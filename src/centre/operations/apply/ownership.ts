// The one rule of `apply`: it overwrites or deletes only what an earlier run of the same file wrote.
import { equalBytes } from "../../../base/index.ts";
import type { PrefixKey } from "../../applications/index.ts";
import type { Change } from "../../changes/index.ts";
import {
  choiceFor,
  type FileKey,
  isStoredSecret,
  nameLooksSecret,
  otherReaderOf,
  type Overwrites,
  type Snapshot,
} from "../../review/index.ts";
import { absent, digestOf, type Names, type StoredNames } from "./names.ts";
import { anyFile, type Entries, type Entry, type StoredRecord } from "./record.ts";

/** What a run would do to a prefix. Each map is by name. */
export interface Run extends Pick<Snapshot, "known" | "secrets"> {
  readonly names: Names;
  readonly record: StoredRecord;
  readonly fileNames: ReadonlySet<string>;
  readonly given: ReadonlyMap<string, readonly FileKey[]>;
  readonly changed: ReadonlyMap<string, readonly Change[]>;
  readonly before: StoredNames;
  readonly after: StoredNames;
  /** The user cannot compare these names, so the run neither writes nor records them. */
  readonly uncompared: ReadonlySet<string>;
  readonly prunes: boolean;
  readonly overwrites: Overwrites;
  readonly notSecret: readonly string[];
}

export interface Conflict {
  readonly name: string;
  readonly keyName: string;
  /** What has happened to the name. With `unadopted`, no file is on record for it, and it may be a secret. */
  readonly cause: "changed" | "added" | "deleted" | "other-file" | "unadopted";
  readonly entry: Entry | undefined;
  /** The run would delete it. */
  readonly isPruned: boolean;
  /** How the files spell it, if they do so in another way. */
  readonly spelling: string | undefined;
}

/** A key with a lease belongs to a running process. */
const hasLease = (keys: readonly PrefixKey[]): boolean => keys.some(({ lease }) => lease !== 0n);

/** What limits the names that a run may decide about. */
export type Scope = Pick<
  Run,
  "known" | "names" | "fileNames" | "given" | "changed" | "prunes" | "overwrites"
>;

/** A name, and the file that it is from. */
export type Origin = Pick<Entry, "keyName" | "file">;

const isOwn = ({ fileNames }: Scope, { file }: Origin): boolean =>
  file === anyFile || fileNames.has(file);

export const isExcluded = (
  { overwrites, names }: Pick<Run, "overwrites" | "names">,
  keyName: string,
): boolean => choiceFor(overwrites, names.place, keyName) === "exclude";

/** The run gives or changes the name, or it would prune the name without a conflict if that were stored. */
export function mayDecide(run: Scope, origin: Origin): boolean {
  const { keyName } = origin;
  const { place } = run.names;
  const name = run.names.ofKeyName(keyName);
  if (isExcluded(run, keyName)) return false;
  if (run.given.has(name) || run.changed.has(name)) return true;
  return (
    run.prunes &&
    isOwn(run, origin) &&
    !place.application.definition.files.includes(keyName) &&
    otherReaderOf(run.known, place, Buffer.from(place.prefix + keyName)) === undefined
  );
}

type Found = Pick<Run, "known" | "secrets" | "names" | "after" | "overwrites">;

const isSecret = (run: Found, keys: readonly PrefixKey[]): boolean =>
  keys.some((each) => isStoredSecret(run, each));

/** Where no file is on record, the user is asked before a value that looks secret is lost. */
export function mayBeSecret(
  { names, notSecret }: Pick<Run, "names" | "notSecret">,
  keys: readonly PrefixKey[],
): boolean {
  return keys.some(({ key, value }) => {
    const keyName = names.keyNameOf(key);
    // Only an exact name answers, because a pattern would also cover what the user has not seen.
    return !notSecret.includes(keyName) && nameLooksSecret(keyName, value);
  });
}

/** Returns true if this run only moves the value to the secrets. */
function isMoved({ given, before, after }: Run, name: string): boolean {
  const values = given.get(name) ?? [];
  const isGiven = ({ key, value }: PrefixKey): boolean =>
    values.some((each) => equalBytes(each.key, key) && equalBytes(each.value, value));
  return !after.has(name) && before.get(name)?.every(isGiven) === true;
}

function causeOf(run: Run, name: string): Conflict["cause"] | undefined {
  const stored = run.before.get(name);
  if (hasLease(stored ?? []) || isMoved(run, name)) return undefined;
  const entry = run.record.entries.get(name);
  const hasNoFile = run.record.revision === 0 || entry?.file === anyFile;
  if (hasNoFile && mayBeSecret(run, stored ?? [])) return "unadopted";
  if (run.record.revision === 0) return undefined;
  if (entry === undefined) return stored && "added";
  if (stored === undefined) return "deleted";
  if (entry.digest !== digestOf(stored)) return "changed";
  return isOwn(run, entry) ? undefined : "other-file";
}

export function conflictsOf(run: Run): Conflict[] {
  const { names, record, overwrites } = run;
  return [...run.changed].flatMap(([name, changes]): Conflict[] => {
    const cause = causeOf(run, name);
    if (cause === undefined) return [];
    const keyNames = changes.map(({ key }) => names.keyNameOf(key));
    if (keyNames.some((each) => choiceFor(overwrites, names.place, each) === "overwrite"))
      return [];
    const keyName = names.keyNameOf((run.before.get(name) ?? changes)[0]!.key);
    const given = run.given.get(name)?.map(({ key }) => names.keyNameOf(key));
    const isAlike = (each: string): boolean => each.split("[", 1)[0] === keyName.split("[", 1)[0];
    const spelling = given?.some(isAlike) === false ? given[0] : undefined;
    return [{ name, keyName, cause, entry: record.entries.get(name), isPruned: !given, spelling }];
  });
}

/** The first run adopts the settings that the files lack too. */
export function adoptedBy(run: Found): [string, Entry][] {
  return [...run.after].flatMap(([name, keys]): [string, Entry][] => {
    const keyName = run.names.keyNameOf(keys[0]!.key);
    if (hasLease(keys) || isExcluded(run, keyName) || isSecret(run, keys)) return [];
    return [[name, { keyName, file: anyFile, digest: digestOf(keys) }]];
  });
}

/** Returns the entries that the run changes. It is empty for a run that gives only secrets. */
export function updateOf(run: Run): Entries {
  const { names, record, given, after } = run;
  const update = new Map<string, Entry>();
  const forget = (name: string): void => {
    const entry = record.entries.get(name);
    if (entry !== undefined) update.set(name, { ...entry, digest: absent });
  };
  for (const [name, values] of given) {
    const keys = after.get(name);
    const { file, key } = values[0]!;
    const digest = digestOf(keys);
    const entry = record.entries.get(name);
    if (entry?.digest === digest && entry.file === file) continue;
    const keyName = names.keyNameOf(key);
    if (isExcluded(run, keyName) || run.uncompared.has(name)) continue;
    if (keys === undefined || isSecret(run, keys)) forget(name);
    else update.set(name, { keyName, file, digest });
  }
  // Another pipeline must still learn that somebody has deleted its setting.
  for (const [name, entry] of record.entries)
    if (!given.has(name) && !after.has(name) && mayDecide(run, entry)) forget(name);
  const isFirst = record.revision === 0 && (update.size > 0 || run.prunes);
  return isFirst ? new Map([...adoptedBy(run), ...update]) : update;
}
