// Compares a running cluster with the end of a stored timeline, to tell whether the cluster has its writes.
import { equalBytes } from "../../base/index.ts";
import { firstAuthVersion } from "../archive/auth-image.ts";
import type { Mark } from "../archive/batch.ts";
import type { Change } from "../archive/change.ts";
import { DamagedObjectError, type KeyError } from "../archive/envelope.ts";
import { changesUpTo, findFork } from "../archive/forks.ts";
import { type Manifest, readManifest } from "../archive/manifest.ts";
import type { Timeline } from "../archive/timeline.ts";
import { sleep } from "../waiting.ts";
import type { Context } from "./context.ts";
import type { Position } from "./source.ts";

/** A cluster's own timeline is looked for among this many that have its cluster ID. */
export const comparedTimelinesMax = 8;

export type ComparisonContext = Pick<Context, "archive" | "source" | "host" | "timeoutMs">;

/** What a timeline holds about the state at its end. */
export interface Stored {
  readonly timeline: Timeline;
  readonly manifest: Manifest | undefined;
  /** The newest mark comes last. */
  readonly marks: readonly Mark[];
}

export type Verdict =
  | { readonly is: "same"; readonly stored: Stored; readonly revision: number }
  /**
   * "restored": the cluster has the stored data, but a new Raft log. "locked": none of our
   * encryption keys opens the timeline.
   */
  | { readonly is: "different" | "unknown" | "damaged" | "restored" | "locked" }
  | { readonly is: "another cluster"; readonly stored: Stored }
  /** None of our encryption keys opens the timeline, and the writer must not begin a new one. */
  | { readonly is: "refused"; readonly error: KeyError };

export const isReadable = ({ is }: Pick<Verdict, "is">): boolean =>
  is !== "damaged" && is !== "locked";

export const positionOf = async ({ source }: ComparisonContext): Promise<Position> => ({
  ...(await source.position()),
  raftIndex: await source.raftIndex(),
});

export const liveMarkOf = async (context: ComparisonContext): Promise<Mark> => ({
  ...(await positionOf(context)),
  authVersion: (await context.source.authStatus()).version,
});

export async function readStored(
  { archive }: ComparisonContext,
  timeline: Timeline,
): Promise<Stored> {
  const [tip, snapshot] = [timeline.changes.at(-1), timeline.snapshots.at(-1)];
  const unlessDamaged = (error: unknown): undefined => {
    if (!(error instanceof DamagedObjectError)) throw error;
  };
  const manifest = await readManifest(archive, timeline).catch(unlessDamaged);
  const marks = [
    manifest?.mark,
    snapshot && (await archive.readMark(snapshot).catch(unlessDamaged)),
    tip && (await archive.readBatches(tip)).at(-1)!.head,
  ];
  return { timeline, manifest, marks: marks.filter((mark) => mark !== undefined) };
}

export async function compare(
  context: ComparisonContext,
  stored: Stored,
  live: Mark,
): Promise<Verdict> {
  const { timeline, marks } = stored;
  if (marks.at(-1)?.clusterId !== live.clusterId) return { is: "another cluster", stored };
  if (live.revision < timeline.newest.revision) return { is: "different" };
  if ((await findFork(context.archive, timeline)) !== undefined) return { is: "different" };
  const verdict = await compareData(context, stored, live);
  if (!marks.some((mark) => isBehind(live, mark))) return verdict;
  return { is: verdict.is === "same" && hasUsers(live, stored) ? "restored" : "different" };
}

const hasUsers = (live: Mark, { marks }: Stored): boolean =>
  marks.every((mark) => mark.authVersion <= live.authVersion);

/** Only a revert takes a compaction back. */
async function lacksCompaction({ source }: ComparisonContext, { marks }: Stored): Promise<boolean> {
  // A gRPC proxy would respond to a serializable read from its cache.
  const compacted = Math.max(1, await source.compacted(0, { serializable: false }));
  return marks.some(({ hash }) => hash !== undefined && hash.compactRevision > compacted);
}

/** A cluster can have the writes of another cluster ID only through a restore. */
export async function compareAcrossIds(
  context: ComparisonContext,
  stored: Stored,
  live: Mark,
): Promise<Verdict> {
  if (live.revision < stored.timeline.newest.revision || !hasUsers(live, stored))
    return { is: "different" };
  const verdict = await compareData(context, stored, live);
  return verdict.is === "same" ? { is: "restored" } : verdict;
}

/** Two clusters that one script has filled can end alike. The cluster must not be behind the timeline. */
export async function beginsDifferently(
  context: ComparisonContext,
  timeline: Timeline,
): Promise<boolean> {
  const first = timeline.changes.find(({ revision, run }) => revision > run.revision);
  return (
    first !== undefined && (await compareChanges(context, timeline, first.revision)) === "different"
  );
}

/** Returns true if the timeline has the oldest change that the cluster has not compacted. */
export async function sharesCompactedHistory(
  context: ComparisonContext,
  timeline: Timeline,
  live: Mark,
): Promise<boolean> {
  const revision = Math.min((await context.source.compacted(0)) + 1, live.revision);
  return (await compareChanges(context, timeline, revision)) === "same";
}

async function compareData(
  context: ComparisonContext,
  stored: Stored,
  live: Mark,
): Promise<Verdict> {
  const { timeline, marks } = stored;
  const [tip, snapshot] = [timeline.changes.at(-1), timeline.snapshots.at(-1)];
  // Every cluster begins with the same empty revision, so only the users can tell two apart there.
  const authVersion = Math.max(...marks.map((mark) => mark.authVersion));
  const hasOtherUsers = authVersion > firstAuthVersion && authVersion !== live.authVersion;
  if (hasOtherUsers && (tip?.revision ?? 1) === 1 && (snapshot?.revision ?? 1) === 1)
    return { is: "unknown" };
  const byChanges = tip && (await compareChanges(context, timeline, tip.revision));
  if (byChanges === "different") return { is: "different" };
  // Equal changes, or an equal hash, say nothing about what was stored after them.
  const end = Math.max(tip?.revision ?? 0, snapshot?.revision ?? 0);
  if (byChanges === "same" && tip!.revision === end) return { is: "same", stored, revision: end };
  const hash = marks
    .flatMap((mark) => mark.hash ?? [])
    .toSorted((a, b) => a.revision - b.revision || a.compactRevision - b.compactRevision)
    .at(-1);
  const byHash = hash && (await compareHash(context, hash));
  if (byHash === "different" || (byHash !== "same" && (await lacksCompaction(context, stored))))
    return { is: "different" };
  // A run can continue only from the last change, so that revision comes first.
  if (byChanges === "same") return { is: "same", stored, revision: tip!.revision };
  if (byHash === "same" && hash!.revision >= end)
    return { is: "same", stored, revision: hash!.revision };
  return { is: "unknown" };
}

/**
 * The term, the Raft index and the auth version never decrease in one cluster. A restore resets the
 * term and the index.
 */
const isBehind = (live: Mark, stored: Mark): boolean =>
  live.term < stored.term ||
  live.raftIndex! < (stored.raftIndex ?? 0) ||
  live.authVersion < stored.authVersion;

type Comparison = "same" | "different" | "unknown";

/** Compares the newest stored changes with those that the cluster still has. */
async function compareChanges(
  context: ComparisonContext,
  timeline: Timeline,
  last: number,
): Promise<Comparison> {
  const { archive, source, host, timeoutMs } = context;
  const stored = await changesUpTo(archive, timeline.changes, { last });
  const compacted = await source.compacted(0);
  if (stored.length === 0 || last < compacted) return "unknown";
  const kept = stored.filter(({ revision }) => revision > compacted);
  if (kept.length > 0) return (await watchEquals(context, kept)) ? "same" : "different";
  // Only the compaction revision itself is left to compare. Older etcd versions drop the deletions
  // at that revision, so a difference proves nothing, and the watch may deliver no events at all.
  const answered = new AbortController();
  const lastRevision = stored.filter(({ revision }) => revision === last);
  const isEqual = await Promise.race([
    watchEquals(context, lastRevision),
    sleep(host.clock, timeoutMs, answered.signal),
  ]).finally(() => answered.abort());
  return isEqual === true ? "same" : "unknown";
}

async function watchEquals(
  { source }: ComparisonContext,
  stored: readonly Change[],
): Promise<boolean> {
  let at = 0;
  for await (const changes of source.changes(stored[0]!.revision)) {
    for (const { event } of changes) {
      if (!equalBytes(event, stored[at]!.event)) return false;
      if (++at === stored.length) return true;
    }
    // The cluster's revision has fewer events, and an idle cluster would deliver no other.
    if (changes.at(-1)!.revision === stored[at]!.revision) return false;
  }
  return false;
}

async function compareHash(
  { source }: ComparisonContext,
  stored: NonNullable<Mark["hash"]>,
): Promise<Comparison> {
  if ((await source.compacted(0)) > stored.revision) return "unknown";
  const live = await source.hash(stored.revision);
  // Hashes are comparable only if they were taken after the same compaction.
  if (live?.compactRevision !== stored.compactRevision) return "unknown";
  return live.hash === stored.hash ? "same" : "different";
}
