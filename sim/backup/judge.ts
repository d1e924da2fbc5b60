// Compares what a store gives back with what the clusters acknowledged: keys, leases and users.
import { isDeepStrictEqual } from "node:util";
import type { Timeline } from "../../src/backup/index.ts";
import { listAll } from "../../src/backup/store/object-store.ts";
import { localMember } from "../../src/server/extensions/backup/index.ts";
import { hold } from "../judge/violation.ts";
import { type State, stateIn } from "./ledger.ts";
import { newCluster } from "./restore-checks.ts";
import {
  blamesClock,
  changesUsers,
  historiesIn,
  isAboutUsers,
  type Restored,
  tryRestore,
} from "./restored-state.ts";
import type { QuietMoment, Script } from "./script.ts";
import type { Cluster } from "./site.ts";

/** Longer than a writer needs to notice a loss or a fork, and to store a new snapshot. */
const settleMs = 70_000;
const sampledRevisions = 4;
const sampledMoments = 6;

const text = (value: unknown): string => JSON.stringify(value);

/** The leases are polled, so only those of keys are certain at any revision. */
const hadState = ({ history }: Cluster, { leases, ...rest }: State): boolean =>
  Object.values(rest.keys).every(([, lease]) => lease === 0 || leases.includes(lease)) &&
  history.some((state) => isDeepStrictEqual({ ...state, leases }, { ...rest, leases }));

/** Lets the writers settle, and judges the store. Returns how many restores were compared. */
export async function judge(script: Script): Promise<number> {
  await script.run(
    settleMs +
      Math.max(0, ...script.clusters.flatMap(({ writers }) => writers.map((w) => w.intervalMs))),
  );
  const timelines = await historiesIn(script);
  const newest: (State | string)[] = [];
  let compared = 0;
  for (const timeline of timelines) {
    const restored = await tryRestore(script, [timeline], {});
    newest.push(typeof restored === "string" ? restored : restored.state);
    compared += await judgeTimeline(script, timeline, newest.at(-1)!);
  }
  for (const { history, writers, member } of script.clusters) {
    // A lease that was restored with a guessed TTL expires without a request.
    const { leases } = stateIn(localMember(member.server!).backend());
    const last = { ...history.at(-1)!, leases };
    hold(
      writers.length === 0 || newest.some((state) => isDeepStrictEqual(state, last)),
      "a running backup holds the cluster's state",
      () => `${text(last)} is not among ${text(newest)}`,
    );
  }
  await judgeIdentity(script, timelines.at(-1)!);
  return compared + (await judgeMoments(script, timelines));
}

async function judgeTimeline(
  script: Script,
  timeline: Timeline,
  newest: State | string,
): Promise<number> {
  const states = typeof newest === "string" ? [] : [newest];
  const { holdings } = script;
  hold(
    states.length > 0 || holdings.hasLostData(timeline.id) || holdings.isShared(timeline.id),
    "a whole timeline is restored",
    () => `${timeline.id}: ${text(newest)}`,
  );
  const held = [
    ...new Set(script.clusters.flatMap(({ history }) => history.map(({ revision }) => revision))),
  ].filter((revision) =>
    timeline
      .longestSpans()
      .some(({ snapshot, end }) => snapshot.revision <= revision && revision <= end.revision),
  );
  for (const revision of sample(script, held, sampledRevisions)) {
    const restored = await tryRestore(script, [timeline], { revision });
    if (typeof restored === "string") {
      const isJustified =
        isAboutUsers(script, restored) ||
        lacksUsers(script, timeline, restored) ||
        // Only a twin's snapshot is left to begin from.
        (restored.includes("belongs to another cluster") &&
          holdings.isShared(timeline.id) &&
          holdings.hasLostData(timeline.id)) ||
        (restored.startsWith("two clusters wrote") && holdings.isShared(timeline.id));
      hold(isJustified, "a listed revision is restored", () => `revision ${revision}: ${restored}`);
    } else {
      hold(restored.state.revision === revision, "a restore gives its revision", () =>
        text(restored.state),
      );
      states.push(restored.state);
    }
  }
  // Twins that differ only in their users share those revisions, each with its own users.
  const owners = script.clusters.filter((cluster) =>
    holdings.timelinesOf(cluster).includes(timeline.id),
  );
  const hadKeys = ({ history }: Cluster, { revision, keys }: State): boolean =>
    history.some((state) => state.revision === revision && isDeepStrictEqual(state.keys, keys));
  const isTwinsState = (state: State): boolean =>
    owners.filter((owner) => hadKeys(owner, state)).length > 1 &&
    owners.some((owner) => hadState(owner, state));
  const own = states.filter((state) => !isTwinsState(state));
  // Twins are told apart by their changes. Where those have vanished, each state must still be one twin's.
  const isUncompared =
    owners.length > 1 && holdings.lostRevisions(timeline.id).some((revision) => revision > 1);
  hold(
    isUncompared
      ? own.every((state) => owners.some((owner) => hadState(owner, state)))
      : script.clusters.some((cluster) => own.every((state) => hadState(cluster, state))),
    "a timeline holds states of one cluster",
    () => `${timeline.id} gives ${text(states)}`,
  );
  return states.length;
}

/** Whether a refusal is about a change of users, and an object has vanished that may have held it. */
function lacksUsers(script: Script, { id }: Timeline, refusal: string): boolean {
  const named = /^the backup is missing a change to users before revision (\d+)/.exec(refusal);
  if (named === null) return false;
  const last = Number(named[1]);
  return script.holdings
    .lostRevisions(id)
    .some((revision) => revision <= last && changesUsers(script, 1, revision));
}

/** The timelines that hold all that the moment needs, and that only its cluster wrote to. */
async function timelinesThatMustRestore(script: Script, moment: QuietMoment): Promise<string[]> {
  const stored = new Set(await listAll(script.store, ""));
  return script.holdings
    .timelinesWith(moment, stored)
    .filter((id) => !script.holdings.isShared(id));
}

/** A warning that the backup ends before the time says that the state is not that of the time. */
function resultOf(restored: Restored | string): State | string {
  if (typeof restored === "string") return restored;
  return restored.warning?.startsWith("the backup ends at") ? restored.warning : restored.state;
}

/** A lease whose end was in a vanished object is restored and expires again, like one that ended in a lag. */
const keepsEndedLeases = (
  { holdings }: Script,
  { id }: Timeline,
  state: State,
  result: State | string,
): boolean =>
  typeof result !== "string" &&
  holdings.lostRevisions(id).includes(state.revision) &&
  state.leases.every((lease) => result.leases.includes(lease)) &&
  isDeepStrictEqual({ ...result, leases: state.leases }, state);

/** Restores quiet moments by time. A timeline may refuse only if it lacks something. */
async function judgeMoments(script: Script, timelines: readonly Timeline[]): Promise<number> {
  const moments = sample(script, script.quietMoments, sampledMoments);
  for (const moment of moments) {
    const { timeMs, cluster, state } = moment;
    const required = await timelinesThatMustRestore(script, moment);
    const results: (State | string)[] = [];
    for (const timeline of timelines) {
      const restored = await tryRestore(script, [timeline], { timeMs });
      const result = resultOf(restored);
      results.push(keepsEndedLeases(script, timeline, state, result) ? state : result);
      if (!required.includes(timeline.id)) continue;
      script.requiredRestores++;
      const isExcused =
        typeof result === "string" &&
        (script.isBeforeLeap(moment) ||
          (result.startsWith("users or roles changed while") &&
            script.isAfterUnseenLeap(moment, timeline.id)) ||
          (blamesClock.test(result) && script.isNearLeap(moment, timeline.id)));
      hold(
        isExcused || isDeepStrictEqual(result, state),
        "a stored time is restored",
        () =>
          `${text(state)} of ${new Date(timeMs).toISOString()} is ${text(result)} in ${timeline.id}`,
      );
      const byRevision = await tryRestore(script, [timeline], { revision: state.revision });
      hold(
        typeof byRevision === "string"
          ? isAboutUsers(script, byRevision)
          : isDeepStrictEqual(byRevision.state.keys, state.keys),
        "a stored revision is restored",
        () =>
          `${text(state)} is ${text(typeof byRevision === "string" ? byRevision : byRevision.state)}`,
      );
    }
    // With several timelines, a state that only this cluster had shows which result is its own.
    const isWrong = (result: State | string): boolean =>
      typeof result !== "string" &&
      !isDeepStrictEqual(result, state) &&
      script.clusters.every((other) => hadState(other, result) === (other === cluster));
    const isRefused = results.every((result) => typeof result === "string");
    hold(
      results.some((result) => isDeepStrictEqual(result, state)) ||
        isRefused ||
        (timelines.length > 1 && !results.some(isWrong)),
      "a time gives the state of that time",
      () => `${text(state)} is not among ${text(results)}`,
    );
  }
  return moments.length;
}

/** Members that were restored with different bumps must not form one cluster. */
async function judgeIdentity(script: Script, timeline: Timeline): Promise<void> {
  const at = { revision: timeline.snapshots.at(-1)!.revision };
  const plain = await tryRestore(script, [timeline], at);
  const bumped = await tryRestore(script, [timeline], at, { ...newCluster, revisionBump: 1000 });
  if (typeof plain === "string" || typeof bumped === "string") return;
  hold(
    plain.memberId !== bumped.memberId,
    "different restores are different clusters",
    () => timeline.id,
  );
}

/** The first and the last item, and some at random. */
function sample<Item>({ random }: Script, items: readonly Item[], count: number): Item[] {
  if (items.length <= count) return [...items];
  const between = Array.from({ length: count - 2 }, () => items[random.below(items.length)]!);
  return [items[0]!, ...between, items.at(-1)!];
}
