// One snapshot on demand.
import { noParent, onDemand, type Snapshot } from "../archive/names.ts";
import { expiredOnDemand } from "../archive/retention.ts";
import { Scratch } from "../scratch.ts";
import { type BackupOptions, defaultSizes } from "./context.ts";
import { findBeginning } from "./lineage.ts";
import { finishUpload, prepareUpload, resumeUpload } from "./snapshots.ts";
import { Source } from "./source.ts";

/** Stores a snapshot, and keeps the newest `retention` of those that were saved this way. */
export async function saveSnapshot(options: BackupOptions, retention: number): Promise<Snapshot> {
  const { archive } = options;
  using scratch = new Scratch(options.host.disk, options.scratchStem);
  await using wire = options.connect();
  const context = {
    sizes: defaultSizes,
    ...options,
    scratch,
    source: await Source.open(wire, options.timeoutMs),
  };
  await resumeUpload(context);
  const run = { ...(await findBeginning(context)).run, parent: noParent, sequence: 0 };
  const upload = await prepareUpload(context, { run, sequence: 0, periodOf: () => onDemand });
  await finishUpload(context, upload);
  const timeline = await archive.timeline(run.timeline);
  if (timeline !== undefined) await archive.removeAll(expiredOnDemand(timeline, retention));
  return upload.snapshot;
}
