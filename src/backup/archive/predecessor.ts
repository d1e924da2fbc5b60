// Keeps an operator's consent that empty members bootstrap over the backup of their predecessor.
import type { Archive } from "./archive.ts";
import type { Timeline } from "./timeline.ts";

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
