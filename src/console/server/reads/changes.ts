// Changes by revision, newest first, from history and as they happen.
import { isCompacted, type WatchEvent } from "../../../client/index.ts";
import { shown } from "../../../operations/values/index.ts";
import { type Context, currentRevision, rangeOf, type Selection } from "../context.ts";
import { eventsBetween } from "../differences.ts";
import { commandsFor, watchRecipe } from "../recipes.ts";
import { type Edit, editOf } from "./edit.ts";
import { mentions } from "./keys.ts";
import { type RevisionTime, withTimes } from "./times.ts";

export interface ChangeFilter {
  readonly selection: Selection;
  /** Must occur in the key, or in its value before or after. */
  readonly text?: string;
  readonly onlyDeletions?: boolean;
  readonly hidesLeased?: boolean;
  /** Keys to leave out. One that ends in a slash stands for its folder. */
  readonly hidden?: readonly string[];
}

/** What one revision did to the keys that pass the filter. */
export interface ChangeSet {
  readonly revision: number;
  readonly count: number;
  /** The first few of them. */
  readonly edits: readonly Edit[];
  readonly time?: RevisionTime | undefined;
}

interface Found {
  readonly revision: number;
  count: number;
  readonly events: WatchEvent[];
}

const revisionsMax = 30;
const editsMax = 5;
const lookBackMs = 3000;
const windowGrowth = 16;
const liveIntervalMs = 200;

const covers = (name: string, key: string): boolean =>
  name.endsWith("/") ? key.startsWith(name) : key === name;

function passes(
  event: WatchEvent,
  { text = "", onlyDeletions, hidesLeased, hidden = [] }: ChangeFilter,
): boolean {
  const after = event.type === "put" ? event : undefined;
  if (hidden.some((name) => covers(name, shown(event.keyBytes)))) return false;
  if (onlyDeletions === true && after !== undefined) return false;
  if (hidesLeased === true && ((after ?? event.previous)?.lease ?? 0n) !== 0n) return false;
  return (
    text === "" ||
    [event.keyBytes, after?.bytes, event.previous?.bytes].some((bytes) => mentions(bytes, text))
  );
}

/** Keeps only the newest revisions, newest first. */
function keep(found: Found[], event: WatchEvent): void {
  if (found[0]?.revision !== event.modRevision)
    found.unshift({ revision: event.modRevision, count: 0, events: [] });
  if (found.length > revisionsMax) found.pop();
  if (++found[0]!.count <= editsMax) found[0]!.events.push(event);
}

function editOfEvent(event: WatchEvent): Edit {
  const after = event.type === "put" ? event : undefined;
  const edit = editOf(event.keyBytes, [event.previous?.bytes, after?.bytes]);
  if (event.previous !== undefined || after?.isNew === true) return edit;
  const lost = { kind: "gap", parts: ["the value before was compacted", "", ""] } as const;
  return {
    ...edit,
    kind: after === undefined ? "deleted" : "changed",
    lines: [lost, ...edit.lines],
  };
}

const changeSets = (context: Context, found: readonly Found[]): Promise<ChangeSet[]> =>
  withTimes(
    context,
    found.map(({ revision, count, events }) => ({
      revision,
      count,
      edits: events.map(editOfEvent),
    })),
  );

/** The newest changes from revision `first` to `last`. History may begin later than `first`. */
async function readWindow(
  context: Context,
  filter: ChangeFilter,
  first: number,
  last: number,
): Promise<{ found: Found[]; compactedAt?: number }> {
  const found: Found[] = [];
  try {
    for await (const event of eventsBetween(
      context,
      rangeOf(context, filter.selection),
      first,
      last,
    )) {
      if (passes(event, filter)) keep(found, event);
    }
    return { found };
  } catch (error) {
    if (!isCompacted(error) || error.compactRevision === undefined) throw error;
    return {
      compactedAt: error.compactRevision,
      ...(await readWindow(context, filter, error.compactRevision, last)),
    };
  }
}

/** Drops deletions whose keys all exist again. A large one stays, because only its first keys are known. */
async function stillDeleted({ etcd }: Context, found: readonly Found[]): Promise<Found[]> {
  const counts = await Promise.all(
    found.map(({ events }) => Promise.all(events.map(({ keyBytes }) => etcd.count(keyBytes)))),
  );
  return found.filter(({ count }, at) => count > editsMax || counts[at]!.includes(0));
}

/** Changes up to revision `cursor`. etcd reads history only forwards, so growing windows go back. */
export async function changes(
  context: Context,
  { cursor, ...filter }: ChangeFilter & { cursor?: number | undefined },
) {
  const range = rangeOf(context, filter.selection);
  const revision = cursor ?? (await currentRevision(context, range));
  const untilMs = context.clock.nowMs() + lookBackMs;
  let found: Found[] = [];
  let compactedAt: number | undefined;
  let last = revision;
  for (let span = 2 * revisionsMax; last > 1; span *= windowGrowth) {
    const first = Math.max(1, last - span);
    const window = await readWindow(context, filter, first, last);
    found = [...found, ...window.found].slice(0, revisionsMax);
    compactedAt = window.compactedAt;
    last = compactedAt === undefined ? first - 1 : 0;
    if (found.length === revisionsMax || (found.length > 0 && context.clock.nowMs() > untilMs))
      break;
  }
  if (found.length === revisionsMax) last = found.at(-1)!.revision - 1;
  if (filter.onlyDeletions === true) found = await stillDeleted(context, found);
  const commands = commandsFor(context, watchRecipe(range));
  return {
    items: await changeSets(context, found),
    next: last > 1 ? last : undefined,
    revision,
    compactedAt,
    commands,
  };
}

/**
 * The changes after a revision, a few times a second. `isFull` says that older ones may be missing from
 * an answer: a busy cluster makes more than anybody can read.
 */
export async function* watch(
  context: Context,
  { after, ...filter }: ChangeFilter & { after: number },
) {
  const { etcd, signal, clock } = context;
  await using events = etcd.watch(rangeOf(context, filter.selection), {
    revision: after + 1,
    previous: true,
    signal,
  });
  const found: Found[] = [];
  let failure: unknown;
  const collect = async (): Promise<void> => {
    for await (const event of events) if (passes(event, filter)) keep(found, event);
  };
  collect().catch((error: unknown) => (failure = error));
  while (!signal.aborted) {
    await new Promise<void>((resolve) => void clock.after(liveIntervalMs, resolve));
    if (failure !== undefined) throw failure;
    if (found.length > 0)
      yield {
        isFull: found.length === revisionsMax,
        items: await changeSets(context, found.splice(0)),
      };
  }
}
