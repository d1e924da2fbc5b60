// Decides where each name goes that a change writes among the settings. A list is one name, because a later
// prefix replaces it as a whole. The numbers are those of the rules in docs/reference/review.md.
//
//   the name is         and the change              result
//   a setting                                       it is written
//   in doubt                                        the user is asked (6)
//   a secret            cannot move it              it is refused (3)
//                       is a file's, with a blank   the stored secret stays (4)
//                       is any other                it goes to the prefix for secrets (3)
import { equalBytes, groupBy, latin1FromBytes } from "../../base/index.ts";
import { pathOf, storedTypeOf, surplusItems } from "../../settings/index.ts";
import {
  isOfSecrets,
  isWholeFile,
  type KnownApplications,
  type Place,
  type Reader,
  readersOf,
  settingNameOf,
  stemNameOf,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { foldMarkChanges } from "../type-marks/index.ts";
import { escapeBytes, escapeText } from "../values/index.ts";
import type { Finding, FindingKind, ReviewDraft } from "./finding.ts";
import type { Question } from "./intent.ts";
import { currentOf, deletionOf, surplusItemFinding } from "./lists.ts";
import { choiceFor, type Overwrites } from "./overwrites.ts";
import { secretConflictOf } from "./replaced-secrets.ts";
import { mayWriteList } from "./secret-lists.ts";
import {
  hasPrefixForSecrets,
  isBlank,
  type Judging,
  keepsValue,
  type Put,
  putOf,
  revealsNothing,
  type Verdict,
  verdictOf,
} from "./secret-verdict.ts";
import { StoredNames, type StoredSetting } from "./stored-names.ts";

export interface Placement extends Judging {
  /** False if the change must write exactly the keys that it has, as a copy or an approval does. */
  readonly mayMove: boolean;
  readonly isRequest: boolean;
  /** The change writes only what is absent. */
  readonly ifAbsent: boolean;
  readonly overwrites: Overwrites;
  /** The files are all that the prefix is to have. Their spellings count, and they name their secrets in every run. */
  readonly isComplete: boolean;
}

interface Placing extends Placement {
  readonly stored: StoredNames;
  /** The Latin-1 text of the draft's keys. */
  readonly changed: ReadonlySet<string>;
}

/** The puts of one name. There is at least one. */
type Group = readonly [Put, ...Put[]];

const changesOf = (puts: readonly Put[]): Change[] => puts.map(({ change }) => change);

const findingsOf = (
  puts: readonly Put[],
  kind: FindingKind,
  blocks: boolean,
  rest: string,
): Finding[] =>
  puts.map(({ change: { key } }) => ({ kind, key, blocks, text: `${escapeBytes(key)} ${rest}` }));

const skipped = ([first]: Group, kind: FindingKind, rest: string): ReviewDraft => ({
  changes: [],
  findings: findingsOf([first], kind, false, rest),
});

const areBlank = (puts: readonly Put[]): boolean =>
  puts.every(({ change }) => isBlank(change.wanted));

const whoCanSet = ({ application, environment: { name, secrets } }: Place): string =>
  `A releaser of ${application.name} in ${name} can set it, or anybody else who may read and write ${escapeText(secrets!)}`;

/** Rule 3: returns why this change cannot store the secret where it belongs. */
function whyUnmovable(puts: Group, { mayMove }: Placement): string | undefined {
  const { owner, readers } = puts[0];
  const { application, environment, prefix } = readers[0]!;
  if (!readers.some(hasPrefixForSecrets))
    return `${application.name} has no prefix for secrets in ${environment.name}. quorate app move-secrets gives it one`;
  // Moving a stored key would take it from the other environments that read it.
  const isInherited = readers.length > 1 && puts.some(({ change }) => change.current !== undefined);
  if (owner === undefined || environment.secrets === undefined || isInherited)
    return `developers can read ${escapeText(prefix)}. Set a secret in each environment instead`;
  if (mayMove) return undefined;
  return `developers can read ${escapeText(prefix)}. Write a secret to ${escapeText(environment.secrets)} instead`;
}

const idOf = ({ application }: Place, { keyName }: { readonly keyName: string }): string =>
  settingNameOf(application.definition, keyName);

/** Returns the stored secrets past the end of a list that the puts give. */
function surplusOf(
  place: Place,
  puts: readonly Put[],
  secret: readonly StoredSetting[],
): StoredSetting[] {
  const named = <Item extends { keyName: string }>(item: Item) => ({
    item,
    path: pathOf(item.keyName, place.application.definition.separator),
  });
  return surplusItems(secret.map(named), puts.map(named)).map(({ item }) => item);
}

/** Rule 4. Files in git often keep a secret's name with a blank, so a blank item gets the stored item's value. */
function withBlanksFilled(
  given: Group,
  secret: readonly StoredSetting[],
  { isFromFile }: Placement,
): readonly Put[] {
  if (!isFromFile || secret.length === 0) return given;
  const place = given[0].readers[0]!;
  const items = new Map(secret.map((each) => [idOf(place, each), each]));
  return given.map((put): Put => {
    const item = items.get(idOf(place, put));
    if (item === undefined || !isBlank(put.change.wanted)) return put;
    const wanted = { value: item.value, lease: item.lease, type: storedTypeOf(item) };
    return { ...put, change: { ...put.change, wanted } };
  });
}

const keptForBlank = (puts: Group): ReviewDraft =>
  skipped(
    puts,
    "left-out",
    "is left as it is, because it is a secret, and the file has no value for it",
  );

/** An environment without a prefix for secrets keeps those of its schema among its settings. */
function keptInPlace(given: Group, placing: Placing): ReviewDraft {
  const { readers, keyName } = given[0];
  const secret = placing.stored.secretIn(readers[0]!, keyName, readers[0]!.prefix);
  if (placing.isFromFile && secret.length > 0 && areBlank(given)) return keptForBlank(given);
  return { changes: changesOf(withBlanksFilled(given, secret, placing)), findings: [] };
}

/** The user may not read the secrets. A run must not pass here if it could stop for somebody who may. */
function uncompared(puts: Group, owner: Reader, placement: Placement): ReviewDraft {
  if (placement.isFromFile && areBlank(puts))
    return skipped(
      puts,
      "not-compared",
      "was not compared, because it is a secret, and the file has no value for it",
    );
  // A request never leaves out a whole file, because its other settings may have changed.
  const isRequestedFile =
    placement.isRequest && isWholeFile(owner.application.definition, puts[0].keyName);
  if (!placement.isComplete || isRequestedFile)
    return {
      changes: changesOf(puts),
      findings: findingsOf(puts, "misplaced-secret", true, `is a secret. ${whoCanSet(owner)}`),
    };
  if (choiceFor(placement.overwrites, owner, puts[0].keyName) === "overwrite")
    return skipped(
      puts,
      "not-compared",
      `counts as a secret, and was neither compared nor written. ${whoCanSet(owner)}`,
    );
  const rest = `is a secret, which the file may change. It was not compared, because you may not read ${escapeText(owner.environment.secrets!)}`;
  return { changes: [], findings: [secretConflictOf(owner, puts[0].change.key, rest)] };
}

interface Move {
  readonly owner: Reader;
  readonly puts: readonly Put[];
  /** What the two prefixes have of the name. `settings` lacks the keys that the draft changes. */
  readonly settings: readonly StoredSetting[];
  readonly secrets: readonly StoredSetting[];
  /** A stored secret gets the spelling of its put. */
  readonly respells: boolean;
}

/** Writes the name to the prefix for secrets, and deletes what the own prefix has of it. */
function movedChanges({ owner, puts, settings, secrets, respells }: Move): Change[] {
  const stored = new Map(secrets.map((each) => [idOf(owner, each), each]));
  const keyOf = (keyName: string): Uint8Array => Buffer.from(owner.environment.secrets! + keyName);
  const given = new Set(puts.map((put) => idOf(owner, put)));
  const moved = puts.flatMap((put): Change[] => {
    const { change } = put;
    const secret = stored.get(idOf(owner, put));
    const isReplaced = respells && secret !== undefined && secret.keyName !== put.keyName;
    const kept = isReplaced ? undefined : secret;
    return [
      { ...change, key: kept?.key ?? keyOf(put.keyName), current: kept && currentOf(kept) },
      ...(isReplaced ? [deletionOf(secret)] : []),
      ...(change.current === undefined ? [] : [{ ...change, wanted: undefined }]),
    ];
  });
  const others = settings.flatMap((each): Change[] => {
    if (given.has(idOf(owner, each))) return [deletionOf(each)];
    // The secrets override these, so they are not in use.
    if (secrets.length > 0) return [];
    const wanted = { value: each.value, lease: each.lease, type: storedTypeOf(each) };
    return [{ key: keyOf(each.keyName), current: undefined, wanted }, deletionOf(each)];
  });
  return [...moved, ...others];
}

function moved(given: Group, owner: Reader, placing: Placing): ReviewDraft {
  const { stored, changed, isFromFile, isComplete } = placing;
  const prefix = owner.environment.secrets!;
  const secrets = stored.in(owner, prefix, given[0].keyName);
  if (secrets === "unread") return uncompared(given, owner, placing);
  const own = stored.knownIn(owner, owner.prefix, given[0].keyName);
  const secret = stored.secretIn(owner, given[0].keyName);
  // A listed secret may have been deleted. A file that stored a blank there would own it again.
  const isListed = placing.snapshot.secrets.isListed(owner, given[0].change.key);
  if (isFromFile && (isListed || secret.length > 0 || !own.every(isBlank)) && areBlank(given))
    return keptForBlank(given);
  const puts = withBlanksFilled(given, secret, placing);
  const settings = own.filter(({ key }) => !changed.has(latin1FromBytes(key)));
  const surplus = isFromFile ? surplusOf(owner, puts, secrets) : [];
  const changes = [
    ...movedChanges({ owner, puts, settings, secrets, respells: isComplete }),
    ...surplus.map(deletionOf),
  ];
  const exposure =
    own.length > 0
      ? ". Developers can still read its earlier values, so make sure that it has a new one"
      : "";
  const rest = `is a secret, so it is stored in ${escapeText(prefix)}${exposure}`;
  const isRoutine = isComplete && secrets.length > 0 && own.length === 0;
  return {
    changes,
    findings: [
      ...surplus.map(({ key }) => surplusItemFinding(key)),
      ...findingsOf(isRoutine ? [] : puts, "stored-as-secret", false, rest),
    ],
  };
}

/** Rule 2: only the exact name takes a secret off its list, and only after the secret was deleted. */
function unlists(
  [put]: Group,
  { snapshot, answers, stored, mayMove, isRequest }: Placing,
): boolean {
  const {
    owner,
    keyName,
    change: { key },
  } = put;
  if (owner === undefined || !mayMove || isRequest || !snapshot.secrets.isListed(owner, key))
    return false;
  if (answers(keyName) !== "plain") return false;
  const secret = stored.in(owner, owner.environment.secrets!, keyName);
  return (
    secret !== "unread" &&
    secret.length === 0 &&
    snapshot.secrets.sharersOf(owner).every((place) => mayWriteList(place, snapshot.permissions))
  );
}

function questionFinding({ key, isGuess, reason }: Question, obstacle = ""): Finding {
  const text = `${escapeBytes(key)} may be a secret, because ${reason}${obstacle && `, and ${obstacle}`}`;
  return { kind: "looks-secret", key, blocks: true, text, isGuess };
}

/** A key that is absent may still override a secret, or add to its list. One that keeps its value may move. */
function existsAsSecret([put]: Group, { stored }: Placing): boolean {
  const last = put.owner === undefined ? put.readers[0]!.prefix : undefined;
  const secret = stored.secretIn(put.readers[0]!, put.keyName, last);
  return secret.length > 0 && !secret.some(({ key }) => equalBytes(key, put.change.key));
}

/** Returns the changes that replace those of the name, and what is to be said about them. */
function placed(puts: Group, verdicts: readonly Verdict[], placing: Placing): ReviewDraft {
  const { owner, readers } = puts[0];
  if (placing.ifAbsent && existsAsSecret(puts, placing))
    return skipped(puts, "left-out", "is left out, because it exists as a secret");
  const secret = verdicts.filter((each) => each.kind === "secret");
  const obstacle = whyUnmovable(puts, placing);
  if (secret.length === 0) {
    const questions = verdicts.filter((each) => each.kind === "question");
    const { changes, findings } = keptInPlace(puts, placing);
    return {
      changes,
      findings: [
        ...findings,
        ...questions.map(({ question }) => questionFinding(question, obstacle)),
      ],
    };
  }
  if (obstacle === undefined) return moved(puts, owner!, placing);
  const isDemanded = secret.some(({ isByName }) => !isByName);
  if (!isDemanded && !readers.some(hasPrefixForSecrets)) return keptInPlace(puts, placing);
  const refused = puts.filter((put) => isDemanded || !isHarmless(put));
  return {
    changes: changesOf(puts),
    findings: findingsOf(refused, "misplaced-secret", true, `is a secret, but ${obstacle}`),
  };
}

/** The put shows developers nothing new, and erases nothing. */
const isHarmless = (put: Put): boolean =>
  keepsValue(put) ||
  (revealsNothing(put.change.wanted) &&
    (put.change.current === undefined || revealsNothing(put.change.current)));

export interface PlacedDraft extends ReviewDraft {
  /** The puts whose names leave their lists. */
  readonly unlisted: readonly Put[];
}

/** Every reviewed change passes through here, unless it only brings back earlier values. */
export function withSecretsPlaced(draft: ReviewDraft, placement: Placement): PlacedDraft {
  const { snapshot } = placement;
  const puts = draft.changes.flatMap((change) => putOf(change, snapshot.known) ?? []);
  const groups = groupBy(puts, ({ readers: [first], keyName }) =>
    JSON.stringify([first!.prefix, stemNameOf(first!.application.definition, keyName)]),
  );
  const changed = new Set(draft.changes.map(({ key }) => latin1FromBytes(key)));
  const placing = { ...placement, changed, stored: new StoredNames(snapshot, changesOf(puts)) };
  const changes = new Set(draft.changes);
  const findings: Finding[] = [];
  const unlisted: Put[] = [];
  // A list that is left out does not become shorter either.
  const untouched = new Set<string>();
  for (const [head, ...rest] of groups.values()) {
    const first = head!;
    const group: Group = [first, ...rest];
    const isExcluded =
      placement.isComplete &&
      group.some(
        (put) => choiceFor(placement.overwrites, put.readers[0]!, put.keyName) === "exclude",
      );
    const isUnlisted = !isExcluded && unlists(group, placing);
    const verdicts = group.map((put) => verdictOf(put, placement, { isUnlisted }));
    const result = isExcluded
      ? skipped(group, "left-out", "is left as it is, because it is excluded")
      : placed(group, verdicts, placing);
    if (isUnlisted && verdicts.every(({ kind }) => kind !== "secret")) unlisted.push(first);
    if (result.changes.length === 0) {
      const reader = first.readers[0]!;
      for (const { key } of placing.stored.knownIn(reader, reader.prefix, first.keyName))
        untouched.add(latin1FromBytes(key));
    }
    const kept = new Set(result.changes);
    for (const { change } of group) if (!kept.has(change)) changes.delete(change);
    for (const change of kept) changes.add(change);
    findings.push(...result.findings);
  }
  const isTouched = ({ key }: Pick<Finding, "key">): boolean =>
    key === undefined || !untouched.has(latin1FromBytes(key));
  return {
    changes: [...changes].filter(isTouched),
    findings: [...draft.findings.filter(isTouched), ...findings],
    unlisted,
  };
}

/** Rule 3: developers may read requests, so none carries a secret. */
export function requestedSecrets(changes: readonly Change[], known: KnownApplications): Finding[] {
  return foldMarkChanges(changes).flatMap(({ key }): Finding[] => {
    const reader = readersOf(known.applications, key).find(isOfSecrets);
    if (reader === undefined) return [];
    const text = `${escapeBytes(key)} is a secret, which a request cannot carry. ${whoCanSet(reader)}`;
    return [{ kind: "misplaced-secret", key, blocks: true, text }];
  });
}
