// Decides which log files a leader keeps beyond --max-wals. It goes by their names and sizes. These can
// mislead, which at worst costs a snapshot.
import type { SizedSegment } from "../../../io/wal/index.ts";
import { replayCost } from "./rules.ts";

/** The last entry that a member shares with the leader lies from `lowIndex` to `highIndex`. */
export interface Need {
  readonly lowIndex: number;
  readonly highIndex: number;
  readonly costMax: number;
}

/** Returns the oldest of `segments` that can still spare this member a snapshot, or undefined. */
export function oldestNeeded(
  segments: readonly SizedSegment[],
  { lowIndex, highIndex, costMax }: Need,
): SizedSegment | undefined {
  let oldest: SizedSegment | undefined;
  let bytes = 0;
  for (const segment of segments.toReversed()) {
    if (replayCost(bytes) > costMax) break;
    if (segment.index <= highIndex) oldest = segment;
    if (segment.index <= lowIndex) break;
    // The member may lack only the end of a segment, and the newest may be nearly empty.
    if (segment !== segments.at(-1)) bytes += segment.bytes;
  }
  return oldest;
}
