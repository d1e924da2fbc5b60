// Reads and writes the empty objects that record which timeline lacks the writes of which. The rules that
// use them are in ../loss-rules.ts, and docs/internals/backup.md explains both.
import type { Archive } from "./archive.ts";
import { byProgress, type RunEnd } from "./run-ends.ts";

/**
 * A marker: some cluster with this ID lacks writes of the timeline. It protects
 * the timeline from retention, and makes a restore ask.
 */
export interface DataLoss {
  readonly clusterId: string;
  readonly timeline: string;
}

/** The cluster that writes the timeline `owner` has this loss, and nobody has acknowledged it. */
export interface Alarm extends DataLoss {
  readonly owner: string;
}

/** What was true of `owner` when `timeline` had reached `end`. It stays after an acknowledgement. */
export interface Fact {
  /**
   * - lacks: `owner` lacks writes of `timeline`.
   * - waives: it lacks them, and that needs no alarm, usually because an operator has acknowledged it.
   * - follows: it has taken the place of `timeline` with no sign of a loss, as after a gap.
   * - succeeds: it began at the same address under a new cluster ID, and reported no loss, as after a restore.
   */
  readonly kind: "lacks" | "waives" | "follows" | "succeeds";
  readonly owner: string;
  readonly timeline: string;
  readonly end: RunEnd;
}

export interface LossRecords {
  readonly markers: readonly DataLoss[];
  readonly alarms: readonly Alarm[];
  readonly facts: readonly Fact[];
}

const folder = "data-loss/";
const markerName = ({ clusterId, timeline }: DataLoss): string =>
  `${folder}cluster-${clusterId}-${timeline}`;
/** Despite its name, this object is an alarm. */
const alarmName = ({ clusterId, timeline, owner }: Alarm): string =>
  `${folder}regained-${clusterId}-${timeline}.${owner}`;
const factName = ({ kind, owner, timeline, end }: Fact): string =>
  `${folder}${kind}.${owner}.${timeline}.${end.run}-${end.sequence}-${end.revision}`;

const lossPattern = /^(cluster|regained)-([\da-f]+)-([\w-]+)(?:\.(\d[\w-]+))?$/;
const factPattern = /^(lacks|waives|follows|succeeds)\.([\w-]+)\.([\w-]+)\.([\da-f]+)-(\d+)-(\d+)$/;

function parseFact(name: string): Fact | undefined {
  const [, kind, owner = "", timeline = "", run = "", sequence, revision] =
    factPattern.exec(name) ?? [];
  if (kind === undefined) return undefined;
  const end = { run, sequence: Number(sequence), revision: Number(revision) };
  return { kind: kind as Fact["kind"], owner, timeline, end };
}

export async function readLossRecords(archive: Archive): Promise<LossRecords> {
  const paths = await archive.store.call("listAll", folder);
  const names = paths.map((path) => path.slice(folder.length));
  const markers: DataLoss[] = [];
  const alarms: Alarm[] = [];
  for (const name of names) {
    const [, kind, clusterId = "", timeline = "", owner] = lossPattern.exec(name) ?? [];
    if (kind === "cluster" && owner === undefined) markers.push({ clusterId, timeline });
    if (kind === "regained" && owner !== undefined) alarms.push({ clusterId, timeline, owner });
  }
  return { markers, alarms, facts: names.flatMap((name) => parseFact(name) ?? []) };
}

export const readDataLosses = async (archive: Archive): Promise<readonly DataLoss[]> =>
  (await readLossRecords(archive)).markers;

/**
 * The order makes an interruption harmless. A fact without its alarm would count as acknowledged, and
 * a marker without both would apply to every cluster with that ID.
 */
export async function addLossRecords(
  archive: Archive,
  { alarms = [], facts = [], markers = [] }: Partial<LossRecords>,
): Promise<void> {
  for (const name of [...alarms.map(alarmName), ...facts.map(factName), ...markers.map(markerName)])
    await archive.write(name, []);
}

/** Facts go before their alarms for the same reason. Markers go last, or an alarm's owner would put them back. */
export async function removeLossRecords(
  archive: Archive,
  { facts = [], alarms = [], markers = [] }: Partial<LossRecords>,
): Promise<void> {
  for (const name of [...facts.map(factName), ...alarms.map(alarmName), ...markers.map(markerName)])
    await archive.remove(name);
}

/**
 * Removes the records about timelines that no longer exist. The acknowledgements that they own stay,
 * because their cluster may have continued in another timeline.
 */
export async function forgetTimelines(archive: Archive, ids: readonly string[]): Promise<void> {
  if (ids.length === 0) return;
  const records = await readLossRecords(archive);
  const isAboutThem = ({ timeline }: DataLoss | Fact): boolean => ids.includes(timeline);
  const alarms = records.alarms.filter((alarm) => isAboutThem(alarm) || ids.includes(alarm.owner));
  const facts = records.facts.filter((fact) => isAboutThem(fact) || hasAlarm(alarms, fact));
  // A marker that loses its last owner would apply again to a cluster that has acknowledged it.
  const isSettled = ({ timeline }: DataLoss): boolean => {
    const owners = records.alarms.filter((alarm) => alarm.timeline === timeline);
    const about = records.facts.filter((fact) => fact.timeline === timeline);
    const waivesAll = ({ kind, end }: Fact): boolean =>
      kind === "waives" && about.every((fact) => byProgress(end, fact.end) >= 0);
    return (
      owners.length > 0 && owners.every((one) => alarms.includes(one)) && about.some(waivesAll)
    );
  };
  const markers = records.markers.filter((marker) => isAboutThem(marker) || isSettled(marker));
  await removeLossRecords(archive, { facts, alarms, markers });
}

export const hasAlarm = (
  alarms: readonly Alarm[],
  { owner, timeline }: Pick<Alarm, "owner" | "timeline">,
): boolean => alarms.some((alarm) => alarm.owner === owner && alarm.timeline === timeline);
