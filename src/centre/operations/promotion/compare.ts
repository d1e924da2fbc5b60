// What differs between two prefixes, or between two environments of an application.
import { commonTarget, storedTypeOf, type ValueType } from "../../../settings/index.ts";
import type { ReadAtOptions } from "../../applications/index.ts";
import {
  checkSeparators,
  compare,
  type Comparison,
  prefixesOfRoute,
  type Side,
} from "../../environments/index.ts";
import { rangeOf, unionOf } from "../../ranges/index.ts";
import { missingGrants } from "../../requests/index.ts";
import { isListItem, type Obstacle, obstacleOf, unpromotable } from "../../review/index.ts";
import { typeNote } from "../../type-marks/index.ts";
import type { Centre } from "../centre.ts";
import { versionDigest } from "../history/version-digest.ts";
import { readShow, type Show, type ShownVersions } from "../shown-versions.ts";
import { type FoundRoute, type NamedRoute, readRoute } from "./route.ts";

/** One side of a difference, without its value. */
export interface ShownSide extends Pick<Side, "lease" | "modRevision" | "type"> {
  readonly key: Uint8Array;
  readonly version: number | undefined;
  readonly digest: string;
  /** Set if both sides have the same text, so that they differ only in this. */
  readonly differingType: ValueType | undefined;
}

export interface SettingDifference {
  /** The key without its prefix. */
  readonly name: Uint8Array;
  readonly source: ShownSide | undefined;
  readonly target: ShownSide | undefined;
  /** What a promotion would do: `before` is the target's value, and `after` the source's. */
  readonly values: ShownVersions;
}

interface Asked extends Partial<Pick<ReadAtOptions, "limit">> {
  readonly route: NamedRoute;
  readonly at: number | undefined;
}

const typedOf = (side: Side | undefined) => side && { value: side.bytes, type: side.type };

function showComparison(show: Show, { name, source, target }: Comparison): SettingDifference {
  const isSameText = source && target && Buffer.compare(source.bytes, target.bytes) === 0;
  const sideOf = (side: Side | undefined): ShownSide | undefined =>
    side && {
      key: side.keyBytes,
      lease: side.lease,
      modRevision: side.modRevision,
      version: side.version,
      type: side.type,
      digest: versionDigest(side),
      differingType: isSameText ? storedTypeOf(typedOf(side)!) : undefined,
    };
  const keys = [source, target].flatMap((side) => (side === undefined ? [] : [side.keyBytes]));
  const values = show({ keys, before: target?.bytes, after: source?.bytes });
  return { name, source: sideOf(source), target: sideOf(target), values };
}

function readShowOf(centre: Centre, { route }: FoundRoute, at: number | undefined): Promise<Show> {
  const prefixes: readonly (string | Uint8Array)[] =
    route.kind === "prefixes"
      ? [route.source, route.target]
      : [...route.source.prefixes, ...route.target.prefixes];
  const ranges = unionOf(prefixes.map((prefix) => rangeOf({ prefix })));
  return readShow(centre, { earlier: { ranges, revisions: [at] } });
}

/** `counts` is complete once all differences have been read. Prefixes are never held in memory. */
export async function compareEnvironments(centre: Centre, { route, ...given }: Asked) {
  const found = await readRoute(centre, route, given);
  const show = await readShowOf(centre, found, given.at);
  const counts = { same: 0, different: 0, leased: 0, unknown: 0 };
  async function* differences(): AsyncGenerator<SettingDifference> {
    for await (const compared of compare(centre.etcd, found.route, found.options)) {
      counts[compared.result]++;
      if (compared.result === "different") yield showComparison(show, compared);
    }
  }
  return { counts, differences: differences(), unreadSecrets: found.unreadSecrets };
}

export interface Promotable extends SettingDifference {
  /** The key that a promotion writes. */
  readonly targetKey: Uint8Array;
  /** What a promotion does to its type. */
  readonly note: string | undefined;
  /** Why it is promoted only if somebody names that very key. */
  readonly obstacle: Obstacle | undefined;
  /** The source lacks it, and the target cannot, because it inherits it. */
  readonly isFixed: boolean;
}

const pageLength = 128;

/** One page of the differences, from position `start` on, with what a user must know to choose among them. */
export async function listPromotable(
  centre: Centre,
  { route: named, start, ...given }: Asked & { readonly start: number },
) {
  const found = await readRoute(centre, named, given);
  const { route, options, unreadSecrets } = found;
  if (route.kind === "prefixes") checkSeparators(route);
  const counts = { same: 0, different: 0, leased: 0, unknown: 0 };
  const page: Comparison[] = [];
  const listItems: Comparison[] = [];
  for await (const compared of compare(centre.etcd, route, options)) {
    const position = counts[compared.result]++;
    if (compared.result === "different" && position >= start && page.length < pageLength)
      page.push(compared);
    if (route.kind === "environments" && isListItem(compared)) listItems.push(compared);
  }
  const fixed = unpromotable([...new Set([...page, ...listItems])]);
  const { known, secrets, permissions } = await centre.knowledge();
  const isWriteOnly = secrets.hides;
  const show = await readShowOf(centre, found, given.at);
  const prefix = prefixesOfRoute(route).target;
  return {
    at: options.at,
    /** The target's own prefix. */
    prefix,
    counts,
    unreadSecrets,
    grantsToRequest: missingGrants("request", commonTarget([{ key: prefix }]), permissions),
    items: page.map((compared): Promotable => ({
      ...showComparison(show, compared),
      targetKey: compared.targetKey,
      note: typeNote({ current: typedOf(compared.target), wanted: typedOf(compared.source) }),
      obstacle: obstacleOf(compared, { known, isWriteOnly }),
      isFixed: fixed.has(compared),
    })),
  };
}
