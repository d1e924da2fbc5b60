// A list whose items are keys, such as `hosts[0]`, is replaced as a whole by a later prefix. So its items are
// written to one prefix together.
import { groupBy, latin1FromBytes } from "../../base/index.ts";
import { indexesOf, pathOf, propertyOf, storedTypeOf } from "../../settings/index.ts";
import {
  type EffectiveSetting,
  keyNameIn,
  ownPrefixOf,
  type Place,
  type PrefixKey,
  relatedTransitionOf,
  settingNameOf,
  type SettingsSnapshot,
  stemNameOf,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import { escapeBytes, escapeText } from "../values/index.ts";
import type { Finding, ReviewDraft } from "./finding.ts";

const firstIndexOf = (path: readonly string[]) => indexesOf(propertyOf(path))[0];

/** Numbers with a gap are the names of a map, to which a later prefix adds. */
function isInheritedList(members: readonly EffectiveSetting[]): boolean {
  const numbers = new Set(members.map(({ path }) => firstIndexOf(path)?.number ?? Infinity));
  return (
    members.every(({ isInherited }) => isInherited) &&
    [...numbers].every((number) => number < numbers.size)
  );
}

export const surplusItemFinding = (key: Uint8Array): Finding => ({
  kind: "surplus-item",
  key,
  blocks: false,
  text: `${escapeBytes(key)} is deleted, because its list becomes shorter`,
});

/** The stored state that a change of this setting replaces. */
export const currentOf = ({
  value,
  lease,
  modRevision,
  type,
}: Omit<PrefixKey, "name">): Change["current"] => ({
  value,
  lease,
  modRevision,
  type,
});

export const deletionOf = (stored: PrefixKey): Change => ({
  key: stored.key,
  current: currentOf(stored),
  wanted: undefined,
});

const copyOf = (setting: EffectiveSetting, prefix: string): Change => ({
  key: Buffer.from(prefix + setting.keyName),
  current: undefined,
  wanted: { value: setting.value, lease: 0n, type: storedTypeOf(setting) },
});

/** Copies the other items of each inherited list that the draft edits, except those in `dropped`. */
export function withCopiedItems(
  draft: ReviewDraft,
  snapshot: SettingsSnapshot,
  dropped: ReadonlySet<string>,
): ReviewDraft {
  // A prefix with which several environments end is nobody's own.
  const owners = [
    ...groupBy(snapshot.places, ({ environment }) => ownPrefixOf(environment)).values(),
  ]
    .filter((places) => places.length === 1)
    .flat();
  return owners.reduce((copied, owner) => withItemsOf(copied, snapshot, owner, dropped), draft);
}

function withItemsOf(
  draft: ReviewDraft,
  snapshot: SettingsSnapshot,
  place: Place,
  dropped: ReadonlySet<string>,
): ReviewDraft {
  const { definition } = place.application;
  const own = ownPrefixOf(place.environment);
  const keyNames = draft.changes.flatMap(
    ({ key, wanted }) => (wanted && keyNameIn(own, key)) ?? [],
  );
  const names = new Set(keyNames.map((keyName) => settingNameOf(definition, keyName)));
  const items = keyNames.filter((keyName) => firstIndexOf(pathOf(keyName, definition.separator)));
  if (items.length === 0) return draft;
  const { before } = relatedTransitionOf(snapshot, { ...place, changes: draft.changes });
  const lists = groupBy([...before.settings.values()], ({ keyName }) =>
    stemNameOf(definition, keyName),
  );
  const copied = [...new Set(items.map((keyName) => stemNameOf(definition, keyName)))]
    .map((stem) => lists.get(stem) ?? [])
    .filter(isInheritedList)
    .flat()
    .filter(({ name, key }) => !names.has(name) && !dropped.has(latin1FromBytes(key)));
  const findings = copied.map((setting): Finding => {
    const { key } = copyOf(setting, own);
    const text = `${escapeBytes(key)} is copied from ${escapeText(setting.prefix)}, because a list is overridden as a whole`;
    return { kind: "copied-item", key, blocks: false, text };
  });
  return {
    changes: [...draft.changes, ...copied.map((setting) => copyOf(setting, own))],
    findings: [...draft.findings, ...findings],
  };
}
