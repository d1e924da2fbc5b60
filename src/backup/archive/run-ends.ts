// How far each run of a timeline has got, according to its heads. Two observations of these numbers show
// whether anything was uploaded between them, whatever the clocks say.
import type { Archive } from "./archive.ts";
import { byPoint, type Head } from "./names.ts";

export interface RunEnd {
  readonly run: string;
  readonly sequence: number;
  readonly revision: number;
}

export const byProgress = (a: RunEnd, b: RunEnd): number =>
  a.revision - b.revision || a.sequence - b.sequence || a.run.localeCompare(b.run, "en");

/** Returns the last head of each run. The run that has got farthest comes last. */
export function runEndsOf(heads: readonly Head[]): RunEnd[] {
  const all = heads.map(({ run, sequence, revision }) => ({ run: run.id, sequence, revision }));
  const lastOfRuns = new Map(all.toSorted(byProgress).map((end) => [end.run, end]));
  return [...lastOfRuns.values()].toSorted(byProgress);
}

/** Returns the end of a whole timeline. One without heads has a constant end, until it is written again. */
export const endOf = (ends: readonly RunEnd[]): RunEnd =>
  ends.at(-1) ?? { run: "0", sequence: 0, revision: 0 };

/** Lists only the heads, which is cheap however large the timeline is. The newest comes last. */
export async function listHeads(archive: Archive, timeline: string): Promise<Head[]> {
  const listed = await archive.store.call("listStored", `${timeline}/.head-`, {});
  return listed
    .filter((object) => object.kind === "head")
    .filter(({ ending }) => ending === "")
    .toSorted(byPoint);
}
