// Turns what an operator asks for into the plan of a restore, and asks back where several clusters fit.
import { beganMs, candidatesOf, candidateText } from "../candidates.ts";
import type { Timeline } from "../archive/timeline.ts";
import { inspectTimelines } from "../inspect.ts";
import { type Moment, type Plan, type PlanContext, planRestore, usableAmong } from "./plan.ts";

export interface RestoreTarget {
  readonly at: Moment;
  /** A timeline, a cluster id or `TIMELINE/RUN`. Empty leaves it open. */
  readonly timeline?: string;
  /** The peer URLs of the cluster that is to be restored, if it has existed before. */
  readonly peerUrls?: readonly string[];
}

/**
 * `stored` is the whole listing of the store.
 * @throws as `planRestore` does, and when the moment may mean another cluster than the one that holds it.
 */
export async function resolveMoment(
  context: PlanContext,
  stored: readonly Timeline[],
  { at, timeline = "", peerUrls }: RestoreTarget,
): Promise<Plan> {
  const { archive } = context;
  const usable = await usableAmong(archive, stored, timeline, at);
  // A revision that only one timeline holds names that timeline.
  if (timeline === "" && at.revision === undefined && usable.length > 1) {
    const begun = (await inspectTimelines(archive, usable)).filter(
      (report) => beganMs(report) <= (at.timeMs ?? Infinity),
    );
    const candidates = candidatesOf(begun, peerUrls);
    if (candidates.length > 1) {
      const lines = candidates.map((report) => `\n  ${candidateText(report, peerUrls)}`);
      throw new Error(`several timelines match; choose one with --timeline:${lines.join("")}`);
    }
  }
  return await planRestore(context, usable, at);
}
