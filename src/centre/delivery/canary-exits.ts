// What the end of a process means for a canary. It fails the canary unless that cannot be the cause. In any case,
// a canary passes only while as many processes run as at its start.
import { groupBy } from "../../base/index.ts";
import {
  type CanaryPointer,
  hasTried,
  nameOfCanary,
  placeOf,
  type Process,
} from "../../settings/index.ts";
import type { Facts } from "./states.ts";

/** The start of a canary. */
export interface Baseline {
  readonly revision: number;
  /** The name of each process that was running, by its ID. Undefined if that is not known. */
  readonly processes: Readonly<Record<string, string>> | undefined;
}

export const baselineOf = (revision: number, processes: readonly Process[]): Baseline => ({
  revision,
  processes: Object.fromEntries(
    processes.filter(({ life }) => life === "running").map(({ id, status }) => [id, status.name]),
  ),
});

interface Started {
  readonly pointer: CanaryPointer;
  readonly since: Baseline;
}

interface Picked {
  readonly members: readonly Process[];
  /** The keys of the ended processes that have a successor. */
  readonly replaced: ReadonlySet<string>;
}

const listedIn = ({ processes = {} }: Baseline, members: readonly Process[]): Process[] =>
  members.filter(({ id }) => Object.hasOwn(processes, id));

/** A process reports again when a sibling starts. One that has not was dead already, and only seemed to run. */
const wasDead = ({ life, modRevision, status }: Process, listed: readonly Process[]): boolean =>
  life === "silent" &&
  listed.some(
    (each) => each.createRevision > modRevision && placeOf(each.status) === placeOf(status),
  );

/** How many processes ran at the start, including those that have left no status. Undefined if that is not known. */
export function countAtStart(since: Baseline, members: readonly Process[]): number | undefined {
  const listed = listedIn(since, members);
  const dead = listed.filter((each) => wasDead(each, listed));
  return since.processes && Object.keys(since.processes).length - dead.length;
}

function hasEndedSince(since: Baseline, process: Process, { members, replaced }: Picked): boolean {
  if (process.modRevision > since.revision) return true;
  if (since.processes !== undefined) {
    const listed = listedIn(since, members);
    return listed.includes(process) && !wasDead(process, listed);
  }
  // Nothing tells when it went silent.
  return process.life === "silent" && !replaced.has(process.key);
}

/** Whether this process, which has ended, fails the canary. */
export function countsAgainst(
  { pointer, since }: Started,
  process: Process,
  picked: Picked,
  { attempts }: Facts,
): boolean {
  const { environment, status, life } = process;
  // `run` ends with a crash only on the stored settings. From a canary it goes back, and stores that failure.
  if (status.exited === true || !hasEndedSince(since, process, picked)) return false;
  const takesTurns =
    environment !== undefined && (status.rollout !== undefined || status.isEnvironment === true);
  if (!takesTurns || hasTried(process, pointer.revision)) return true;
  // The last report of a silent process may be lost, but it stores an attempt before its program gets a canary.
  if (life !== "silent") return false;
  const canary = nameOfCanary(pointer);
  const isOwn = (name: string): boolean => name === status.name;
  const begun = [...attempts.values()].filter(
    (each) => each?.canary === canary && isOwn(each.name),
  );
  const trying = picked.members.filter(
    (each) =>
      each.life === "running" && isOwn(each.status.name) && hasTried(each, pointer.revision),
  );
  return begun.length > trying.length;
}

/** The names of the processes that ran at the start, and have no successor. In a group, it may have any name. */
export function unreplacedAmong(
  { pointer, since }: Started,
  members: readonly Process[],
): string[] {
  const places = groupBy(members, ({ status }) => (pointer.machines ? placeOf(status) : ""));
  return [...places.values()].flatMap((same) => {
    const listed = listedIn(since, same);
    const first = listed.filter((each) => !wasDead(each, listed));
    const running = same.filter(({ life }) => life === "running");
    const ended = first.filter(({ life }) => life !== "running");
    const count = Math.max(0, first.length - running.length);
    return ended.slice(0, count).map(({ status }) => status.name);
  });
}
