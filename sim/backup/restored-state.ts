// Restores from the store of a site, and reads the result.
import {
  type Moment,
  type Plan,
  planRestore,
  resolveMoment,
  type RestoreContext,
  restoreCluster,
  type Timeline,
  usableTimelines,
  type UsersChoice,
} from "../../src/backup/index.ts";
import type { NewCluster } from "../../src/backup/restore/restore.ts";
import { InvariantError } from "../../src/base/index.ts";
import { ClusterRecords } from "../../src/core/apply/index.ts";
import { openBackend } from "../../src/offline/index.ts";
import { SimDisk } from "../disk/disk.ts";
import { type State, stateIn } from "./ledger.ts";
import { immediateIo, newCluster, restoreContext } from "./restore-checks.ts";
import type { Site } from "./site.ts";

export interface Restored {
  readonly state: State;
  /** It is derived from the cluster's token, so it tells restored clusters apart. */
  readonly memberId: bigint;
  readonly disk: SimDisk;
  readonly warning: string | undefined;
}

export const blamesClock = /the clock of a backup process was wrong/;

/** Whether a refusal names revisions between which some cluster did change its users. */
export function isAboutUsers(site: Site, refusal: string): boolean {
  const named =
    /^users or roles changed (?:between revisions|after revision) (\d+)(?: and (\d+))?/.exec(
      refusal,
    );
  return named !== null && changesUsers(site, Number(named[1]), Number(named[2] ?? Infinity));
}

/** Whether some cluster changed its users at one of these revisions. */
export function changesUsers({ clusters }: Site, first: number, last: number): boolean {
  const usersOf = ({ users, isAuthEnabled }: State): string =>
    JSON.stringify([users, isAuthEnabled]);
  return clusters.some(({ history }) =>
    history.some(
      (state, at) =>
        at > 0 &&
        first <= state.revision &&
        state.revision <= last &&
        usersOf(state) !== usersOf(history[at - 1]!),
    ),
  );
}

function contextOf(site: Site, disk?: SimDisk): RestoreContext {
  const base = restoreContext(site, site.store, disk);
  const clock = { ...base.host.clock, wallMs: () => site.clock.wallMs() };
  return { ...base, host: { ...base.host, clock } };
}

function refusalOf(error: unknown): string {
  if (error instanceof InvariantError || error instanceof TypeError) throw error;
  return (error as Error).message;
}

/** Plans as `quorate restore` does. Returns the message of a refusal in place of the result. */
export async function tryResolve(
  site: Site,
  wish: { at: Moment; timeline?: string },
): Promise<{ plan: Plan; stored: Timeline[] } | string> {
  const context = contextOf(site);
  const stored = await context.archive.timelines();
  return await resolveMoment(context, stored, wish).then((plan) => ({ plan, stored }), refusalOf);
}

/** Returns the message of a refusal in place of the result. A plan brings its own moment. */
export async function tryRestore(
  site: Site,
  from: readonly Timeline[] | Plan,
  at: Moment,
  cluster: NewCluster = newCluster,
  users?: UsersChoice,
): Promise<Restored | string> {
  const disk = new SimDisk(immediateIo);
  const context = { ...contextOf(site, disk), users };
  let warning: string | undefined;
  try {
    const plan = "target" in from ? from : await planRestore(context, from, at);
    ({ warning } = await restoreCluster(context, plan, cluster));
  } catch (error) {
    return refusalOf(error);
  }
  const backend = await openBackend({ disk, path: "/data/member/snap/db", readOnly: true });
  try {
    return {
      state: stateIn(backend),
      memberId: new ClusterRecords(backend).members()[0]!.id,
      disk,
      warning,
    };
  } finally {
    backend.close();
  }
}

/** The timelines of the store. One that has forked is given as its branches, as an operator would ask. */
export async function historiesIn(site: Site): Promise<Timeline[]> {
  const { archive } = restoreContext(site, site.store);
  const histories: Timeline[] = [];
  for (const timeline of await usableTimelines(archive)) {
    const refusal = await tryRestore(site, [timeline], {});
    const branches = typeof refusal === "string" ? [...refusal.matchAll(/^ {2}(\S+\/\w+):/gm)] : [];
    if (branches.length === 0) histories.push(timeline);
    for (const [, name] of branches) histories.push(...(await usableTimelines(archive, name)));
  }
  return histories;
}

/** Restores a moment from the first timeline that gives the wanted state. */
export async function restoreState(
  site: Site,
  at: Moment,
  { cluster, isWanted }: { cluster?: NewCluster; isWanted: (state: State) => boolean },
): Promise<Restored | undefined> {
  for (const timeline of await historiesIn(site)) {
    let restored = await tryRestore(site, [timeline], at, cluster);
    if (typeof restored === "string" && isAboutUsers(site, restored))
      restored = await tryRestore(site, [timeline], at, cluster, "before");
    if (typeof restored !== "string" && isWanted(restored.state)) return restored;
  }
  return undefined;
}
