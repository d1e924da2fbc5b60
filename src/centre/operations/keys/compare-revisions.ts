// What differs between two revisions.
import type { Pair, Target } from "../../../client/index.ts";
import { changesBetween } from "../../history/index.ts";
import { isOwnTarget, isRecordKey, type RangeSet } from "../../ranges/index.ts";
import type { Centre } from "../centre.ts";
import { factsOf, type VersionFacts } from "../history/shown-event.ts";
import { readShow, type Show, type ShownVersions } from "../shown-versions.ts";
import { equalBytes } from "../../../base/index.ts";
import { markOf } from "../../../settings/index.ts";
import { readersOf } from "../../applications/index.ts";
import { isSameState, stateOf } from "../../changes/index.ts";
import { readMarks, typeNote } from "../../type-marks/index.ts";

export interface KeyDifference {
  readonly key: Uint8Array;
  readonly values: ShownVersions;
  /** Undefined if the key is absent. */
  readonly before: VersionFacts | undefined;
  readonly after: VersionFacts | undefined;
}

export function showDifference(
  show: Show,
  before: Pair | undefined,
  after: Pair | undefined,
): KeyDifference {
  const key = (before ?? after)!.keyBytes;
  const values = show({ keys: [key], before: before?.bytes, after: after?.bytes });
  return { key, values, before: factsOf(before), after: factsOf(after) };
}

interface Compared {
  readonly ranges: RangeSet;
  readonly from: number;
  /** The present by default. */
  readonly to: number | undefined;
}

/** Yields the differences in key order. */
export async function* compareRevisions(
  centre: Centre,
  { ranges, from, to }: Compared,
): AsyncGenerator<KeyDifference> {
  const show = await readShow(centre, { earlier: { ranges, revisions: [from, to] } });
  for (const range of ranges)
    for await (const pairs of changesBetween(centre.etcd, range, from, to, centre.signal))
      yield showDifference(show, ...pairs);
}

interface SettingDifference extends KeyDifference {
  /** Where a later page that begins with it starts. That is its mark, if only its type differs. */
  readonly position: Uint8Array;
  readonly typeNote: string | undefined;
}

async function readTyped({ etcd, signal }: Centre, key: Uint8Array, revision: number) {
  const pair = await etcd.get(key, { revision, signal });
  if (pair === undefined) return undefined;
  const marks = await readMarks(etcd, [{ key }], { revision, signal });
  return { pair, value: pair.bytes, type: marks.typeOf(key, pair.bytes) };
}

/**
 * Yields the differences that a revert of `target` would take back. So it leaves out requests and decisions,
 * and a setting's key and its type mark are one.
 */
export async function* compareSettings(
  centre: Centre,
  { ranges, from, to, target }: Compared & { readonly to: number; readonly target: Target },
): AsyncGenerator<SettingDifference> {
  const show = await readShow(centre, { earlier: { ranges, revisions: [from, to] } });
  const { applications } = (await centre.knowledge()).known;
  const namesRecords = isOwnTarget(target);
  let retyped: Uint8Array | undefined;
  for (const range of ranges)
    for await (const pairs of changesBetween(centre.etcd, range, from, to, centre.signal)) {
      const difference = showDifference(show, ...pairs);
      const position = difference.key;
      if (!namesRecords && isRecordKey(position)) continue;
      const plain = { ...difference, position, typeNote: undefined };
      if (readersOf(applications, position).length === 0) {
        yield plain;
        continue;
      }
      const owner = markOf({ key: position })?.settingKey;
      const [current, wanted] = await Promise.all(
        [from, to].map((revision) => readTyped(centre, owner ?? position, revision)),
      );
      const note = typeNote({ current, wanted });
      if (owner === undefined || (current ?? wanted) === undefined)
        yield { ...plain, typeNote: note };
      else if (
        isSameState(stateOf(current?.pair), stateOf(wanted?.pair)) &&
        !(retyped && equalBytes(retyped, owner))
      ) {
        retyped = owner;
        yield { ...showDifference(show, current?.pair, wanted?.pair), position, typeNote: note };
      }
    }
}
