// Decides which timeline a starting writer continues, and which losses it reports. This is a pure function
// of what observe-timelines.ts has read, and beginning.ts carries the decision out.
//
// The rule is that a cluster has lost every timeline whose writes it lacks. `excuseFor` lists the exceptions.
// Each exception can hide a real loss, so prefer a false alarm to a new one. After a change, run
// `npm run sim -- --backup`, which checks the rule with arbitrary clocks (sim/backup/losses.ts).
import type { Alarm, Fact, LossRecords } from "../archive/data-loss.ts";
import { byProgress, endOf } from "../archive/run-ends.ts";
import {
  currentFacts,
  isAcknowledged,
  lackedEnd,
  lossesOf,
  startedBeside,
  type TimelineState,
} from "../loss-rules.ts";
import { comparedTimelinesMax, type Verdict } from "./comparison.ts";

export interface ComparedTimeline extends TimelineState {
  /** How the cluster's data compares with the timeline's end. */
  readonly is: Verdict["is"];
  readonly startRevision: number;
  readonly lastRevision: number;
  /** The newest revision that can be restored: 0 without a snapshot, and 1 without a key. */
  readonly restorableRevision: number;
  /** True if a cluster with another ID was restored from it, and that cluster is the lost predecessor. */
  readonly isInPredecessor?: boolean;
}

export interface Observation {
  readonly clusterId: string;
  /** The ID that a new timeline would get. */
  readonly newId: string;
  /** All timelines in the storage. */
  readonly ids: readonly string[];
  /** The timelines that have the cluster's ID or cannot be read, with the last written one first. */
  readonly compared: readonly ComparedTimeline[];
  /** The timelines of the same members under other cluster IDs, whose writes the cluster lacks. */
  readonly lostUnderOtherIds?: readonly TimelineState[];
  /** If the cluster's ID is new, the timelines that were written from its address until now. */
  readonly succeeded?: readonly TimelineState[];
  /** The timelines that an operator has given up at the bootstrap guard. */
  readonly givenUp: readonly string[];
  readonly records: LossRecords;
}

export interface Choice {
  /** The timeline to continue, or `newId`. */
  readonly id: string;
  /** The timelines whose writes the cluster has lost. */
  readonly lost: readonly string[];
  /** For the manifest. */
  readonly knownCopies: readonly string[];
  readonly added: LossRecords;
  readonly removed: LossRecords;
}

export function chooseTimeline(seen: Observation): Choice {
  const { clusterId, compared, lostUnderOtherIds = [], records } = seen;
  // A new timeline does not know which one it follows, so it takes over every marker of its cluster ID.
  const own: TimelineState = longestMatch(compared) ?? { id: seen.newId, recordsOwners: false };
  const regained = compared.filter(hasAllWrites).map(({ id }) => id);
  const detected = compared.filter(
    (other) => lacksWrites(other, own, seen) && excuseFor(other, own, seen) === undefined,
  );
  const lost = seen.ids.filter(
    (id) =>
      detected.some((other) => other.id === id) ||
      (lostUnderOtherIds.some((other) => other.id === id) && !seen.givenUp.includes(id)),
  );
  for (const id of lossesOf(own, clusterId, records))
    if (seen.ids.includes(id) && !regained.includes(id) && !lost.includes(id)) lost.push(id);

  const markers = lost.map((timeline) => ({ clusterId, timeline }));
  const alarms = markers.map((marker) => ({ ...marker, owner: own.id }));
  const facts = factsOf(own, lost, seen);
  return {
    id: own.id,
    lost,
    knownCopies: seen.ids.filter((id) => startedBeside(id, own, records) && !lost.includes(id)),
    added: { markers, facts, alarms: [...alarms, ...alarmsOfOldWriters(own, regained, seen)] },
    removed: {
      // The lost volume may be back. If this cluster is only a copy, the alarm's owner restores the marker.
      markers: records.markers.filter(({ timeline }) => regained.includes(timeline)),
      alarms: records.alarms.filter((one) => one.owner === own.id && !lost.includes(one.timeline)),
      facts: records.facts.filter((old) => facts.some((fact) => replaces(fact, old))),
    },
  };
}

/** A timeline that ends early, such as that of a copy without writes, also matches every later state. */
const longestMatch = (compared: readonly ComparedTimeline[]): ComparedTimeline | undefined =>
  compared.filter(({ is }) => is === "same").toSorted((a, b) => b.lastRevision - a.lastRevision)[0];

const hasAllWrites = ({ is }: ComparedTimeline): boolean => is === "same" || is === "restored";

function lacksWrites(
  other: ComparedTimeline,
  own: TimelineState,
  { records }: Observation,
): boolean {
  if (other.restorableRevision <= 1) return false;
  if (other.is !== "unknown") return other.is === "different";
  // The revisions to compare are compacted, but the other writer may have recorded that the two diverged.
  const hasDiverged = lackedEnd(records, { owner: other.id, timeline: own.id }) !== undefined;
  return hasDiverged && other.lastRevision > other.startRevision;
}

type Excuse = "copy" | "acknowledged" | "continued" | "judged by an older release";

/** Says why the cluster has not lost `other`, although it lacks its writes. */
function excuseFor(
  other: ComparedTimeline,
  own: TimelineState,
  seen: Observation,
): Excuse | undefined {
  if (startedBeside(other.id, own, seen.records)) return "copy";
  if (isAcknowledged(other, own.id, seen.records) || seen.givenUp.includes(other.id))
    return "acknowledged";
  if (isContinued(other, seen)) return "continued";
  if (wasJudgedByOlderRelease(other, seen)) return "judged by an older release";
  return undefined;
}

/** Of a history with gaps, only the last timeline that can be restored is reported. */
function isContinued(other: ComparedTimeline, { ids, compared, records }: Observation): boolean {
  const isRestorable = (id: string): boolean =>
    ids.includes(id) && compared.find((one) => one.id === id)?.restorableRevision !== 0;
  return (
    other.isInPredecessor === true ||
    currentFacts(other, records).some(
      ({ kind, owner }) => kind === "follows" && isRestorable(owner),
    )
  );
}

/**
 * Releases up to 0.7 left no trace of a gap or an acknowledgement. If one of them wrote last, its markers
 * stand for the timelines before its own. This is the only use of the order of `compared`, which comes from
 * timestamps. It is needed once, because the result is stored as a fact.
 */
function wasJudgedByOlderRelease(other: ComparedTimeline, { compared }: Observation): boolean {
  const readable = compared.filter(({ is }) => is !== "damaged" && is !== "locked");
  const last = longestMatch(compared) ?? readable.find((one) => one.restorableRevision > 0)!;
  if (last.recordsOwners === true || other.knownCopies?.includes(last.id) === true) return false;
  return compared.indexOf(last) < compared.indexOf(other);
}

/** Returns what the writer has learnt about the other timelines, so that later writers need not judge them again. */
function factsOf(own: TimelineState, lost: readonly string[], seen: Observation): Fact[] {
  const { compared, lostUnderOtherIds = [], succeeded = [], records } = seen;
  const known = [...compared, ...lostUnderOtherIds, ...succeeded];
  const fact = (kind: Fact["kind"], timeline: string): Fact => {
    const ends = known.find((one) => one.id === timeline)?.ends ?? [];
    return { kind, owner: own.id, timeline, end: endOf(ends) };
  };
  const facts = lost.map((id) => fact("lacks", id));
  for (const { id } of succeeded) if (!lost.includes(id)) facts.push(fact("succeeds", id));
  for (const other of compared) {
    if (other === own || lost.includes(other.id) || startedBeside(other.id, own, records)) continue;
    if (isAcknowledged(other, own.id, records)) continue;
    if (lacksWrites(other, own, seen)) facts.push(fact("waives", other.id));
    else if ((other.is === "unknown" || other.is === "restored") && !isContinued(other, seen))
      facts.push(fact("follows", other.id));
  }
  return facts;
}

const replaces = (fact: Fact, old: Fact): boolean =>
  fact.kind === old.kind &&
  fact.owner === old.owner &&
  fact.timeline === old.timeline &&
  byProgress(fact.end, old.end) > 0;

/** A writer of release 0.7 has no alarm of its own, so it gets one before its marker is removed. */
function alarmsOfOldWriters(
  own: TimelineState,
  regained: readonly string[],
  seen: Observation,
): Alarm[] {
  const owners = seen.ids
    .filter((id) => id !== own.id)
    .filter((id) => seen.compared.find((one) => one.id === id)?.recordsOwners !== true)
    .slice(0, comparedTimelinesMax);
  return seen.records.markers
    .filter(({ timeline }) => regained.includes(timeline))
    .flatMap((marker) => owners.map((owner) => ({ ...marker, owner })))
    .filter(({ owner, timeline }) => owner !== timeline);
}
