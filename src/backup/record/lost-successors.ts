// Detects the writes that a cluster's members accepted under another cluster ID, before they returned to
// their earlier data. That happens if a volume is missing for one boot, or if a restore is undone.
import type { Archive } from "../archive/archive.ts";
import type { LossRecords } from "../archive/data-loss.ts";
import { readManifestOfRun } from "../archive/manifest.ts";
import { isGivenUp } from "../archive/predecessor.ts";
import { endOf, listHeads, runEndsOf } from "../archive/run-ends.ts";
import {
  isAcknowledged,
  isReplaced,
  isReplacement,
  startedBeside,
  type TimelineState,
} from "../loss-rules.ts";

/** Returns these timelines, and all that came after them through gaps and restores. */
function withLaterOnes(ids: readonly string[], { facts }: LossRecords): Set<string> {
  const found = new Set(ids);
  for (const id of found)
    for (const { owner, timeline } of facts.filter(isReplacement))
      if (timeline === id) found.add(owner);
  return found;
}

/** `own` is the timeline that the cluster wrote before. */
export async function findLostSuccessors(
  archive: Archive,
  own: TimelineState,
  { clusterId, members }: { clusterId: string; members: readonly string[] },
  records: LossRecords,
): Promise<TimelineState[]> {
  const startedAfter = records.facts
    .filter(({ timeline, owner }) => timeline === own.id && !startedBeside(owner, own, records))
    .map(({ owner }) => owner)
    // A restored cluster has given up its predecessor, even if the old machines run again.
    .filter((id) => !withLaterOnes([id], records).has(own.id));
  const lost: TimelineState[] = [];
  let hasWrites = false;
  for (const id of withLaterOnes(startedAfter, records)) {
    const heads = await listHeads(archive, id);
    const state = { id, ends: runEndsOf(heads) };
    const { revision } = endOf(state.ends);
    if (revision <= 1 || isAcknowledged(state, own.id, records)) continue;
    const manifest = await readManifestOfRun(archive, heads.at(-1)!.run);
    if (manifest === undefined || manifest.mark.clusterId === clusterId) continue;
    if (!manifest.members.some((name) => members.includes(name))) continue;
    const beganEmpty = records.facts.some(({ kind, owner }) => kind === "lacks" && owner === id);
    hasWrites ||= beganEmpty || revision > (manifest.startRevision ?? 1);
    if (isReplaced(state, records)) continue;
    const timeline = await archive.recent(id);
    if (timeline !== undefined && !(await isGivenUp(archive, timeline))) lost.push(state);
  }
  return hasWrites ? lost : [];
}
