// Hooks that load what a view shows.
import { signal } from "@preact/signals";
import { useLayoutEffect, useState } from "preact/hooks";
import { errorText } from "../../../base/index.ts";
import {
  type Answer,
  type Arguments,
  call,
  type CallName,
  failureKindOf,
  isOutage,
} from "./api.ts";
import { type Age, ageFromNow, type Freshness, freshnessOf, useAge } from "./freshness.ts";
import { signIns } from "./session.ts";

/** Incremented to make every view reload. */
export const refreshes = signal(0);
export const refresh = (): void => void refreshes.value++;

/** Hidden tabs neither poll nor watch: a browser has only six connections to one server. */
export const isVisible = signal(!document.hidden);
document.addEventListener("visibilitychange", () => (isVisible.value = !document.hidden));

export const sleep = (ms: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, ms));

/** Runs `task` whenever `inputs` change, and aborts the previous run. */
export function useTask(
  task: (abort: AbortSignal) => Promise<void>,
  inputs: readonly unknown[],
): void {
  useLayoutEffect(() => {
    const controller = new AbortController();
    void task(controller.signal);
    return () => controller.abort();
  }, [JSON.stringify(inputs)]);
}

export interface Loaded<Data> {
  /** The last response. It stays while a newer one loads, and during an outage. */
  readonly data?: Data | undefined;
  readonly error?: string | undefined;
  /** Set if `data` could not be refreshed. The frame says so. */
  readonly isStale?: boolean;
  readonly isLoading: boolean;
  /** Set while `data` is the response to earlier arguments. */
  readonly hasNewArguments?: boolean;
}

/** What a view has of a call. */
export interface Shown<Data> {
  readonly data?: Data | undefined;
  readonly error?: string | undefined;
  readonly age?: Age | undefined;
}

/** An outage keeps the last response. Any other error replaces it, because it may be a revoked permission. */
export function afterFailure<Data>({ data, age }: Shown<Data>, error: unknown): Shown<Data> {
  if (data === undefined || !isOutage(error)) return { error: errorText(error) };
  const currentMs = age?.currentMs ?? Date.now();
  return { data, age: { currentMs, dueMs: currentMs, failure: errorText(error) } };
}

interface CallOptions<Data> {
  /** While this is false, no call is made and there is no data. */
  readonly isEnabled?: boolean;
  readonly freshness?: Freshness;
  readonly everyMs?: number;
  /** Polling stops at the first response for which this returns false. The page then shows its age. */
  readonly pollsWhile?: (data: Data) => boolean;
  readonly version?: unknown;
}

const usualPollMs = 5000;

async function nextPoll(everyMs: number): Promise<void> {
  await sleep(everyMs);
  while (!isVisible.peek())
    await new Promise((resolve) =>
      document.addEventListener("visibilitychange", resolve, { once: true }),
    );
}

/** An equal response keeps its identity, so that a poll draws nothing again. */
const unlessEqual = <Data>(data: Data, before: Data | undefined): Data =>
  JSON.stringify(data) === JSON.stringify(before) ? before! : data;

/** Calls again when the arguments or `version` change, after each action, and as `freshness` says. */
export function useCall<Name extends CallName>(
  name: Name,
  args: Arguments<Name>,
  options: CallOptions<Answer<Name>> = {},
): Loaded<Answer<Name>> {
  const { isEnabled = true, everyMs = usualPollMs, pollsWhile, version } = options;
  const { freshness = freshnessOf(name) } = options;
  const [state, setState] = useState<Shown<Answer<Name>> & { question?: string; asked?: string }>(
    {},
  );
  const question = JSON.stringify([name, args]);
  const asked = JSON.stringify(isEnabled && [question, version, refreshes.value]);
  const ids = { question, asked };
  /** Returns whether to call again. */
  async function load(abort: AbortSignal, isPoll: boolean): Promise<boolean> {
    try {
      const data = await call(name, args, abort, { isPoll });
      const age = ageFromNow(everyMs);
      if (!abort.aborted)
        setState((before) => ({ data: unlessEqual(data, before.data), age, ...ids }));
      return freshness === "polled" && (pollsWhile?.(data) ?? true);
    } catch (error) {
      const keeps = (before: typeof state) => freshness !== "fixed" && before.question === question;
      if (!abort.aborted)
        setState((before) => ({ ...afterFailure(keeps(before) ? before : {}, error), ...ids }));
      // A call that is not polled may be what the cluster is too slow for, so only a lost one is repeated.
      return freshness === "polled" || failureKindOf(error) === "disconnected";
    }
  }
  useTask(
    async (abort) => {
      if (!isEnabled) return setState({ asked });
      for (let isPoll = false; !abort.aborted; isPoll = true) {
        if (!(await load(abort, isPoll))) return;
        await nextPoll(everyMs);
      }
    },
    [asked, freshness],
  );
  const { data, error, age } = state;
  useAge(freshness === "fixed" ? undefined : age);
  return {
    data,
    error,
    isStale: age?.failure !== undefined,
    isLoading: state.asked !== asked,
    hasNewArguments: state.question !== question,
  };
}

const reconnectMs = 3000;

/**
 * Runs `follow` while the tab is visible, and again after each failure or interruption.
 * Its last response may be wrong by then, so `onFailure` must take that off the page.
 */
export function useFollowing(
  follow: (abort: AbortSignal) => Promise<"finished" | "interrupted">,
  onFailure: (reason: string) => void,
  inputs: readonly unknown[] = [],
): void {
  useTask(
    async (abort) => {
      while (isVisible.peek() && !abort.aborted) {
        let reason = "The connection was interrupted.";
        try {
          if ((await follow(abort)) === "finished") return;
        } catch (error) {
          reason = errorText(error);
        }
        if (!abort.aborted) onFailure(reason);
        await sleep(reconnectMs);
      }
    },
    [isVisible.value, signIns.value, ...inputs],
  );
}

/** Returns the value once it has stayed the same for a moment (debouncing). */
export function useSettled<Value>(value: Value): Value {
  const [settled, setSettled] = useState(value);
  useTask(
    async (abort) => {
      await sleep(200);
      if (!abort.aborted) setSettled(value);
    },
    [value],
  );
  return settled;
}
