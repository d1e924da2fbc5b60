// Where a writer begins. A cluster id does not identify a history: a cluster that was restored or founded
// again may have the id of the old one. A writer therefore compares the stored changes with the live ones.
import { equalBytes } from "../../base/index.ts";
import { type Batch, eventsOf, type Mark } from "../archive/batch.ts";
import { type Change, changeOf } from "../archive/change.ts";
import { DamageError, KeyError } from "../archive/envelope.ts";
import {
  type Changes,
  newTimeline,
  noParent,
  randomId,
  type Run,
  type Snapshot,
} from "../archive/names.ts";
import { leadsTo, type Timeline } from "../archive/timeline.ts";
import type { Context } from "./context.ts";
import { readNote } from "./snapshots.ts";
import type { Position } from "./source.ts";

/** The comparison reads the newest objects until it has this many changes, or this many objects. */
const comparedChanges = 1000;
const comparedObjects = 8;

export interface Beginning {
  readonly run: Run;
  readonly position: Position;
  /** Version of the users and roles that the run inherits; 0 when it inherits nothing. */
  readonly authVersion: number;
  /** The newest snapshot from which the run can be restored. */
  readonly base: Snapshot | undefined;
  /** The last stored revision, when the run cannot continue from it and revisions are skipped. */
  readonly gapAfter: number | undefined;
}

export async function findBeginning(context: Context): Promise<Beginning> {
  const { archive, source, host, log } = context;
  const timelines = await archive.timelines();
  // Asked after the listing, so that no other writer of this history can have stored a later revision.
  const position = await source.position();
  const run = {
    timeline: newTimeline(host.clock.wallMs(), host.random),
    id: randomId(host.random),
    parent: noParent,
    sequence: 0,
    revision: position.revision,
  };
  const fresh = { run, position, authVersion: 0, base: undefined, gapAfter: undefined };
  for (const timeline of timelines.toReversed()) {
    try {
      const beginning = await beginIn(context, timeline, fresh);
      if (beginning !== undefined) return beginning;
    } catch (error) {
      // A forgotten key file must not turn an encrypted backup into a plain one.
      if (!(error instanceof DamageError || (error instanceof KeyError && archive.isEncrypted)))
        throw error;
      log.warn("backup cannot continue a timeline", { timeline: timeline.id, error });
    }
  }
  return fresh;
}

/** Undefined when the timeline is of another history. */
async function beginIn(
  context: Context,
  timeline: Timeline,
  fresh: Beginning,
): Promise<Beginning | undefined> {
  const { archive } = context;
  const { position } = fresh;
  const [tip, snapshot] = [timeline.changes.at(-1), timeline.snapshots.at(-1)];
  const unfinished = readNote(context);
  const isUnfinishedHere = unfinished?.snapshot.run.timeline === timeline.id;
  const snapshotMark = isUnfinishedHere
    ? unfinished.mark
    : snapshot && (await archive.readMark(snapshot));
  const mark = tip === undefined ? snapshotMark : (await archive.readBatches(tip)).at(-1)?.head;
  if (mark?.clusterId !== position.clusterId) return undefined;
  if (position.term < mark.term || position.revision < timeline.newest.revision) return undefined;
  const isSame =
    (tip && (await compareChanges(context, timeline, tip))) ??
    (await compareHash(context, snapshotMark, mark));
  if (isSame === false) return undefined;
  const apart = { ...fresh.run, timeline: timeline.id };
  if (tip === undefined || isSame === undefined) {
    const isGap = snapshot !== undefined && tip !== undefined && tip.revision < position.revision;
    return { ...fresh, run: apart, gapAfter: isGap ? tip.revision : undefined };
  }
  const run = { ...apart, parent: tip.run.id, sequence: tip.last + 1, revision: tip.revision };
  const base = timeline.spans().findLast((span) => leadsTo(span, run))?.snapshot;
  return { ...fresh, run, base, authVersion: mark.authVersion };
}

/** Whether the newest stored changes equal the cluster's. Undefined when none can be compared. */
async function compareChanges(
  context: Context,
  timeline: Timeline,
  tip: Changes,
): Promise<boolean | undefined> {
  const { source } = context;
  const newest = await newestChanges(context, timeline, tip);
  const compacted = await source.compacted(0);
  const stored = newest.filter(({ revision }) => revision >= compacted);
  // Compaction may have removed a part of its own revision, or all of it if that deleted keys.
  const isDoubtful = stored.some(
    ({ revision, isDeletion }) => revision === compacted && isDeletion,
  );
  const compared = isDoubtful ? stored.filter(({ revision }) => revision > compacted) : stored;
  if (compared.length === 0) return undefined;
  let at = 0;
  for await (const changes of source.changes(compared[0]!.revision)) {
    for (const { event, revision } of changes) {
      if (!equalBytes(event, compared[at]!.event))
        return revision === compacted ? undefined : false;
      if (++at === compared.length) return true;
    }
  }
  return undefined;
}

/** The last changes up to `tip`, in whole revisions and without a gap. */
async function newestChanges(
  { archive }: Context,
  timeline: Timeline,
  tip: Changes,
): Promise<Change[]> {
  const changesOf = (batch: Batch): Change[] =>
    Array.from(eventsOf(batch), ({ event }) => changeOf(event));
  let found: Change[] = [];
  let wanted = tip.revision;
  for (let reads = 0; reads < comparedObjects && found.length < comparedChanges; reads++) {
    // The first object that reaches a revision holds its events.
    const object = timeline.changes.find(
      ({ revision, run }) => revision >= wanted && run.revision < wanted,
    );
    const all = object === undefined ? [] : (await archive.readBatches(object)).flatMap(changesOf);
    const older = all.filter(({ revision }) => revision <= wanted);
    if (older.at(-1)?.revision !== wanted) break;
    found = [...older, ...found];
    wanted = older[0]!.revision - 1;
  }
  const from = found.at(-comparedChanges)?.revision ?? 0;
  return found.filter(({ revision }) => revision >= from);
}

/** Compares by the snapshot's HashKV. A match counts only if nothing was written between it and `newest`. */
async function compareHash(
  { source }: Context,
  snapshot: Mark | undefined,
  newest: Mark,
): Promise<boolean | undefined> {
  const stored = snapshot?.hash;
  if (stored === undefined || (await source.compacted(0)) > stored.revision) return undefined;
  const live = await source.hash(stored.revision);
  if (live?.compactRevision !== stored.compactRevision) return undefined;
  if (live.hash !== stored.hash) return false;
  return stored.revision === newest.revision ? true : undefined;
}
