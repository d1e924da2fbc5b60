// One snapshot on demand.
import { headName, onDemand, type Snapshot } from "../archive/names.ts";
import { expiredOnDemand, expiredTimelines, type Retention } from "../archive/retention.ts";
import { Scratch } from "../scratch.ts";
import { type BackupOptions, defaultSizes } from "./context.ts";
import { findBeginning } from "./lineage.ts";
import { finishUpload, prepareUpload, resumeUpload } from "./snapshots.ts";
import { Source } from "./source.ts";

/** Stores a snapshot, and applies the retention to those that were saved this way. */
export async function saveSnapshot(
  options: BackupOptions,
  retention: Retention,
): Promise<Snapshot> {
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
  const { run } = await findBeginning(context);
  const upload = await prepareUpload(context, { run, sequence: 0, periodOf: () => onDemand });
  await finishUpload(context, upload);
  await archive.write(headName(upload.snapshot), []);
  const timelines = await archive.timelines();
  const timeline = timelines.find(({ id }) => id === run.timeline);
  if (timeline === undefined) throw new Error(`the snapshot has vanished from ${archive.location}`);
  const rules = { ...retention, nowMs: options.host.clock.wallMs() };
  await archive.removeAll([
    ...expiredOnDemand(timeline, rules),
    ...expiredTimelines(timelines, timeline, rules),
  ]);
  return upload.snapshot;
}
