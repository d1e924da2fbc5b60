// Makes an environment's own settings equal to files. Files in git lack the secrets, so those are never pruned.
import { equalBytes, latin1FromBytes } from "../../base/index.ts";
import {
  type Environment,
  pathOf,
  settingKeysOf,
  storedTypeOf,
  surplusItems,
} from "../../settings/index.ts";
import {
  allowedTypesIn,
  contentOf,
  isWholeFile,
  type KnownApplications,
  type PrefixKey,
  type Reader,
  readersOf,
  RelatedNames,
  settingNameOf,
  stemNameOf,
  withSchemaTypes,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { unreadError } from "../environments/index.ts";
import { escapeBytes, escapeText, textOf } from "../values/index.ts";
import type { Finding, ReviewDraft } from "./finding.ts";
import type { FileKey, Files, FilesPlace, Intent } from "./intent.ts";
import { currentOf, deletionOf, surplusItemFinding } from "./lists.ts";
import { choiceFor } from "./overwrites.ts";
import { isBlank } from "./secret-verdict.ts";
import type { Snapshot } from "./snapshot.ts";

/** The stored setting is a secret in an environment that reads it. */
export const isStoredSecret = (
  { known, secrets }: Pick<Snapshot, "known" | "secrets">,
  stored: PrefixKey,
): boolean =>
  !isBlank(stored) &&
  readersOf(known.applications, stored.key).some((reader) =>
    secrets.isSecret(reader, stored.key, stored.value),
  );

/** Another environment that reads the key, which is therefore never pruned. */
export const otherReaderOf = (
  known: KnownApplications,
  { environment, prefix }: FilesPlace,
  key: Uint8Array,
): Reader | undefined =>
  readersOf(known.applications, key).find((each) =>
    environment ? each.environment !== environment : each.prefix !== prefix,
  );

function whyProtected(
  stored: PrefixKey,
  files: Files,
  snapshot: Snapshot,
  { overwrites }: Intent,
): string | undefined {
  const keyName = textOf(stored.name) ?? "";
  if (files.application.definition.files.includes(keyName))
    return "the definition lists it as a file";
  if (choiceFor(overwrites, files, keyName) === "exclude") return "it is excluded";
  if (isStoredSecret(snapshot, stored)) return "it is a secret";
  const other = otherReaderOf(snapshot.known, files, stored.key);
  return other && `${other.application.name} in ${other.environment.name} reads it too`;
}

function unreadSecretsFinding({ secrets }: Environment): Finding {
  const text = `the secrets were not compared, because you may not read ${escapeText(secrets!)}`;
  return { kind: "not-compared", blocks: false, text };
}

/** No definition says what an invalid one reads. */
function unknownReaderFinding({ invalid: [invalid] }: KnownApplications): Finding {
  const cause =
    invalid === undefined
      ? "you cannot see every definition"
      : `the definition of ${escapeText(invalid.name)} is invalid`;
  const text = `it is unknown whether another application reads the pruned keys, because ${cause}`;
  return { kind: "unchecked", blocks: invalid !== undefined, text };
}

function storedSettingsOf(snapshot: Snapshot, { prefix }: Files): PrefixKey[] {
  const content = contentOf(snapshot, prefix);
  if (typeof content === "string") throw unreadError({ prefix, why: content });
  return settingKeysOf(content);
}

/** The key is stored as the files have it, and nothing else in this run concerns it. */
function isSettled(
  given: FileKey,
  stored: PrefixKey | undefined,
  snapshot: Snapshot,
  { answers }: Intent,
): boolean {
  const { key, value, type } = given;
  if (stored === undefined || stored.lease !== 0n || !equalBytes(stored.value, value)) return false;
  if (type !== undefined && type !== storedTypeOf(stored)) return false;
  const keyName = textOf(stored.name) ?? "";
  // The items of a list are decided together.
  if (keyName.includes("[") || answers(keyName, { key }) === "secret") return false;
  return readersOf(snapshot.known.applications, key).every(
    (reader) => !snapshot.secrets.isSecret(reader, key, value),
  );
}

/** Returns the changes of the keys that the files give, and the stored keys that they do not give. */
function compared(
  snapshot: Snapshot,
  files: Files,
  intent: Intent,
): { changes: Change[]; others: PrefixKey[] } {
  const others = new Map(
    storedSettingsOf(snapshot, files).map((each) => [latin1FromBytes(each.key), each]),
  );
  const hasSchema = [...snapshot.schemas.values()].some(
    ({ after }) => after.stored.state === "fine",
  );
  const retyped = hasSchema
    ? withSchemaTypes(files.keys, allowedTypesIn(snapshot)).writes
    : files.keys;
  const changes: Change[] = [];
  for (const [at, { key, value, type, origin }] of files.keys.entries()) {
    const id = latin1FromBytes(key);
    const now = others.get(id);
    others.delete(id);
    if (isSettled(retyped[at]!, now, snapshot, intent)) continue;
    changes.push({
      key,
      current: now && currentOf(now),
      wanted: { value, type, lease: 0n },
      origin,
    });
  }
  return { changes, others: [...others.values()] };
}

interface OtherKey {
  readonly item: PrefixKey;
  /** The files give its name in another spelling, or its list in the other form. */
  readonly isReplaced: boolean;
  /** It lies past the end of a list that the files give. */
  readonly isSurplus: boolean;
}

/** Relates the stored keys that the files do not give to those that they do. */
function related(others: readonly PrefixKey[], snapshot: Snapshot, files: Files): OtherKey[] {
  const { definition } = files.application;
  const names = RelatedNames.of(
    definition,
    others.map(({ name }) => name),
  );
  const prefixBytes = Buffer.byteLength(files.prefix);
  const named = <Item extends { readonly key: Uint8Array }>(items: readonly Item[]) =>
    items
      .filter(({ key }) => names.has(key.subarray(prefixBytes)))
      .map((item) => {
        const bytes = item.key.subarray(prefixBytes);
        const keyName = textOf(bytes) ?? latin1FromBytes(bytes);
        const path = pathOf(keyName, definition.separator);
        return {
          item,
          name: settingNameOf(definition, keyName),
          stem: stemNameOf(definition, keyName),
          path,
        };
      });
  const wanted = named(files.keys);
  const givenNames = new Set(wanted.map(({ name }) => name));
  const givenStems = new Set(wanted.map(({ stem }) => stem));
  const isSetting = ({ name }: { name: string }): boolean => !isWholeFile(definition, name);
  const stored = named(storedSettingsOf(snapshot, files));
  const surplus = new Set(
    surplusItems(stored.filter(isSetting), wanted.filter(isSetting)).map(({ item }) =>
      latin1FromBytes(item.key),
    ),
  );
  return named(others).map(({ item, name, stem }) => ({
    item,
    isReplaced: givenNames.has(name) || (name === stem ? givenStems : givenNames).has(stem),
    isSurplus: surplus.has(latin1FromBytes(item.key)),
  }));
}

/** Decides about the stored keys that the files do not give. */
function draftOfOthers(
  others: readonly PrefixKey[],
  snapshot: Snapshot,
  files: Files,
  intent: Intent,
): ReviewDraft {
  const changes: Change[] = [];
  const findings: Finding[] = [];
  const note = (kind: Finding["kind"], { key }: PrefixKey, rest: string): void =>
    void findings.push({ kind, key, blocks: false, text: `${escapeBytes(key)} ${rest}` });
  let hasPruned = false;
  for (const { item, isReplaced, isSurplus } of related(others, snapshot, files)) {
    if (isReplaced) {
      changes.push(deletionOf(item));
      continue;
    }
    // A key with a lease belongs to a running process.
    if (item.lease !== 0n) continue;
    const protection = whyProtected(item, files, snapshot, intent);
    // The rule for stored secrets decides whether a list of them may become shorter.
    if (isSurplus && (protection === undefined || isStoredSecret(snapshot, item))) {
      changes.push(deletionOf(item));
      findings.push(surplusItemFinding(item.key));
    } else if (protection !== undefined)
      note("protected", item, `is not in the files, and is kept, because ${protection}`);
    else if (files.prunes) {
      changes.push(deletionOf(item));
      hasPruned = true;
    } else if (!files.areSecrets) note("surplus", item, "is not in the files");
  }
  const { isComplete, invalid } = snapshot.known;
  if (hasPruned && !isComplete && (!files.knowsAllReaders || invalid.length > 0))
    findings.push(unknownReaderFinding(snapshot.known));
  return { changes, findings };
}

/** Its cost follows the keys that differ, apart from one comparison for each of the others. */
export function draftOfFiles(snapshot: Snapshot, files: Files, intent: Intent): ReviewDraft {
  const { changes, others } = compared(snapshot, files, intent);
  const rest =
    others.length === 0
      ? { changes: [], findings: [] }
      : draftOfOthers(others, snapshot, files, intent);
  const { environment } = files;
  const isUncompared =
    environment?.secrets !== undefined &&
    typeof contentOf(snapshot, environment.secrets) === "string";
  return {
    changes: [...changes, ...rest.changes],
    findings: [...rest.findings, ...(isUncompared ? [unreadSecretsFinding(environment)] : [])],
  };
}
