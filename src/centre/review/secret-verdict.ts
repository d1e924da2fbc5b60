// Judges one value that is written where developers can read it: it is a secret, may be one, or is none.
// No answer is stored, and a stored key counts as none, because its value may be a placeholder.
import { equalBytes } from "../../base/index.ts";
import type { TypedBytes } from "../../settings/index.ts";
import {
  isOfSecrets,
  type KnownApplications,
  type Reader,
  readersOf,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import {
  combinedRule,
  declarationOf,
  declaredRule,
  endsInSecretWord,
  looksSecret,
  noWriteOnlyRule,
  type Rules,
} from "../secrets/index.ts";
import { keyNameIn } from "./written-environments.ts";

export interface Question {
  readonly key: Uint8Array;
  /** Only its name or its form suggests a secret. Otherwise no answer for all names makes it a setting. */
  readonly isGuess: boolean;
  readonly reason: string;
}

/** Returns what the user says about a key without its prefix. Without a question, only a name counts. */
export type SecretAnswers = (
  keyName: string,
  question?: Question,
) => "secret" | "plain" | undefined;

export interface Put {
  readonly change: Change;
  readonly keyName: string;
  /** The environments that have the key among their settings. The first one's prefix gives `keyName`. */
  readonly readers: readonly Reader[];
  /** The first reader, if the key is in a prefix with which only that environment ends. */
  readonly owner: Reader | undefined;
}

export interface Knowledge {
  readonly known: KnownApplications;
  readonly rules: Rules;
  readonly answers: SecretAnswers;
  /** Returns the key from which a changed key gets its value. */
  readonly sourceOf?: ((key: Uint8Array) => Uint8Array) | undefined;
}

/** Who has the name among their secrets, as far as the user may read those. */
export type StoredAsSecret = "owner" | "other" | "nobody";

export const isUnchanged = ({ current, wanted }: Change): boolean =>
  current !== undefined && equalBytes(current.value, wanted!.value);

const isNumber = (value: Uint8Array | undefined): boolean =>
  value !== undefined && /^-?\d{1,20}(?:\.\d{1,20})?$/.test(Buffer.from(value).toString());

/** The value is empty or null. */
export const isBlank = (state: TypedBytes): boolean =>
  state.value.length === 0 || state.type === "null";

const holdsNothing = (value: Uint8Array): boolean =>
  value.length <= 5 && /^(?:|\{\}|true|false)$/.test(Buffer.from(value).toString());

const hasSecrets = ({ environment }: Reader): boolean => environment.secrets !== undefined;

/** The name of an application or an environment says nothing about its values. */
export const looksSo = (keyName: string, value: Uint8Array): boolean =>
  looksSecret(Buffer.from(keyName), value, noWriteOnlyRule);

export function verdictRuleOf({ known, rules, answers, sourceOf }: Knowledge) {
  const isDeclaredAnywhere = declaredRule(rules);
  const mayBeDeclared = combinedRule(rules);
  const sourceReadersOf = (key: Uint8Array): Reader[] =>
    sourceOf === undefined ? [] : readersOf(known.applications, sourceOf(key));
  const isFromSecrets = (key: Uint8Array): boolean => sourceReadersOf(key).some(isOfSecrets);

  function questionOf(put: Put, stored: StoredAsSecret, isSettled: boolean): Question | undefined {
    const { key, current, wanted } = put.change;
    const { value } = wanted!;
    if (isUnchanged(put.change) || holdsNothing(value)) return undefined;
    const fact = (reason: string): Question => ({ key, isGuess: false, reason });
    const guess = (reason: string): Question => ({ key, isGuess: true, reason });
    const source = sourceOf?.(key) ?? key;
    if (isFromSecrets(key)) return fact("its value comes from a prefix for secrets");
    if (isSettled) return undefined;
    if (stored !== "nobody") return fact("an environment has it as a secret");
    if (isDeclaredAnywhere(key, value) || isDeclaredAnywhere(source, value))
      return fact("a schema marks it, or its source, as writeOnly");
    if (mayBeDeclared(key, value))
      return guess("it is unknown whether a schema marks it, or a setting in it, as writeOnly");
    // `saltRounds` counts something, but a `pin` of 0 may be a placeholder.
    if (isNumber(value) && isNumber(current?.value) && !endsInSecretWord(put.keyName))
      return undefined;
    if (looksSo(put.keyName, value)) return guess("its name or value looks like one");
    const sourceName =
      source === key ? undefined : keyNameIn(sourceReadersOf(key)[0]?.prefix ?? "", source);
    return sourceName !== undefined && looksSo(sourceName, value)
      ? guess("the name of its source looks like one")
      : undefined;
  }

  return (put: Put, stored: StoredAsSecret): "secret" | "plain" | Question => {
    const { change, keyName, readers, owner } = put;
    if (stored === "owner") return "secret";
    const declarations = new Map(
      readers
        .filter(hasSecrets)
        .map((reader) => [reader, declarationOf(rules, reader, change.key, change.wanted!.value)]),
    );
    const all = [...declarations.values()];
    // A shared file could not be stored anywhere else, so the user is asked about it.
    const isDeclared = owner
      ? ["secret", "file"].includes(declarations.get(owner) ?? "")
      : all.includes("secret") && !holdsNothing(change.wanted!.value);
    if (isDeclared) return "secret";
    const isSettled = all.length > 0 && all.every((each) => each === "plain");
    const question = questionOf(put, stored, isSettled);
    // An environment without a prefix for secrets keeps its own among its settings.
    const isAsked = all.length > 0 || isFromSecrets(change.key);
    return answers(keyName, question) ?? (isAsked ? question : undefined) ?? "plain";
  };
}
