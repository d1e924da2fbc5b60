// What a set of changes does to each environment that reads one of its keys.
import { escapeForTerminal } from "../../base/index.ts";
import type { Environment } from "../../settings/index.ts";
import {
  type ChangedEnvironment,
  changedEnvironments,
  type KeyChange,
  type Transition,
} from "./changed-environments.ts";
import { type Cell, cellOf, type EffectiveSetting, type EffectiveSettings } from "./effective.ts";
import { layerPrefixesOf } from "./environment-keys.ts";
import { newGapsOf } from "./list-gaps.ts";
import type { Application } from "./list.ts";
import { markRuleOf } from "./marks.ts";
import { settingNameOf } from "./naming.ts";
import {
  namesRelatedTo,
  relatedTransitionOf,
  type SettingsSnapshot,
  wholeTransitionOf,
} from "./snapshot.ts";
import { hasSameValue } from "./table.ts";

export interface AlteredSetting {
  readonly name: string;
  readonly before: Cell;
  readonly after: Cell;
  /** No changed key has this name. For example, an override of `hosts[0]` drops `hosts[1]`. */
  readonly isSideEffect: boolean;
}

/** A setting that differs on purpose, and that gets the value of another environment. */
interface EqualizedSetting extends Pick<EffectiveSetting, "key" | "prefix" | "keyName"> {
  readonly environment: string;
  /** The environment had a value of its own, and gets another one. */
  readonly isReplaced: boolean;
}

export interface EnvironmentEffect {
  readonly application: Application;
  readonly environment: Environment;
  /** The changed keys that this environment reads. */
  readonly keys: readonly Uint8Array[];
  /** Each setting whose value changes, and each changed one whose value is unknown. */
  readonly altered: readonly AlteredSetting[];
  readonly equalized: readonly EqualizedSetting[];
  /** The changed keys that make no difference, because a key of a later prefix overrides them. */
  readonly overridden: readonly { readonly key: Uint8Array; readonly by: Uint8Array }[];
  /** The first missing item of each list that gets a gap. */
  readonly gaps: readonly string[];
  /** The lists that become stored both as one value and as items. */
  readonly mixedLists: readonly string[];
  /** Why `render` would refuse after the change. The change is a cause if `refusalBefore` differs. */
  readonly refusal: string | undefined;
  readonly refusalBefore: string | undefined;
  readonly unread: EffectiveSettings["unread"];
}

function alteredSettings(
  { changes }: ChangedEnvironment,
  transition: Transition,
): AlteredSetting[] {
  const changed = new Set(changes.flatMap(({ setting }) => setting?.name ?? []));
  const names = new Set([
    ...changed,
    ...transition.before.settings.keys(),
    ...transition.after.settings.keys(),
  ]);
  return [...names].sort().flatMap((name) => {
    const before = cellOf(transition.before, name);
    const after = cellOf(transition.after, name);
    if (hasSameValue(before, after) && after.state !== "not-readable") return [];
    return [{ name, before, after, isSideEffect: !changed.has(name) }];
  });
}

/** A request does not say where its values come from, so this compares them with the other environments. */
function equalizedSettings(
  { application, environment }: ChangedEnvironment,
  altered: readonly AlteredSetting[],
  transitionIn: (other: Environment) => Transition,
): EqualizedSetting[] {
  const isMarked = markRuleOf(application.definition);
  const marked = altered.flatMap(({ name, before, after }) =>
    after.state === "set" && isMarked(after.keyName) ? [{ name, before, after }] : [],
  );
  if (marked.length === 0) return [];
  const equalized = new Map<string, EqualizedSetting>();
  for (const other of application.definition.environments) {
    if (other === environment) continue;
    const transition = transitionIn(other);
    for (const { name, before, after } of marked) {
      const wasSame = hasSameValue(before, cellOf(transition.before, name));
      if (wasSame || !hasSameValue(after, cellOf(transition.after, name))) continue;
      const { key, prefix, keyName } = after;
      const isReplaced = before.state === "set" && !before.isInherited && !after.isInherited;
      equalized.set(name, { key, prefix, keyName, environment: other.name, isReplaced });
    }
  }
  return [...equalized.values()];
}

const isItem = ({ before, after }: AlteredSetting): boolean =>
  [before, after].some((cell) => cell.state === "set" && cell.keyName.includes("["));

function mixedListsOf(
  { application: { definition } }: ChangedEnvironment,
  altered: readonly AlteredSetting[],
  { settings }: EffectiveSettings,
): string[] {
  const added = new Set(
    altered.filter(({ before }) => before.state !== "set").map(({ name }) => name),
  );
  if (added.size === 0) return [];
  const lists = [...settings.values()].flatMap(({ name, keyName }) => {
    const at = keyName.search(/\[\d+\]/);
    const whole =
      at > 0 ? settings.get(settingNameOf(definition, keyName.slice(0, at))) : undefined;
    return whole !== undefined && (added.has(name) || added.has(whole.name)) ? [whole.keyName] : [];
  });
  return [...new Set(lists)];
}

function overriddenKeys(
  { environment, changes }: ChangedEnvironment,
  { settings }: EffectiveSettings,
): EnvironmentEffect["overridden"] {
  const prefixes = layerPrefixesOf(environment);
  return changes.flatMap(({ key, prefix, setting }) => {
    const winner = setting && settings.get(setting.name);
    if (winner === undefined || prefixes.indexOf(winner.prefix) <= prefixes.indexOf(prefix))
      return [];
    return [{ key, by: winner.key }];
  });
}

/** A prefix that was empty before is not the change's fault. `before` is undefined for a new environment. */
export function refusalAfter(
  before: EffectiveSettings | undefined,
  after: EffectiveSettings,
): string | undefined {
  const emptied = after.emptyPrefixes.find((prefix) => !before?.emptyPrefixes.includes(prefix));
  if (after.refusal !== undefined) return after.refusal;
  if (emptied !== undefined)
    return `the prefix "${escapeForTerminal(emptied)}" is empty, and is not optional`;
  const isKnown = after.unread.length === 0 && !after.hasUnreadSecrets;
  const losesAll = before !== undefined && !before.isEmpty && after.isEmpty;
  return isKnown && losesAll ? "the environment has no settings" : undefined;
}

/** Returns an entry for each known environment that reads a changed key, even if nothing is altered there. */
export function effectsOf(
  snapshot: SettingsSnapshot,
  changes: readonly KeyChange[],
): EnvironmentEffect[] {
  return changedEnvironments(snapshot.known.applications, changes).map((changed) => {
    const { application, environment } = changed;
    const names = namesRelatedTo(changed, changed.changes);
    const transitionIn = (other: Environment): Transition =>
      relatedTransitionOf(snapshot, { application, environment: other, changes }, names);
    const related = transitionIn(environment);
    const whole = wholeTransitionOf(snapshot, changed);
    const altered = alteredSettings(changed, related);
    return {
      application,
      environment,
      keys: changed.changes.map(({ key }) => key),
      altered,
      equalized: equalizedSettings(changed, altered, transitionIn),
      overridden: overriddenKeys(changed, related.after),
      gaps: altered.some(isItem) ? newGapsOf(related) : [],
      mixedLists: mixedListsOf(changed, altered, related.after),
      refusal: refusalAfter(whole.before, whole.after),
      get refusalBefore() {
        return whole.before.refusal;
      },
      unread: whole.after.unread,
    };
  });
}
