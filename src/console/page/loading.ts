// Hooks that load what a view shows.
import { signal } from "@preact/signals";
import { useLayoutEffect, useState } from "preact/hooks";
import { errorText } from "../../base/index.ts";
import { type Answer, type Arguments, call, type CallName } from "./api.ts";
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
  /** The last response. It stays while a newer one loads. */
  readonly data?: Data | undefined;
  readonly error?: string | undefined;
  readonly isLoading: boolean;
}

interface CallOptions<Data> {
  /** While this is false, no call is made and there is no data. */
  readonly isEnabled?: boolean;
  readonly everyMs?: number;
  /** Polling stops at the first response for which this returns false. */
  readonly pollsWhile?: (data: Data) => boolean;
  readonly version?: unknown;
}

/** Calls again when the arguments or `version` change, after each action, and every `everyMs`. */
export function useCall<Name extends CallName>(
  name: Name,
  args: Arguments<Name>,
  { isEnabled = true, everyMs, pollsWhile, version }: CallOptions<Answer<Name>> = {},
): Loaded<Answer<Name>> {
  const [state, setState] = useState<{ data?: Answer<Name>; error?: string; asked?: string }>({});
  const asked = JSON.stringify(isEnabled && [name, args, version, refreshes.value]);
  useTask(
    async (abort) => {
      if (!isEnabled) return setState({ asked });
      for (let isPoll = false; !abort.aborted; isPoll = true) {
        const outcome = await call(name, args, abort, { isPoll }).then(
          (data) => ({ data }),
          (error: unknown) => ({ error: errorText(error) }),
        );
        if (!abort.aborted) setState({ ...outcome, asked });
        if (everyMs === undefined || ("data" in outcome && pollsWhile?.(outcome.data) === false))
          return;
        do await sleep(everyMs);
        while (!isVisible.peek());
      }
    },
    [asked],
  );
  return { ...state, isLoading: state.asked !== asked };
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
