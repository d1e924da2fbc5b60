// Waiting on the Clock port, with promises.
export { sleep } from "../client/wire/index.ts";

export const parallelRequests = 8;

/** The pause after `failures` consecutive failures. */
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
    // Suppress the unhandled rejection. The failure is thrown when this result is yielded.
    result.catch(() => {});
    if (running.push(result) === width) yield await running.shift()!;
  }
  for (const result of running) yield await result;
}

/**
 * Calls `work` for every item, up to `width` at a time. It throws a failure only after the running calls have
 * ended, so that none of them can overlap with the caller's cleanup or retry.
 */
export async function forEachConcurrently<Item>(
  items: Iterable<Item>,
  width: number,
  work: (item: Item) => Promise<unknown>,
): Promise<void> {
  const running = new Set<Promise<unknown>>();
  const start = (item: Item): Promise<unknown> => {
    const call: Promise<unknown> = work(item).finally(() => running.delete(call));
    running.add(call);
    return call;
  };
  try {
    for await (const _ of mapConcurrently(items, width, start));
  } finally {
    await Promise.allSettled(running);
  }
}
