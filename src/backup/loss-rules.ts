// What the records of losses mean for one timeline. Writers, the doctor and the commands all use these
// rules. None of them reads a clock or a timestamp.
import { type DataLoss, type Fact, hasAlarm, type LossRecords } from "./archive/data-loss.ts";
import { byProgress, endOf, type RunEnd } from "./archive/run-ends.ts";

/** What the rules need to know about a timeline, from its heads and its manifest. */
export interface TimelineState {
  readonly id: string;
  readonly ends?: readonly RunEnd[] | undefined;
  readonly knownCopies?: readonly string[] | undefined;
  readonly recordsOwners?: boolean | undefined;
}

/** Returns the end that `timeline` had when a writer of `owner` last lacked its writes, or succeeded it. */
export const lackedEnd = (
  { facts }: LossRecords,
  { owner, timeline }: Pick<Fact, "owner" | "timeline">,
): RunEnd | undefined =>
  facts
    .filter(({ kind }) => kind === "lacks" || kind === "succeeds")
    .filter((fact) => fact.owner === owner && fact.timeline === timeline)
    .map(({ end }) => end)
    .toSorted(byProgress)
    .at(-1);

/**
 * Returns true if the writer of timeline `id` started while a writer of `running` kept uploading. A
 * cluster must stop before it can lose data, so `running` has never had the writes of `id`.
 */
export function startedBeside(id: string, running: TimelineState, records: LossRecords): boolean {
  const then = lackedEnd(records, { owner: id, timeline: running.id });
  const now = running.ends?.find(({ run }) => run === then?.run);
  // The manifest remembers the answer after retention has removed that run.
  if (now === undefined) return running.knownCopies?.includes(id) === true;
  return now.sequence > then!.sequence;
}

/** Returns the facts about a timeline that has not been written since. Retention can move its end back. */
export const currentFacts = ({ id, ends = [] }: TimelineState, { facts }: LossRecords): Fact[] =>
  facts.filter(({ timeline, end }) => timeline === id && byProgress(end, endOf(ends)) >= 0);

const isReplacement = ({ kind }: Fact): boolean => kind === "follows" || kind === "succeeds";

/** Returns true if another timeline took this one's place after a gap or a restore, and it has not been written since. */
export const isReplaced = (timeline: TimelineState, records: LossRecords): boolean =>
  currentFacts(timeline, records).some(isReplacement);

/**
 * Returns true if the loss of everything in `lost` has been acknowledged for the writer of `ownId`. An
 * acknowledgement also holds for later timelines, unless it was given for what may be a copy.
 */
export const isAcknowledged = (
  lost: TimelineState,
  ownId: string | undefined,
  records: LossRecords,
): boolean =>
  currentFacts(lost, records)
    // A fact whose alarm is gone counts as acknowledged, even without a `waives`.
    .filter((fact) => !isReplacement(fact) && !hasAlarm(records.alarms, fact))
    .some(({ owner }) => owner === ownId || !startedBeside(owner, lost, records));

/** Returns the timelines whose writers have recorded this loss. A stored marker may have none. */
export const ownersOf = ({ clusterId, timeline }: DataLoss, records: LossRecords): string[] =>
  records.alarms
    .filter((alarm) => alarm.clusterId === clusterId && alarm.timeline === timeline)
    .filter((alarm) => lackedEnd(records, alarm) !== undefined)
    .map(({ owner }) => owner);

/**
 * Returns the timelines whose writes the cluster that writes `own` is recorded to lack: those of its
 * alarms, and those of the markers that may be its own.
 */
export function lossesOf(own: TimelineState, clusterId: string, records: LossRecords): string[] {
  const alarms = records.alarms.filter(({ owner }) => owner === own.id);
  const markers = records.markers
    .filter((marker) => own.recordsOwners !== true || ownersOf(marker, records).length === 0)
    .filter(({ timeline }) => timeline !== own.id && !startedBeside(timeline, own, records));
  const losses = [...alarms, ...markers].filter((loss) => loss.clusterId === clusterId);
  return [...new Set(losses.map(({ timeline }) => timeline))];
}
