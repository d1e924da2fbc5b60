// Rule 2 of docs/reference/review.md: the transaction that stores a secret lists its name.
import { equalBytes } from "../../base/index.ts";
import type { Environment } from "../../settings/index.ts";
import {
  isOfSecrets,
  keyNameIn,
  ownPrefixOf,
  type Place,
  readersOf,
  secretListKeyOf,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { type Permissions, unwritable } from "../permissions/index.ts";
import { isSecretListKey } from "../ranges/index.ts";
import { listWriteOf, mergedLists } from "../secrets/index.ts";
import { escapeText } from "../values/index.ts";
import type { RecordWrite } from "../writes/index.ts";
import type { Finding } from "./finding.ts";
import { hasPrefixForSecrets, type Put } from "./secret-verdict.ts";
import type { Snapshot } from "./snapshot.ts";

export const mayWriteList = (
  { application, environment }: Place,
  permissions: Permissions,
): boolean =>
  unwritable(
    [{ key: Buffer.from(secretListKeyOf(application.name, environment.name)) }],
    permissions,
  ).length === 0;

/**
 * Returns the writes of the lists that the user may write. The list of each environment that the changes
 * write to also gets the names of its stored secrets.
 */
export function listWritesOf(
  { known, secrets, permissions }: Pick<Snapshot, "known" | "secrets" | "permissions">,
  changes: readonly Change[],
  unlisted: readonly Put[] = [],
): RecordWrite[] {
  const updates = new Map<Environment, Place & Record<"added" | "removed", string[]>>();
  const updateOf = ({ application, environment }: Place) => {
    const update = updates.get(environment) ?? {
      application,
      environment,
      added: [...secrets.foundIn(environment)],
      removed: [],
    };
    updates.set(environment, update);
    return update;
  };
  for (const { key, wanted } of changes)
    for (const reader of readersOf(known.applications, key).filter(hasPrefixForSecrets)) {
      if (!isOfSecrets(reader) && reader.prefix !== ownPrefixOf(reader.environment)) continue;
      const { added } = updateOf(reader);
      const keyName = keyNameIn(reader.prefix, key);
      // Type marks and folders end in a slash.
      if (isOfSecrets(reader) && wanted !== undefined && keyName?.endsWith("/") === false)
        added.push(keyName);
    }
  for (const { owner, keyName } of unlisted)
    for (const place of secrets.sharersOf(owner!)) updateOf(place).removed.push(keyName);
  const writes = [...updates.values()]
    .filter((update) => mayWriteList(update, permissions))
    .flatMap((update) => listWriteOf(update, secrets.storedListOf(update)) ?? []);
  // A transaction cannot write a key twice.
  const written = changes.filter(({ key }) => isSecretListKey(key));
  return writes.filter((write) => !written.some(({ key }) => equalBytes(key, write.key)));
}

/** An export may be older than a secret, so its lists only add names. */
export const withListsMerged = (changes: readonly Change[]): Change[] =>
  changes.flatMap((change) => {
    const { key, current, wanted } = change;
    if (current === undefined || wanted === undefined || !isSecretListKey(key)) return [change];
    const value = mergedLists(current.value, wanted.value);
    return value === undefined ? [] : [{ ...change, wanted: { ...wanted, value } }];
  });

export const damagedListFindings = ({ places, secrets }: Snapshot): Finding[] =>
  [...new Set(places.flatMap((place) => secrets.damagedListsOf(place)))].map((key) => ({
    kind: "unchecked",
    blocks: false,
    text: `the list of secrets in ${escapeText(key)} is damaged, or is from a later release, so every value may be a secret. To make it again, delete that key and run \`quorate app update-roles\``,
  }));
