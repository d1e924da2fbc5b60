// Whether the machines that were named for a canary can take one. A canary begins only on a machine that is healthy
// with the stored settings, so on a bad day a pipeline must continue without one, or its fix would never be released.
import { groupBy } from "../../base/index.ts";
import type { KeyChanges, Process } from "../../settings/index.ts";
import { type Fleet, type MachineRow, namesOf } from "../delivery/index.ts";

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

/** Returns the reason if no canary can begin, and undefined if one can, or if that is unknown. */
export async function whyNoCanary(
  fleet: Fleet,
  changes: KeyChanges,
  choice: Named,
): Promise<string | undefined> {
  const { members, replaced, unknown, mayBeMore } = await fleet.select({
    kind: "change",
    revision: 0,
    changes,
  });
  if (mayBeMore || unknown.length > 0) return undefined;
  const running = members.filter(({ life }) => life === "running");
  if (running.length === 0) return "no machine is running";
  const states = await statesOf(fleet, running);
  const isUnhealthy = ({ id, life, status }: Process): boolean => {
    if (life !== "running") return life === "silent" || status.exited === true;
    const isExiting = status.stale === "no-keys" && status.revision === 0;
    const refusesStored = status.stale !== null && status.canary?.state === "suspended";
    return isExiting || refusesStored || failedStates.has(states.get(id));
  };
  const named = members.filter((each) => isNamed(choice, each) && !replaced.has(each.key));
  const byName = groupBy(named, ({ status }) => status.name);
  if (named.length === 0 || choice.machines?.some((name) => !byName.has(name)))
    return running.every(isUnhealthy) ? "no machine is healthy" : undefined;
  const folders = new Set(named.map(({ folder }) => folder));
  if (running.some(({ id, folder }) => folders.has(folder) && heldStates.has(states.get(id))))
    return "a change is held back";
  const isMachineUnhealthy = (processes: readonly Process[]): boolean => {
    const alive = processes.filter(({ life }) => life === "running");
    return alive.length > 0 ? alive.every(isUnhealthy) : processes.some(isUnhealthy);
  };
  if (![...byName.values()].every(isMachineUnhealthy)) return undefined;
  return `the program on ${namesOf([...byName.keys()])} is not healthy with the stored settings`;
}

/** True if the process has tried the request of this revision, or is about to. */
export const hasTried = ({ status: { canary } }: Process, revision: number): boolean =>
  canary?.holds === revision ||
  (canary?.revision === revision && !["none", "suspended"].includes(canary.state));
