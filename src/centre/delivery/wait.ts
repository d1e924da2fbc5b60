// Waits until the machines have something.
import { escapeForTerminal, shellLine } from "../../base/index.ts";
import { Code, type Etcd, EtcdError, isCompacted } from "../../client/index.ts";
import { reportsPrefix } from "../../settings/index.ts";
import { Fleet, type FleetOptions } from "./fleet.ts";
import type { Question } from "./judge.ts";
import { lacksHealthyMachine, type MachineRow, namesOf, type Verdict } from "./verdict.ts";
import { type State, words } from "./words.ts";

const pollMs = 1000;
/** How many polls a wait gives a missing machine to return, as it does after a restart. */
const missingPollsMax = 15;

export interface WaitOptions extends Pick<FleetOptions, "permissions"> {
  /** How many machines must be running. If it is given and met, the silent and stopped ones do not matter. */
  readonly machines?: number | undefined;
  /** Ends the wait with the outcome `timeout`. */
  readonly signal: AbortSignal;
  /** Returns early when the signal aborts. */
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
  /** Called whenever the headline changes. */
  readonly onProgress?: ((verdict: Verdict) => void) | undefined;
}

interface Failure {
  readonly cause: string;
  readonly advice: string | undefined;
}

export interface WaitResult {
  /**
   * It is `failed` if a machine will not get it without help, `missing` if a silent or stopped one lacks it, and
   * `unknown` if the last read failed, or if all machines have it but the user cannot see all statuses.
   */
  readonly outcome: "delivered" | "failed" | "missing" | "unknown" | "timeout";
  /** The last verdict. Undefined if the cluster never responded, or if the last read failed. */
  readonly verdict: Verdict | undefined;
  /** Why it is not delivered, and what to do. It is safe to show. */
  readonly failure?: Failure;
}

export type WaitQuestion = Exclude<Question, { kind: "canary" }>;

const isTransient = (error: unknown): boolean =>
  isCompacted(error) ||
  (error instanceof EtcdError && (error.isRetryable || error.code === Code.Unavailable));

/** Yields after each read, and goes on through outages. It ends when the signal aborts. */
export async function* polled<Result>(
  read: () => Promise<Result>,
  { signal, pause }: Pick<WaitOptions, "signal" | "pause">,
): AsyncGenerator<Result> {
  while (!signal.aborted) {
    try {
      yield await read();
    } catch (error) {
      if (!signal.aborted && !isTransient(error)) throw error;
    }
    await pause(pollMs, signal);
  }
}

const namesIn = ({ rows }: Verdict, ...states: State[]): string =>
  namesOf(rows.filter(({ state }) => states.includes(state)).map(({ name }) => name));

function commandOf(verb: string, { environment }: WaitQuestion): string {
  const names = environment ? [environment.app, "--env", environment.env] : ["APP", "--env", "ENV"];
  return escapeForTerminal(shellLine(["quorate", "app", verb, ...names]));
}

function historyCommandOf({ environment }: WaitQuestion): string {
  const { app, env } = environment ?? { app: "APP", env: "ENV" };
  return escapeForTerminal(shellLine(["quorate", "history", "--app", app, "--env", env]));
}

/** A machine that refuses may still recover by itself, but these do not. */
function lastingFailureOf(verdict: Verdict, question: WaitQuestion): Failure | undefined {
  const wentBack = namesIn(verdict, "went-back", "still-down");
  if (wentBack !== "" || namesIn(verdict, "held") !== "") {
    const retry = commandOf("retry", question);
    if (namesIn(verdict, "went-back", "held") === "")
      return {
        cause: `the program on ${wentBack} has failed with them, and with its last good settings too`,
        advice: `look at its log, because the settings may not be the cause. To try them again, run: ${retry}`,
      };
    // The awaited change need not be the cause, because an earlier one may have been held back already.
    return {
      cause:
        wentBack === ""
          ? "a machine has failed with them"
          : `the program on ${wentBack} has failed with them`,
      advice:
        "new machines still get these settings, so fix them, or undo the change that caused it\n" +
        `It may be any change since the last good settings. To list the changes, run: ${historyCommandOf(question)}\n` +
        `If the settings are not the cause, run: ${retry}`,
    };
  }
  const outdated = namesIn(verdict, "needs-restart");
  if (outdated === "") return undefined;
  return {
    cause: `the program on ${outdated} needs a restart`,
    advice: "restart it. With --watch, quorate run does that itself",
  };
}

/** A machine that replaces the interrupted one ends its hold, so a wait gives that its time. */
function timeoutOf(verdict: Verdict | undefined, question: WaitQuestion): Failure {
  if (verdict === undefined) return { cause: "the cluster did not respond", advice: undefined };
  if (namesIn(verdict, "interrupted") !== "")
    return {
      cause: "a machine has stopped or vanished while it tried them, so they are held back",
      advice: `start it again, or another one like it. To continue without it, run: ${commandOf("retry", question)}`,
    };
  if (lacksHealthyMachine(verdict))
    return { cause: "no machine is healthy", advice: "look at their logs, and release a fix" };
  return { cause: "the time has run out", advice: undefined };
}

const missingOf = ({ missing }: Verdict, question: WaitQuestion): Failure => ({
  cause: `a silent or stopped machine may lack them: ${namesOf(missing)}`,
  advice:
    `if it is gone for good, run: ${commandOf("forget", question)} MACHINE\n` +
    "If machines come and go, say with --machines how many must be running",
});

const hidden = {
  cause: "your roles or a limit hide some machines",
  advice: `you need read on ${reportsPrefix}`,
};

/** `timeoutMs` runs from the last machine that got it, because machines that take turns may need long together. */
export async function waitForMachines(
  etcd: Etcd,
  question: WaitQuestion,
  options: Omit<WaitOptions, "signal"> & { readonly timeoutMs: number },
): Promise<WaitResult> {
  const { permissions, machines, pause, timeoutMs, onProgress } = options;
  const timeout = new AbortController();
  const { signal } = timeout;
  let timer = new AbortController();
  const restartTimer = (): void => {
    timer.abort();
    timer = new AbortController();
    const cancelled = timer.signal;
    void pause(timeoutMs, cancelled).then(() => cancelled.aborted || timeout.abort());
  };
  const seen = new Map<string, MachineRow>();
  let readError: EtcdError | undefined;
  const read = async (): Promise<{ verdict: Verdict; seesNone: boolean }> => {
    try {
      const fleet = await Fleet.read(etcd, { permissions, signal });
      const verdict = await fleet.judge({ ...question, seen });
      readError = undefined;
      return { verdict, seesNone: fleet.revision === 0 };
    } catch (error) {
      if (error instanceof EtcdError && !signal.aborted) readError = error;
      throw error;
    }
  };
  let last: Verdict | undefined;
  let havingMax = 0;
  let missingPolls = 0;
  restartTimer();
  try {
    for await (const { verdict, seesNone } of polled(read, { signal, pause })) {
      const { having, running, missing, mayBeMore } = verdict;
      if (verdict.headline !== last?.headline) onProgress?.(verdict);
      last = verdict;
      for (const row of verdict.rows) if (row.id !== "") seen.set(row.id, row);
      // A process that has left a status is judged by that, so that forgetting it takes effect.
      for (const { id } of verdict.ended)
        if (!words[seen.get(id)?.state ?? "delivered"].has) seen.delete(id);
      if (having > havingMax) restartTimer();
      havingMax = Math.max(havingMax, having);
      const failure = lastingFailureOf(verdict, question);
      if (failure !== undefined) return { outcome: "failed", verdict, failure };
      const isDone = having === running && running >= (machines ?? 1);
      if (seesNone || (isDone && mayBeMore))
        return { outcome: "unknown", verdict, failure: hidden };
      if (isDone && (machines !== undefined || missing.length === 0))
        return { outcome: "delivered", verdict };
      missingPolls = isDone ? missingPolls + 1 : 0;
      if (missingPolls > missingPollsMax) break;
    }
  } finally {
    timer.abort();
  }
  if (readError !== undefined) {
    const cause = `the machines' statuses cannot be read: ${escapeForTerminal(readError.message)}`;
    return { outcome: "unknown", verdict: undefined, failure: { cause, advice: undefined } };
  }
  if (last !== undefined && missingPolls > 0)
    return { outcome: "missing", verdict: last, failure: missingOf(last, question) };
  return { outcome: "timeout", verdict: last, failure: timeoutOf(last, question) };
}
