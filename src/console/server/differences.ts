// The keys whose values differ between two revisions.
import { bytesFromLatin1, equalBytes, latin1FromBytes } from "../../base/index.ts";
import type { Pair, WatchEvent } from "../../client/index.ts";
import { changesBetween } from "../../operations/history/index.ts";
import type { Context, KeyRange } from "./context.ts";

export type Difference = readonly [before: Pair | undefined, after: Pair | undefined];

/** Between near revisions, history names the few keys to look at. Otherwise both states are walked. */
const nearRevisionsMax = 2000;
const readsAtOnce = 64;

const differs = ([before, after]: Difference): boolean =>
  before === undefined || after === undefined
    ? before !== after
    : !equalBytes(before.bytes, after.bytes);

/** The events from revision `first` to `last`. */
export async function* eventsBetween(
  { etcd, signal }: Context,
  range: KeyRange,
  first: number,
  last: number,
): AsyncGenerator<WatchEvent> {
  for await (const event of etcd.history(range, { revision: first, signal })) {
    if (event.modRevision > last) return;
    yield event;
  }
}

/** The keys of these events, sorted, at both revisions. */
export async function* differencesOf(
  { etcd, signal }: Context,
  events: AsyncIterable<WatchEvent>,
  from: number,
  to: number,
): AsyncGenerator<Difference> {
  const touched = new Set<string>();
  for await (const { keyBytes } of events) touched.add(latin1FromBytes(keyBytes));
  const keys = [...touched].toSorted();
  const read = (key: string, revision: number) => etcd.get(bytesFromLatin1(key), { revision });
  for (let at = 0; at < keys.length; at += readsAtOnce) {
    signal.throwIfAborted();
    const reads = keys
      .slice(at, at + readsAtOnce)
      .map((key) => Promise.all([read(key, from), read(key, to)]));
    yield* (await Promise.all(reads)).filter(differs);
  }
}

export async function* differences(
  context: Context,
  range: KeyRange,
  from: number,
  to: number,
): AsyncGenerator<Difference> {
  if (Math.abs(to - from) <= nearRevisionsMax) {
    return yield* differencesOf(
      context,
      eventsBetween(context, range, Math.min(from, to) + 1, Math.max(from, to)),
      from,
      to,
    );
  }
  for await (const change of changesBetween(context.etcd, range, from, to))
    if (differs(change)) yield change;
}
