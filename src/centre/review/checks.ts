// The findings about what a change does to the environments that read it.
import { escapeForTerminal, latin1FromBytes } from "../../base/index.ts";
import { applicationsPrefix } from "../../settings/index.ts";
import {
  type Application,
  type Check,
  checkChanges,
  differsOnPurpose,
  type EffectiveSettings,
  type EnvironmentEffect,
  type EnvironmentSchema,
  type KeyChange,
  type KnownApplications,
  missingSettings,
  type Reader,
  readersOf,
  wholeTransitionOf,
  type RunTasks,
} from "../applications/index.ts";
import { escapeBytes, escapeText } from "../values/index.ts";
import type { Finding } from "./finding.ts";
import type { Snapshot } from "./snapshot.ts";

const unchecked = (text: string, key?: Uint8Array): Finding => ({
  kind: "unchecked",
  key,
  blocks: false,
  text,
});

export function schemaFindings({ schemas, keys, missing }: Check): Finding[] {
  const broken = schemas.flatMap(({ application, schema }) =>
    schema.state === "broken"
      ? [unchecked(`the schema of ${application} is broken: ${schema.problem}`)]
      : [],
  );
  const verdicts = keys.flatMap((each): Finding[] => {
    if (each.outcome === "passed") return [];
    const { key, application, reason } = each;
    if (each.outcome === "not-checked")
      return [
        unchecked(
          `${escapeBytes(key)} was not checked against the schema of ${application}, because ${reason}`,
          key,
        ),
      ];
    const text = `the schema of ${application} says that ${escapeBytes(key)} ${reason}`;
    return [{ kind: "misfit", key, blocks: true, text }];
  });
  const required = missing.map(({ application, environment, keyName, isRemoved }): Finding => ({
    kind: "missing",
    blocks: isRemoved,
    text: `the schema of ${application} requires ${escapeForTerminal(keyName)}, which would be missing in ${environment}`,
  }));
  return [...broken, ...verdicts, ...required];
}

type Delivery = Pick<EnvironmentEffect, "refusal" | "refusalBefore" | "unread">;

/** A fault that was there before blocks no other change. `place` must be safe to print. */
export function deliveryFindings(place: string, delivery: Delivery): Finding[] {
  const { refusal, unread } = delivery;
  const findings = unread.map(({ prefix, why }) => {
    const cause = why === "denied" ? "is not readable for you" : "is too large";
    return unchecked(
      `the effect on ${place} is not fully known, because ${escapeText(prefix)} ${cause}`,
    );
  });
  if (refusal === undefined) return findings;
  const isNew = delivery.refusalBefore === undefined;
  const text = `the machines of ${place} would ${isNew ? "" : "still "}refuse all settings: ${refusal}`;
  return [
    { kind: isNew ? "undeliverable" : "still-undeliverable", blocks: isNew, text },
    ...findings,
  ];
}

/** Says whether the user has named a key, which is given without its prefix. */
export type NamedRule = (place: Pick<Reader, "application" | "prefix">, keyName: string) => boolean;

/** The requester may not see the other environments, so a name counts whether or not a finding needs it. */
export function namedKeysOf(
  { applications }: KnownApplications,
  changes: readonly KeyChange[],
  isNamed: NamedRule,
): string[] {
  return changes.flatMap(({ key }) => {
    const text = Buffer.from(key).toString();
    const isNamedFor = (reader: Reader): boolean =>
      isNamed(reader, text.slice(reader.prefix.length));
    return readersOf(applications, key).some(isNamedFor) && differsOnPurpose(applications, key)
      ? [text]
      : [];
  });
}

export function effectFindings(effect: EnvironmentEffect, isNamed: NamedRule): Finding[] {
  const { application, environment, equalized } = effect;
  const findings = equalized.map(({ key, prefix, keyName, ...each }): Finding => ({
    kind: "equalized",
    key,
    blocks: each.isReplaced && !isNamed({ application, prefix }, keyName),
    text: `${escapeText(keyName)} differs on purpose, but ${environment.name} would get the same value as ${each.environment}`,
  }));
  const place = `${application.name} in ${environment.name}`;
  const gaps = effect.gaps.map((item): Finding => ({
    kind: "list-gap",
    blocks: false,
    text: `${place} would have no ${escapeText(item)}, but later items. Programs may then refuse the list, or read it as a map`,
  }));
  const mixed = effect.mixedLists.map((name): Finding => ({
    kind: "mixed-list",
    blocks: true,
    text: `${place} would have ${escapeText(name)} both as one value and as items, which programs get as separate settings. Set the list in one form, and delete the other. A list that contains a secret is one secret`,
  }));
  return [...findings, ...gaps, ...mixed, ...deliveryFindings(place, effect)];
}

/** Says that an application which the user cannot see may read the keys that no known one reads. */
export function unknownReaderFindings(
  known: KnownApplications,
  changes: readonly KeyChange[],
): Finding[] {
  const isUnread = ({ key }: KeyChange): boolean =>
    !latin1FromBytes(key).startsWith(applicationsPrefix) &&
    readersOf(known.applications, key).length === 0;
  const isShared = ({ key }: KeyChange): boolean =>
    readersOf(known.applications, key).some(({ environment, prefix }) =>
      environment.prefixes.slice(0, -1).includes(prefix),
    );
  const [invalid] = known.invalid;
  const hasUnread = !known.isComplete && changes.some(isUnread);
  if (!hasUnread && (invalid === undefined || !changes.some(isShared))) return [];
  const cause =
    invalid === undefined
      ? `you may not read all of ${applicationsPrefix}`
      : `the definition of ${escapeForTerminal(invalid.name)} is invalid: ${invalid.problem}`;
  return [
    unchecked(
      `the change was not checked for ${hasUnread ? "any" : "every"} application, because ${cause}`,
    ),
  ];
}

function missingNames(
  { stored }: EnvironmentSchema,
  { definition }: Application,
  settings: EffectiveSettings,
): string[] {
  if (stored.state !== "fine") return [];
  return (missingSettings(stored.schema, definition, settings) ?? []).map(({ keyName }) => keyName);
}

/** Publishing a schema changes no value, so what does not fit it or is missing is only listed. */
export function storedMisfits(
  snapshot: Snapshot,
  changes: readonly KeyChange[],
  run: RunTasks,
): Finding[] {
  const changed = new Set(changes.map(({ key }) => latin1FromBytes(key)));
  const findings: Finding[] = [];
  for (const { application, environment } of snapshot.places) {
    const { before, after } = snapshot.schemas.get(environment)!;
    if (![before, after].some(({ key }) => changed.has(latin1FromBytes(Buffer.from(key)))))
      continue;
    const transition = wholeTransitionOf(snapshot, { application, environment, changes });
    // The check of the changes reports those that they remove.
    const absent = new Set(missingNames(after, application, transition.before));
    const earlier = new Set(missingNames(before, application, transition.before));
    const doubt = transition.before.hasUnreadSecrets ? ", unless it is among the secrets" : "";
    for (const name of missingNames(after, application, transition.after)) {
      if (!absent.has(name) || earlier.has(name)) continue;
      const text = `the new schema requires ${escapeForTerminal(name)}, which is missing in ${environment.name}${doubt}`;
      findings.push({ kind: "missing", blocks: false, text });
    }
    const stored = [...transition.before.settings.values()]
      .filter(({ key }) => !changed.has(latin1FromBytes(key)))
      .map(({ key, value }) => ({ key, wanted: { value } }));
    for (const each of checkChanges(snapshot, [...stored, ...changes], run, environment).keys) {
      if (each.outcome !== "failed" || changed.has(latin1FromBytes(each.key))) continue;
      const text = `in ${environment.name}, the stored value of ${escapeBytes(each.key)} does not fit the new schema: it ${each.reason}`;
      findings.push({ kind: "stored-misfit", key: each.key, blocks: false, text });
    }
  }
  return findings;
}
