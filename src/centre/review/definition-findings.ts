// The rules by which a change of a definition is reviewed.
import { escapeForTerminal } from "../../base/index.ts";
import type { Etcd } from "../../client/index.ts";
import {
  type Definition,
  type Environment,
  prefixesOf,
  prefixesOverlap,
  schemaKeyOf,
} from "../../settings/index.ts";
import {
  type Accounts,
  type Holder,
  machineUsersOf,
  prefixHoldersOf,
  refusalsOf,
  type RoleDifference,
} from "../access/index.ts";
import {
  type DefinitionEffect,
  type DefinitionVersions,
  type EffectiveSetting,
  type EffectiveSettings,
  environmentSchemaKeyOf,
  type KnownApplications,
  layerPrefixesOf,
  markRuleOf,
  ownPrefixOf,
  type ReadAtOptions,
  readersOf,
  refusalAfter,
} from "../applications/index.ts";
import { Fleet } from "../delivery/index.ts";
import { keyList, namedKeysMax } from "../values/index.ts";
import { deliveryFindings } from "./checks.ts";
import { definitionSchemaFindings } from "./definition-schemas.ts";
import { type GainedSecrets, readGainedSecrets, sharingsOf } from "./definition-secrets.ts";
import type { Finding } from "./finding.ts";

interface Facts {
  readonly name: string;
  /** Its changes are only the moves of secrets. */
  readonly versions: DefinitionVersions;
  readonly effects: readonly DefinitionEffect[];
  readonly known: KnownApplications;
  readonly roles: readonly RoleDifference[];
  /** Undefined if the user may not read the roles. */
  readonly access: { readonly before: Accounts; readonly after: Accounts } | undefined;
}

const blocking = (text: string): Finding => ({ kind: "definition", blocks: true, text });
const note = (text: string): Finding => ({ kind: "definition", blocks: false, text });

const moveNotes = [
  note("the history and the backups still have the old keys, so rotate these secrets afterwards"),
  note(
    "a machine that was started with plain prefixes loses the secrets, unless it reads their new prefix",
  ),
];

const listOf = (names: readonly string[]): string => escapeForTerminal(names.join(", "));

function* accessFindings(
  { name: application, access }: Facts,
  before: Environment,
  after: Environment,
): Generator<Finding> {
  const added = layerPrefixesOf(after).filter(
    (prefix) => !layerPrefixesOf(before).includes(prefix),
  );
  const name = escapeForTerminal(after.name);
  if (access === undefined) {
    if (added.length > 0)
      yield blocking(`only root can check that the machines of ${name} may read ${listOf(added)}`);
    return;
  }
  if (!access.before.isEnabled) return;
  const remaining = machineUsersOf(access.after, application, after);
  const users = machineUsersOf(access.before, application, before);
  const cutOff = users.filter((user) => !remaining.includes(user));
  if (cutOff.length > 0)
    yield blocking(
      `the machines of ${name} that log in as ${listOf(cutOff)} could not read all of its prefixes. Give those users the role "machine" first, or override the check if they are people`,
    );
}

/** The secrets that an environment has now, as a phrase. Undefined if it is known to have none. */
function secretsOf(
  { environment, settings, hasUnreadSecrets }: EffectiveSettings,
  kept?: EffectiveSettings,
): string | undefined {
  const { secrets } = environment;
  if (secrets === undefined || kept?.environment.secrets === secrets) return undefined;
  const isLost = ({ name, isStoredAsSecret }: EffectiveSetting): boolean =>
    isStoredAsSecret && kept?.settings.has(name) !== true;
  const hasAny = hasUnreadSecrets || [...settings.values()].some(isLost);
  return hasAny ? `the secrets in ${listOf([secrets])}` : undefined;
}

const ownSchemaOf = ({ known, name }: Facts, environment: string): string[] => {
  const key = environmentSchemaKeyOf(name, environment);
  const exists = known.applications.some(({ schemas }) => schemas.has(key));
  return exists ? [`the schema of ${listOf([environment])}`] : [];
};

/** Secrets and schemas belong to an environment's name, so they do not follow its settings to another one. */
function* lossFindings(
  facts: Facts,
  { name, before, after }: DefinitionEffect,
): Generator<Finding> {
  if (facts.versions.after === undefined) return;
  if (before === undefined) {
    const [checked] = facts.effects.flatMap((each) =>
      each.after ? ownSchemaOf(facts, each.name) : [],
    );
    const hasSchema = facts.known.applications.some(
      (each) => each.name === facts.name && each.schemas.has(schemaKeyOf(each.name)),
    );
    if (checked !== undefined && !hasSchema && ownSchemaOf(facts, name).length === 0)
      yield note(
        `${checked} does not apply to ${listOf([name])}. Publish one with \`quorate apply --schema\``,
      );
    return;
  }
  const own = ownPrefixOf(before.environment);
  const heir =
    after ??
    facts.effects.find((each) => each.after && ownPrefixOf(each.after.environment) === own)?.after;
  const { secrets } = before.environment;
  const isRead = secrets !== undefined && prefixesOf(facts.versions.after).includes(secrets);
  const lostSecrets = heir === undefined && isRead ? undefined : secretsOf(before, heir);
  const lost = [lostSecrets ?? [], after ? [] : ownSchemaOf(facts, name)].flat().join(" and ");
  if (lost === "") return;
  yield heir === undefined
    ? note(`nothing will read ${lost}, which stay stored`)
    : blocking(
        `${listOf([heir.environment.name])} would get the settings in ${listOf([own])} without ${lost}`,
      );
}

function gainingUsersOf({ access }: Facts, prefix: string): string[] {
  if (access === undefined) return [];
  const readersIn = (accounts: Accounts): Holder[] =>
    prefixHoldersOf(accounts, { prefix, right: "read" });
  const earlier = readersIn(access.before);
  return readersIn(access.after)
    .filter(({ user, isPartial }) =>
      earlier.every((each) => each.user !== user || (each.isPartial && !isPartial)),
    )
    .map(({ user }) => user);
}

function gainFinding(
  facts: Facts,
  { environment, prefix, isAsSettings, isKnown }: GainedSecrets,
): Finding {
  const gaining = gainingUsersOf(facts, prefix);
  const users = gaining.length > 0 ? `. These users would gain access: ${listOf(gaining)}` : "";
  const fate = isAsSettings
    ? `settings of ${listOf([environment])}, which developers and viewers can read`
    : `secrets of ${listOf([environment])}`;
  const subject = isKnown
    ? `the secrets in ${listOf([prefix])}`
    : `any secrets in ${listOf([prefix])}, which you may not read,`;
  return blocking(`${subject} would become ${fate}${users}`);
}

function secretFindings(facts: Facts, gained: readonly GainedSecrets[]): Finding[] {
  if (gained.length > 0) return gained.map((each) => gainFinding(facts, each));
  const earlier = sharingsOf(facts.versions.before);
  return sharingsOf(facts.versions.after)
    .filter((text) => !earlier.includes(text))
    .slice(0, namedKeysMax)
    .map((text) => blocking(escapeForTerminal(text)));
}

/** Without its mark, the next `promote --all` would copy the setting. */
function markFindings({ before, after }: DefinitionVersions): Finding[] {
  if (before === undefined || after === undefined) return [];
  const isMarked = markRuleOf(after);
  const lost = before.differ.filter((mark) => !after.differ.includes(mark) && !isMarked(mark));
  if (lost.length === 0) return [];
  return [
    blocking(
      `${listOf(lost)} would no longer differ on purpose, so promote --all would copy ${lost.length === 1 ? "it" : "them"}. To keep a mark, list it too`,
    ),
  ];
}

/** A reader of the outer prefix would get the other environment's keys, and so would its roles. */
function nestingsOf(definition: Definition | undefined): string[] {
  const environments = definition?.environments ?? [];
  return environments.flatMap(({ name, prefixes }) =>
    environments.flatMap((other) =>
      other.prefixes
        .filter((inner) => !prefixes.includes(inner))
        .flatMap((inner) =>
          prefixes
            .filter((outer) => inner.startsWith(outer))
            .map((outer) => `the prefix ${outer} of ${name} contains ${inner} of ${other.name}`),
        ),
    ),
  );
}

function* shapeFindings({ versions: { before, after }, effects }: Facts): Generator<Finding> {
  const earlier = new Set(nestingsOf(before));
  for (const text of nestingsOf(after)
    .filter((each) => !earlier.has(each))
    .slice(0, namedKeysMax))
    yield blocking(`${escapeForTerminal(text)}, whose settings it would get and show`);
  const hasSettings = effects.some((each) => (each.before?.settings.size ?? 0) > 0);
  if (hasSettings && before?.format !== "raw" && after?.format === "raw")
    yield blocking("with the format raw, a machine does not start unless its command names a key");
}

function* environmentFindings(facts: Facts, effect: DefinitionEffect): Generator<Finding> {
  const { before, after, altered } = effect;
  const name = escapeForTerminal(effect.name);
  if (after === undefined) return;
  // The usual prefix of a new environment is empty until its first change. Any other may be mistyped.
  const emptyPrefixes = after.emptyPrefixes.filter(
    (prefix) => before !== undefined || prefix !== `${facts.name}/${effect.name}/`,
  );
  const delivery = deliveryFindings(`${listOf([facts.name])} in ${name}`, {
    refusal: refusalAfter(before, { ...after, emptyPrefixes }),
    refusalBefore: before?.refusal,
    unread: after.unread,
  });
  // A definition comes before its settings, and no machine can depend on it until then.
  const isInUse =
    before !== undefined && before.settings.size > 0 && before.emptyPrefixes.length === 0;
  yield* delivery.map((each) => ({ ...each, blocks: each.blocks && isInUse }));
  if (before === undefined) return;
  if (facts.versions.changes.length > 0 && altered.length > 0)
    yield blocking(`the move would alter ${listOf(altered.map((each) => each.name))} in ${name}`);
  yield* accessFindings(facts, before.environment, after.environment);
}

function* overlapFindings({ name: own, versions, known, access }: Facts): Generator<Finding> {
  const others = known.applications.filter(({ name }) => name !== own);
  const earlier = versions.before === undefined ? [] : prefixesOf(versions.before);
  const added = (versions.after === undefined ? [] : prefixesOf(versions.after)).filter(
    (prefix) => !earlier.includes(prefix),
  );
  const secrets = versions.after?.environments.map((each) => each.secrets) ?? [];
  for (const prefix of added) {
    for (const { name, definition } of others) {
      const used = prefixesOf(definition).filter((each) => prefixesOverlap(each, prefix));
      if (used.length === 0) continue;
      const hasSecrets =
        secrets.includes(prefix) ||
        definition.environments.some((each) => used.includes(each.secrets ?? ""));
      const text = `${listOf([prefix])} overlaps ${listOf(used)} of the application ${listOf([name])}`;
      yield hasSecrets ? blocking(`${text}, so they would share secrets`) : note(text);
      const isOwn = definition.environments.some((each) => used.includes(ownPrefixOf(each)));
      if (isOwn && access === undefined)
        yield blocking(
          `only root can stop the releasers of ${listOf([name])} from changing this application`,
        );
      else if (isOwn && !hasSecrets && access?.before.isEnabled === true)
        yield note(
          `the releasers of ${listOf([name])} will need the shared role to write that prefix`,
        );
    }
  }
  const foreign = versions.changes.filter(({ key }) => readersOf(others, key).length > 0);
  if (foreign.length > 0) yield blocking(`another application reads ${keyList(foreign)} too`);
}

/** Running machines keep their last settings, so they would hide the fault until they restart. */
async function machineFindings(
  etcd: Etcd,
  { name: app, versions, effects }: Facts,
  { permissions, signal }: ReadAtOptions,
): Promise<Finding[]> {
  const movesSecrets = versions.changes.length > 0;
  const exposed = effects.filter(({ before, after }) => before && (!after || movesSecrets));
  if (exposed.length === 0) return [];
  const fleet = await Fleet.read(etcd, { permissions, signal });
  if (fleet.mayBeMore)
    return [blocking("not all statuses can be read, so machines may be affected")];
  const findings: Finding[] = [];
  for (const { name: env, after } of exposed) {
    const { rows } = await fleet.judge({ kind: "current", environment: { app, env } });
    const harmed = rows.filter(
      ({ followsDefinition }) => after === undefined || !followsDefinition,
    );
    const names = [...new Set(harmed.map(({ name }) => name))];
    if (names.length === 0) continue;
    const machines = `${names.slice(0, namedKeysMax).join(", ")}${names.length > namedKeysMax ? " and others" : ""}`;
    const text =
      after === undefined
        ? `machines are running in ${listOf([env])}: ${machines}`
        : `these machines of ${listOf([env])} were not started with --app, and would lose the secrets: ${machines}`;
    findings.push(blocking(text));
  }
  return findings;
}

export async function findingsOf(
  etcd: Etcd,
  facts: Facts,
  options: ReadAtOptions,
): Promise<Finding[]> {
  const { known, effects, versions } = facts;
  const before = known.applications.find(({ name }) => name === facts.name);
  const after = before && versions.after && { ...before, definition: versions.after };
  return [
    ...effects.flatMap((effect) => [
      ...environmentFindings(facts, effect),
      ...lossFindings(facts, effect),
    ]),
    ...secretFindings(facts, await readGainedSecrets(etcd, known, versions, options)),
    ...markFindings(versions),
    ...(after ? await definitionSchemaFindings(etcd, { known, after }, effects, options) : []),
    ...shapeFindings(facts),
    ...(await machineFindings(etcd, facts, options)),
    ...overlapFindings(facts),
    ...refusalsOf(facts.roles).map(note),
    ...(facts.versions.changes.length > 0 ? moveNotes : []),
  ];
}
