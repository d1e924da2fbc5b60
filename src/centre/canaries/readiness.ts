// Whether the machines that were named for a canary can take one. A canary begins only on a machine that is healthy
// with the stored settings, so on a bad day a pipeline must continue without one, or its fix would never be released.
import { groupBy } from "../../base/index.ts";
import type { KeyChanges, Process } from "../../settings/index.ts";
import { type Fleet, isDown, type MachineRow, namesOf } from "../delivery/index.ts";

interface Named {
  readonly machines?: readonly string[] | undefined;
  readonly group?: string | undefined;
}

const isNamed = ({ machines, group }: Named, { environment, status }: Process): boolean =>
  machines === undefined
    ? status.canary?.group === group
    : environment !== undefined && machines.includes(status.name);

const heldStates = new Set<MachineRow["state"] | undefined>(["held", "interrupted"]);
const failedStates = new Set<MachineRow["state"] | undefined>([
  "unhealthy",
  "went-back",
  "still-down",
]);

const machinesOf = (processes: readonly Process[]) =>
  groupBy(processes, ({ status }) => status.name);

const hasRunning = (processes: readonly Process[]): boolean =>
  processes.some(({ life }) => life === "running");

/** The state of each running process with the stored settings, by its ID. */
async function statesOf(fleet: Fleet, processes: readonly Process[]) {
  const states = new Map<string, MachineRow["state"]>();
  for (const [first] of groupBy(processes, ({ folder }) => folder).values()) {
    const { environment } = first!;
    if (environment === undefined) continue;
    const { rows } = await fleet.judge({ kind: "current", environment });
    for (const { id, state } of rows) states.set(id, state);
  }
  return states;
}

/** A status does not say how old a crash is. A program that keeps exiting shows that within this time. */
const restartMsMax = 15_000;

/** It is open whether the machines can take a canary, so they must be watched. */
export interface Doubt {
  readonly kind: "doubt";
  readonly cause: string;
  /** The IDs of the named processes that are starting, and of those that have crashed. */
  readonly starting: readonly string[];
  readonly crashed: readonly string[];
}

export type Obstacle = Doubt | { readonly kind: "lasting"; readonly cause: string };

/** How the wait for the end of a doubt has gone so far. */
export interface DoubtWait {
  readonly last: Doubt;
  readonly elapsedMs: number;
  readonly isOver: boolean;
}

const lasting = (cause: string): Obstacle => ({ kind: "lasting", cause });
const idsOf = (processes: readonly Process[]): string[] => processes.map(({ id }) => id);
const programsOn = (processes: readonly Process[]): string =>
  `the program on ${namesOf(processes.map(({ status }) => status.name))}`;

/**
 * Returns undefined if a canary can begin, or if the statuses are hidden. An obstacle lasts only if a running process
 * reports it, if a named machine has died, or if the wait has seen a start fail. An old crash proves nothing.
 */
export async function obstacleToCanary(
  fleet: Fleet,
  { changes, choice }: { readonly changes: KeyChanges; readonly choice: Named },
  wait?: DoubtWait,
): Promise<Obstacle | undefined> {
  const question = { kind: "change", revision: 0, changes } as const;
  const { members, replaced, unknown, mayBeMore } = await fleet.select(question);
  if (mayBeMore || unknown.length > 0) return undefined;
  const running = members.filter(({ life }) => life === "running");
  if (running.length === 0) return lasting("no machine is running");
  const states = await statesOf(fleet, running);
  const isStarting = ({ id }: Process): boolean => states.get(id) === "starting";
  const isUnhealthy = ({ id, life, status }: Process): boolean => {
    const isExiting = status.stale === "no-keys" && status.revision === 0;
    const refusesStored = status.stale !== null && status.canary?.state === "suspended";
    return life === "running" && (isExiting || refusesStored || failedStates.has(states.get(id)));
  };
  const named = members.filter((each) => isNamed(choice, each) && !replaced.has(each.key));
  const folders = new Set(named.map(({ folder }) => folder));
  const byName = machinesOf(named);
  const hasAllNames = choice.machines?.every((name) => byName.has(name)) ?? true;
  const isHeld = ({ id, folder }: Process) => folders.has(folder) && heldStates.has(states.get(id));
  if (hasAllNames && running.some(isHeld)) return lasting("a change is held back");

  // The pods of a group come and go, so its canary needs only some that run.
  const needed = choice.machines?.map((name) => byName.get(name) ?? []) ?? [named];
  const absent = needed.filter((processes) => !hasRunning(processes));
  const starting = named.filter(isStarting);
  const crashed = named.filter(({ status }) => status.exited === true);
  const isWatching = crashed.length > 0 && (wait?.elapsedMs ?? 0) < restartMsMax;
  const hasDied = ({ life, status }: Process): boolean =>
    life === "silent" || (status.exited === true && !isWatching);
  // One process is enough, because a machine has a canary only if all of its processes have it.
  const unhealthy = [...named.filter(isUnhealthy), ...absent.flat().filter(hasDied)];
  if (hasAllNames && unhealthy.length > 0)
    return lasting(`${programsOn(unhealthy)} is not healthy with the stored settings`);
  const hasFailedStart =
    wait !== undefined &&
    (wait.last.starting.some((id) => !idsOf(running).includes(id)) ||
      crashed.some(({ id }) => !wait.last.crashed.includes(id)));
  if (hasFailedStart) return lasting("its program keeps exiting with the stored settings");

  const machines = [...machinesOf(running).values()];
  const isDownEverywhere = machines.every((each) => each.some(isUnhealthy));
  const hasHealthy = machines.some(
    (each) => !each.some((one) => isUnhealthy(one) || isStarting(one)),
  );
  if (isDownEverywhere || (wait?.isOver === true && !hasHealthy))
    return lasting("no machine is healthy");
  const doubt = (cause: string): Doubt => ({
    kind: "doubt",
    cause,
    starting: idsOf(starting),
    crashed: idsOf(crashed),
  });
  if (starting.length > 0) return doubt(`${programsOn(starting)} is still starting`);
  if (isWatching && wait?.isOver !== true)
    return doubt(`${programsOn(crashed)} has crashed earlier`);
  return absent.length > 0 && !hasHealthy ? doubt("no machine is healthy yet") : undefined;
}

/** A failed canary protects healthy machines. These slots have none, and no canary can begin there that would clear it. */
export async function downSlotsAmong(fleet: Fleet, slots: readonly string[]): Promise<Set<string>> {
  const down = new Set<string>();
  for (const slot of fleet.mayBeMore ? [] : slots) {
    const [, app, env] = /^\+([^/]+)\/([^/]+)\/canary$/.exec(slot) ?? [];
    if (app === undefined || env === undefined) continue;
    if (isDown(await fleet.judge({ kind: "current", environment: { app, env } }))) down.add(slot);
  }
  return down;
}
