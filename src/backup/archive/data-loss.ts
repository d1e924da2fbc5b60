// Records that a cluster has lost data. A writer that finds its cluster behind a stored timeline
// writes an empty marker object. Until an operator removes it, the marker keeps the warnings active
// and protects that timeline from retention.
import type { Archive } from "./archive.ts";

/** The cluster lacks writes that the timeline contains. */
export interface DataLoss {
  readonly clusterId: string;
  readonly timeline: string;
}

const prefix = "data-loss/cluster-";
const nameOf = ({ clusterId, timeline }: DataLoss): string => `${prefix}${clusterId}-${timeline}`;

export async function readDataLosses(archive: Archive): Promise<DataLoss[]> {
  return (await archive.store.call("listAll", prefix)).flatMap((name) => {
    const [, clusterId, timeline = ""] =
      /^([\da-f]+)-([\w-]+)$/.exec(name.slice(prefix.length)) ?? [];
    return clusterId === undefined ? [] : { clusterId, timeline };
  });
}

export async function recordDataLoss(archive: Archive, loss: DataLoss): Promise<void> {
  await archive.write(nameOf(loss), []);
}

/** Removes the markers for a timeline. Returns true if there were any. */
export async function acknowledgeDataLoss(archive: Archive, timeline: string): Promise<boolean> {
  const losses = (await readDataLosses(archive)).filter((loss) => loss.timeline === timeline);
  for (const loss of losses) await archive.remove(nameOf(loss));
  return losses.length > 0;
}
