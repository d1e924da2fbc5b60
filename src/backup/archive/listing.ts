// Lists the backup storage. A command may keep the whole listing in memory. A writer, which can run
// inside a member, must not: it lists one timeline at a time, and keeps only the recent part.
import { type ObjectStore } from "../store/object-store.ts";
import { mapConcurrently, parallelRequests } from "../waiting.ts";
import {
  byPoint,
  nameParser,
  onDemand,
  type Point,
  snapshotName,
  type Stored,
  timelineStartMs,
} from "./names.ts";

/**
 * The number of change objects that count as recent. A member can process this many without
 * pausing.
 */
const recentChanges = 1500;
/** The number of scheduled snapshots that count as recent, and also of saved ones. */
const recentSnapshots = 16;
/** The number of runs with changes that count as recent, and also of runs without. */
const recentRuns = 64;
/** Only this many of the newest timelines are dated by their heads. Older ones are ordered by name. */
const datedTimelines = 100;

type StoredChanges = Extract<Stored, { kind: "changes" }>;
export type StoredSnapshot = Extract<Stored, { kind: "snapshot" }>;

/** Yields our objects below a prefix, in pages. */
export async function* storedPages(
  store: ObjectStore,
  prefix: string,
  options?: { withSizes?: boolean },
): AsyncGenerator<Stored[], void> {
  const parse = nameParser();
  for await (const page of store.list(prefix, options))
    yield page.map(parse).filter((object) => object !== undefined);
}

export interface ListOptions {
  readonly withSizes?: boolean;
  readonly withoutChanges?: boolean;
}

export async function listStored(
  store: ObjectStore,
  prefix: string,
  options: ListOptions,
): Promise<Stored[]> {
  const objects: Stored[] = [];
  for await (const page of storedPages(store, prefix, options))
    objects.push(...page.filter(({ kind }) => kind !== "changes" || !options.withoutChanges));
  return objects;
}

/** Returns the IDs of the timelines, most recently written first, according to their heads. */
export async function listTimelines(store: ObjectStore): Promise<string[]> {
  const ids = (await store.folders()).filter((id) => timelineStartMs(id) !== undefined);
  ids.sort().reverse();
  if (ids.length < 2) return ids;
  const dated: { id: string; timeMs: number }[] = [];
  const dateOf = async (id: string): Promise<(typeof dated)[number]> => {
    let timeMs = timelineStartMs(id)!;
    for await (const heads of storedPages(store, `${id}/.head-`))
      timeMs = Math.max(timeMs, ...heads.map((head) => head.timeMs));
    return { id, timeMs };
  };
  for await (const each of mapConcurrently(ids.splice(0, datedTimelines), parallelRequests, dateOf))
    dated.push(each);
  return [...dated.toSorted((a, b) => b.timeMs - a.timeMs).map(({ id }) => id), ...ids];
}

/**
 * Determines which snapshots are complete, by counting their parts. The objects may be listed in
 * any order.
 */
export class SnapshotTally {
  readonly #entries = new Map<string, { snapshot: StoredSnapshot; parts: number }>();

  add(object: StoredSnapshot): void {
    if (object.ending.endsWith(".partial")) return;
    const name = snapshotName(object);
    const entry = this.#entries.get(name) ?? { snapshot: object, parts: 0 };
    if (object.ending === "") entry.snapshot = object;
    else if (Number(object.ending.slice(1)) < object.parts) entry.parts++;
    this.#entries.set(name, entry);
  }

  /** Forgets all but the newest `count`. */
  trim(count: number): void {
    if (this.#entries.size <= count) return;
    const oldestFirst = [...this.#entries].toSorted(([, a], [, b]) =>
      byPoint(a.snapshot, b.snapshot),
    );
    for (const [name] of oldestFirst.slice(0, -count)) this.#entries.delete(name);
  }

  /**
   * Returns one object for each snapshot, oldest first: its final object (the "mark") if that was
   * written, and otherwise one of its parts.
   */
  snapshots(): StoredSnapshot[] {
    return Array.from(this.#entries.values(), ({ snapshot, parts }): StoredSnapshot =>
      snapshot.ending === "" && parts === snapshot.parts
        ? { ...snapshot, isComplete: true }
        : snapshot,
    ).toSorted(byPoint);
  }
}

interface RunEntry {
  /** The first manifest, whose name has the time at which the run began. */
  start?: Stored;
  end: Point;
  hasChanges: boolean;
  manifest?: Stored;
  /** A summary of the run's older change objects. */
  summary?: { first: number; last: StoredChanges };
}

const inOrder = (a: StoredChanges, b: StoredChanges): number =>
  a.revision - b.revision || a.last - b.last;

/** Keeps the recent objects of a timeline's listing. */
class RecentObjects {
  readonly #runs = new Map<string, RunEntry>();
  readonly #changes: StoredChanges[] = [];
  readonly #heads: Stored[] = [];
  readonly #saved = new SnapshotTally();
  readonly #scheduled = new SnapshotTally();
  /** The newest change object that has been folded into a summary. */
  #summarised: StoredChanges | undefined;

  add(object: Stored): void {
    if (object.kind === "head") return void this.#heads.push(object);
    const run = this.#runOf(object);
    if (byPoint(object, run.end) > 0) run.end = object;
    if (object.kind === "snapshot")
      return (object.period === onDemand ? this.#saved : this.#scheduled).add(object);
    if (object.ending !== "") return;
    if (object.kind === "manifest") {
      if (run.manifest === undefined || byPoint(object, run.manifest) >= 0) run.manifest = object;
      if (run.start === undefined || byPoint(object, run.start) < 0) run.start = object;
      return;
    }
    run.hasChanges = true;
    if (this.#summarised !== undefined && inOrder(object, this.#summarised) < 0)
      this.#summarise(object);
    else if (this.#changes.push(object) === 2 * recentChanges) this.trim();
  }

  trim(): void {
    for (const object of this.#changes
      .sort(inOrder)
      .splice(0, this.#changes.length - recentChanges))
      this.#summarise((this.#summarised = object));
    this.trimMarks();
  }

  /** Drops the older heads and snapshots. */
  trimMarks(): void {
    this.#heads.sort(byPoint).splice(0, this.#heads.length - 2 * recentRuns);
    for (const tally of [this.#saved, this.#scheduled]) tally.trim(recentSnapshots);
  }

  objects(): Stored[] {
    this.trim();
    this.#trimRuns();
    const ofRuns = [...this.#runs.values()].flatMap(({ start, manifest, summary }): Stored[] => [
      ...(start && start !== manifest ? [start] : []),
      ...(manifest ? [manifest] : []),
      ...(summary ? [{ ...summary.last, first: summary.first, isSummary: true } as const] : []),
    ]);
    const data = [...this.#changes, ...this.#saved.snapshots(), ...this.#scheduled.snapshots()];
    return [...this.#heads, ...ofRuns, ...data.filter(({ run }) => this.#runs.has(run.id))];
  }

  #runOf(object: Stored): RunEntry {
    const { id } = object.run;
    if (!this.#runs.has(id)) {
      // A folder's objects are listed together, so the runs seen so far are complete and can be
      // trimmed.
      if (this.#runs.size >= 4 * recentRuns) this.#trimRuns();
      this.#runs.set(id, { end: object, hasChanges: false });
    }
    return this.#runs.get(id)!;
  }

  #trimRuns(): void {
    const oldestFirst = [...this.#runs].toSorted(([, a], [, b]) => byPoint(a.end, b.end));
    for (const kind of [true, false])
      for (const [id] of oldestFirst
        .filter(([, run]) => run.hasChanges === kind)
        .slice(0, -recentRuns))
        this.#runs.delete(id);
  }

  #summarise(object: StoredChanges): void {
    const run = this.#runs.get(object.run.id);
    if (run === undefined) return;
    const summary = (run.summary ??= { first: object.first, last: object });
    summary.first = Math.min(summary.first, object.first);
    if (object.last > summary.last.last) summary.last = object;
  }
}

/**
 * Returns the recent objects of a timeline, and the total number listed. The older changes of each
 * run are replaced by one summary, so a hole among them is not visible. Each snapshot appears as
 * one object.
 */
export async function listRecent(
  store: ObjectStore,
  id: string,
): Promise<{ objects: Stored[]; listed: number }> {
  const recent = new RecentObjects();
  let listed = 0;
  for await (const page of storedPages(store, `${id}/`)) {
    for (const object of page) recent.add(object);
    recent.trimMarks();
    listed += page.length;
  }
  return { objects: recent.objects(), listed };
}
