// Chooses the snapshot and the changes that lead to a moment. It refuses where it would have to guess.
import type { Archive } from "../archive/archive.ts";
import { byPoint, pointText, timeText } from "../archive/names.ts";
import type { Span, Timeline } from "../archive/timeline.ts";
import { heartbeatMs } from "../record/journal.ts";

/** Neither field means the newest moment. */
export interface Moment {
  readonly revision?: number;
  readonly timeMs?: number;
}

export interface Plan {
  readonly timeline: Timeline;
  readonly at: Moment;
  /** Each leads to the moment. The first has the least to replay; the others serve if it is damaged. */
  readonly spans: readonly Span[];
}

/** The timelines that have a snapshot, or the one of them that `id` names. Throws when there is none. */
export async function usableTimelines(archive: Archive, id = ""): Promise<Timeline[]> {
  const all = (await archive.timelines()).filter(({ snapshots }) => snapshots.length > 0);
  if (all.length === 0) throw new Error(`${archive.location} holds no complete snapshot`);
  const named = all.filter(
    (timeline) => id === "" || timeline.id.toLowerCase() === id.toLowerCase(),
  );
  if (named.length === 0)
    throw new Error(`there is no timeline ${id}. The backups hold:${rangesText(all)}`);
  return named;
}

export function planRestore(timelines: readonly Timeline[], at: Moment): Plan {
  const plansWithin = (slackMs: number): Plan[] =>
    timelines
      .map((timeline) => ({ timeline, at, spans: spansTo(timeline, at, slackMs) }))
      .filter(({ spans }) => spans.length > 0);
  const exact = plansWithin(0);
  // The backup of an idle cluster writes only once in a heartbeat.
  const [plan, ...others] = exact.length > 0 ? exact : plansWithin(heartbeatMs);
  const isNewest = at.revision === undefined && at.timeMs === undefined;
  if (others.length > 0 || (isNewest && timelines.length > 1)) {
    throw new Error(`several timelines fit; choose one with --timeline:${rangesText(timelines)}`);
  }
  if (plan !== undefined) return plan;
  const problem = isNewest
    ? "the newest changes cannot be restored, because an object before them is missing"
    : `no backup holds ${at.timeMs === undefined ? `revision ${at.revision}` : timeText(at.timeMs)}`;
  throw new Error(`${problem}. Choose one of these moments with --at:${rangesText(timelines)}`);
}

function spansTo(timeline: Timeline, { revision, timeMs }: Moment, slackMs: number): Span[] {
  const spans = timeline.longestSpans().reverse();
  const newest = Math.max(
    timeline.changes.at(-1)?.revision ?? 0,
    timeline.snapshots.at(-1)!.revision,
  );
  if (timeMs !== undefined) {
    return spans.filter(
      ({ snapshot, end }) =>
        snapshot.timeMs <= timeMs && timeMs <= end.timeMs + (end.revision === newest ? slackMs : 0),
    );
  }
  const wanted = revision ?? newest;
  return spans
    .filter(({ snapshot, end }) => snapshot.revision <= wanted && wanted <= end.revision)
    .toSorted((a, b) => byPoint(b.end, a.end));
}

/** One line for each stretch of history that can be restored. */
function rangesText(timelines: readonly Timeline[]): string {
  let text = "";
  for (const timeline of timelines) {
    let reached = 0;
    for (const { snapshot, end } of timeline.longestSpans()) {
      if (end.revision <= reached) continue;
      text += `\n  ${timeline.id}: ${pointText(snapshot)} to ${pointText(end)}`;
      reached = end.revision;
    }
  }
  return text;
}
