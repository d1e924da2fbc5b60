// Records that a cluster has lost data. A writer that finds its cluster behind a stored timeline
// writes an empty marker object. Until an operator removes it, the marker keeps the warnings active
// and protects that timeline from retention.
//
// A writer whose cluster has the lost writes also removes the marker, because the lost volume may be back.
// But its cluster may be only a copy, so it leaves a "regained" object for each other recent timeline.
// If the cluster that lacks the writes is still writing one of those, its writer puts the marker back.
import type { Archive } from "./archive.ts";

/** The cluster lacks writes that the timeline contains. */
export interface DataLoss {
  readonly clusterId: string;
  readonly timeline: string;
}

/** A removed marker that still applies to the writer of `otherTimeline`. */
interface Regained extends DataLoss {
  readonly otherTimeline: string;
}

const folder = "data-loss/";
const nameOf = ({ clusterId, timeline }: DataLoss): string =>
  `${folder}cluster-${clusterId}-${timeline}`;
const regainedName = ({ clusterId, timeline, otherTimeline }: Regained): string =>
  `${folder}regained-${clusterId}-${timeline}.${otherTimeline}`;

async function readRecords(
  archive: Archive,
): Promise<{ losses: DataLoss[]; regained: Regained[] }> {
  const losses: DataLoss[] = [];
  const regained: Regained[] = [];
  for (const name of await archive.store.call("listAll", folder)) {
    const [, kind, clusterId = "", timeline = "", otherTimeline] =
      /^(\w+)-([\da-f]+)-([\w-]+)(?:\.([\w-]+))?$/.exec(name.slice(folder.length)) ?? [];
    if (kind === "cluster" && otherTimeline === undefined) losses.push({ clusterId, timeline });
    if (kind === "regained" && otherTimeline !== undefined)
      regained.push({ clusterId, timeline, otherTimeline });
  }
  return { losses, regained };
}

export const readDataLosses = async (archive: Archive): Promise<DataLoss[]> =>
  (await readRecords(archive)).losses;

export async function recordDataLoss(archive: Archive, loss: DataLoss): Promise<void> {
  await archive.write(nameOf(loss), []);
}

/** Removes a marker because a cluster has the lost writes. That cluster writes none of `otherTimelines`. */
export async function regainDataLoss(
  archive: Archive,
  loss: DataLoss,
  otherTimelines: readonly string[],
): Promise<void> {
  for (const otherTimeline of otherTimelines)
    await archive.write(regainedName({ ...loss, otherTimeline }), []);
  await archive.remove(nameOf(loss));
}

/**
 * Returns the losses of the cluster that writes `own.timeline`. It first puts back the markers that
 * another cluster's writer has removed.
 */
export async function renewDataLosses(
  archive: Archive,
  own: { clusterId: string; timeline: string },
): Promise<DataLoss[]> {
  const records = await readRecords(archive);
  const losses = records.losses.filter(({ clusterId }) => clusterId === own.clusterId);
  for (const loss of records.regained) {
    if (loss.clusterId !== own.clusterId || loss.otherTimeline !== own.timeline) continue;
    // The other writer may be about to remove this marker.
    if (losses.some(({ timeline }) => timeline === loss.timeline)) continue;
    if ((await archive.store.call("folders")).includes(loss.timeline)) {
      await recordDataLoss(archive, loss);
      losses.push(loss);
    }
    await archive.remove(regainedName(loss));
  }
  return losses;
}

/** Removes the markers for a timeline for good. Returns true if there were any. */
export async function acknowledgeDataLoss(archive: Archive, timeline: string): Promise<boolean> {
  const records = await readRecords(archive);
  for (const loss of records.regained)
    if (loss.timeline === timeline) await archive.remove(regainedName(loss));
  const losses = records.losses.filter((loss) => loss.timeline === timeline);
  for (const loss of losses) await archive.remove(nameOf(loss));
  return losses.length > 0;
}
