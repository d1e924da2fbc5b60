// Builds the database file of a moment from a snapshot and the changes since.
//
// It downloads the snapshot, and appends the changes to it in order (replay.ts). Along the way it
// repeats the cluster's compaction, so that the file does not grow with the whole history
// (compaction.ts). If an object is damaged, it starts again with the plan's next path.
import { createHash } from "node:crypto";
import { emptyBytes, equalBytes } from "../../base/index.ts";
import type { Store } from "../../core/mvcc/index.ts";
import { type KeyValueHash, revisionKey, scheduledCompaction } from "../../core/mvcc/index.ts";
import type { FileBackend } from "../../io/backend/index.ts";
import type { Host, Log } from "../../io/host/index.ts";
import { clearBucket, commitAll, openBackend } from "../../offline/index.ts";
import type { Archive } from "../archive/archive.ts";
import { changesUpTo } from "../archive/forks.ts";
import { storedAuthVersion } from "../archive/auth-image.ts";
import type { Batch } from "../archive/batch.ts";
import { DamagedObjectError } from "../archive/envelope.ts";
import {
  byPoint,
  onDemand,
  partNames,
  type Point,
  pointText,
  type Snapshot,
  snapshotName,
} from "../archive/names.ts";
import { type Span, type Step, stepsOf } from "../archive/timeline.ts";
import { defaultSizes } from "../record/context.ts";
import { mapConcurrently, parallelRequests } from "../waiting.ts";
import { OtherUsersError, type UsersChoice } from "./auth-replay.ts";
import type { Plan } from "./plan.ts";
import { Replay } from "./replay.ts";
import { type ReplayForecast, readForecast, isCompactionDue, compact } from "./compaction.ts";

const uncommittedBytesMax = 16 << 20;

export interface RestoreContext {
  readonly host: Host;
  readonly log: Log;
  readonly archive: Archive;
  /** The path of the scratch folder, without its number. */
  readonly scratchStem: string;
  /** By default, the restore fails if the users at that moment are not known. */
  readonly users?: UsersChoice | undefined;
  readonly progress?: (text: string) => void;
  /** Called before the snapshot is read, with the bounds of the database's final size. */
  readonly expect?: (bytesMin: number, bytesMax: number) => void;
  /** Called before a compaction drops history that the recorded hashes cover. */
  readonly compareHashes?: (store: Store, recorded: readonly KeyValueHash[]) => void;
}

export interface Rebuilt extends Point {
  readonly changes: number;
  readonly clusterId: string;
  /**
   * The revision of a compaction that the cluster made after the snapshot. It may not be fully
   * applied to the file yet.
   */
  readonly compaction: number | undefined;
  /** The HashKV results that were recorded during the backup. */
  readonly hashes: readonly KeyValueHash[];
  /** Set when writes may be missing, or the users and roles are not certain. */
  readonly warning: string | undefined;
  /** Two rebuilds have the same fingerprint if they hold the same state. */
  readonly fingerprint: string;
}

/**
 * Builds the database at `path`, without syncing it. It falls back to older snapshots if an object
 * is damaged.
 */
export async function rebuild(context: RestoreContext, plan: Plan, path: string): Promise<Rebuilt> {
  let first: DamagedObjectError | undefined;
  for (const span of plan.spans) {
    if (first !== undefined)
      context.log.warn("restore is trying another snapshot", { error: first });
    try {
      return await rebuildFrom(context, plan, span, path);
    } catch (error) {
      if (!(error instanceof DamagedObjectError)) throw error;
      // Report the attempt that got farthest, which best shows what can still be restored.
      if (first === undefined || reachOf(error) > reachOf(first)) first = error;
    }
  }
  throw first!;
}

/** A replay stopped at damage. */
class ReplayError extends DamagedObjectError {
  readonly revision: number;

  constructor(cause: DamagedObjectError, reached: Point) {
    super(`${cause.message}; the backup is intact up to ${pointText(reached)}`);
    this.revision = reached.revision;
  }
}

/** The revision that a failed attempt reached, or 0 if it failed before the replay. */
const reachOf = (error: DamagedObjectError): number =>
  error instanceof ReplayError ? error.revision : 0;

async function rebuildFrom(
  context: RestoreContext,
  plan: Plan,
  span: Span,
  path: string,
): Promise<Rebuilt> {
  const { snapshot } = span;
  const mark = await context.archive.readMark(snapshot);
  const steps = stepsOf(span);
  const read = (step: Step): Promise<Batch[]> => readStep(context, snapshot, step);
  context.progress?.("reading the newest changes");
  const forecast = await readForecast(steps, read, {
    target: plan.target,
    withHash: context.compareHashes !== undefined,
  });
  const { partBytes } = defaultSizes;
  context.expect?.(
    Math.max((snapshot.parts - 1) * partBytes, forecast.keptBytes),
    snapshot.parts * partBytes + forecast.keptBytes,
  );
  await fetchSnapshot(context, snapshot, path);
  const backend = await openBackend({ disk: context.host.disk, path, noSync: true });
  try {
    if (span.link !== "own" || snapshot.period === onDemand)
      await checkSameHistory(context, plan, snapshot, backend);
    const replay = new Replay(backend, snapshot, plan.target);
    const compactedBefore = Math.max(0, scheduledCompaction(backend));
    const hashes = (): KeyValueHash[] =>
      [mark.hash, replay.hash].filter((hash) => hash !== undefined);
    const objects = mapConcurrently(steps, parallelRequests, read);
    await replayAll(context, objects, replay, backend, forecast, hashes).catch((error: unknown) => {
      if (!(error instanceof DamagedObjectError) || error instanceof OtherUsersError) throw error;
      // Damage after the wanted moment does not matter.
      if (replay.isPast || replay.revision === plan.at.revision) return;
      throw new ReplayError(error, replay);
    });
    if (replay.revision !== plan.target.revision)
      throw new ReplayError(
        new DamagedObjectError(`the backup is missing revision ${replay.revision + 1}`),
        replay,
      );
    const warnings = [plan.warning, replay.auth.finish(context.users)];
    // Alarms name members of the old cluster.
    clearBucket(backend, "alarm");
    await commitAll(backend);
    replay.compacted = Math.max(replay.compacted, forecast.compacted);
    const { revision, changes, compacted } = replay;
    return {
      revision,
      // A lagging writer has stamped the revision too late.
      timeMs: Math.min(replay.timeMs, plan.target.timeMs),
      changes,
      warning: warnings.filter((text) => text !== undefined).join("; ") || undefined,
      clusterId: mark.clusterId,
      compaction: compacted > compactedBefore ? compacted : undefined,
      hashes: hashes(),
      fingerprint: fingerprintOf(plan, replay, backend),
    };
  } finally {
    backend.close();
  }
}

/**
 * Checks that a snapshot from another writer belongs to this history: it must contain the changes
 * that were stored just before it.
 */
async function checkSameHistory(
  { archive }: RestoreContext,
  { timeline }: Plan,
  snapshot: Snapshot,
  backend: FileBackend,
): Promise<void> {
  const last = Math.min(snapshot.revision, timeline.changes.at(-1)?.revision ?? 0);
  const compacted = scheduledCompaction(backend);
  let [main, sub] = [0, 0];
  for (const { revision, isDeletion, record } of await changesUpTo(archive, timeline.changes, {
    last,
  })) {
    [main, sub] = [revision, revision === main ? sub + 1 : 0];
    const held = backend.get("key", revisionKey(main, sub, isDeletion));
    if (held === undefined ? revision <= compacted : equalBytes(held, record)) continue;
    throw new DamagedObjectError(
      `${snapshotName(snapshot)} belongs to another cluster: it differs at revision ${revision}`,
    );
  }
}

async function fetchSnapshot(
  { archive, host, progress }: RestoreContext,
  snapshot: Snapshot,
  path: string,
): Promise<void> {
  const file = host.disk.open(path, { create: true, truncate: true });
  try {
    let [position, count] = [0, 0];
    for await (const part of mapConcurrently(partNames(snapshot), parallelRequests, (name) =>
      archive.read(name, snapshot.parts > 1 ? defaultSizes.partBytes : undefined),
    )) {
      file.write(part, position);
      position += part.length;
      progress?.(`reading the snapshot: part ${++count} of ${snapshot.parts}`);
    }
  } finally {
    file.close();
  }
}

async function readStep(
  { archive }: RestoreContext,
  snapshot: Snapshot,
  { changes, from, to }: Step,
): Promise<Batch[]> {
  const batches = await archive.readBatches(changes).catch((error: unknown) => {
    // Damage before the snapshot is harmless, because the snapshot already contains those changes.
    if (error instanceof DamagedObjectError && byPoint(changes, snapshot) <= 0) return [];
    throw error;
  });
  return batches.filter(({ head }) => head.sequence >= from && head.sequence <= to);
}

/** Applies batches until the moment is reached, committing and compacting periodically. */
async function replayAll(
  { progress, compareHashes }: RestoreContext,
  objects: AsyncIterable<Batch[]>,
  replay: Replay,
  backend: FileBackend,
  forecast: ReplayForecast,
  hashes: () => KeyValueHash[],
): Promise<void> {
  let [bytes, committedBytes, compactedBytes] = [0, 0, 0];
  for await (const batches of objects) {
    for (const batch of batches) {
      replay.apply(batch);
      if (replay.isDone) return;
      bytes += batch.events.length;
    }
    progress?.(`replaying changes: revision ${replay.revision}`);
    if (bytes - committedBytes < uncommittedBytesMax) continue;
    await commitAll(backend);
    committedBytes = bytes;
    // Do not compact beyond a hash that is still to be compared, because it needs the history that
    // the cluster had at the time.
    const { hash } = forecast;
    const isAwaited = hash !== undefined && hash.revision > (hashes().at(-1)?.revision ?? 0);
    const revision = Math.min(
      replay.revision,
      forecast.compacted,
      isAwaited ? hash.compactRevision : Infinity,
    );
    if (
      revision <= Math.max(0, scheduledCompaction(backend)) ||
      !isCompactionDue(backend, bytes - compactedBytes)
    )
      continue;
    await compact(backend, revision, (store) => compareHashes?.(store, hashes()));
    compactedBytes = bytes;
  }
}

/**
 * Digests what can differ between two restores of one timeline: the revision, the compaction, the
 * users and the set of leases. The default cluster token is derived from it, so members that were
 * restored to different states cannot form a cluster.
 */
function fingerprintOf(
  { timeline }: Plan,
  { revision, compacted }: Replay,
  backend: FileBackend,
): string {
  const state = [
    timeline.id,
    revision,
    Math.max(compacted, scheduledCompaction(backend)),
    storedAuthVersion(backend),
  ];
  const hash = createHash("sha256").update(state.join());
  backend.visit("lease", emptyBytes, undefined, (key) => {
    hash.update(key);
    return true;
  });
  return hash.digest("hex").slice(0, 16);
}
