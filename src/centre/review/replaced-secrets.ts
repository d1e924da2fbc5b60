// Rule 4 of docs/reference/review.md: a stored secret changes only if the user names it. It judges what
// machines would get, so it does not matter whether a key is replaced, deleted, or overridden by another.
import { groupBy, latin1FromBytes } from "../../base/index.ts";
import {
  type EnvironmentEffect,
  isOfSecrets,
  isWholeFile,
  keyNameIn,
  type Place,
  type Reader,
  readersOf,
  stemNameOf,
} from "../applications/index.ts";
import { escapeBytes } from "../values/index.ts";
import type { Finding, ReviewDraft } from "./finding.ts";
import { type Intent, isFromFile } from "./intent.ts";
import { choiceFor } from "./overwrites.ts";
import type { Snapshot } from "./snapshot.ts";
import { StoredNames } from "./stored-names.ts";

export function secretConflictOf(reader: Reader, key: Uint8Array, rest: string): Finding {
  const keyName = keyNameIn(reader.prefix, key) ?? "";
  return {
    kind: "secret-conflict",
    key,
    blocks: true,
    text: `${escapeBytes(key)} ${rest}`,
    isAboutWholeFile: isWholeFile(reader.application.definition, keyName),
  };
}

/** Returns the keys of the files that the environment reads, by their names. */
function givenKeysIn({ known }: Snapshot, { proposal }: Intent, place: Place) {
  const keys = proposal.kind === "files" ? proposal.files.keys : [];
  const given = [...keys, ...("changes" in proposal ? proposal.changes : [])].flatMap(({ key }) =>
    readersOf(known.applications, key)
      .filter(({ environment }) => environment === place.environment)
      .map((reader) => ({ reader, key, keyName: keyNameIn(reader.prefix, key) ?? "" })),
  );
  return groupBy(given, ({ keyName }) => stemNameOf(place.application.definition, keyName));
}

function conflictsIn(snapshot: Snapshot, intent: Intent, effect: EnvironmentEffect): Finding[] {
  const { application, environment } = effect;
  const altered = effect.altered.flatMap(({ before, after }) => {
    const cell = before.state === "set" ? before : after;
    if (cell.state !== "set") return [];
    const reader = { application, environment, prefix: cell.prefix };
    // Any item changes a list that contains a secret.
    const mayBeSecret =
      cell.keyName.includes("[") || snapshot.secrets.isSecret(reader, cell.key, cell.value);
    const [isAdded, isDeleted] = [before.state !== "set", after.state !== "set"];
    return mayBeSecret ? [{ ...cell, reader, isAdded, isDeleted }] : [];
  });
  const stored = new StoredNames(snapshot, altered);
  const isStored = (keyName: string): boolean => stored.secretIn(effect, keyName).length > 0;
  // A listed name that the file adds to the prefix for secrets was deleted.
  const secrets = altered.filter(
    ({ keyName, key, reader, isAdded }) =>
      isStored(keyName) ||
      (isAdded && isOfSecrets(reader) && snapshot.secrets.isListed(reader, key)),
  );
  if (secrets.length === 0) return [];
  const given = givenKeysIn(snapshot, intent, effect);
  const byName = groupBy(secrets, ({ keyName }) => stemNameOf(application.definition, keyName));
  return [...byName].flatMap(([name, items]) => {
    const keys = given.get(name) ?? items;
    // The environment to which the files belong answers for a prefix for secrets that it shares.
    if (keys === items && items.every(({ reader }) => isOfSecrets(reader))) return [];
    // An export, or an import into the prefix for secrets, has the secret's own key.
    const isNamed = keys.some(
      ({ reader, keyName }) =>
        isOfSecrets(reader) || choiceFor(intent.overwrites, reader, keyName) === "overwrite",
    );
    const verb = items.every(({ isDeleted }) => isDeleted) ? "shorten" : "change";
    const rest = isStored(items[0]!.keyName)
      ? `is a stored secret, which the file would ${verb}`
      : "is a deleted secret, which the file would bring back";
    return isNamed ? [] : [secretConflictOf(keys[0]!.reader, keys[0]!.key, rest)];
  });
}

/** Whoever says that a name is no secret does not mean to replace that secret. */
function deniedSecrets(snapshot: Snapshot, intent: Intent, effect: EnvironmentEffect): Finding[] {
  const replaced = effect.altered.flatMap(({ before, after }) =>
    before.state === "set" &&
    after.state === "set" &&
    before.isStoredAsSecret &&
    after.isStoredAsSecret
      ? [before]
      : [],
  );
  if (replaced.length === 0) return [];
  const given = givenKeysIn(snapshot, intent, effect);
  return replaced.flatMap((secret): Finding[] => {
    const spellings = given.get(stemNameOf(effect.application.definition, secret.keyName)) ?? [
      secret,
    ];
    if (!spellings.some(({ keyName }) => intent.answers(keyName) === "plain")) return [];
    const text = `${escapeBytes(secret.key)} is a stored secret, which this would replace. To make it a setting, delete it first`;
    return [{ kind: "misplaced-secret", key: secret.key, blocks: true, text }];
  });
}

/** An edit names each of its keys. The other intents that name no secret have left them out. */
export function replacedSecretFindings(
  snapshot: Snapshot,
  intent: Intent,
  { findings }: ReviewDraft,
  effects: readonly EnvironmentEffect[],
): Finding[] {
  const idOf = ({ key }: Finding): string => latin1FromBytes(key ?? new Uint8Array());
  const misplaced = new Set(findings.filter(({ kind }) => kind === "misplaced-secret").map(idOf));
  const conflicts = effects.flatMap((effect) =>
    isFromFile(intent.proposal)
      ? conflictsIn(snapshot, intent, effect)
      : deniedSecrets(snapshot, intent, effect),
  );
  return [...groupBy(conflicts, idOf)].flatMap(([id, [first]]) =>
    misplaced.has(id) ? [] : [first!],
  );
}
