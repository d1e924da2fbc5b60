// Decides which names go to an environment's prefix for secrets. A guess never does: a name is a secret if a
// schema says so, if it is already stored as one, or if the user says so.
import { equalBytes, groupBy } from "../../base/index.ts";
import {
  type Definition,
  type Environment,
  isFolder,
  pathOf,
  surplusItems,
} from "../../settings/index.ts";
import { escapeBytes, escapeText } from "../../values/index.ts";
import {
  type EffectiveSetting,
  isStoredAsSecret,
  type KnownApplications,
  ownPrefixOf,
  type PrefixReader,
  readersOf,
  settingNameOf,
} from "../applications/index.ts";
import { type Change, foldMarkChanges } from "../history/index.ts";
import { combinedRule, declaredRule, looksSecret, type Rules } from "../secrets/index.ts";
import type { Draft, Finding, FindingKind } from "./finding.ts";
import { copyOf, currentOf, stemNameOf, surplusItemFinding } from "./lists.ts";
import { keyNameIn, readSecretKeyNames, type WrittenEnvironment } from "./written-environments.ts";

/** Returns what the user has said about a key without its prefix, if anything. */
export type SecretAnswers = (
  keyName: string,
  looksSecret: boolean,
) => "secret" | "plain" | undefined;

interface Put {
  readonly change: Change;
  readonly keyName: string;
}

/** A setting, or all items of a list, because a later prefix replaces a list as a whole. */
interface Group {
  readonly puts: readonly Put[];
  readonly stored: readonly EffectiveSetting[];
  /** Some environment of the application stores this name as a secret. */
  readonly hasSecretName: boolean;
}

const stemsOf = (definition: Definition, keyNames: readonly string[]): Set<string> =>
  new Set(keyNames.map((keyName) => stemNameOf(definition, keyName)));

function groupsOf({ changes }: Draft, written: WrittenEnvironment): Group[] {
  const { definition, before } = written;
  const secretStems = stemsOf(definition, written.secretKeyNames);
  const own = ownPrefixOf(before.environment);
  const puts = changes.flatMap((change) => {
    const { key, wanted } = change;
    const keyName = keyNameIn(own, key);
    if (keyName === undefined || wanted === undefined || isFolder({ key, ...wanted })) return [];
    return [{ change, keyName }];
  });
  const stem = ({ keyName }: { keyName: string }): string => stemNameOf(definition, keyName);
  const stored = groupBy([...before.settings.values()], stem);
  return [...groupBy(puts, stem)].map(([name, each]) => ({
    puts: each,
    stored: stored.get(name) ?? [],
    hasSecretName: secretStems.has(name),
  }));
}

function placeRuleOf(environment: Environment, rules: Rules, answers: SecretAnswers) {
  const isDeclared = declaredRule(rules);
  const mayBeDeclared = combinedRule(rules);
  const own = ownPrefixOf(environment);
  return ({ puts, stored, hasSecretName }: Group): "secret" | "plain" | "unknown" => {
    if (stored.some((setting) => isStoredAsSecret(environment, setting))) return "secret";
    const places = puts.map(({ change: { key, current, wanted }, keyName }) => {
      if (isDeclared(key, wanted!.value)) return "secret";
      // An inherited value may be a placeholder, which says nothing about the one that overrides it.
      const earlier =
        current ?? stored.find((setting) => setting.prefix === own && setting.keyName === keyName);
      const looksSo = ({ value }: { value: Uint8Array }): boolean =>
        looksSecret(key, value, mayBeDeclared);
      // Nobody was asked about an empty password, or about a URL without one.
      const isDoubtful =
        earlier === undefined
          ? hasSecretName || looksSo(wanted!)
          : looksSo(wanted!) && !looksSo(earlier);
      return answers(keyName, isDoubtful) ?? (isDoubtful ? "unknown" : "plain");
    });
    if (places.includes("secret")) return "secret";
    return places.includes("unknown") ? "unknown" : "plain";
  };
}

/** Writes the group to the prefix for secrets, and deletes what the own prefix has of it. */
function movedChanges(
  { puts, stored }: Group,
  written: WrittenEnvironment,
  draft: Draft,
): Change[] {
  const { definition, before } = written;
  const secrets = before.environment.secrets!;
  const remaining = new Map(stored.map((setting) => [setting.name, setting]));
  const moved = puts.flatMap(({ change, keyName }): Change[] => {
    const name = settingNameOf(definition, keyName);
    const setting = remaining.get(name);
    remaining.delete(name);
    const secret = setting && isStoredAsSecret(before.environment, setting) ? setting : undefined;
    const key = secret?.key ?? Buffer.from(secrets + keyName);
    const put = { ...change, key, current: secret && currentOf(secret) };
    return change.current === undefined ? [put] : [put, { ...change, wanted: undefined }];
  });
  const isDeleted = ({ key }: EffectiveSetting): boolean =>
    draft.changes.some((change) => Buffer.compare(change.key, key) === 0);
  const others = [...remaining.values()]
    .filter((setting) => setting.prefix === ownPrefixOf(before.environment) && !isDeleted(setting))
    .flatMap((setting) => [
      copyOf(setting, secrets),
      { key: setting.key, current: currentOf(setting), wanted: undefined },
    ]);
  return [...moved, ...others];
}

const whoCanSet = (application: string, { name, secrets }: Environment): string =>
  `A releaser of ${application} in ${name} can set it, or anybody else who may read and write ${escapeText(secrets!)}`;

const findingsOf = ({ puts }: Group, kind: FindingKind, blocks: boolean, rest: string): Finding[] =>
  puts.map(({ change: { key } }) => ({ kind, key, blocks, text: `${escapeBytes(key)} ${rest}` }));

function questionsOf(group: Group): Finding[] {
  const why = group.hasSecretName ? "an environment has it as a secret" : "may be a secret";
  const isNew = group.puts.some(({ change }) => change.current === undefined);
  const rest = isNew ? `is new, and ${why}` : "gets a value that may be a secret";
  return findingsOf(group, "looks-secret", true, rest);
}

/** A preview hides such a value, so it seems protected. The answer may have been given for a placeholder. */
function exposuresOf(group: Group, rules: Rules, answers: SecretAnswers): Finding[] {
  const mayBeDeclared = combinedRule(rules);
  const puts = group.puts.filter(
    ({ change: { key, current, wanted }, keyName }) =>
      (current === undefined || !equalBytes(current.value, wanted!.value)) &&
      answers(keyName, true) !== "plain" &&
      (group.hasSecretName || looksSecret(key, wanted!.value, mayBeDeclared)),
  );
  const rest = "may be a secret, but is stored among the settings, which developers can read";
  return findingsOf({ ...group, puts }, "misplaced-secret", false, rest);
}

/** Deletes the stored secrets past the end of a list that the group gives. */
function surplusDeletions(
  { puts, stored }: Group,
  { definition, before }: WrittenEnvironment,
): Change[] {
  const named = <Item extends { keyName: string }>(item: Item) => ({
    item,
    path: pathOf(item.keyName, definition.separator),
  });
  const secrets = stored.filter((setting) => isStoredAsSecret(before.environment, setting));
  return surplusItems(secrets.map(named), puts.map(named)).map(({ item }) => ({
    key: item.key,
    current: currentOf(item),
    wanted: undefined,
  }));
}

export interface Placement {
  readonly rules: Rules;
  readonly answers: SecretAnswers;
  /** What happens to a secret if the user may not read the secrets. */
  readonly ifUnread: "block" | "leave-out";
  /** The draft has all items of each list that it gives. */
  readonly givesWholeLists: boolean;
}

/** The user has named secrets, but the environment keeps its secrets among its settings. */
function unplaced(
  { changes }: Draft,
  { before }: WrittenEnvironment,
  answers: SecretAnswers,
): Finding[] {
  return changes.flatMap(({ key }): Finding[] => {
    const keyName = keyNameIn(ownPrefixOf(before.environment), key);
    if (keyName === undefined || answers(keyName, false) !== "secret") return [];
    const text = `${escapeBytes(key)} is stored among the settings, because ${before.environment.name} has no prefix for secrets`;
    return [{ kind: "misplaced-secret", key, blocks: false, text }];
  });
}

export function withSecretsPlaced(
  draft: Draft,
  written: WrittenEnvironment,
  placement: Placement,
): Draft {
  const { environment, hasUnreadSecrets } = written.before;
  if (environment.secrets === undefined)
    return {
      ...draft,
      findings: [...draft.findings, ...unplaced(draft, written, placement.answers)],
    };
  const placeOf = placeRuleOf(environment, placement.rules, placement.answers);
  const secrets = escapeText(environment.secrets);
  const advice = whoCanSet(written.application, environment);
  const replaced = new Set<Change>();
  const added: Change[] = [];
  const findings = [...draft.findings];
  for (const group of groupsOf(draft, written)) {
    const place = placeOf(group);
    if (place === "plain") {
      findings.push(...exposuresOf(group, placement.rules, placement.answers));
      continue;
    }
    if (place === "unknown") {
      findings.push(...questionsOf(group));
      continue;
    }
    if (hasUnreadSecrets && placement.ifUnread === "block") {
      findings.push(...findingsOf(group, "forbidden-secret", true, `is a secret. ${advice}`));
      continue;
    }
    for (const { change } of group.puts) replaced.add(change);
    if (hasUnreadSecrets) {
      const rest = `is a secret, and was neither compared nor written. ${advice}`;
      findings.push(...findingsOf(group, "not-compared", false, rest));
      continue;
    }
    const surplus = placement.givesWholeLists ? surplusDeletions(group, written) : [];
    added.push(...movedChanges(group, written, draft), ...surplus);
    findings.push(...surplus.map(({ key }) => surplusItemFinding(key)));
    // Files name their secrets in every run, so only a new one is mentioned for them.
    const isKnown = group.stored.some((setting) => isStoredAsSecret(environment, setting));
    const exposure =
      !isKnown && group.stored.length > 0
        ? ". Developers can still read its earlier values, so make sure that it has a new one"
        : "";
    const rest = `is a secret, so it is stored in ${secrets}${exposure}`;
    if (!isKnown || placement.ifUnread === "block")
      findings.push(...findingsOf(group, "stored-as-secret", false, rest));
  }
  return { changes: [...draft.changes.filter((each) => !replaced.has(each)), ...added], findings };
}

/** For changes that cannot be completed, such as those of a request. Its writer has said what is plain. */
export function misplacedSecrets(
  draft: Draft,
  written: WrittenEnvironment,
  rules: Rules,
): Finding[] {
  const { environment } = written.before;
  if (environment.secrets === undefined) return [];
  const placeOf = placeRuleOf(environment, rules, () => "plain");
  const rest = `is a secret, and belongs in ${escapeText(environment.secrets)}`;
  return groupsOf(draft, written).flatMap((group) =>
    placeOf(group) === "secret"
      ? findingsOf(group, "misplaced-secret", true, rest)
      : exposuresOf(group, rules, () => undefined),
  );
}

/** A shared prefix has no prefix for secrets, so a secret that is written to it cannot be redirected. */
export async function sharedSecrets(
  reader: PrefixReader,
  changes: readonly Change[],
  { known, rules, answers }: Pick<Placement, "rules" | "answers"> & { known: KnownApplications },
): Promise<Finding[]> {
  const secretStems = new Map<Definition, Set<string>>();
  const findings: Finding[] = [];
  for (const change of changes) {
    const { key, wanted } = change;
    if (wanted === undefined || isFolder({ key, ...wanted })) continue;
    const readers = readersOf(known.applications, key);
    const inheriting = readers.find(
      ({ environment, prefix }) =>
        environment.secrets !== undefined &&
        prefix !== environment.secrets &&
        (prefix !== ownPrefixOf(environment) ||
          readers.some((other) => other.environment !== environment && other.prefix === prefix)),
    );
    const keyName = inheriting && keyNameIn(inheriting.prefix, key);
    if (inheriting === undefined || keyName === undefined) continue;
    const { definition } = inheriting.application;
    if (!secretStems.has(definition))
      secretStems.set(
        definition,
        stemsOf(definition, await readSecretKeyNames(reader, definition)),
      );
    const hasSecretName = secretStems.get(definition)!.has(stemNameOf(definition, keyName));
    const isOwn = readers.some(({ environment, prefix }) => prefix === ownPrefixOf(environment));
    const group = { puts: [{ change, keyName }], stored: [], hasSecretName };
    const place = placeRuleOf(inheriting.environment, rules, answers)(group);
    if (place === "unknown") findings.push(...questionsOf(group));
    if (place === "plain" && !isOwn) findings.push(...exposuresOf(group, rules, answers));
    if (place !== "secret") continue;
    const rest = `is a secret, but developers can read ${escapeText(inheriting.prefix)}. Set it in each environment instead`;
    findings.push(...findingsOf(group, "misplaced-secret", true, rest));
  }
  return findings;
}

/** Developers may read requests, so none carries a secret. */
export function requestedSecrets(changes: readonly Change[], known: KnownApplications): Finding[] {
  return foldMarkChanges(changes).flatMap(({ key }): Finding[] => {
    const reader = readersOf(known.applications, key).find(
      ({ environment, prefix }) => prefix === environment.secrets,
    );
    if (reader === undefined) return [];
    const advice = whoCanSet(reader.application.name, reader.environment);
    const text = `${escapeBytes(key)} is a secret, which a request cannot carry. ${advice}`;
    return [{ kind: "forbidden-secret", key, blocks: true, text }];
  });
}
