// Begins a writer's run: it observes the storage, chooses a timeline, and stores the records of any loss
// and the run's manifest.
//
// A cluster ID does not identify a history: a cluster that was restored or bootstrapped again may
// have the same ID as the old one. A writer therefore continues a timeline only if it can prove
// that the newest stored state is part of the cluster's history (comparison.ts).
import { assert } from "../../base/index.ts";
import { addLossRecords, type LossRecords, removeLossRecords } from "../archive/data-loss.ts";
import type { Manifest } from "../archive/manifest.ts";
import { manifestName, noParent, randomId, type Run, type Snapshot } from "../archive/names.ts";
import { leadsTo, type Timeline } from "../archive/timeline.ts";
import { sleep } from "../waiting.ts";
import { type Choice, chooseTimeline } from "./choose-timeline.ts";
import { positionOf, type Stored } from "./comparison.ts";
import type { Context } from "./context.ts";
import { type Instant, instantOf } from "./lag-tracker.ts";
import { type Compared, hasData, observeTimelines } from "./observe-timelines.ts";
import type { Position } from "./source.ts";
import { reportFailure } from "./status.ts";

/** Writers that begin a timeline at the same moment back off and retry, at most this many times. */
const newTimelineAttemptsMax = 6;
const newTimelinePauseMsMax = 500;
/**
 * If failures of the storage have made a comparison this old, the cluster may have been replaced since.
 * A gRPC proxy would hide that from the sentinel.
 */
const comparisonAgeMsMax = 2000;

export interface Beginning {
  readonly run: Run;
  readonly position: Position;
  /** When `position` was requested. Slow backup storage may have delayed the writer since then. */
  readonly asked: Instant;
  /** The time of the batch that the run continues, or else of the snapshot at its revision. */
  readonly parentEndMs?: number | undefined;
  /** Version of the users and roles that the run inherits; 0 when it inherits nothing. */
  readonly authVersion: number;
  /** The digest of the inherited users, if their batch has one. */
  readonly usersDigest?: string | undefined;
  /** The last revision at which the inherited users are known to be current. */
  readonly authKnownUntil: number;
  /** The newest snapshot from which the run can be restored. */
  readonly base: Snapshot | undefined;
  /** The run's manifest, which `findBeginning` has already stored. */
  readonly manifest: Manifest;
  /** A timeline with this cluster's ID that was not continued because it could not be compared. */
  readonly unproved: Timeline | undefined;
  /** Whether the timeline holds a snapshot or changes. */
  readonly hasData: boolean;
  /** The timelines that were in the storage before the run began. */
  readonly existingIds: readonly string[];
}

/**
 * Chooses a timeline or begins one, and stores the manifest of the new run. `intervalMs` is absent for a
 * single snapshot, whose run continues no other.
 */
export async function findBeginning(
  context: Context,
  { intervalMs }: { intervalMs?: number } = {},
): Promise<Beginning> {
  const { archive, host, local, source, status } = context;
  for (let attempts = 1; ; attempts++) {
    // After a compaction, the comparison would take those losses for gaps.
    await addLossRecords(archive, { markers: status.pendingMarkers });
    status.pendingMarkers = [];
    const { failures } = status;
    // A cluster cannot be replaced while our own member runs.
    await using sentinel = local === undefined ? await source.openSentinel() : undefined;
    const ids = await archive.store.call("listTimelines");
    const beginning = await chooseBeginning(context, ids, intervalMs);
    const name = await writeManifest(context, beginning.run, beginning.manifest);
    if (attempts === newTimelineAttemptsMax) return beginning;
    const ageMs = host.clock.nowMs() - beginning.asked.nowMs;
    const isOutdated =
      local === undefined && status.failures > failures && ageMs > comparisonAgeMsMax;
    const mustRepeat = beginning.hasData ? isOutdated : await hasRival(context, beginning);
    const mayBeReplaced = (await sentinel?.isUnbroken()) === false;
    if (!mustRepeat && !mayBeReplaced && status.pendingMarkers.length === 0) return beginning;
    await archive.remove(name).catch(() => {});
    await sleep(host.clock, host.random.below(newTimelinePauseMsMax));
  }
}

/** Checks for a concurrent writer. If two each write and then list, at least one sees the other. */
async function hasRival({ archive }: Context, { run, existingIds }: Beginning): Promise<boolean> {
  const known = new Set([run.timeline, ...existingIds]);
  return (await archive.store.call("listTimelines")).some((id) => !known.has(id));
}

/** Stores a manifest, and returns the name of its object. */
export async function writeManifest(
  { archive, host }: Context,
  run: Run,
  manifest: Manifest,
): Promise<string> {
  const name = manifestName({ run, revision: manifest.mark.revision, timeMs: host.clock.wallMs() });
  await archive.write(name, [Buffer.from(JSON.stringify(manifest))]);
  return name;
}

async function chooseBeginning(
  context: Context,
  ids: readonly string[],
  intervalMs: number | undefined,
): Promise<Beginning> {
  const { source, host, writer, status } = context;
  const memberIds = context.local?.memberIds();
  const members = await source.members();
  const { seen, comparisons } = await observeTimelines(context, ids, members);
  const choice = chooseTimeline(seen);
  await reportLosses(context, choice, comparisons);
  await recordLosses(context, choice, seen.records);
  const losses = { recordsOwners: true, knownCopies: choice.knownCopies };
  const own = { ...members, ...losses, memberIds, writer, intervalMs, keepsHead: true };
  const run = { id: randomId(host.random), timeline: choice.id, parent: noParent, sequence: 0 };
  const unlinked = {
    authVersion: 0,
    base: undefined,
    unproved: undefined,
    hasData: false,
    existingIds: ids,
  };
  const found =
    comparisons.find((one) => one.timeline.id === choice.id) ??
    comparisons.find((one) => hasData(one.timeline));
  const { timeline, verdict, live } = found ?? {};
  if (timeline && live && verdict?.is === "same") {
    const [{ stored, revision }, { authVersion: _, ...position }] = [verdict, live];
    assert(
      revision <= position.revision,
      "a continued timeline is not ahead of its cluster",
      revision,
      position.revision,
    );
    const hash = stored.marks.findLast((mark) => mark.hash?.revision === revision)?.hash;
    const manifest = {
      ...own,
      mark: { ...position, authVersion: 0, hash },
      lastGapMs: Math.max(status.lastGapMs, stored.manifest?.lastGapMs ?? 0),
      holes: stored.manifest?.holes ?? [],
      beside: stored.manifest?.beside?.filter((id) => !choice.lost.includes(id)),
      startRevision: stored.manifest?.startRevision,
    };
    const joined = { run: { ...run, revision }, hasData: hasData(timeline) };
    const known = { position, asked: found!.asked, authKnownUntil: revision };
    const beginning = { ...unlinked, ...joined, ...known, manifest };
    return intervalMs === undefined ? beginning : continuing(beginning, stored);
  }
  const isGap =
    (verdict?.is === "unknown" || verdict?.is === "damaged") && timeline!.changes.length > 0;
  const asked = instantOf(host.clock);
  const position = await positionOf(context);
  const { revision } = position;
  return {
    ...unlinked,
    position,
    asked,
    run: { ...run, revision },
    authKnownUntil: revision,
    unproved: isGap ? timeline : undefined,
    manifest: {
      ...own,
      // The hash lets a second writer join before there is a snapshot.
      mark: { ...position, authVersion: 0, hash: await source.hash(revision) },
      lastGapMs: isGap ? host.clock.wallMs() : status.lastGapMs,
      holes: [],
      startRevision: revision,
    },
  };
}

/** The records come before the manifest, so that no writer can continue the timeline without finding them. */
async function recordLosses(context: Context, choice: Choice, stored: LossRecords): Promise<void> {
  const { archive, status } = context;
  const { added, removed } = choice;
  status.hasUnrecordedLoss ||= hasUnmarkedLoss(choice, stored);
  await addLossRecords(archive, added);
  status.hasUnrecordedLoss = false;
  await removeLossRecords(archive, removed).catch((error: unknown) =>
    reportFailure(context, error),
  );
}

export const hasUnmarkedLoss = ({ lost }: Choice, { markers }: LossRecords): boolean =>
  lost.some((id) => !markers.some(({ timeline }) => timeline === id));

/** Raises the gauge and logs each loss. This does not wait for an upload, because the storage may be full. */
export async function reportLosses(
  { archive, log, source, status }: Context,
  { lost }: Choice,
  comparisons: readonly Compared[],
): Promise<void> {
  if (lost.length === 0) return;
  status.dataLosses = lost.length;
  // The loss must be recorded even if the cluster has stopped responding.
  const position = await source.position().catch(() => undefined);
  for (const id of lost) {
    const timeline =
      comparisons.find((one) => one.timeline.id === id)?.timeline ?? (await archive.recent(id));
    log.warn(
      "the cluster has lost data: the backup contains writes that are missing from the cluster",
      {
        timeline: id,
        "backup-revision": timeline?.newest.revision ?? 0,
        "cluster-revision": position?.revision ?? "unknown",
        advice: `restore that timeline, or run: quorate backup acknowledge ${id}`,
      },
    );
  }
}

/** Links the run to the last stored batch, if the comparison covered that batch's revision. */
function continuing(beginning: Beginning, { timeline, marks }: Stored): Beginning {
  const tip = timeline.changes.at(-1);
  if (tip?.revision !== beginning.run.revision) {
    const snapshot = timeline.snapshots.findLast((one) => one.revision === beginning.run.revision);
    return { ...beginning, parentEndMs: snapshot?.timeMs };
  }
  const run = { ...beginning.run, parent: tip.run.id, sequence: tip.last + 1 };
  const base = timeline.spans().findLast((span) => leadsTo(span, run))?.snapshot;
  const { authVersion, usersDigest, authKnownUntil = tip.revision } = marks.at(-1)!;
  const users = { authVersion, usersDigest, authKnownUntil };
  return { ...beginning, run, base, ...users, parentEndMs: tip.timeMs };
}
