// When revisions were made, where the server records it.
import type { Context } from "../context.ts";

export interface RevisionTime {
  readonly ms: number;
  /** When false, the revision is only known to be older. */
  readonly isExact: boolean;
}

/** `items` are sorted newest first. They get no time from a server that has none, such as Go's etcd. */
export async function withTimes<Item extends { revision: number }>(
  { etcd, signal }: Context,
  items: readonly Item[],
): Promise<(Item & { time: RevisionTime | undefined })[]> {
  if (items.length === 0) return [];
  const asked = { first: items.at(-1)!.revision, last: items[0]!.revision };
  const spans = await etcd.times.spans(asked, { signal }).catch(() => []);
  return items.map((item) => {
    const span = spans.find(
      ({ firstRevision, lastRevision }) =>
        firstRevision <= item.revision && item.revision <= lastRevision,
    );
    return { ...item, time: span && { ms: span.latestMs, isExact: span.isExact } };
  });
}
