// Detects forks in a timeline by comparing stored changes. Two clusters that were identical when
// the second one joined a timeline can diverge later. A restore must then ask which branch to use,
// instead of guessing.
import { equalBytes } from "../../base/index.ts";
import { eventsOf } from "./batch.ts";
import { type Change, changeOf } from "./change.ts";
import { DamagedObjectError } from "./envelope.ts";
import type { Changes, Run } from "./names.ts";
import type { Timeline } from "./timeline.ts";
import type { Archive } from "./archive.ts";

/** A comparison reads the newest objects until it has this many changes, or this many objects. */
const comparedChanges = 1000;
const comparedObjects = 8;

interface Fork {
  /** The runs may differ in any revision after this one. */
  readonly revision: number;
  readonly runs: readonly [Run, Run];
}

/**
 * Returns the last changes in `objects` up to revision `last`, as whole revisions without a gap.
 * Reading goes backwards and stops at a damaged or missing object, so the result may be empty.
 */
export async function changesUpTo(
  archive: Archive,
  objects: readonly Changes[],
  { last, after = 0 }: { last: number; after?: number },
): Promise<Change[]> {
  let found: Change[] = [];
  let wanted = last;
  for (let reads = 0; reads < comparedObjects; reads++) {
    if (found.length >= comparedChanges || wanted <= after) break;
    // A revision's events are in the first object that reaches it.
    const object = objects.find(({ revision, run }) => revision >= wanted && run.revision < wanted);
    const all = object === undefined ? [] : await changesIn(archive, object);
    const older = all.filter(({ revision }) => revision <= wanted);
    if (older.at(-1)?.revision !== wanted) break;
    found = [...older, ...found];
    wanted = older[0]!.revision - 1;
  }
  const first = Math.max(after + 1, found.at(-comparedChanges)?.revision ?? 0);
  return found.filter(({ revision }) => revision >= first);
}

async function changesIn(archive: Archive, object: Changes): Promise<Change[]> {
  try {
    const batches = await archive.readBatches(object);
    return batches.flatMap((batch) => Array.from(eventsOf(batch), ({ event }) => changeOf(event)));
  } catch (error) {
    if (error instanceof DamagedObjectError) return [];
    throw error;
  }
}

/**
 * Compares the end of each run with the other runs that stored the same revisions, and returns the earliest
 * fork. `agreed` remembers the pairs that were equal, so that a second call reads only what is new.
 */
export async function findFork(
  archive: Archive,
  timeline: Timeline,
  agreed = new Set<string>(),
): Promise<Fork | undefined> {
  const runs = timeline.changesOfRuns().map((objects) => ({ objects, ...objects.at(-1)! }));
  runs.sort((a, b) => a.revision - b.revision);
  const forks: Fork[] = [];
  for (const [at, shorter] of runs.entries()) {
    for (const longer of runs.slice(at + 1)) {
      const after = Math.max(shorter.run.revision, longer.run.revision);
      if (shorter.revision <= after) continue;
      const range = { after, last: shorter.revision };
      const pair = `${shorter.run.id} ${longer.run.id} ${range.last}`;
      if (agreed.has(pair)) continue;
      const one = await changesUpTo(archive, shorter.objects, range);
      const other = await changesUpTo(archive, longer.objects, range);
      if (endAlike(one, other)) agreed.add(pair);
      else forks.push({ revision: after, runs: [shorter.run, longer.run] });
    }
  }
  return forks.toSorted((a, b) => a.revision - b.revision)[0];
}

const endAlike = (one: readonly Change[], other: readonly Change[]): boolean =>
  Array.from({ length: Math.min(one.length, other.length) }).every((_, back) =>
    equalBytes(one.at(-1 - back)!.event, other.at(-1 - back)!.event),
  );
