// Finds the backup over which empty members must not bootstrap, and keeps an operator's consent to that.
import { errorText } from "../../base/index.ts";
import type { Archive } from "./archive.ts";
import { DamageError, KeyError } from "./envelope.ts";
import { readManifest } from "./manifest.ts";
import type { Timeline } from "./timeline.ts";

export interface Predecessor {
  readonly timeline: string;
  readonly revision: number;
  /** Why its members' names are not known. It may then be another cluster's. */
  readonly unreadable: string | undefined;
}

const waitingName = (timeline: string): string => `data-loss/waiting-${timeline}`;
const consentPrefix = (timeline: string): string => `data-loss/accepted-${timeline}-`;
/** A consent ends when the timeline goes on, as when the lost disks come back. */
const consentName = ({ id, lastWrite, newest }: Timeline): string =>
  `${consentPrefix(id)}${lastWrite.run.id}-${newest.revision}`;

const has = async (archive: Archive, name: string): Promise<boolean> =>
  (await archive.store.call("listAll", name)).includes(name);

/** Whether an operator has let members bootstrap over all that the timeline holds. */
export const isGivenUp = (archive: Archive, timeline: Timeline): Promise<boolean> =>
  has(archive, consentName(timeline));

/**
 * The last written timeline that holds keys and has one of these names, unless it was given up.
 * @throws when the store cannot be read.
 */
export async function findPredecessor(
  archive: Archive,
  names: readonly string[],
): Promise<Predecessor | undefined> {
  for (const id of await archive.store.call("listTimelines")) {
    const timeline = await archive.recent(id);
    const revision = timeline?.newestRestorable()?.revision ?? 1;
    if (timeline === undefined || revision === 1) continue;
    const members = await membersOf(archive, timeline);
    const unreadable = typeof members === "string" ? members : undefined;
    if (typeof members !== "string" && !members.some((name) => names.includes(name))) continue;
    if (!(await isGivenUp(archive, timeline))) return { timeline: id, revision, unreadable };
    if (unreadable === undefined) return undefined;
  }
  return undefined;
}

/** Returns the names, or why they are not known. */
async function membersOf(
  archive: Archive,
  timeline: Timeline,
): Promise<readonly string[] | string> {
  try {
    return (await readManifest(archive, timeline))?.members ?? "it names no members";
  } catch (error) {
    if (error instanceof DamageError || error instanceof KeyError) return errorText(error);
    throw error;
  }
}

/** Tells `giveUp` that members wait because of this timeline. */
export async function recordWaiting(archive: Archive, timeline: string): Promise<void> {
  if (!(await has(archive, waitingName(timeline)))) await archive.write(waitingName(timeline), []);
}

/** Lets the members bootstrap that wait because of this timeline. Returns whether any has waited. */
export async function giveUp(archive: Archive, id: string): Promise<boolean> {
  const timeline = (await has(archive, waitingName(id))) ? await archive.recent(id) : undefined;
  if (timeline === undefined) return false;
  await archive.write(consentName(timeline), []);
  await archive.remove(waitingName(id));
  return true;
}

/** Removes what this file has stored about a timeline that was deleted. */
export async function forgetPredecessor(archive: Archive, timeline: string): Promise<void> {
  for (const prefix of [waitingName(timeline), consentPrefix(timeline)])
    for (const name of await archive.store.call("listAll", prefix)) await archive.remove(name);
}
