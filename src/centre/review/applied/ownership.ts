// A run changes only the names that its files own: those that one of them has written or matched, and that
// nobody has changed since. The user may overwrite any other setting by name, but no other secret.
import { latin1FromBytes } from "../../../base/index.ts";
import { isWholeFile, type PrefixKey, readersOf, settingNameOf } from "../../applications/index.ts";
import { escapeText, textOf } from "../../values/index.ts";
import type { Conflict, Finding } from "../finding.ts";
import { isBlank, nameLooksSecret } from "../secret-verdict.ts";
import { digestOf, isOfSecret, revisionOf } from "./names.ts";
import { choiceOf, isOfRun, isSecretName, type Run, secretIn } from "./run.ts";

type Keys = readonly PrefixKey[];

export const isRecordedAs = (version: string, keys: Keys): boolean =>
  version === (isOfSecret(version) ? revisionOf(keys) : digestOf(keys));

/** Returns undefined if the files own the name, or it is new. */
function causeOf(run: Run, name: string, stored: Keys | undefined): Conflict["cause"] | undefined {
  const entry = run.record.entries.get(name);
  if (entry === undefined) return stored && "added";
  if (stored === undefined) return "deleted";
  if (!isRecordedAs(entry.version, stored)) return "changed";
  return isOfRun(run, entry.file) ? undefined : "other-file";
}

const keyNameOf = ({ name }: PrefixKey): string => textOf(name) ?? latin1FromBytes(name);

/** The keys may be in different prefixes, and have different spellings. */
function haveSameValues({ files }: Run, one: Keys | undefined, other: Keys | undefined): boolean {
  const valuesOf = (keys: Keys = []): string => {
    const named = keys.map((each) => [
      settingNameOf(files.application.definition, keyNameOf(each)),
      latin1FromBytes(each.value),
    ]);
    return JSON.stringify(named.sort(([a], [b]) => (a! < b! ? -1 : 1)));
  };
  return valuesOf(one) === valuesOf(other);
}

/** Returns words such as `was changed by ann`. */
function pastOf(run: Run, name: string, cause: Conflict["cause"], origin: string): string {
  if (cause !== "other-file") return `was ${cause} ${origin}`;
  const { file } = run.record.entries.get(name)!;
  return `was applied from another file, ${escapeText(file)}, and was last written ${origin}`;
}

function effectOf({ given, names }: Run, name: string, keyName: string): string {
  const spellings = given.get(name)?.map(({ key }) => names.keyNameOf(key));
  if (spellings === undefined) return "--prune would delete it";
  const isAlike = (each: string): boolean => each.split("[", 1)[0] === keyName.split("[", 1)[0];
  if (spellings.some(isAlike)) return "the files would change it";
  return `the files would change it, because they spell it ${escapeText(spellings[0]!)}`;
}

function findingOf({ files }: Run, kind: Finding["kind"], conflict: Conflict): Finding {
  return {
    kind,
    key: Buffer.from(files.prefix + conflict.keyName),
    blocks: true,
    text: conflict.textWith("by somebody"),
    isAboutWholeFile: isWholeFile(files.application.definition, conflict.keyName),
    conflict,
  };
}

function settingConflictOf(run: Run, name: string): Finding | undefined {
  const { names, files } = run;
  const changes = run.changed.get(name);
  const stored = run.before.settings.get(name);
  const cause = changes && causeOf(run, name, stored);
  if (changes === undefined || cause === undefined) return undefined;
  if (changes.some(({ key }) => choiceOf(run, names.keyNameOf(key)) === "overwrite"))
    return undefined;
  const keyName = names.keyNameOf((stored ?? changes)[0]!.key);
  const effect =
    cause === "deleted" ? "The files would bring it back" : `Now ${effectOf(run, name, keyName)}`;
  // Whoever pastes the list of names must not replace a password with a placeholder.
  const mayBeSecret =
    isSecretName(run, keyName) ||
    stored?.some((each) => nameLooksSecret(keyNameOf(each), each.value)) === true;
  const doubt = mayBeSecret ? ". It may be a secret, so no hint lists it for --overwrite" : "";
  const textWith = (origin: string): string =>
    `${escapeText(files.prefix + keyName)} ${pastOf(run, name, cause, origin)}. ${effect}${doubt}`;
  return {
    ...findingOf(run, "conflict", { cause, keyName, prefix: files.prefix, textWith }),
    names: mayBeSecret ? [] : [keyName],
  };
}

/** `shown` has the keys that the secret has, or else those that it would get. */
function secretConflictOf(
  run: Run,
  name: string,
  { stored, shown }: { readonly stored: Keys | undefined; readonly shown: Keys },
): Finding | undefined {
  const first = shown[0]!;
  // The list also knows the secrets that no file has had, and moves with the application.
  const isListed = readersOf(run.known.applications, first.key).some((reader) =>
    run.secrets.isListed(reader, first.key),
  );
  const cause = stored === undefined && isListed ? "deleted" : causeOf(run, name, stored);
  if (cause === undefined) return undefined;
  const keyName = keyNameOf(first);
  const prefix = Buffer.from(first.key.subarray(0, -first.name.length)).toString();
  const kind = secretIn(run, run.before, name) ? "a stored secret" : "a secret";
  const state =
    stored === undefined
      ? "a secret, which the file would bring back"
      : `${kind}, which the file would change but does not own`;
  const textWith = (origin: string): string =>
    `${escapeText(run.files.prefix + keyName)} is ${state}. It ${pastOf(run, name, cause, origin)}`;
  return findingOf(run, "secret-conflict", { cause, keyName, prefix, textWith });
}

function conflictOf(run: Run, name: string): Finding | undefined {
  const stored = secretIn(run, run.before, name);
  const wanted = secretIn(run, run.after, name);
  const setting = run.before.settings.get(name);
  if (stored !== undefined) {
    if (haveSameValues(run, stored, wanted)) return undefined;
    return secretConflictOf(run, name, { stored, shown: stored });
  }
  if (wanted === undefined) return settingConflictOf(run, name);
  if (setting !== undefined) {
    // A setting that only moves to the secrets loses nothing.
    if (haveSameValues(run, setting, wanted)) return undefined;
    // A secret's name is overwritten in every run, which must not take back a hotfix.
    const isOfFile = causeOf(run, name, setting) === "other-file";
    if (isOfFile || setting.every(isBlank)) return settingConflictOf(run, name);
    return secretConflictOf(run, name, { stored: setting, shown: setting });
  }
  if (wanted.every(isBlank)) return undefined;
  return secretConflictOf(run, name, { stored, shown: wanted });
}

/** Returns the findings by name. */
export function conflictsOf(run: Run): Map<string, Finding> {
  const conflicts = new Map<string, Finding>();
  for (const name of run.written) {
    const finding = conflictOf(run, name);
    if (finding !== undefined) conflicts.set(name, finding);
  }
  return conflicts;
}
