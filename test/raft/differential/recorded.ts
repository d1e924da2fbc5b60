// The episodes for which the states of Go's raft are recorded, as a digest for each run of steps.
import { hash } from "node:crypto";
import { join } from "node:path";
import { type Episode, type Focus, makeEpisode } from "./schedule.ts";

export const recordedPath = join(import.meta.dirname, "recorded.txt");

const episodeSteps = 3000;
const digestSteps = 500;
const episodeCounts: readonly (readonly [Focus | undefined, number])[] = [
  [undefined, 10],
  ["snapshots", 30],
  ["changes", 15],
  ["elections", 15],
  ["reads", 10],
];
/** Each of these reaches a branch that the others miss, such as a candidate that gets a snapshot. */
const chosenEpisodes: readonly (readonly [seed: number, Focus])[] = [
  [101, "reads"],
  [161, "reads"],
  [164, "elections"],
  [178, "snapshots"],
];

export function* recordedEpisodes(): Generator<Episode, void> {
  let seed = 1;
  for (const [focus, count] of episodeCounts) {
    for (let made = 0; made < count; made++) yield makeEpisode(seed++, episodeSteps, focus);
  }
  for (const [chosen, focus] of chosenEpisodes) yield makeEpisode(chosen, episodeSteps, focus);
}

/** The line of an episode whose steps gave these texts. */
export function recordedLine(seed: number, texts: readonly string[]): string {
  let line = `seed ${seed}:`;
  for (let at = 0; at < texts.length; at += digestSteps) {
    line += ` ${hash("sha256", texts.slice(at, at + digestSteps).join("\n")).slice(0, 8)}`;
  }
  return line;
}
