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
import { tryResolve, tryRestore } from "./restored-state.ts";
import type { QuietMoment } from "./script.ts";

/** A writer that is killed loses what it has not uploaded, and a probe before an outage may end within it. */
const troubleAheadMs = 2000;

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
    named.includes(own!) && (named.length === 1 || life.hasLeapt),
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
  const isQuestion = found.startsWith("several timelines fit");
  hold(
    isQuestion
      ? (life.copies.length > 0 || life.hasLeapt) && found.includes(own!)
      : found.includes("has no complete snapshot"),
    "a succession of restores needs no question",
    () => found,
  );
  note(life, isQuestion ? "several clusters" : "not stored");
}

async function judgeMoment(life: Life, moment: QuietMoment): Promise<void> {
  const { cluster, timeMs, state } = moment;
  const held = life.holdings
    .timelinesWith(moment, new Set(await listAll(life.store, "")))
    .filter((id) => life.holdings.hasBatchAfter(id, timeMs));
  const isTroubled = life.troubles.some(
    ({ fromMs, untilMs }) => fromMs - troubleAheadMs <= timeMs && timeMs <= untilMs,
  );
  // An idle writer stores a batch once a minute. If it is killed before that, nothing shows that it still ran.
  const endsIdle = life.troubles.some(({ fromMs }) => timeMs < fromMs && fromMs < timeMs + 61_000);
  const isOrdinary = held.length > 0 && !isTroubled;
  const reasons: [name: string, pattern: RegExp, isTrue: boolean][] = [
    ["backup lagged", /was not running/, isTroubled || (held.length === 0 && endsIdle)],
    [
      "not stored",
      /^no backup holds|^the backup ends|no complete snapshot|no timeline/,
      !isOrdinary,
    ],
    [
      "wrong clock",
      /clock was wrong/,
      life.hasLeapt && (!isOrdinary || life.isBeforeLeap(moment) || life.isAfterLeap(moment)),
    ],
    ["users changed", /^users or roles changed/, changesUsersNear(moment, isOrdinary)],
  ];
  const judge = (what: string, result: Partial<State> | string, mayAsk = false): void => {
    const about = (): string => `${what} of ${text(state)} at ${new Date(timeMs).toISOString()}`;
    if (typeof result !== "string") {
      const isRight = isDeepStrictEqual({ ...state, ...result }, state);
      hold(isRight, "a restore gives the state of its moment", () => `${about()}: ${text(result)}`);
      life.tally.restored++;
      life.tally.ordinary += Number(isOrdinary);
      return;
    }
    const [reason] = reasons.find(([, pattern, isTrue]) => isTrue && pattern.test(result)) ?? [];
    // Without a name, any timeline whose clock has leapt across the time may hold it.
    const isQuestion =
      mayAsk &&
      (result.startsWith("several timelines fit") ||
        (life.hasLeapt && result.includes("clock was wrong")));
    hold(reason !== undefined || isQuestion, "a refusal is true", () => `${about()}: ${result}`);
    note(life, reason ?? "several clusters");
  };
  const ids = life.holdings.timelinesOf(cluster);
  for (const timeline of isOrdinary ? held : ids) {
    judge(`a restore by time from ${timeline}`, await restored(life, { timeMs }, timeline));
    const at = { revision: state.revision };
    judge(`a revert by revision from ${timeline}`, await reverted(life, at, timeline));
  }
  if (!life.productions.includes(cluster) || !isOrdinary) return;
  const mayAsk = life.copies.length > 0 || life.hasLeapt;
  judge("a revert by time", await reverted(life, { timeMs }, ""), mayAsk);
}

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
