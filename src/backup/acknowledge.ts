// Ends the alarm for a lost timeline. A cluster and its copy can both lack that timeline's writes, and
// neither may accept the loss for the other.
import type { Archive } from "./archive/archive.ts";
import {
  addLossRecords,
  type Alarm,
  type Fact,
  type LossRecords,
  readLossRecords,
  removeLossRecords,
} from "./archive/data-loss.ts";
import { endOf, listHeads, runEndsOf } from "./archive/run-ends.ts";
import { isReplaced, lackedEnd } from "./loss-rules.ts";

/** Returns the owners that a cluster may still be writing. The others were replaced, as after a gap. */
async function independentOwners(
  archive: Archive,
  alarms: readonly Alarm[],
  records: LossRecords,
): Promise<string[]> {
  const ids = await archive.store.call("listTimelines");
  const owners = new Set<string>();
  for (const alarm of alarms) {
    const id = alarm.owner;
    if (!ids.includes(id) || lackedEnd(records, alarm) === undefined) continue;
    const ends = runEndsOf(await listHeads(archive, id));
    if (!isReplaced({ id, ends }, records)) owners.add(id);
  }
  return [...owners].toSorted();
}

/**
 * Accepts the loss of a timeline as far as it has been written, for the clusters that write the timelines
 * `chosen`. Returns false if no loss is recorded.
 * @throws if several clusters have the loss and none is chosen, or if a chosen one does not have it.
 */
export async function acknowledgeDataLoss(
  archive: Archive,
  timeline: string,
  chosen: readonly string[] = [],
): Promise<boolean> {
  const records = await readLossRecords(archive);
  const all = records.alarms.filter((alarm) => alarm.timeline === timeline);
  const marked = records.markers.filter((marker) => marker.timeline === timeline);
  if (all.length + marked.length === 0) return false;
  for (const id of chosen)
    if (!all.some(({ owner }) => owner === id))
      throw new Error(`timeline ${id} has no unacknowledged loss of timeline ${timeline}`);
  const owners = await independentOwners(archive, all, records);
  if (chosen.length === 0 && owners.length > 1)
    throw new Error(
      `several timelines lack writes of timeline ${timeline}, and they may belong to different clusters: ${owners.join(", ")}. ` +
        "Add --for with your cluster's timeline, which the backup-store line of `quorate doctor` names. " +
        "If they are all yours, run the command for each",
    );
  const others = chosen.length === 0 ? [] : owners.filter((id) => !chosen.includes(id));
  const alarms = all.filter(({ owner }) => others.length === 0 || chosen.includes(owner));
  const kept = all.filter((alarm) => !alarms.includes(alarm));
  const markers = marked.filter(
    ({ clusterId }) => !kept.some((one) => one.clusterId === clusterId),
  );
  const end = endOf(runEndsOf(await listHeads(archive, timeline)));
  const facts = alarms.map(({ owner }): Fact => ({ kind: "waives", owner, timeline, end }));
  await addLossRecords(archive, { facts });
  await removeLossRecords(archive, { alarms, markers });
  return true;
}
