// Turns an operator's request into a restore plan. If several clusters match, it fails and lists
// them.
import { candidatesOf, candidatesText } from "../candidates.ts";
import type { Timeline } from "../archive/timeline.ts";
import { beganMs, inspectTimelines } from "../inspect.ts";
import {
  type Moment,
  type Plan,
  type PlanContext,
  planRestore,
  TimelineChoiceError,
  usableAmong,
} from "./plan.ts";

export interface RestoreTarget {
  readonly at: Moment;
  /** A timeline, a cluster ID or `TIMELINE/RUN`. If it is empty, all timelines are considered. */
  readonly timeline?: string;
  /** The peer URLs of the cluster that is to be restored, if it has existed before. */
  readonly peerUrls?: readonly string[];
}

/**
 * `stored` is the full listing of the backup storage.
 * @throws like `planRestore`, and if the operator could mean a different cluster than the one that
 * contains the moment.
 */
export async function resolveMoment(
  context: PlanContext,
  stored: readonly Timeline[],
  { at, timeline = "", peerUrls }: RestoreTarget,
): Promise<Plan> {
  const { archive } = context;
  const usable = await usableAmong(archive, stored, timeline, at);
  // Skip this check for a revision: if only one timeline contains it, that identifies the timeline.
  if (timeline === "" && at.revision === undefined && usable.length > 1) {
    const begun = (await inspectTimelines(archive, usable)).filter(
      (report) => beganMs(report) <= (at.timeMs ?? Infinity),
    );
    const candidates = candidatesOf(begun, peerUrls);
    if (candidates.length > 1) {
      const choices = candidatesText(candidates, peerUrls);
      throw new TimelineChoiceError(
        `several timelines match; choose one with --timeline:${choices}`,
      );
    }
  }
  return await planRestore(context, usable, at);
}

/**
 * Returns why a restore of the newest state would ask for `--timeline`, or undefined if it would not. It
 * plans that restore, so the two cannot disagree.
 * @throws if the restore would fail for another reason.
 */
export async function questionOfPlainRestore(
  context: PlanContext,
  peerUrls: readonly string[],
): Promise<string | undefined> {
  const stored = await context.archive.timelines();
  if (stored.every(({ snapshots }) => snapshots.length === 0)) return undefined;
  try {
    await resolveMoment(context, stored, { at: {}, peerUrls });
    return undefined;
  } catch (error) {
    if (!(error instanceof TimelineChoiceError)) throw error;
    return error.message.split("\n")[0]!.replace(/:$/, "");
  }
}
