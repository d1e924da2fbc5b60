// Describes the timelines that a restore did not choose. The choice rests on dates, addresses and records
// of losses, any of which can mislead, so the operator gets to see it.
import { counted } from "../../base/index.ts";
import type { Timeline } from "../archive/timeline.ts";

const namedTimelinesMax = 5;

/** Returns undefined if the restore had no other timeline with keys to choose from. */
export function passedOverText(timelines: readonly Timeline[]): string | undefined {
  if (timelines.length === 0) return undefined;
  const highestFirst = timelines.toSorted((a, b) => b.newest.revision - a.newest.revision);
  const names = highestFirst
    .slice(0, namedTimelinesMax)
    .map(({ id, newest }) => `${id} (revision ${newest.revision})`);
  if (timelines.length > names.length) names.push(`and ${timelines.length - names.length} more`);
  return (
    `passed over ${counted(timelines.length, "other timeline")} with keys, ` +
    `up to revision ${highestFirst[0]!.newest.revision}: ${names.join(", ")}. ` +
    "To use another timeline, pass --timeline"
  );
}
