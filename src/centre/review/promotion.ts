// Chooses the keys of a promotion. In bulk, it takes only those that nobody is likely to want to keep.
import { groupBy, latin1FromBytes } from "../../base/index.ts";
import { type Etcd, isCompacted } from "../../client/index.ts";
import { OperationError } from "../../connection/index.ts";
import { storedTypeOf, surplusItems } from "../../settings/index.ts";
import {
  differsOnPurpose,
  isOfSecrets,
  type KnownApplications,
  PrefixReader,
  type ReadAtOptions,
  readersOf,
  settingNameOf,
  stemOf,
} from "../applications/index.ts";
import type { Change } from "../changes/index.ts";
import {
  compare,
  compareSettingsIn,
  type Comparison,
  type Route,
  withoutEqualKeys,
} from "../environments/index.ts";
import { secrecyAmong, type WriteOnlyRule } from "../secrets/index.ts";
import { escapeBytes } from "../values/index.ts";
import type { Finding, FindingKind, ReviewDraft } from "./finding.ts";
import { surplusItemFinding } from "./lists.ts";

export interface Promotion {
  /** The revision of the comparison. */
  readonly at: number;
  /** Those that differ or are named, and the other items of their lists. */
  readonly comparisons: readonly Comparison[];
  readonly named: ReadonlySet<Comparison>;
  /** It also takes the keys that are not named. */
  readonly isBulk: boolean;
  readonly isSourceEmpty: boolean;
  readonly leasedCount: number;
  /** The items of lists that the target may have added since the source last wrote its list. */
  readonly addedItems: ReadonlySet<Comparison>;
  /** It has the compared prefixes at that revision, for the review to use again. */
  readonly reader: PrefixReader | undefined;
}

const openingBracket = 0x5b;

export const isListItem = ({ name }: Comparison): boolean => name.includes(openingBracket);

const listsOf = (comparisons: readonly Comparison[]): Comparison[][] => [
  ...groupBy(comparisons, ({ path }) => stemOf(path)).values(),
];

const isOnlyInherited = ({ source, target }: Comparison): boolean =>
  source === undefined && target?.isInherited === true;

/** A target cannot lose what it inherits, except the end of a list, which it then overrides as a whole. */
export function unpromotable(comparisons: readonly Comparison[]): ReadonlySet<Comparison> {
  const fixed = new Set(comparisons.filter(isOnlyInherited));
  for (const list of fixed.size === 0 ? [] : listsOf(comparisons))
    for (const item of surplusOf(list, new Set(list))) fixed.delete(item);
  return fixed;
}

function checkNamed(compared: Comparison, fixed: ReadonlySet<Comparison>): void {
  const { name, target, result } = compared;
  const subject = `${escapeBytes(name)} cannot be promoted, because`;
  if (result === "leased")
    throw new OperationError(
      `${subject} it has a lease and therefore belongs to a running process`,
    );
  if (result === "unknown")
    throw new OperationError(
      `${subject} it is a secret, and you may not read those of both environments`,
    );
  if (fixed.has(compared))
    throw new OperationError(
      `${subject} the target inherits it from ${escapeBytes(target!.keyBytes)}`,
    );
}

/** @throws OperationError if a name is on neither side, or cannot be promoted. */
export async function readPromotion(
  etcd: Etcd,
  route: Route,
  { names, isBulk }: { readonly names: readonly Uint8Array[]; readonly isBulk: boolean },
  options: ReadAtOptions,
): Promise<Promotion> {
  // The settings of an application are found by any spelling of their names.
  const idOf = (name: Uint8Array): string =>
    route.kind === "environments"
      ? settingNameOf(route.definition, Buffer.from(name).toString())
      : latin1FromBytes(name);
  const missing = new Map(names.map((name) => [idOf(name), name]));
  const comparisons: Comparison[] = [];
  const named = new Set<Comparison>();
  let isSourceEmpty = true;
  let leasedCount = 0;
  const reader = new PrefixReader(etcd, options);
  const all =
    route.kind === "environments"
      ? compareSettingsIn(await withoutEqualKeys(reader, route, names), route)
      : compare(etcd, route, options);
  for await (const compared of all) {
    if (compared.source !== undefined) isSourceEmpty = false;
    if (compared.result === "leased") leasedCount++;
    if (missing.size > 0 && missing.delete(idOf(compared.name))) named.add(compared);
    const isCandidate = isBulk && compared.result === "different";
    if (isCandidate || named.has(compared) || isListItem(compared)) comparisons.push(compared);
  }
  const fixed = unpromotable(comparisons);
  for (const compared of named) checkNamed(compared, fixed);
  const [unknown] = missing.values();
  if (unknown !== undefined)
    throw new OperationError(
      `neither the source nor the target has a key ${escapeBytes(unknown)} that you may read. Name each key individually, without the prefix of its environment`,
    );
  // The review has its own limit.
  const shared = options.limit === undefined ? reader : undefined;
  const addedItems = new Set<Comparison>();
  for (const list of isBulk ? listsOf(comparisons.filter(isListItem)) : [])
    for (const item of surplusOf(list, new Set(list)))
      if (item.target!.isInherited !== true && (await mayBeAdded(etcd, item, list)))
        addedItems.add(item);
  return {
    at: options.at,
    comparisons,
    named,
    isBulk,
    isSourceEmpty,
    leasedCount,
    addedItems,
    reader: shared,
  };
}

/** Returns a function that gives the key from which a changed key gets its value. */
export function sourceKeysOf({ comparisons }: Promotion): (key: Uint8Array) => Uint8Array {
  const sources = new Map(
    comparisons.map((each) => [latin1FromBytes(each.targetKey), each.sourceKey]),
  );
  return (key) => sources.get(latin1FromBytes(key)) ?? key;
}

interface Secrecy {
  readonly known: KnownApplications;
  readonly isWriteOnly: WriteOnlyRule;
}

export type Obstacle = Extract<
  FindingKind,
  "target-only" | "on-purpose" | "secret" | "inherited" | "newer-target"
>;

/** Such a key may have been fixed in the target, and its promotion would take the fix back. */
const isTargetNewer = ({ source, target }: Comparison): boolean =>
  source !== undefined &&
  target !== undefined &&
  target.isShared !== true &&
  target.modRevision > source.modRevision;

const isOnPurpose = ({ sourceKey, targetKey }: Comparison, { known }: Secrecy): boolean =>
  [sourceKey, targetKey].some((key) => differsOnPurpose(known.applications, key));

/** Says why a difference is promoted only if the user names it. */
export function obstacleOf(compared: Comparison, secrecy: Secrecy): Obstacle | undefined {
  const { source, target, sourceKey, targetKey } = compared;
  if (isOnPurpose(compared, secrecy)) return "on-purpose";
  if (source === undefined) return "target-only";
  const values = [source.bytes, target?.bytes];
  const { applications } = secrecy.known;
  const keys = [sourceKey, targetKey];
  // An empty secret has nothing to hide, but it must not pass for the target's own.
  const isAmongSecrets = keys.flatMap((key) => readersOf(applications, key)).some(isOfSecrets);
  if (isAmongSecrets || secrecyAmong(applications, keys, values, secrecy.isWriteOnly) !== "none")
    return "secret";
  if (source.isInherited === true) return "inherited";
  return isTargetNewer(compared) ? "newer-target" : undefined;
}

const explanations: Record<Obstacle, string> = {
  "target-only": "is kept, because only the target has it",
  "on-purpose": "is left out, because it differs on purpose",
  secret: "is left out, because it may be a secret",
  inherited: "is left out, because the source only inherits its value",
  "newer-target": "is newer than its source, so this may take back a change that should stay",
};

function findingOf(kind: Obstacle, { targetKey: key }: Comparison, blocks = false): Finding {
  return { kind, key, blocks, text: `${escapeBytes(key)} ${explanations[kind]}` };
}

function changeOf({ source, target, targetKey }: Comparison): Change {
  const own = target?.isInherited === true ? undefined : target;
  return {
    key: targetKey,
    current: own && {
      value: own.bytes,
      lease: own.lease,
      modRevision: own.modRevision,
      type: own.type,
    },
    wanted: source && {
      value: source.bytes,
      lease: 0n,
      type: storedTypeOf({ value: source.bytes, type: source.type }),
    },
  };
}

/** An item was added to the target, unless the source has written its list since, or had the item then. */
async function mayBeAdded(
  etcd: Etcd,
  item: Comparison,
  list: readonly Comparison[],
): Promise<boolean> {
  const revision = item.target!.modRevision;
  if (list.some(({ source }) => source !== undefined && source.modRevision >= revision))
    return false;
  try {
    return (await etcd.get(item.sourceKey, { revision })) === undefined;
  } catch (error) {
    if (isCompacted(error)) return true;
    throw error;
  }
}

/** Returns the items past the end of the source's list, if the promotion makes all others equal. */
function surplusOf(list: readonly Comparison[], chosen: ReadonlySet<Comparison>): Comparison[] {
  const given = list.filter(({ source }) => source !== undefined);
  if (!given.every((each) => each.result === "same" || chosen.has(each))) return [];
  const stored = list.filter(({ target }) => target !== undefined);
  return surplusItems(stored, given).filter(({ result }) => result === "different");
}

/** A list that contains a secret is one secret. A guess counts only for what the promotion would change. */
const hasSecret = (list: readonly Comparison[], { known, isWriteOnly }: Secrecy): boolean =>
  list.some(({ sourceKey, targetKey, source, target, result }) => {
    const sides = [source, target].filter((side) => side !== undefined);
    if (sides.some(({ keyBytes, bytes }) => isWriteOnly(keyBytes, bytes))) return true;
    const values = result === "different" ? sides.map(({ bytes }) => bytes) : [];
    return secrecyAmong(known.applications, [sourceKey, targetKey], values, isWriteOnly) !== "none";
  });

export interface PromotionDraft extends ReviewDraft {
  /** The inherited keys of surplus items, which go away because the other items are copied. */
  readonly dropped: ReadonlySet<string>;
}

export function draftOfPromotion(
  { comparisons, named, isBulk, addedItems }: Promotion,
  secrecy: Secrecy,
): PromotionDraft {
  const chosen = new Set<Comparison>();
  const findings = new Map<Comparison, Finding>();
  for (const compared of comparisons.filter(({ result }) => result === "different")) {
    if (named.has(compared) && !isOnlyInherited(compared)) {
      chosen.add(compared);
      if (isTargetNewer(compared)) findings.set(compared, findingOf("newer-target", compared));
    } else if (isBulk) {
      const obstacle = obstacleOf(compared, secrecy);
      if (obstacle === undefined || obstacle === "newer-target") chosen.add(compared);
      if (obstacle !== undefined)
        findings.set(compared, findingOf(obstacle, compared, obstacle === "newer-target"));
    }
  }
  const dropped = new Set<string>();
  const blockers: Finding[] = [];
  for (const list of listsOf(comparisons)) {
    if (!list.some((each) => named.has(each)) && hasSecret(list, secrecy)) {
      for (const item of list)
        if (chosen.delete(item)) findings.set(item, findingOf("secret", item));
      continue;
    }
    const isOwn = list.some(({ source }) => source !== undefined && source.isInherited !== true);
    const isInBulk = isBulk && isOwn && !list.some((each) => isOnPurpose(each, secrecy));
    const namedEnd = list.find((each) => named.has(each) && isOnlyInherited(each));
    const hasChosen = list.some((each) => chosen.has(each) && each.source !== undefined);
    if (!isInBulk && !hasChosen && namedEnd === undefined) continue;
    const surplus = surplusOf(list, chosen);
    if (namedEnd !== undefined && !surplus.includes(namedEnd))
      throw new OperationError(
        `${escapeBytes(namedEnd.name)} can be promoted only with the other differences of its list, because the target inherits that list`,
      );
    for (const item of surplus) {
      findings.set(item, surplusItemFinding(item.targetKey));
      if (item.target!.isInherited === true) {
        dropped.add(latin1FromBytes(item.target!.keyBytes));
        for (const each of list) if (each.source !== undefined) chosen.add(each);
        continue;
      }
      chosen.add(item);
      if (!named.has(item) && addedItems.has(item))
        blockers.push(findingOf("newer-target", item, true));
    }
  }
  const changes = comparisons.filter((each) => chosen.has(each)).map(changeOf);
  return { changes, findings: [...findings.values(), ...blockers], dropped };
}
