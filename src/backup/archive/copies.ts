// Tells the timeline of a cluster from the timeline of its copy. A copy, such as a restored backup of a
// virtual machine, has the cluster's ID and backup settings. To its own writer it looks like a cluster that
// has lost data, so that writer records a loss and begins a new timeline. The difference is that a cluster
// must stop before it can lose data: a timeline that began while the cluster was being backed up is a copy's.
import type { Manifest } from "./manifest.ts";
import { jitterMs, timelineStartMs } from "./names.ts";
import type { Timeline } from "./timeline.ts";

/** The time from the start of a run to its last upload, by its writer's clock. */
export interface RunPeriod {
  readonly startMs: number;
  readonly endMs: number;
}

export interface Original {
  readonly id: string;
  readonly runs?: readonly RunPeriod[] | undefined;
  /**
   * The timelines that its writers saw other clusters write, from its manifest. That includes a
   * timeline which the cluster left because a copy wrote to it.
   */
  readonly beside?: readonly string[] | undefined;
  readonly knownCopies?: readonly string[] | undefined;
  readonly earlier?: readonly string[] | undefined;
}

const knownCopiesMax = 256;

/** Returns the periods of the runs that stored changes, in the order of their last uploads. */
export function runPeriodsOf(timeline: Timeline): RunPeriod[] {
  const startsMs = new Map(
    timeline.manifests.toReversed().map(({ run, timeMs }) => [run.id, timeMs]),
  );
  // A writer whose clock is behind can date its run before the timeline that it joined.
  const earliestMs = timelineStartMs(timeline.id) ?? 0;
  return timeline
    .changesOfRuns()
    .map((objects) => {
      const first = objects[0]!;
      const startMs = Math.max(earliestMs, startsMs.get(first.run.id) ?? first.timeMs);
      return { startMs, endMs: objects.at(-1)!.timeMs };
    })
    .toSorted((a, b) => a.endMs - b.endMs);
}

/**
 * Treats the last run as still going on. Use this if that is known to be true, because an idle
 * writer uploads only once a minute, so its last upload understates its end.
 */
export function withOpenEnd<Open extends Original>(original: Open): Open {
  const { runs = [] } = original;
  return {
    ...original,
    runs: runs.map((run) => (run === runs.at(-1) ? { ...run, endMs: Infinity } : run)),
  };
}

/** Returns what is known about the cluster that writes `timeline`. */
export const originalOf = (timeline: Timeline, manifest: Manifest | undefined): Original => ({
  id: timeline.id,
  runs: runPeriodsOf(timeline),
  beside: manifest?.beside,
  knownCopies: manifest?.knownCopies,
  earlier: manifest?.earlier,
});

/** Returns the `knownCopies` for the original's next manifest. `ids` are all timelines in the storage. */
export function copiesAmong(ids: readonly string[], original: Original): string[] | undefined {
  const copies = ids.filter((id) => isCopyOf(id, original)).toSorted();
  return copies.length === 0 ? undefined : copies.slice(-knownCopiesMax);
}

/** Returns `earlier` for the manifest of a run that begins at `nowMs`. `ids` are all timelines in the storage. */
export function earlierAmong(
  ids: readonly string[],
  nowMs: number,
  inherited: readonly string[] = [],
): string[] | undefined {
  const earlier = ids.filter((id) => inherited.includes(id) || (timelineStartMs(id) ?? 0) > nowMs);
  return earlier.length === 0 ? undefined : earlier;
}

/** Returns true if a copy wrote the timeline `id`. Both timelines must have the same cluster ID. */
export function isCopyOf(id: string, original: Original): boolean {
  if (id === original.id) return false;
  if (original.beside?.includes(id) || original.knownCopies?.includes(id)) return true;
  const secondMs = timelineStartMs(id);
  if (secondMs === undefined || original.earlier?.includes(id)) return false;
  // A timeline's name tells only the second in which it began.
  return (original.runs ?? []).some(
    ({ startMs, endMs }) => startMs < secondMs && secondMs + 1000 + jitterMs < endMs,
  );
}
