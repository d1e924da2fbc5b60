// Judges one value that a change writes among the settings, where developers can read it.
// The numbers are those of the rules in docs/reference/review.md.
import { equalBytes } from "../../base/index.ts";
import { isFolder, type TypedBytes } from "../../settings/index.ts";
import {
  isOfSecrets,
  keyNameIn,
  type KnownApplications,
  ownPrefixOf,
  type Place,
  type Reader,
  readersOf,
} from "../applications/index.ts";
import type { Change, KeyState } from "../changes/index.ts";
import { endsInSecretWord, looksSecret, noWriteOnlyRule } from "../secrets/index.ts";
import type { Question, SecretAnswers } from "./intent.ts";
import type { Snapshot } from "./snapshot.ts";

/** A change that writes a value among the settings of an environment. */
export interface Put {
  readonly change: Change & { readonly wanted: KeyState };
  readonly keyName: string;
  /** The environments that have the key among their settings. The first one's prefix gives `keyName`. */
  readonly readers: readonly Reader[];
  /** The first reader, if the key is in a prefix with which only that environment ends. */
  readonly owner: Reader | undefined;
}

export interface Judging {
  readonly snapshot: Snapshot;
  readonly answers: SecretAnswers;
  /** The values are a file's, so the user has not named their keys. */
  readonly isFromFile: boolean;
  readonly asks: boolean;
  /** Returns the key from which a changed key gets its value. */
  readonly sourceOf?: ((key: Uint8Array) => Uint8Array) | undefined;
}

export type Verdict =
  | { readonly kind: "setting" }
  /** `isByName` is false if only the user, or the source of the value, makes it one. */
  | { readonly kind: "secret"; readonly isByName: boolean }
  | { readonly kind: "question"; readonly question: Question };

/** Returns undefined unless the change writes a value among the settings of an environment. */
export function putOf(change: Change, { applications }: KnownApplications): Put | undefined {
  const { key, wanted } = change;
  if (wanted === undefined || isFolder({ key, value: wanted.value })) return undefined;
  const isOwn = ({ environment, prefix }: Reader): boolean => prefix === ownPrefixOf(environment);
  const readers = readersOf(applications, key)
    .filter((reader) => !isOfSecrets(reader))
    .sort((a, b) => Number(isOwn(b)) - Number(isOwn(a)) || b.prefix.length - a.prefix.length);
  const [first, second] = readers;
  if (first === undefined) return undefined;
  // A key without a usable name is not a setting, but developers can read it all the same.
  const keyName = keyNameIn(first.prefix, key) ?? "";
  const isShared = second?.prefix === first.prefix && isOwn(second);
  const owner = isOwn(first) && !isShared && keyName !== "" ? first : undefined;
  return { change: change as Put["change"], keyName, readers, owner };
}

export const keepsValue = ({ change: { current, wanted } }: Put): boolean =>
  current !== undefined && equalBytes(current.value, wanted.value);

/** The value is empty or null. */
export const isBlank = (state: TypedBytes): boolean =>
  state.value.length === 0 || state.type === "null";

/** Whoever reads this value learns no secret from it. */
export const revealsNothing = (state: TypedBytes): boolean =>
  isBlank(state) ||
  (state.value.length <= 5 && /^(?:\{\}|true|false)$/.test(Buffer.from(state.value).toString()));

export const hasPrefixForSecrets = ({ environment }: Place): boolean =>
  environment.secrets !== undefined;

const isNumber = (value: Uint8Array | undefined): boolean =>
  value !== undefined && /^-?\d{1,20}(?:\.\d{1,20})?$/.test(Buffer.from(value).toString());

/** The guess sees only the name in the prefix, because that of an application says nothing about its values. */
export const nameLooksSecret = (keyName: string, value: Uint8Array): boolean =>
  looksSecret(Buffer.from(keyName), value, noWriteOnlyRule);

/** Rule 6: returns why the user must say whether this changed value is a secret. */
function questionOf(put: Put, { snapshot, isFromFile, sourceOf }: Judging): Question | undefined {
  const { secrets, known } = snapshot;
  const { key, current, wanted } = put.change;
  const { value } = wanted;
  const guess = (reason: string): Question => ({ key, isGuess: true, reason });
  if (keepsValue(put) || put.readers.every((reader) => secrets.isDeclaredPlain(reader, key)))
    return undefined;
  if (
    isFromFile &&
    isBlank(wanted) &&
    current !== undefined &&
    nameLooksSecret(put.keyName, current.value)
  )
    return guess("its stored value looks like one, which the file would erase");
  // An environment without a prefix for secrets has no other place for one.
  if (revealsNothing(wanted) || !put.readers.some(hasPrefixForSecrets)) return undefined;
  const source = sourceOf?.(key) ?? key;
  if (secrets.isSecretAnywhere(key, value) || secrets.isSecretAnywhere(source, value))
    return { key, isGuess: false, reason: "it is one in another environment" };
  if (secrets.isUnknown(key))
    return guess(
      "it is unknown whether a schema or a list of secrets names it, or a setting in it",
    );
  // `saltRounds` counts something, but a `pin` of 0 may be a placeholder.
  if (isNumber(value) && isNumber(current?.value) && !endsInSecretWord(put.keyName))
    return undefined;
  if (nameLooksSecret(put.keyName, value)) return guess("its name or value looks like one");
  if (source === key) return undefined;
  const sourceName =
    keyNameIn(readersOf(known.applications, source)[0]?.prefix ?? "", source) ?? "";
  return nameLooksSecret(sourceName, value)
    ? guess("the name of its source looks like one")
    : undefined;
}

/** `isUnlisted` is true if the same change takes the name off its list. */
export function verdictOf(
  put: Put,
  judging: Judging,
  { isUnlisted }: { readonly isUnlisted: boolean },
): Verdict {
  const {
    snapshot: { secrets, known },
    answers,
    sourceOf,
  } = judging;
  const { key, wanted } = put.change;
  // Rule 1.
  const isSecretFor = (reader: Reader): boolean =>
    isUnlisted
      ? secrets.isDeclared(reader, key, wanted.value)
      : secrets.isSecret(reader, key, wanted.value);
  const isByName = put.readers.some(isSecretFor);
  // Rule 3.
  const isCopied =
    sourceOf !== undefined && readersOf(known.applications, sourceOf(key)).some(isOfSecrets);
  if (isCopied || answers(put.keyName, { key }) === "secret")
    return { kind: "secret", isByName: false };
  if (isByName) return { kind: "secret", isByName };
  const question = judging.asks ? questionOf(put, judging) : undefined;
  if (question === undefined) return { kind: "setting" };
  const answer = answers(put.keyName, { key, question });
  if (answer === "secret") return { kind: "secret", isByName: false };
  return answer === "plain" ? { kind: "setting" } : { kind: "question", question };
}
