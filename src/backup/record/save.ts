// Saves a single snapshot on demand.
import { headName, onDemand, partNames, type Snapshot, snapshotName } from "../archive/names.ts";
import { activeMs, type Retention } from "../archive/retention.ts";
import { Scratch } from "../scratch.ts";
import { StorageFullError } from "../store/object-store.ts";
import { type BackupOptions, type Context, defaultSizes } from "./context.ts";
import { findBeginning } from "./beginning.ts";
import { FullStorage } from "./full-storage.ts";
import { pruneSaved, pruneTimelines } from "./pruner.ts";
import { SnapshotChecks } from "./snapshot-checks.ts";
import { finishUpload, prepareUpload, resumeUpload, type Upload } from "./snapshots.ts";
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
  await storeSnapshot(context, upload);
  await archive.write(headName(upload.snapshot), []);
  const rules = { ...retention, nowMs: options.host.clock.wallMs() };
  await pruneSaved(archive, run.timeline, rules, upload.snapshot);
  await pruneTimelines(archive, run.timeline, rules);
  return upload.snapshot;
}

async function storeSnapshot(context: Context, upload: Upload): Promise<void> {
  const { archive, host } = context;
  const { snapshot } = upload;
  try {
    await finishUpload(context, upload);
  } catch (error) {
    // The next save may have another scratch folder, and these parts would then only take its space.
    if (error instanceof StorageFullError)
      await archive.store.call("removeIncomplete", snapshot).catch(() => {});
    throw error;
  }
  if (host.clock.wallMs() < snapshot.timeMs + activeMs) return;
  // A writer that found the storage full may have taken so slow an upload for an abandoned one.
  const stored = new Set(await archive.store.call("listAll", snapshotName(snapshot)));
  if (!partNames(snapshot).every((name) => stored.has(name)))
    throw new Error(
      `parts of the snapshot were removed from ${archive.location} during its upload`,
    );
}
