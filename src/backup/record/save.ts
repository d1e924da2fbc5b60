// Saves a single snapshot on demand.
import { headName, onDemand, type Snapshot } from "../archive/names.ts";
import type { Retention } from "../archive/retention.ts";
import { Scratch } from "../scratch.ts";
import { type BackupOptions, defaultSizes } from "./context.ts";
import { findBeginning } from "./beginning.ts";
import { FullStorage } from "./full-storage.ts";
import { pruneSaved, pruneTimelines } from "./pruner.ts";
import { SnapshotChecks } from "./snapshot-checks.ts";
import { finishUpload, prepareUpload, resumeUpload } from "./snapshots.ts";
import { Source } from "./source.ts";

/** Stores a snapshot, and applies the retention to the snapshots that were saved on demand. */
export async function saveSnapshot(
  options: BackupOptions,
  retention: Retention,
): Promise<Snapshot> {
  using scratch = new Scratch(options.host.disk, options.scratchStem);
  await using wire = options.connect();
  const connected = {
    sizes: defaultSizes,
    ...options,
    scratch,
    checks: new SnapshotChecks(),
    source: await Source.open(wire, options.timeoutMs),
  };
  const { freeSpace } = new FullStorage(connected, retention, "saved");
  const archive = options.archive.whenFull(freeSpace);
  const context = { ...connected, archive };
  await resumeUpload(context);
  const { run } = await findBeginning(context);
  const upload = await prepareUpload(context, { run, sequence: 0, periodOf: () => onDemand });
  await finishUpload(context, upload);
  await archive.write(headName(upload.snapshot), []);
  const rules = { ...retention, nowMs: options.host.clock.wallMs() };
  await pruneSaved(archive, run.timeline, rules, upload.snapshot);
  await pruneTimelines(archive, run.timeline, rules);
  return upload.snapshot;
}
