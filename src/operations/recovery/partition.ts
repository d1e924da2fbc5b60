// Tells a partition from a loss, where both sides reach the backup store. An idle cluster gives no such proof.
import { type Archive, hasPeerUrl, type TimelineReport } from "../../backup/index.ts";
import { nodeClock } from "../../io/host/node/index.ts";
import { isRunning, namesOf, type Peers, refuse } from "../machine/index.ts";

/** Several uploads of a busy cluster, at the default interval. */
const watchedMs = 2000;

/** Whether the last timeline of these members gets new revisions, while some of them are silent. */
export async function isWrittenElsewhere(
  archive: Archive,
  reports: readonly TimelineReport[],
  { self, others }: Peers,
): Promise<boolean> {
  if (!others.some(({ kind }) => kind === "silent") || (isRunning(self) && self.hasLeader))
    return false;
  const urls = others.map(({ url }) => url);
  const own = reports.findLast((report) => hasPeerUrl(report, urls));
  if (own === undefined) return false;
  await new Promise<void>((resolve) => nodeClock.after(watchedMs, resolve));
  return ((await archive.recent(own.id))?.newest.revision ?? 0) > own.lastRevision;
}

export const refusePartition = ({ others }: Peers): never =>
  refuse(
    `the backup gets new writes right now, so a quorum serves among ${namesOf(others)}: this is a network partition.`,
    "Mend the network. To give up that side, first stop its members",
  );
