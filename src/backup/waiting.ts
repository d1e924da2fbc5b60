// Waiting on the Clock port, with promises.
import type { Clock } from "../io/host/index.ts";

/** Resolves after `ms`, or as soon as `signal` aborts. */
export function sleep(clock: Clock, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted === true) return resolve();
    const wake = (): void => {
      cancel();
      signal?.removeEventListener("abort", wake);
      resolve();
    };
    const cancel = clock.after(ms, wake);
    signal?.addEventListener("abort", wake);
  });
}

/** The pause after so many failures in a row. */
export const backoffMs = (failures: number): number => Math.min(5000, 50 * 2 ** failures);

/** Yields the results in order, while up to `width` calls of `work` run ahead. */
export async function* mapConcurrently<Item, Result>(
  items: Iterable<Item>,
  width: number,
  work: (item: Item) => Promise<Result>,
): AsyncGenerator<Result, void> {
  const running: Promise<Result>[] = [];
  for (const item of items) {
    const result = work(item);
    // A failure is thrown when its turn comes.
    result.catch(() => {});
    if (running.push(result) === width) yield await running.shift()!;
  }
  for (const result of running) yield await result;
}

/** Calls `work` for every item, up to `width` at a time. */
export async function forEachConcurrently<Item>(
  items: Iterable<Item>,
  width: number,
  work: (item: Item) => Promise<unknown>,
): Promise<void> {
  for await (const _ of mapConcurrently(items, width, work));
}
