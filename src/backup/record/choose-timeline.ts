// Decides which timeline a starting writer continues, and which losses it reports. This is a pure function
// of what observe-timelines.ts has read, and beginning.ts carries the decision out.
//
// The rule is that a cluster has lost every timeline whose writes it lacks. `excuseFor` lists the exceptions.
// These rules are frozen: docs/internals/backup.md says when they may change. After a change, run
// `npm run sim -- --backup`, which checks the rule with arbitrary clocks (sim/backup/losses.ts).
import { assert } from "../../base/index.ts";
import type { Fact, LossRecords } from "../archive/data-loss.ts";
import { byProgress, endOf } from "../archive/run-ends.ts";
import {
  currentFacts,
  isAcknowledged,
  lossesOf,
  ownersOf,
  startedBeside,
  type TimelineState,
} from "../loss-rules.ts";
import { isReadable, type Verdict } from "./comparison.ts";

export interface ComparedTimeline extends TimelineState {
  /** How the cluster's data compares with the timeline's end. */
  readonly is: Verdict["is"];
  /** Set if it was written from the cluster's address under another cluster ID. */
  readonly otherClusterId?: string | undefined;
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
  /** The timelines that have the cluster's ID or address, or cannot be read, with the last written one first. */
  readonly compared: readonly ComparedTimeline[];
  /** See lost-predecessor.ts. Only `givenUp` excuses its loss. */
  readonly lostPredecessor?: TimelineState | undefined;
  /** The timelines that differ from the cluster, but only after its last compaction. */
  readonly sharingHistory?: readonly string[];
  /** If the cluster was restored under a new ID, the timelines that were written from its address until now. */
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
  const { clusterId, compared, lostPredecessor, records } = seen;
  // A new timeline does not know which one it follows, so it takes over every marker of its cluster ID.
  const own: TimelineState = longestMatch(compared) ?? { id: seen.newId, recordsOwners: false };
  const regained = compared.filter(hasAllWrites).map(({ id }) => id);
  const detected = compared.filter(
    (other) => lacksWrites(other, own, seen) && excuseFor(other, own, seen) === undefined,
  );
  const lost = seen.ids.filter(
    (id) =>
      detected.some((other) => other.id === id) ||
      (id === lostPredecessor?.id && !seen.givenUp.includes(id)),
  );
  for (const id of lossesOf(own, clusterId, records))
    if (
      seen.ids.includes(id) &&
      !regained.includes(id) &&
      !lost.includes(id) &&
      !isLeftToAbandonedOwners(id, own, seen)
    )
      lost.push(id);

  const markers = lost.map((timeline) => ({ clusterId, timeline }));
  const alarms = markers.map((marker) => ({ ...marker, owner: own.id }));
  const facts = factsOf(own, lost, seen);
  assert(!lost.includes(own.id), "a writer does not continue a timeline that it reports as lost");
  assert(
    facts.every(({ kind, timeline }) => kind === "lacks" || !lost.includes(timeline)),
    "a lost timeline is not also recorded as followed or waived",
  );
  return {
    id: own.id,
    lost,
    knownCopies: seen.ids.filter((id) => startedBeside(id, own, records) && !lost.includes(id)),
    added: { markers, facts, alarms },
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

function lacksWrites(other: ComparedTimeline, own: TimelineState, seen: Observation): boolean {
  if (other.restorableRevision <= 1) return false;
  return other.is === "unknown" ? hasDiverged(other, own, seen) : other.is === "different";
}

/** The revisions to compare are compacted, but the facts may show that `other` left the cluster's history. */
function hasDiverged(other: ComparedTimeline, own: TimelineState, seen: Observation): boolean {
  const { compared, sharingHistory = [], records } = seen;
  if (other.otherClusterId !== undefined) {
    const withOwnId = compared.filter((one) => isReadable(one) && one.otherClusterId === undefined);
    return withLaterOnes(
      withOwnId.map(({ id }) => id),
      records.facts,
    ).has(other.id);
  }
  const history = [own.id, ...sharingHistory];
  const isGap = ({ kind }: Fact): boolean => kind === "follows";
  const away = records.facts.filter((fact) => !isGap(fact) || !history.includes(fact.timeline));
  const hasWrites =
    other.lastRevision > other.startRevision ||
    away.some((fact) => isGap(fact) && fact.owner === other.id);
  return hasWrites && withLaterOnes(history, away).has(other.id);
}

/** Returns these timelines, those whose writers found one of them in the storage, and so on. */
function withLaterOnes(ids: readonly string[], facts: readonly Fact[]): Set<string> {
  const found = new Set(ids);
  for (const id of found)
    for (const { owner, timeline } of facts) if (timeline === id) found.add(owner);
  return found;
}

type Excuse = "copy" | "acknowledged" | "continued" | "judged without owners";

/** Says why the cluster has not lost `other`, although it lacks its writes. */
function excuseFor(
  other: ComparedTimeline,
  own: TimelineState,
  seen: Observation,
): Excuse | undefined {
  if (startedBeside(other.id, own, seen.records)) return "copy";
  if (isAcknowledged(other, own.id, seen.records) || seen.givenUp.includes(other.id))
    return "acknowledged";
  if (isContinued(other, seen) || wasRestoredOver(other, seen)) return "continued";
  if (wasJudgedWithoutOwners(other, seen)) return "judged without owners";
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

/** The cluster was restored in the place of `other`, whose machines may have run again, but without a write. */
const wasRestoredOver = (other: ComparedTimeline, { compared, records }: Observation): boolean =>
  records.facts
    .filter(({ kind, timeline }) => kind === "succeeds" && timeline === other.id)
    .filter(({ end }) => end.revision === other.lastRevision)
    .some(({ owner }) => compared.some((one) => one.id === owner && hasAllWrites(one)));

/**
 * After two reverts, the timeline between them keeps its alarm, although nobody writes it any more. That
 * alarm is not taken over if the loss of both timelines has been acknowledged.
 */
function isLeftToAbandonedOwners(id: string, own: TimelineState, seen: Observation): boolean {
  const { clusterId, compared, records } = seen;
  const isGivenUp = (timeline: string): boolean => {
    const state = compared.find((one) => one.id === timeline);
    if (state !== undefined) return timeline !== own.id && isAcknowledged(state, own.id, records);
    return records.facts.some((fact) => fact.kind === "waives" && fact.timeline === timeline);
  };
  const owners = ownersOf({ clusterId, timeline: id }, records);
  return owners.length > 0 && [id, ...owners].every(isGivenUp);
}

/**
 * A writer without `recordsOwners` left no trace of a gap or an acknowledgement. If one wrote last, its markers
 * stand for the timelines before its own. This is the only use of the order of `compared`, which comes from
 * timestamps. It is needed once, because the result is stored as a fact.
 */
function wasJudgedWithoutOwners(
  other: ComparedTimeline,
  { compared, records }: Observation,
): boolean {
  const readable = compared
    .filter(isReadable)
    .filter((one) => one.otherClusterId === undefined || other.otherClusterId !== undefined);
  const last = longestMatch(compared) ?? readable.find((one) => one.restorableRevision > 0)!;
  if (last.recordsOwners === true || other.knownCopies?.includes(last.id) === true) return false;
  const isMarked = records.markers.some(
    ({ clusterId, timeline }) => clusterId === last.otherClusterId && timeline === other.id,
  );
  return !isMarked && compared.indexOf(last) < compared.indexOf(other);
}

/** Returns what the writer has learnt about the other timelines, so that later writers need not judge them again. */
function factsOf(own: TimelineState, lost: readonly string[], seen: Observation): Fact[] {
  const { compared, lostPredecessor, succeeded = [], records } = seen;
  const known = [...compared, lostPredecessor, ...succeeded];
  const fact = (kind: Fact["kind"], timeline: string): Fact => {
    const ends = known.find((one) => one?.id === timeline)?.ends ?? [];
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
