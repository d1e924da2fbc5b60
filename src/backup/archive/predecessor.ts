// Records an operator's consent that empty members may bootstrap a new cluster, although a backup
// of their previous cluster exists.
import type { Archive } from "./archive.ts";
import type { Timeline } from "./timeline.ts";

const waitingName = (timeline: string): string => `data-loss/waiting-${timeline}`;
const consentPrefix = (timeline: string): string => `data-loss/accepted-${timeline}-`;
/**
 * The name includes the timeline's end, so the consent lapses if the timeline grows, as when the
 * lost disks come back.
 */
const consentName = ({ id, lastWrite, newest }: Timeline): string =>
  `${consentPrefix(id)}${lastWrite.run.id}-${newest.revision}`;

const has = async (archive: Archive, name: string): Promise<boolean> =>
  (await archive.store.call("listAll", name)).includes(name);

/** Returns true if an operator has agreed to bootstrap without the timeline's current contents. */
export const isGivenUp = (archive: Archive, timeline: Timeline): Promise<boolean> =>
  has(archive, consentName(timeline));

/** Records, for `giveUp`, that members are waiting because of this timeline. */
export async function recordWaiting(archive: Archive, timeline: string): Promise<void> {
  if (!(await has(archive, waitingName(timeline)))) await archive.write(waitingName(timeline), []);
}

/**
 * Allows the members that are waiting because of this timeline to bootstrap. Returns false if none
 * has waited.
 */
export async function giveUp(archive: Archive, id: string): Promise<boolean> {
  const timeline = (await has(archive, waitingName(id))) ? await archive.recent(id) : undefined;
  if (timeline === undefined) return false;
  await archive.write(consentName(timeline), []);
  await archive.remove(waitingName(id));
  return true;
}

/** Removes the waiting and consent markers of a deleted timeline. */
export async function forgetPredecessor(archive: Archive, timeline: string): Promise<void> {
  for (const prefix of [waitingName(timeline), consentPrefix(timeline)])
    for (const name of await archive.store.call("listAll", prefix)) await archive.remove(name);
}
