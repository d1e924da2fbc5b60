// Saves a single snapshot on demand.
import type { Archive } from "../archive/archive.ts";
import { forgetTimelines } from "../archive/data-loss.ts";
import { headName, onDemand, type Snapshot } from "../archive/names.ts";
import {
  expiredOnDemand,
  impliesOtherObjects,
  type Retention,
  type Rules,
} from "../archive/retention.ts";
import { irreplaceable } from "../candidates.ts";
import { follows, inspectTimelines } from "../inspect.ts";
import { Scratch } from "../scratch.ts";
import { forEachConcurrently, parallelRequests } from "../waiting.ts";
import { type BackupOptions, defaultSizes } from "./context.ts";
import { findBeginning } from "./beginning.ts";
import { pruneTimelines } from "./pruner.ts";
import { finishUpload, prepareUpload, resumeUpload } from "./snapshots.ts";
import { Source } from "./source.ts";

/** Stores a snapshot, and applies the retention to the snapshots that were saved on demand. */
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
  const rules = { ...retention, nowMs: options.host.clock.wallMs() };
  await pruneSaved(archive, run.timeline, rules);
  await pruneTimelines(archive, run.timeline, rules);
  return upload.snapshot;
}

/**
 * Removes expired on-demand snapshots. If the cluster compacts between two saves, each save begins
 * a new timeline. The snapshots are therefore counted across the cluster's earlier timelines, as
 * long as each timeline follows the one before it.
 */
export async function pruneSaved(archive: Archive, current: string, rules: Rules): Promise<void> {
  const timelines = await archive.timelines({ withoutChanges: true });
  const reports = await inspectTimelines(archive, timelines);
  let oldest = reports.find(({ id }) => id === current);
  if (oldest === undefined) throw new Error(`the snapshot no longer exists in ${archive.location}`);
  const spared = irreplaceable(reports);
  const history = new Set([current]);
  for (const report of reports.toReversed()) {
    if (report.id === current || report.clusterId !== oldest.clusterId || !report.newestRestorable)
      continue;
    if (!follows(oldest, report)) break;
    oldest = report;
    if (!spared.has(report.id)) history.add(report.id);
  }
  const expired = expiredOnDemand(
    timelines.filter(({ id }) => history.has(id)),
    rules,
  );
  for (const group of [
    expired.filter(impliesOtherObjects),
    expired.filter((object) => !impliesOtherObjects(object)),
  ])
    await forEachConcurrently(group, parallelRequests, ({ name }) => archive.remove(name));
  const left = new Set(await archive.store.call("folders"));
  await forgetTimelines(
    archive,
    [...history].filter((id) => !left.has(id)),
  );
}
