// Changes by revision, newest first, from the history and as they happen.
import type { WatchEvent } from "../../../client/index.ts";
import type { ValueType } from "../../../settings/index.ts";
import { isClaimKey } from "../../history/index.ts";
import { currentRevision } from "../../ranges/index.ts";
import type { ReasonLine } from "../../requests/index.ts";
import type { Centre } from "../centre.ts";
import { readShow } from "../shown-versions.ts";
import type { ChangeSelection } from "./change-filter.ts";
import { readReasons } from "./reasons.ts";
import { NewestRevisions, type RevisionEvents, revisionsMax } from "./revision-events.ts";
import { readWindow, searchListed } from "./search-back.ts";
import {
  pairAfter,
  pairBefore,
  showEvent,
  type ShownEvent,
  type StoredEvent,
} from "./shown-event.ts";
import { type ChangeTime, withTimes } from "./times.ts";
import { versionDigest } from "./version-digest.ts";

/** What one revision did to the keys that pass the filter. */
export interface RevisionChanges extends Pick<RevisionEvents, "revision" | "count" | "groups"> {
  /** The first few, each with the type that it got a mark for. */
  readonly events: readonly (ShownEvent & { readonly type: ValueType | undefined })[];
  /** The `versionDigest` of the first key. */
  readonly digest: string;
  /** All that happened is that a key entered or left the queue of a lock. */
  readonly isLock: boolean;
  readonly time: ChangeTime | undefined;
  readonly reasons: readonly ReasonLine[] | undefined;
}

/** The key of a lock's holder or waiter is `NAME/LEASE`, with that lease and without a value. */
function isOfLock(event: StoredEvent): boolean {
  const version = pairAfter(event) ?? pairBefore(event);
  if (version?.version !== 1 || version.lease === 0n || version.bytes.length > 0) return false;
  return isClaimKey(event.keyBytes, version.lease);
}

type Found = Omit<RevisionEvents, "events"> & { readonly events: readonly StoredEvent[] };

async function showRevisions(centre: Centre, found: readonly Found[]): Promise<RevisionChanges[]> {
  if (found.length === 0) return [];
  const earlier = found.flatMap(({ revision, events }) =>
    events.map(({ keyBytes: key }) => ({ key, revision })),
  );
  const show = await readShow(centre, { earlier });
  const reasons = await readReasons(
    centre,
    found.map(({ revision, events }) => ({ key: events[0]!.keyBytes, revision })),
  );
  return withTimes(
    centre,
    found.map(({ revision, count, groups, events, types }, at) => ({
      revision,
      count,
      groups,
      events: events.map((event, index) => ({ ...showEvent(show, event), type: types[index] })),
      digest: versionDigest(pairAfter(events[0]!)),
      isLock: count === 1 && isOfLock(events[0]!),
      reasons: reasons?.[at],
    })),
  );
}

export interface TimedRevision {
  readonly revision: number;
  readonly time: ChangeTime | undefined;
}

/** Returns how far back an undo reaches. It is undefined if nothing is compacted. */
export async function readReach(
  centre: Centre,
  { ranges }: ChangeSelection,
): Promise<TimedRevision | undefined> {
  const { etcd, signal } = centre;
  const revision = await etcd.maintenance.oldestRevision(ranges[0]!.from, { signal });
  return revision > 1 ? (await withTimes(centre, [{ revision }]))[0] : undefined;
}

interface ChangesPage {
  readonly items: readonly RevisionChanges[];
  /** The newest revision that the page covers. */
  readonly revision: number;
  /** The `until` of the following page. */
  readonly next: number | undefined;
  /** Set while the search goes on. The page is complete only back to here, and the next one replaces it. */
  readonly searchedTo: TimedRevision | undefined;
  readonly compactedAt: number | undefined;
  /** Only the first page has it. */
  readonly reach: TimedRevision | undefined;
}

/** Yields a page of the changes up to revision `until`, or up to now. */
export async function* recentChanges(
  centre: Centre,
  selection: ChangeSelection,
  until?: number,
): AsyncGenerator<ChangesPage> {
  const now = await currentRevision(centre.etcd, selection.ranges[0]!);
  const revision = Math.min(until ?? now, now);
  const reach = until === undefined ? await readReach(centre, selection) : undefined;
  const searches = searchListed(centre, selection, { revision, oldest: reach?.revision ?? 1 });
  for await (const { found, last, compactedAt, isRunning } of searches) {
    const searched = isRunning ? [{ revision: Math.min(last + 1, revision) }] : [];
    const [searchedTo] = await withTimes(centre, searched);
    const next = last > 1 && !isRunning ? last : undefined;
    const items = await showRevisions(centre, found);
    yield { items, revision, next, searchedTo, compactedAt, reach };
  }
}

/** Returns the version of a key that has survived a compaction, if it is older than that. */
export async function readOldestVersion(
  centre: Centre,
  key: Uint8Array,
  compactedAt: number,
): Promise<RevisionChanges | undefined> {
  const pair = await centre.etcd.get(key, { revision: compactedAt, signal: centre.signal });
  if (pair === undefined || pair.modRevision >= compactedAt) return undefined;
  const found = { revision: pair.modRevision, count: 1, groups: {}, events: [pair], types: [] };
  return (await showRevisions(centre, [found]))[0];
}

/** Turns the events of one watch for each of the selection's ranges into changes. */
export class LiveChanges {
  readonly #selection: ChangeSelection;
  readonly #collected: NewestRevisions;
  #newest: number;
  #taken: number;

  constructor(selection: ChangeSelection, after: number) {
    this.#selection = selection;
    this.#collected = new NewestRevisions(selection);
    this.#newest = this.#taken = after;
  }

  collect(event: WatchEvent): void {
    const { ranges, passes } = this.#selection;
    if (ranges.length === 1) this.#collected.add(event);
    // Several watches would deliver a transaction in parts, so they only trigger a read of the history.
    else if (passes(event)) this.#newest = Math.max(this.#newest, event.modRevision);
  }

  /** `isFull` means that older changes may be missing, because a busy cluster makes more than anybody can read. */
  async take(centre: Centre): Promise<{ items: RevisionChanges[]; isFull: boolean }> {
    const first = this.#taken + 1;
    this.#taken = this.#newest;
    const { found } =
      this.#selection.ranges.length === 1
        ? { found: this.#collected.take() }
        : await readWindow(centre, this.#selection, first, this.#taken);
    return { items: await showRevisions(centre, found), isFull: found.length === revisionsMax };
  }
}
