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

/** A running process speaks for an ended one of its machine, unless that has crashed before it was ever healthy. */
const mayHaveRecovered = ({ life, status }: Process, machine: readonly Process[]): boolean =>
  life !== "running" && hasRunning(machine) && !(status.exited === true && status.revision === 0);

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

/** What keeps a canary from beginning. A program that is `starting` will soon be healthy or not, so nobody guesses. */
export interface Obstacle {
  readonly kind: "starting" | "lasting";
  readonly cause: string;
}

const lasting = (cause: string): Obstacle => ({ kind: "lasting", cause });

/** Returns undefined if a canary can begin, or if that is unknown. */
export async function obstacleToCanary(
  fleet: Fleet,
  changes: KeyChanges,
  choice: Named,
): Promise<Obstacle | undefined> {
  const { members, replaced, unknown, mayBeMore } = await fleet.select({
    kind: "change",
    revision: 0,
    changes,
  });
  if (mayBeMore || unknown.length > 0) return undefined;
  const running = members.filter(({ life }) => life === "running");
  if (running.length === 0) return lasting("no machine is running");
  const states = await statesOf(fleet, running);
  const isUnhealthy = ({ id, life, status }: Process): boolean => {
    if (life !== "running") return life === "silent" || status.exited === true;
    const isExiting = status.stale === "no-keys" && status.revision === 0;
    const refusesStored = status.stale !== null && status.canary?.state === "suspended";
    return isExiting || refusesStored || failedStates.has(states.get(id));
  };
  // One process is enough, because a machine has a canary only if all of its processes have it.
  const isMachineUnhealthy = (processes: readonly Process[]): boolean =>
    processes.filter((each) => !mayHaveRecovered(each, processes)).some(isUnhealthy);
  const present = members.filter(({ key }) => !replaced.has(key));
  const named = present.filter((each) => isNamed(choice, each));
  const byName = machinesOf(named);
  if (named.length === 0 || choice.machines?.some((name) => !byName.has(name))) {
    const machines = [...machinesOf(present).values()].filter(hasRunning);
    return machines.every(isMachineUnhealthy) ? lasting("no machine is healthy") : undefined;
  }
  const folders = new Set(named.map(({ folder }) => folder));
  if (running.some(({ id, folder }) => folders.has(folder) && heldStates.has(states.get(id))))
    return lasting("a change is held back");
  // The pods of a group come and go, so its canary needs only those that run.
  const needsAll = choice.machines !== undefined || !hasRunning(named);
  const unhealthy = [...byName]
    .filter(([, processes]) => (needsAll || hasRunning(processes)) && isMachineUnhealthy(processes))
    .map(([name]) => name);
  if (unhealthy.length > 0)
    return lasting(`the program on ${namesOf(unhealthy)} is not healthy with the stored settings`);
  const starting = named.filter(({ id }) => states.get(id) === "starting");
  if (starting.length === 0) return undefined;
  const names = namesOf(starting.map(({ status }) => status.name));
  return { kind: "starting", cause: `the program on ${names} is still starting` };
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

/** True if the program has been given the request of this revision, or the process has refused that. */
export function hasTried({ status: { canary, rollout } }: Process, revision: number): boolean {
  if (canary?.revision !== revision || ["none", "suspended"].includes(canary.state)) return false;
  return canary.state !== "pending" || rollout === undefined || rollout.step === "trying";
}
