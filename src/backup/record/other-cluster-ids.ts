// Finds the timelines that were written from a cluster's address under other cluster IDs. The ID changes
// with a restore or a bootstrap, and changes back when an earlier volume returns. So these timelines are
// compared and judged like those with the cluster's own ID.
import type { LossRecords } from "../archive/data-loss.ts";
import { readManifestOfRun } from "../archive/manifest.ts";
import { listHeads, runEndsOf } from "../archive/run-ends.ts";
import { isAcknowledged, isReplaced, type TimelineState } from "../loss-rules.ts";
import type { Context } from "./context.ts";

/** Reads only heads and manifests. It leaves out the timelines that were replaced or acknowledged. */
export async function findUnderOtherIds(
  { archive }: Context,
  ids: readonly string[],
  { clusterId, peerUrls }: { clusterId: string; peerUrls: readonly string[] },
  records: LossRecords,
): Promise<TimelineState[]> {
  const found: TimelineState[] = [];
  for (const id of ids) {
    const heads = await listHeads(archive, id);
    const state = { id, ends: runEndsOf(heads) };
    if (heads.length === 0 || isReplaced(state, records)) continue;
    const manifest = await readManifestOfRun(archive, heads.at(-1)!.run);
    if (manifest === undefined || manifest.mark.clusterId === clusterId) continue;
    if (isAcknowledged({ ...state, knownCopies: manifest.knownCopies }, undefined, records))
      continue;
    if (manifest.peerUrls?.some((url) => peerUrls.includes(url))) found.push(state);
  }
  return found;
}
