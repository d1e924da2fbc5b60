// Keeps secrets out of the settings, which developers can read. Each value that a change writes there is
// judged: a secret goes to the environment's prefix for secrets or is refused, and a doubt stops the change.
import { groupBy, latin1FromBytes } from "../../base/index.ts";
import {
  isFolder,
  pathOf,
  settingKeysOf,
  storedTypeOf,
  surplusItems,
} from "../../settings/index.ts";
import { escapeBytes, escapeText } from "../values/index.ts";
import {
  isOfSecrets,
  isWholeFile,
  type KnownApplications,
  ownPrefixOf,
  type PrefixReader,
  type Reader,
  readersOf,
  settingNameOf,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { foldMarkChanges } from "../type-marks/index.ts";
import { declarationOf } from "../secrets/index.ts";
import type { ReviewDraft, Finding, FindingKind } from "./finding.ts";
import { currentOf, deletionOf, stemNameOf, surplusItemFinding } from "./lists.ts";
import { type Choice, choiceFor, type Overwrites } from "./overwrites.ts";
import {
  isBlank,
  isUnchanged,
  type Knowledge,
  looksSo,
  type Put,
  type Question,
  type StoredAsSecret,
  verdictRuleOf,
} from "./secret-verdict.ts";
import { comparedWithSecret, type Stored } from "./stored-secret.ts";
import { keyNameIn } from "./written-environments.ts";

export interface Placement extends Knowledge {
  /** False if the change must write exactly the keys that it has, as a copy or an approval does. */
  readonly mayMove: boolean;
  /** A request never leaves out a whole file, because its other settings may have changed. */
  readonly isRequest?: boolean | undefined;
  /** Set if a file replaces stored values. The draft then has all items of each list that it gives. */
  readonly file?:
    | { readonly command: "apply" | "import"; readonly overwrites: Overwrites }
    | undefined;
}

/** Returns undefined unless the change writes a value among the settings of an environment. */
function putOf(change: Change, { applications }: KnownApplications): Put | undefined {
  const { key, wanted } = change;
  if (wanted === undefined || isFolder({ key, ...wanted })) return undefined;
  const isOwn = ({ environment, prefix }: Reader): boolean => prefix === ownPrefixOf(environment);
  const readers = readersOf(applications, key)
    .filter((reader) => !isOfSecrets(reader))
    .sort((a, b) => Number(isOwn(b)) - Number(isOwn(a)) || b.prefix.length - a.prefix.length);
  const [first, second] = readers;
  if (first === undefined) return undefined;
  // A key without a usable name is no setting, but developers can read it all the same.
  const keyName = keyNameIn(first.prefix, key) ?? "";
  const isShared = second?.prefix === first.prefix && isOwn(second);
  return {
    change,
    keyName,
    readers,
    owner: isOwn(first) && !isShared && keyName !== "" ? first : undefined,
  };
}

class StoredSettings {
  readonly #reader: PrefixReader;
  readonly #byStem = new Map<string, ReadonlyMap<string, Stored[]> | undefined>();

  constructor(reader: PrefixReader) {
    this.#reader = reader;
  }

  /** Returns all spellings of the name and the other items of its list, or undefined if the prefix is unread. */
  async like({ application }: Reader, prefix: string, keyName: string) {
    const { name, definition } = application;
    const id = `${name}/${prefix}`;
    if (!this.#byStem.has(id)) {
      const [content = []] = await this.#reader.read([prefix]);
      const named = (typeof content === "string" ? undefined : settingKeysOf(content))?.map(
        (each) => ({ ...each, keyName: keyNameIn(prefix, each.key) ?? "" }),
      );
      this.#byStem.set(id, named && groupBy(named, (each) => stemNameOf(definition, each.keyName)));
    }
    const stems = this.#byStem.get(id);
    return stems && (stems.get(stemNameOf(definition, keyName)) ?? []);
  }

  async asSecret({ change, keyName, readers, owner }: Put): Promise<StoredAsSecret> {
    const own = owner?.environment.secrets;
    if (own !== undefined && (await this.like(owner!, own, keyName))?.length) return "owner";
    for (const reader of new Map(readers.map((each) => [each.application, each])).values()) {
      const name = keyNameIn(reader.prefix, change.key) ?? "";
      for (const { secrets } of reader.application.definition.environments)
        if (secrets !== undefined && (await this.like(reader, secrets, name))?.length)
          return "other";
    }
    return "nobody";
  }
}

interface Move {
  readonly owner: Reader;
  readonly puts: readonly Put[];
  /** What the two prefixes have of the group. `settings` lacks the keys that the draft changes. */
  readonly settings: readonly Stored[];
  readonly secrets: readonly Stored[];
  /** A stored secret gets the spelling of its put. */
  readonly respells: boolean;
}

/** Writes the group to the prefix for secrets, and deletes what the own prefix has of it. */
function movedChanges({ owner, puts, settings, secrets, respells }: Move): Change[] {
  const idOf = ({ keyName }: { keyName: string }): string =>
    settingNameOf(owner.application.definition, keyName);
  const stored = new Map(secrets.map((each) => [idOf(each), each]));
  const keyOf = (keyName: string) => Buffer.from(owner.environment.secrets! + keyName);
  const given = new Set(puts.map(idOf));
  const moved = puts.flatMap((put): Change[] => {
    const { change } = put;
    const secret = stored.get(idOf(put));
    const isReplaced = respells && secret !== undefined && secret.keyName !== put.keyName;
    const kept = isReplaced ? undefined : secret;
    return [
      { ...change, key: kept?.key ?? keyOf(put.keyName), current: kept && currentOf(kept) },
      ...(isReplaced ? [deletionOf(secret)] : []),
      ...(change.current === undefined ? [] : [{ ...change, wanted: undefined }]),
    ];
  });
  const others = settings.flatMap((each): Change[] => {
    if (given.has(idOf(each))) return [deletionOf(each)];
    // The secrets override these, so they are not in use.
    if (secrets.length > 0) return [];
    const wanted = { value: each.value, lease: each.lease, type: storedTypeOf(each) };
    return [{ key: keyOf(each.keyName), current: undefined, wanted }, deletionOf(each)];
  });
  return [...moved, ...others];
}

/** Deletes the stored secrets past the end of a list that the group gives. */
function surplusDeletions(
  owner: Reader,
  puts: readonly Put[],
  secrets: readonly Stored[],
): Change[] {
  const named = <Item extends { keyName: string }>(item: Item) => ({
    item,
    path: pathOf(item.keyName, owner.application.definition.separator),
  });
  return surplusItems(secrets.map(named), puts.map(named)).map(({ item }) => deletionOf(item));
}

const whoCanSet = ({ application, environment: { name, secrets } }: Reader): string =>
  `A releaser of ${application.name} in ${name} can set it, or anybody else who may read and write ${escapeText(secrets!)}`;

const findingsOf = (puts: readonly Put[], kind: FindingKind, blocks: boolean, rest: string) =>
  puts.map(({ change: { key } }) => ({ kind, key, blocks, text: `${escapeBytes(key)} ${rest}` }));

/** Returns what to do with a secret that this change cannot move. */
function whyUnmovable(puts: readonly Put[], { mayMove }: Placement): string | undefined {
  const { owner, readers } = puts[0]!;
  const { application, environment, prefix } = readers[0]!;
  if (readers.every((each) => each.environment.secrets === undefined))
    return `${application.name} has no prefix for secrets in ${environment.name}. quorate app move-secrets gives it one`;
  // Moving a stored key would take it from the other environments that read it.
  const isInherited = readers.length > 1 && puts.some(({ change }) => change.current !== undefined);
  if (owner === undefined || environment.secrets === undefined || isInherited)
    return `developers can read ${escapeText(prefix)}. Set a secret in each environment instead`;
  return mayMove
    ? undefined
    : `developers can read ${escapeText(prefix)}. Write a secret to ${escapeText(environment.secrets)} instead`;
}

function questionFinding({ key, isGuess, reason }: Question, obstacle = ""): Finding {
  const text = `${escapeBytes(key)} may be a secret, because ${reason}${obstacle && `, and ${obstacle}`}`;
  return { kind: isGuess ? "looks-secret" : "secret-elsewhere", key, blocks: true, text };
}

interface Placing extends Placement {
  readonly stored: StoredSettings;
  /** The Latin-1 text of the draft's keys. */
  readonly changed: ReadonlySet<string>;
  readonly judge: ReturnType<typeof verdictRuleOf>;
}

const changesOf = (puts: readonly Put[]): Change[] => puts.map(({ change }) => change);

const areBlank = (puts: readonly Put[]): boolean =>
  puts.every(({ change }) => isBlank(change.wanted!));

const leftOut = (puts: readonly Put[], why: string): ReviewDraft => ({
  changes: [],
  findings: findingsOf(puts.slice(0, 1), "left-out", false, `is left as it is, because ${why}`),
});

const blankSecret = "it is a secret, and the file has no value for it";

function choiceOf(puts: readonly Put[], { file }: Placement): Choice {
  if (file === undefined) return undefined;
  const choices = puts.map((put) => choiceFor(file.overwrites, put.readers[0]!, put.keyName));
  return choices.includes("exclude") ? "exclude" : choices.find((each) => each !== undefined);
}

/** Returns what the group has among the settings, if a schema marks a value there as a secret. */
function markedAmong(own: readonly Stored[], owner: Reader, { rules }: Placement) {
  const isMarked = (each: Stored): boolean =>
    !isBlank(each) &&
    ["secret", "file"].includes(declarationOf(rules, owner, each.key, each.value) ?? "");
  return own.some(isMarked) ? own : [];
}

/** Returns the puts that a file may make over this secret, and the conflict if the user must decide. */
function overSecret(given: readonly Put[], secret: readonly Stored[], placement: Placement) {
  if (placement.file === undefined || secret.length === 0) return { puts: given, conflicts: [] };
  const { puts, differs } = comparedWithSecret(given, secret);
  const isShorter = surplusDeletions(puts[0]!.owner!, puts, secret).length > 0;
  if ((!differs && !isShorter) || choiceOf(puts, placement) === "overwrite")
    return { puts, conflicts: [] };
  const rest = `is a stored secret, which the file would ${differs ? "change" : "shorten"}`;
  return { puts, conflicts: findingsOf(puts.slice(0, 1), "secret-conflict", true, rest) };
}

/** An environment without a prefix for secrets keeps its secrets among its settings. */
async function keptAmongSettings(given: readonly Put[], placement: Placing): Promise<ReviewDraft> {
  const { owner, keyName } = given[0]!;
  if (placement.file?.command !== "apply" || !owner || owner.environment.secrets !== undefined)
    return { changes: changesOf(given), findings: [] };
  const own = (await placement.stored.like(owner, owner.prefix, keyName)) ?? [];
  const secret = markedAmong(own, owner, placement);
  if (secret.length > 0 && areBlank(given)) return leftOut(given, blankSecret);
  const { puts, conflicts } = overSecret(given, secret, placement);
  return { changes: changesOf(puts), findings: conflicts };
}

/** The user may not read the secrets. A run must not pass here if it could stop for somebody who may. */
function uncompared(puts: readonly Put[], owner: Reader, placement: Placement): ReviewDraft {
  if (placement.file !== undefined && areBlank(puts)) {
    if (placement.file.command === "import") return leftOut(puts, blankSecret);
    const blank =
      "was not compared, because it counts as a secret, and the file has no value for it. If it is a setting, name it in --not-secret";
    return { changes: [], findings: findingsOf(puts.slice(0, 1), "not-compared", false, blank) };
  }
  const isRequestedFile =
    placement.isRequest === true && isWholeFile(owner.application.definition, puts[0]!.keyName);
  if (placement.file?.command !== "apply" || isRequestedFile) {
    const refused = `is a secret. ${whoCanSet(owner)}`;
    return {
      changes: changesOf(puts),
      findings: findingsOf(puts, "forbidden-secret", true, refused),
    };
  }
  if (choiceOf(puts, placement) === "overwrite") {
    const skipped = `counts as a secret, and was neither compared nor written. ${whoCanSet(owner)}. If it is a setting, name it in --not-secret`;
    return { changes: [], findings: findingsOf(puts, "not-compared", false, skipped) };
  }
  const unknown = `is a secret, which the file may change. It was not compared, because you may not read ${escapeText(owner.environment.secrets!)}`;
  return { changes: [], findings: findingsOf(puts.slice(0, 1), "secret-conflict", true, unknown) };
}

async function redirected(given: readonly Put[], placement: Placing): Promise<ReviewDraft> {
  const { stored, changed, file } = placement;
  const { keyName } = given[0]!;
  const owner = given[0]!.owner!;
  const secrets = await stored.like(owner, owner.environment.secrets!, keyName);
  if (secrets === undefined) return uncompared(given, owner, placement);
  const own = (await stored.like(owner, owner.prefix, keyName)) ?? [];
  const hasValue = secrets.length > 0 || !own.every(isBlank);
  if (file !== undefined && hasValue && areBlank(given)) return leftOut(given, blankSecret);
  const secret = secrets.length > 0 ? secrets : markedAmong(own, owner, placement);
  const { puts, conflicts } = overSecret(given, secret, placement);
  const settings = own.filter(({ key }) => !changed.has(latin1FromBytes(key)));
  const surplus = file === undefined ? [] : surplusDeletions(owner, puts, secrets);
  const respells = file?.command === "apply";
  const changes = [...movedChanges({ owner, puts, settings, secrets, respells }), ...surplus];
  if (conflicts.length > 0) return { changes, findings: conflicts };
  const exposure =
    own.length > 0
      ? ". Developers can still read its earlier values, so make sure that it has a new one"
      : "";
  const rest = `is a secret, so it is stored in ${escapeText(owner.environment.secrets!)}${exposure}`;
  // Files name their secrets in every run, so only a new one is mentioned for them.
  const isRoutine = file?.command === "apply" && secrets.length > 0 && own.length === 0;
  return {
    changes,
    findings: [
      ...surplus.map(({ key }) => surplusItemFinding(key)),
      ...findingsOf(isRoutine ? [] : puts, "stored-as-secret", false, rest),
    ],
  };
}

/** An import has no record that tells a password which was set by hand from one that its file wrote. */
const blanksPossibleSecret = (puts: readonly Put[], { file, answers }: Placement): boolean =>
  file?.command === "import" &&
  areBlank(puts) &&
  puts.some(
    ({ change: { current }, keyName }) =>
      current !== undefined && looksSo(keyName, current.value) && answers(keyName) !== "plain",
  );

/** Returns the changes that replace those of the group, and what is to be said about them. */
async function placed(puts: readonly Put[], placement: Placing): Promise<ReviewDraft> {
  const { stored, judge, file } = placement;
  const verdicts: ReturnType<typeof judge>[] = [];
  for (const put of puts) verdicts.push(judge(put, await stored.asSecret(put)));
  // An import's plan has already left out what is excluded.
  if (file?.command === "apply" && choiceOf(puts, placement) === "exclude")
    return leftOut(puts, "it is excluded");
  const obstacle = whyUnmovable(puts, placement);
  if (!verdicts.includes("secret")) {
    if (blanksPossibleSecret(puts, placement))
      return leftOut(
        puts,
        "it may be a secret, and the file has no value for it. If it is none, name it in --not-secret",
      );
    const { changes, findings } = await keptAmongSettings(puts, placement);
    const questions = verdicts.filter((each) => typeof each !== "string");
    return {
      changes,
      findings: [...findings, ...questions.map((each) => questionFinding(each, obstacle))],
    };
  }
  if (obstacle === undefined) return redirected(puts, placement);
  // A developer cannot see that a name is a secret, so their request may add its blank to the settings.
  // That reveals nothing, and the secret still overrides it.
  const addsBlank = ({ current, wanted }: Change): boolean =>
    current === undefined && isBlank(wanted!);
  const refused = puts.filter(
    ({ change, keyName }) =>
      !(isUnchanged(change) || addsBlank(change)) || placement.answers(keyName) === "secret",
  );
  const rest = `is a secret, but ${obstacle}`;
  return {
    changes: changesOf(puts),
    findings: findingsOf(refused, "misplaced-secret", true, rest),
  };
}

/** Every reviewed change passes through here, unless it only brings back earlier values. */
export async function withSecretsPlaced(
  draft: ReviewDraft,
  reader: PrefixReader,
  placement: Placement,
): Promise<ReviewDraft> {
  const puts = draft.changes.flatMap((change) => putOf(change, placement.known) ?? []);
  // The items of a list stay together, because a later prefix replaces a list as a whole.
  const groups = groupBy(puts, ({ readers: [first], keyName }) =>
    JSON.stringify([first!.prefix, stemNameOf(first!.application.definition, keyName)]),
  );
  const changed = new Set(draft.changes.map(({ key }) => latin1FromBytes(key)));
  const judge = verdictRuleOf(placement);
  const placing = { ...placement, changed, judge, stored: new StoredSettings(reader) };
  const changes = new Set(draft.changes);
  const findings: Finding[] = [];
  // A list that is left out does not become shorter either.
  const untouched = new Set<string>();
  for (const group of groups.values()) {
    const result = await placed(group, placing);
    if (result.changes.length === 0) {
      const { readers, keyName } = group[0]!;
      const items = await placing.stored.like(readers[0]!, readers[0]!.prefix, keyName);
      for (const { key } of items ?? []) untouched.add(latin1FromBytes(key));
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
  };
}

/** Developers may read requests, so none carries a secret. */
export function requestedSecrets(changes: readonly Change[], known: KnownApplications): Finding[] {
  return foldMarkChanges(changes).flatMap(({ key }): Finding[] => {
    const reader = readersOf(known.applications, key).find(isOfSecrets);
    if (reader === undefined) return [];
    const text = `${escapeBytes(key)} is a secret, which a request cannot carry. ${whoCanSet(reader)}`;
    return [{ kind: "forbidden-secret", key, blocks: true, text }];
  });
}
