// What a starting writer does about the timelines that copies of its cluster have written.
import type { Mark } from "../archive/batch.ts";
import {
  copiesAmong,
  isCopyOf,
  type Original,
  originalOf,
  withOpenEnd,
} from "../archive/copies.ts";
import { DamagedObjectError, KeyError } from "../archive/envelope.ts";
import { readManifest } from "../archive/manifest.ts";
import type { Timeline } from "../archive/timeline.ts";
import { compareTimeline } from "./compare-timeline.ts";
import { liveMarkOf, type Stored } from "./comparison.ts";
import type { Context } from "./context.ts";

/** Returns the timeline that the writer is leaving to a copy, and the copies that it has met there. */
export async function copiesWhenLeaving(
  context: Context,
  ids: readonly string[],
  sharedTimeline: string | undefined,
): Promise<string[] | undefined> {
  if (sharedTimeline === undefined) return undefined;
  const shared = await context.archive.recent(sharedTimeline);
  if (shared === undefined) return [sharedTimeline];
  const original = await readOriginal(context, shared);
  const copies = [sharedTimeline];
  for (const id of copiesAmong(ids, withOpenEnd(original)) ?? []) {
    const isKnown = original.knownCopies?.includes(id) === true;
    if (isKnown || !(await isOfOwnWriter(context, id, sharedTimeline))) copies.push(id);
  }
  return copies.toSorted();
}

/** A cluster can have two writers, and the other one may have left the shared timeline first. */
async function isOfOwnWriter(context: Context, id: string, shared: string): Promise<boolean> {
  const timeline = await context.archive.recent(id);
  if (timeline === undefined) return false;
  const { beside = [] } = await readOriginal(context, timeline);
  if (!beside.includes(shared)) return false;
  return (await compareTimeline(context, timeline, await liveMarkOf(context))).is === "same";
}

async function readOriginal({ archive }: Context, timeline: Timeline): Promise<Original> {
  const manifest = await readManifest(archive, timeline).catch((error: unknown) => {
    if (error instanceof DamagedObjectError || error instanceof KeyError) return undefined;
    throw error;
  });
  return originalOf(timeline, manifest);
}

/** Decides whether a timeline that matches the cluster is the cluster's own. */
export async function mayContinue(
  context: Context,
  stored: Stored,
  live: Mark,
  knownCopies: readonly string[],
): Promise<boolean> {
  // The timeline of a copy that got no writes still matches.
  if (knownCopies.includes(stored.timeline.id)) return false;
  // A writer that is leaving the same shared timeline has seen the foreign write itself.
  if (stored.manifest?.beside?.some((id) => knownCopies.includes(id))) return true;
  return !(await matchesEitherSide(context, stored, live));
}

/**
 * Returns true if the timeline was begun to leave a shared one, and has had no write since. Its state is then
 * in the past of both clusters, and either may be the copy. A cluster that matches it need not be the one that
 * saw the other write, so it must not continue the timeline and inherit that claim.
 */
async function matchesEitherSide(
  context: Context,
  { timeline, manifest }: Stored,
  live: Mark,
): Promise<boolean> {
  if (manifest?.startRevision !== timeline.newest.revision) return false;
  for (const id of manifest.beside ?? []) {
    const other = await context.archive.recent(id);
    if (other === undefined) continue;
    const { is } = await compareTimeline(context, other, live);
    if (is === "same" || is === "different" || is === "unknown") return true;
  }
  return false;
}

/** Returns those of `timelines` whose cluster a copy may have left to write `last`. */
export async function originalsOf(
  context: Context,
  last: Timeline,
  timelines: readonly Timeline[],
): Promise<Timeline[]> {
  const originals: Timeline[] = [];
  for (const one of timelines)
    if (isCopyOf(last.id, await readOriginal(context, one))) originals.push(one);
  return originals;
}
