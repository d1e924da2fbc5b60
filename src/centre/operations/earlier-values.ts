// Decides how much history it takes to hide the earlier values of settings whose secrets were never listed.
import { isCompacted, isPermissionDenied } from "../../client/index.ts";
import { type Application, applicationsAmong, placesIn, readersOf } from "../applications/index.ts";
import {
  intersect,
  type KeyRange,
  rangeOf,
  type RangeSet,
  unionOf,
  withPairs,
  withRanges,
} from "../ranges/index.ts";
import type { ShownPast } from "../secrets/index.ts";
import type { Centre } from "./centre.ts";

/** A key, and a revision at which it had the shown value. Undefined is the present. */
export interface KeyAt {
  readonly key: Uint8Array;
  readonly revision: number | undefined;
}

/** Which stored values are shown, and from when they are. */
export type Earlier =
  | readonly KeyAt[]
  /** The keys as they were at these revisions. Undefined is the present. */
  | { readonly ranges: RangeSet; readonly revisions: readonly (number | undefined)[] }
  /** Every version from this revision on. */
  | { readonly ranges: RangeSet; readonly since: number };

type PastKey = KeyAt & { readonly revision: number };

/** The parts of the ranges from which a setting can move to the secrets. */
const movableParts = (applications: readonly Application[], ranges: RangeSet): KeyRange[] =>
  applications
    .flatMap(({ definition }) => definition.environments)
    .flatMap(({ prefixes, secrets }) => (secrets === undefined ? [] : prefixes))
    .flatMap((prefix) => intersect(ranges, rangeOf({ prefix })));

export function applicationsOf(all: readonly Application[], earlier: Earlier): Application[] {
  if ("ranges" in earlier)
    return applicationsAmong(earlier.ranges.flatMap((range) => placesIn(all, range)));
  return applicationsAmong(earlier.flatMap(({ key }) => readersOf(all, key)));
}

const pastOfKeys = (keys: readonly PastKey[]): ShownPast => ({
  ranges: unionOf(keys.map(({ key }) => rangeOf(key))),
  since: keys.reduce((oldest, { revision }) => Math.min(oldest, revision), Infinity),
});

async function pastOfDeleted(
  { etcd, signal }: Centre,
  settings: readonly PastKey[],
): Promise<ShownPast | undefined> {
  const deleted: PastKey[] = [];
  for await (const [setting, pair] of withPairs(etcd, settings, { keysOnly: true, signal }))
    if (pair === undefined || pair.createRevision > setting.revision) deleted.push(setting);
  return deleted.length === 0 ? undefined : pastOfKeys(deleted);
}

async function keysAt(
  { etcd, signal }: Centre,
  ranges: RangeSet,
  revisions: readonly number[],
): Promise<PastKey[]> {
  const keys: PastKey[] = [];
  for (const revision of revisions) {
    const options = { revision, keysOnly: true, signal };
    for await (const [, pairs] of withRanges(etcd, ranges, (range) => range, options))
      for (const { keyBytes: key } of pairs) keys.push({ key, revision });
  }
  return keys;
}

/** If the keys cannot be read, any of them may have been deleted. Reporting that error is left to the view. */
const orWhole =
  (past: ShownPast) =>
  (error: unknown): ShownPast => {
    if (!isCompacted(error) && !isPermissionDenied(error)) throw error;
    return past;
  };

/** A setting can have moved to the secrets only if its key has been deleted, so most views need no watch. */
export async function pastOf(
  centre: Centre,
  applications: readonly Application[],
  earlier: Earlier,
): Promise<ShownPast | undefined> {
  if ("since" in earlier) return earlier;
  if ("ranges" in earlier) {
    const ranges = unionOf(movableParts(applications, earlier.ranges));
    const revisions = earlier.revisions.filter((revision) => revision !== undefined);
    return keysAt(centre, ranges, revisions)
      .then((settings) => pastOfDeleted(centre, settings))
      .catch(orWhole({ ranges, since: Math.min(...revisions) }));
  }
  const settings = earlier.filter(
    (each): each is PastKey =>
      each.revision !== undefined && readersOf(applications, each.key).length > 0,
  );
  return pastOfDeleted(centre, settings).catch(orWhole(pastOfKeys(settings)));
}
