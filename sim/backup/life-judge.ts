// Compares what restores and reverts give with what the clusters of a life held, and checks each refusal's reason.
import { isDeepStrictEqual } from "node:util";
import { findCandidates, findPredecessors, type Plan, readKeys } from "../../src/backup/index.ts";
import { listAll } from "../../src/backup/store/object-store.ts";
import { latin1FromBytes } from "../../src/base/index.ts";
import { hold } from "../judge/violation.ts";
import { clusterNames } from "../member/settings.ts";
import type { State } from "./ledger.ts";
import type { Life } from "./life.ts";
import { restoreContext } from "./restore-checks.ts";
import { blamesClock, tryResolve, tryRestore } from "./restored-state.ts";
import type { QuietMoment } from "./script.ts";
import type { Cluster } from "./site.ts";

/** A writer that is killed loses what it has not uploaded, and a probe before an outage may end within it. */
const troubleAheadMs = 2000;
/** The writers probe every 500 ms. */
const probeMs = 600;
/** Three snapshots are kept, which are 40 s apart. */
const keptMs = 75_000;

const text = (value: unknown): string => JSON.stringify(value).replaceAll(/\.{9,}/g, "…");

/** Judges the newest moment, the bootstrap guard, and `count` moments of the past. */
export async function judgeLife(life: Life, count: number): Promise<void> {
  await judgeChoice(life);
  const left = [...life.moments];
  for (let done = 0; done < count && left.length > 0; done++) {
    // Retention has removed most old moments, so every other one is recent.
    const among = done % 2 === 0 ? Math.min(8, left.length) : left.length;
    await judgeMoment(life, left.splice(-1 - life.random.below(among), 1)[0]!);
  }
}

const note = ({ tally }: Life, reason: string): void =>
  void (tally.refused[reason] = (tally.refused[reason] ?? 0) + 1);

/** Nothing takes a copy for production, and nothing asks without a copy. */
async function judgeChoice(life: Life): Promise<void> {
  const { archive } = restoreContext(life, life.store);
  const whole = (await archive.timelines()).filter(({ snapshots }) => snapshots.length > 0);
  const own = life.productions
    .flatMap((cluster) => life.holdings.timelinesOf(cluster))
    .findLast((id) => whole.some((timeline) => timeline.id === id));
  const { peerUrls } = clusterNames(1, 0);
  const { awaited } = await findPredecessors(archive, { names: ["m0"], peerUrls });
  const named = awaited.map(({ id }) => id);
  hold(
    named.includes(own!) && (named.length === 1 || endsMisdated(life)),
    "the guard names production's timeline",
    () => `${own} is not ${text(named)}`,
  );
  const candidates = (await findCandidates(archive, whole, peerUrls)).map(({ id }) => id);
  hold(candidates.includes(own!), "production is a candidate", () => text(candidates));
  const found = await tryResolve(life, { at: {} });
  if (typeof found !== "string") {
    const { id } = found.plan.timeline;
    hold(life.copies.length === 0, "a restore asks where a copy has written", () => id);
    return hold(id === own, "a restore takes the last of a succession", () => `${id}, not ${own}`);
  }
  const isQuestion = found.startsWith("several timelines match");
  hold(
    isQuestion
      ? (life.copies.length > 0 || endsMisdated(life)) && found.includes(own!)
      : found.includes("has no complete snapshot") &&
          own !== life.holdings.timelinesOf(life.production).at(-1),
    "a succession of restores needs no question",
    () => found,
  );
  const question =
    life.copies.length > 0 ? "a copy had begun" : "a writer ended with a wrong stamp";
  note(life, `the newest moment: ${isQuestion ? question : "no snapshot yet"}`);
}

/** A kind of refusal, its message, and whether it is true and could not be avoided. */
type Reason = readonly [name: string, pattern: RegExp, isTrue: boolean];

const notStored = /^no backup covers|^the backup ends|no complete snapshot|no timeline/;

/** Whether the store was down, or the cluster's writer missing, at some time in the stretch. */
const isTroubled = ({ troubles }: Life, own: Cluster, fromMs: number, untilMs = fromMs): boolean =>
  troubles.some(
    (trouble) =>
      (trouble.cluster ?? own) === own &&
      trouble.fromMs - troubleAheadMs <= untilMs &&
      fromMs <= trouble.untilMs,
  );

/** The stamps then say that a cluster went on beside its successor, and nothing else in the store says otherwise. */
const endsMisdated = ({ clusters, holdings }: Life): boolean =>
  clusters.some((cluster) => holdings.timelinesOf(cluster).some((id) => holdings.endsMisdated(id)));

async function judgeMoment(life: Life, moment: QuietMoment): Promise<void> {
  const { cluster, timeMs, state } = moment;
  const { holdings } = life;
  const stored = new Set(await listAll(life.store, ""));
  const held = holdings
    .timelinesWith(moment, stored)
    .filter((id) => holdings.hasBatchAfter(id, timeMs));
  const isOrdinary = held.length > 0 && !isTroubled(life, cluster, timeMs);
  const ids = holdings.timelinesOf(cluster);
  const holding = ids.filter((id) => holdings.holdsRevision(id, state.revision, stored));
  const about = `${text(state)} at ${new Date(timeMs).toISOString()}`;
  const ageMs = life.clock.wallMs() - timeMs;
  const isKept = ageMs > troubleAheadMs && ageMs < keptMs && !isTroubled(life, cluster, timeMs);
  hold(!isKept || holding.length > 0, "retention keeps a recent moment", () => about);

  const judge = (
    what: string,
    result: Partial<State> | string,
    reasons: readonly Reason[],
  ): void => {
    if (typeof result === "string") {
      const [reason] = reasons.find(([, pattern, isTrue]) => isTrue && pattern.test(result)) ?? [];
      hold(reason !== undefined, "a refusal is true", () => `${what} of ${about}: ${result}`);
      return note(life, isOrdinary ? `${reason}, at an ordinary moment` : reason!);
    }
    const isRight = isDeepStrictEqual({ ...state, ...result }, state);
    hold(
      isRight,
      "a restore gives the state of its moment",
      () => `${what} of ${about}: ${text(result)}`,
    );
    life.tally.restored++;
    life.tally.ordinary += Number(isOrdinary);
  };
  const byTime = (timeline: string): Reason[] =>
    reasonsOf(life, moment, { timeline, held, holding, isOrdinary });
  for (const timeline of isOrdinary ? held : ids) {
    judge(
      `a restore by time from ${timeline}`,
      await restored(life, { timeMs }, timeline),
      byTime(timeline),
    );
    const result = await reverted(life, { revision: state.revision }, timeline);
    judge(`a revert by revision from ${timeline}`, result, byTime(timeline).slice(0, 1));
  }
  if (!life.productions.includes(cluster) || !isOrdinary) return;
  judge("a revert by time", await reverted(life, { timeMs }, ""), [
    ...byTime(held.at(-1)!),
    ["a copy had begun", /^several timelines match/, life.copiedMs <= timeMs + 1000],
    [
      "a writer ended with a wrong stamp",
      /^several timelines match|run backwards or jump/,
      endsMisdated(life),
    ],
  ]);
}

/** `held` are the timelines that must give the moment's time, and `holding` those that must give its revision. */
const reasonsOf = (
  life: Life,
  moment: QuietMoment,
  {
    timeline,
    held,
    holding,
    isOrdinary,
  }: { timeline: string; held: string[]; holding: string[]; isOrdinary: boolean },
): Reason[] => [
  ["no object holds the revision", notStored, !holding.includes(timeline)],
  ["no snapshot before the time, or no upload after it", notStored, !held.includes(timeline)],
  [
    "the cluster wrote while the backup lagged",
    /was not running/,
    hasLagged(life, moment, timeline),
  ],
  [
    "a clock jumped between the uploads around the time",
    blamesClock,
    life.isNearLeap(moment, timeline),
  ],
  ["the next write has a wrong stamp", /run backwards or jump/, life.isBeforeLeap(moment)],
  [
    "the last write has a wrong stamp, and an outage delayed the next stamp",
    /run backwards or jump/,
    !isOrdinary &&
      life.isAfterLeap(moment) &&
      life.hasWritten(
        moment.cluster,
        life.holdings.uploadsAround(timeline, moment.timeMs)[0],
        moment.timeMs,
      ),
  ],
  [
    "the timeline ends before the revision, with a wrong stamp",
    /run backwards or jump/,
    !holding.includes(timeline) && life.holdings.endsMisdated(timeline),
  ],
  [
    "users changed beside a wrong stamp",
    /^users or roles changed while/,
    changesUsersAtLeap(life, moment),
  ],
  [
    "users changed",
    /^users or roles changed (?:between|after)/,
    changesUsersNear(moment, isOrdinary),
  ],
];

/**
 * Whether the cluster wrote so near the time that the backup cannot order the two. A writer that ran knows the
 * revision at each of its probes. Otherwise nothing is known between two uploads.
 */
function hasLagged(life: Life, { cluster, timeMs }: QuietMoment, timeline: string): boolean {
  if (life.holdings.hasBatchAfter(timeline, timeMs))
    return (
      isTroubled(life, cluster, timeMs) &&
      life.hasWritten(cluster, timeMs - probeMs, timeMs + probeMs)
    );
  const [beforeMs, afterMs] = life.holdings.uploadsAround(timeline, timeMs);
  return life.hasWritten(cluster, beforeMs - probeMs, afterMs);
}

/** Only their stamps order a change of users and a time at one revision, and one of that revision's is wrong. */
const changesUsersAtLeap = (life: Life, moment: QuietMoment): boolean =>
  (life.isBeforeLeap(moment) || life.isAfterLeap(moment)) &&
  moment.cluster.history.some(
    ({ revision, users }, at, all) =>
      revision === moment.state.revision && users.length !== all[at - 1]?.users.length,
  );

/** The users of a revision are in doubt if they changed next to it, unless the writer was polling then. */
function changesUsersNear({ cluster: { history }, state }: QuietMoment, isOrdinary: boolean) {
  const isChange = (next: State, at: number): boolean =>
    at > 0 && next.users.length !== history[at - 1]!.users.length;
  return history.some(
    (next, at) => isChange(next, at) && (!isOrdinary || next.revision === state.revision + 1),
  );
}

/** A warning says that the result is not that of the moment, so it counts as a refusal. */
async function planned(life: Life, at: Plan["at"], timeline: string): Promise<Plan | string> {
  const found = await tryResolve(life, { at, timeline });
  return typeof found === "string" ? found : (found.plan.warning ?? found.plan);
}

async function restored(life: Life, at: Plan["at"], timeline: string): Promise<State | string> {
  const plan = await planned(life, at, timeline);
  const result = typeof plan === "string" ? plan : await tryRestore(life, plan, at);
  if (typeof result === "string") return result;
  return result.warning?.startsWith("users or roles changed") ? result.warning : result.state;
}

async function reverted(
  life: Life,
  at: Plan["at"],
  timeline: string,
): Promise<Partial<State> | string> {
  const plan = await planned(life, at, timeline);
  if (typeof plan === "string") return plan;
  const { keys, revision } = await readKeys(restoreContext(life, life.store), plan, () => true);
  const entries = keys.map(({ key, value }) => [latin1FromBytes(key), [latin1FromBytes(value), 0]]);
  return { revision, keys: Object.fromEntries(entries) as State["keys"] };
}
