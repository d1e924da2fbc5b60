// A writer that finds its cluster behind a stored history leaves an empty object in the store. The object
// keeps the warnings going and the history safe from retention, until an operator removes it.
import type { Archive } from "./archive.ts";

/** The cluster lacks writes that the timeline holds. */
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

/** Returns whether a loss of that timeline was recorded. */
export async function acknowledgeDataLoss(archive: Archive, timeline: string): Promise<boolean> {
  const losses = (await readDataLosses(archive)).filter((loss) => loss.timeline === timeline);
  for (const loss of losses) await archive.remove(nameOf(loss));
  return losses.length > 0;
}
