// Finds the timelines that were written from a cluster's address under other cluster IDs. The ID changes
// with a restore or a bootstrap, and changes back when an earlier volume returns. So these timelines are
// compared and judged like those with the cluster's own ID.
import type { LossRecords } from "../archive/data-loss.ts";
import { listHeads, runEndsOf } from "../archive/run-ends.ts";
import { isAcknowledged, isReplaced, type TimelineState } from "../loss-rules.ts";
import type { Context } from "./context.ts";
import { readOtherManifest } from "./other-manifest.ts";
import type { Members } from "./source.ts";

interface Wanted extends Members {
  readonly clusterId: string;
  /** These timelines are returned whatever their address. */
  readonly alarmed: readonly string[];
}

/** Reads only heads and manifests. It leaves out the timelines that were replaced or acknowledged. */
export async function findUnderOtherIds(
  context: Context,
  ids: readonly string[],
  { clusterId, members, peerUrls, alarmed }: Wanted,
  records: LossRecords,
): Promise<TimelineState[]> {
  const found: TimelineState[] = [];
  for (const id of ids) {
    const heads = await listHeads(context.archive, id);
    const state = { id, ends: runEndsOf(heads) };
    if (heads.length === 0 || isReplaced(state, records)) continue;
    const manifest = await readOtherManifest(context, heads.at(-1)!.run);
    if (manifest === undefined || manifest.mark.clusterId === clusterId) continue;
    if (isAcknowledged({ ...state, knownCopies: manifest.knownCopies }, undefined, records))
      continue;
    // Unrelated single members often have the default peer URL.
    const hasName = manifest.members.some((name) => members.includes(name));
    const hasUrl = manifest.peerUrls?.some((url) => peerUrls.includes(url)) === true;
    if ((hasName && hasUrl) || alarmed.includes(id)) found.push(state);
  }
  return found;
}
