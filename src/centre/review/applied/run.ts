// What a run of `apply` would do to a prefix, name by name.
import { contentOf, type PrefixKey, readersOf } from "../../applications/index.ts";
import type { Change } from "../../changes/index.ts";
import { isStoredSecret, otherReaderOf } from "../files.ts";
import type { FindingKind, ReviewDraft } from "../finding.ts";
import type { FileKey, Files, Intent } from "../intent.ts";
import { type Choice, choiceFor, type Overwrites } from "../overwrites.ts";
import type { Snapshot } from "../snapshot.ts";
import { type KeysByName, Names } from "./names.ts";
import { type AppliedRecord, type Entry, isSameFile } from "./record.ts";

/** What limits the names that a run may decide about. Each map is by name. */
export interface Scope extends Pick<Snapshot, "known"> {
  readonly names: Names;
  readonly files: Files;
  readonly overwrites: Overwrites;
  readonly given: ReadonlyMap<string, readonly FileKey[]>;
  /** The changes in the prefix itself. */
  readonly changed: ReadonlyMap<string, readonly Change[]>;
}

/** What is stored at one moment. */
export interface State {
  readonly settings: KeysByName;
  /** The prefix for secrets. It is empty if there is none, or the user may not read it. */
  readonly secrets: KeysByName;
}

export interface Run extends Scope, Pick<Snapshot, "secrets"> {
  readonly record: AppliedRecord;
  readonly before: State;
  readonly after: State;
  /** False if the user may not read the prefix for secrets. */
  readonly knowsSecrets: boolean;
  /** The names that change in either prefix. */
  readonly written: ReadonlySet<string>;
  /** The files give these names, but their values are neither written nor known to be stored. */
  readonly skipped: ReadonlySet<string>;
}

export function scopeOf(
  { known, overwrites }: Pick<Scope, "known" | "overwrites">,
  files: Files,
  changes: readonly Change[],
  names = new Names(files),
): Scope {
  const given = names.group(files.keys);
  return { known, names, files, overwrites, given, changed: names.group(changes) };
}

const skippingKinds: ReadonlySet<FindingKind> = new Set([
  "left-out",
  "not-compared",
  "secret-conflict",
]);

function keysIn(snapshot: Snapshot, prefix: string | undefined): readonly PrefixKey[] {
  const content = prefix === undefined ? [] : contentOf(snapshot, prefix);
  return typeof content === "string" ? [] : content;
}

export function runOf(
  snapshot: Snapshot,
  { overwrites }: Intent,
  { files, names, record }: Pick<Run, "files" | "names" | "record">,
  { changes, findings }: ReviewDraft,
): Run {
  const scope = scopeOf({ known: snapshot.known, overwrites }, files, changes, names);
  const content = keysIn(snapshot, files.prefix);
  const settings = names.stored(content);
  const secretsPrefix = files.environment?.secrets;
  const secretNames = new Names(files, secretsPrefix);
  const secretKeys = keysIn(snapshot, secretsPrefix);
  const secretChanges = secretsPrefix === undefined ? [] : changes;
  const skipped = findings.flatMap(({ kind, key }) =>
    key !== undefined && skippingKinds.has(kind) ? [{ key }] : [],
  );
  return {
    ...scope,
    secrets: snapshot.secrets,
    record,
    before: { settings, secrets: secretNames.stored(secretKeys) },
    after: {
      settings: names.storedAfter(settings, content, changes),
      secrets: secretNames.stored(secretKeys, secretChanges),
    },
    knowsSecrets:
      secretsPrefix === undefined || typeof contentOf(snapshot, secretsPrefix) !== "string",
    written: new Set([...scope.changed.keys(), ...secretNames.group(secretChanges).keys()]),
    skipped: new Set(names.group(skipped).keys()),
  };
}

/** Returns the keys of a stored secret. One that has not moved to a prefix for secrets is among the settings. */
export function secretIn(run: Run, state: State, name: string): readonly PrefixKey[] | undefined {
  const moved = state.secrets.get(name);
  if (moved !== undefined) return moved;
  const keys = state.settings.get(name);
  return keys?.some((each) => isStoredSecret(run, each)) === true ? keys : undefined;
}

/** Unlike `secretIn`, it gives every role the same answer. */
export function isSecretName({ known, secrets, files }: Run, keyName: string): boolean {
  const key = Buffer.from(files.prefix + keyName);
  return readersOf(known.applications, key).some((reader) => secrets.isSecret(reader, key));
}

export const choiceOf = ({ overwrites, files }: Scope, keyName: string): Choice =>
  choiceFor(overwrites, files, keyName);

export const isExcluded = (scope: Scope, keyName: string): boolean =>
  scope.overwrites.exclude.length > 0 && choiceOf(scope, keyName) === "exclude";

export const isOfRun = ({ files }: Scope, file: string): boolean =>
  files.sources.some(({ name }) => isSameFile(name, file));

/** A name, and the file that it is from, if one is on record. */
export type Origin = Pick<Entry, "keyName"> & { readonly file: string | undefined };

/** The run gives or changes the name, or it would prune the name without a conflict if that were stored. */
export function mayDecide(scope: Scope, { keyName, file }: Origin): boolean {
  const { files } = scope;
  const name = scope.names.ofKeyName(keyName);
  if (isExcluded(scope, keyName)) return false;
  if (scope.given.has(name) || scope.changed.has(name)) return true;
  return (
    files.prunes &&
    file !== undefined &&
    isOfRun(scope, file) &&
    !files.application.definition.files.includes(keyName) &&
    otherReaderOf(scope.known, files, Buffer.from(files.prefix + keyName)) === undefined
  );
}
