// A timeline contains the backups of one history of one cluster. Its runs form a tree, because two
// writers may continue from the same batch. A restore follows one path through the tree, and never
// mixes branches.
import { assert, firstIndex, groupBy } from "../../base/index.ts";
import {
  byPoint,
  type Changes,
  type Head,
  type ManifestName,
  onDemand,
  partNames,
  type Point,
  type Run,
  type Snapshot,
  type Stored,
} from "./names.ts";

/**
 * A restorable path: a snapshot, and the unbroken sequence of batches that leads from it into one
 * run. A path through several runs is a chain of spans, linked by `before`.
 */
export interface Span {
  readonly snapshot: Snapshot;
  readonly run: Run;
  /** Sequence number of its first batch in this run. */
  readonly first: number;
  /**
   * How the batches relate to the snapshot:
   *
   * - own: they follow it in its own run, or in one that continues that run.
   * - borrowed: another writer stored them.
   * - doubtful: they are borrowed, and an object just before them is missing, so the names do not
   *   show whether they begin early enough.
   */
  readonly link: "own" | "borrowed" | "doubtful";
  /** Its last object in this run, if it has one. */
  readonly last: Changes | undefined;
  /**
   * All objects of this run. The span uses `objects[from]` up to `last`, and the first of those may
   * begin before the span does.
   */
  readonly objects: readonly Changes[];
  readonly from: number;
  /** The previous span of the path, in the parent run. It is undefined for the first span. */
  readonly before: Span | undefined;
  /** The newest point that this span can restore. */
  readonly end: Point;
}

/** The batches `from` to `to` of an object. */
export interface Step {
  readonly changes: Changes;
  readonly from: number;
  readonly to: number;
}

/** Revisions that cannot be restored, although earlier ones can. */
export interface Hole {
  readonly firstRevision: number;
  readonly lastRevision: number;
}

export class Timeline {
  readonly id: string;
  /** This list and the next four are sorted oldest first. */
  readonly objects: readonly Stored[];
  /** Snapshots whose upload is complete. */
  readonly snapshots: readonly Snapshot[];
  readonly changes: readonly Changes[];
  readonly manifests: readonly ManifestName[];
  readonly heads: readonly Head[];
  /** Each run's change objects in order, without those that a merged object replaces. */
  readonly #changesByRun = new Map<string, Changes[]>();
  /** For each run, the indexes of the objects that are followed by a gap or by nothing. */
  readonly #endsByRun = new Map<string, number[]>();
  readonly #longestSpans = new Map<boolean, Span[]>();
  readonly #runsByParent: Map<string, Run[]>;

  constructor(id: string, objects: readonly Stored[]) {
    this.id = id;
    this.objects = objects.toSorted(byPoint);
    const names = new Set(
      objects.filter(({ kind }) => kind === "snapshot").map(({ name }) => name),
    );
    const whole = this.objects.filter(({ ending }) => ending === "");
    this.snapshots = whole
      .filter((object) => object.kind === "snapshot")
      .filter(
        (snapshot) => snapshot.isComplete ?? partNames(snapshot).every((name) => names.has(name)),
      );
    this.changes = whole
      .filter((object) => object.kind === "changes")
      .toSorted((a, b) => a.revision - b.revision || a.last - b.last);
    this.manifests = whole.filter((object) => object.kind === "manifest");
    this.heads = whole.filter((object) => object.kind === "head");
    // A merged object comes before the small ones that it replaces.
    const inOrder = this.changes.toSorted((a, b) => a.first - b.first || b.last - a.last);
    for (const [run, all] of groupBy(inOrder, (object) => object.run.id)) {
      let next = 0;
      const own = all.filter(({ last }) => last >= next && (next = last + 1) > 0);
      const ends = own.flatMap(({ last }, at) =>
        (own[at + 1]?.first ?? Infinity) > last + 1 ? at : [],
      );
      this.#changesByRun.set(run, own);
      this.#endsByRun.set(run, ends);
    }
    const runs = [...this.#changesByRun.values()].map(([first]) => first!.run);
    this.#runsByParent = groupBy(runs, ({ parent }) => parent);
  }

  /** The newest point that any object names, whether or not it can be restored. */
  get newest(): Point {
    return this.objects.at(-1)!;
  }

  /** The object that was written last, according to the writers' clocks. */
  get lastWrite(): Point & { readonly run: Run } {
    // Use each run's last object by sequence, so that one wrong timestamp does not win for ever.
    const ends: (Point & { run: Run })[] = this.changesOfRuns().map((objects) => objects.at(-1)!);
    const others = this.objects.filter(({ run }) => !this.#changesByRun.has(run.id));
    return [...ends, ...others].reduce((a, b) => (b.timeMs >= a.timeMs ? b : a));
  }

  /** The newest point that a writer is known to have stored, even if its object has since been lost. */
  get end(): Point {
    const ends = new Map<string, Point & { sequence: number }>();
    const lastBatches = this.changesOfRuns().map((objects) => objects.at(-1)!);
    // Within a run, order by sequence rather than by timestamp.
    for (const end of [
      ...lastBatches.map((last) => ({ ...last, sequence: last.last + 1 })),
      ...this.heads,
    ])
      if (end.sequence > (ends.get(end.run.id)?.sequence ?? -1)) ends.set(end.run.id, end);
    return [...ends.values(), ...this.#marks()].toSorted(byPoint).at(-1)!;
  }

  /** The newest snapshot whose upload was finished, even if parts have been lost since. */
  get lastMarked(): Point {
    return this.#marks().toSorted(byPoint).at(-1)!;
  }

  /** Returns each run's change objects in order, without those that a merged object replaces. */
  changesOfRuns(): Changes[][] {
    return [...this.#changesByRun.values()];
  }

  /** Returns a span for each snapshot and each run that follows it, older snapshots first. */
  spans(): Span[] {
    return this.snapshots.flatMap((snapshot) => this.#ownSpans(snapshot));
  }

  /** Returns, for each snapshot, the span that reaches farthest, using the batches of any writer. */
  longestSpans({ withDoubtful = false } = {}): Span[] {
    if (!this.#longestSpans.has(withDoubtful))
      this.#longestSpans.set(withDoubtful, this.#findLongestSpans(withDoubtful));
    return this.#longestSpans.get(withDoubtful)!;
  }

  #findLongestSpans(withDoubtful: boolean): Span[] {
    // Parents come first, so that a child is entered through its parent where that is possible.
    const runs = this.changesOfRuns().toSorted((a, b) => a[0]!.run.sequence - b[0]!.run.sequence);
    return this.snapshots.map((snapshot) => {
      const spans = this.#ownSpans(snapshot);
      const reached = new Set(spans.map(({ run }) => run.id));
      for (const objects of runs) {
        const entry = reached.has(objects[0]!.run.id) ? undefined : entryOf(snapshot, objects);
        if (entry === undefined || (entry.link === "doubtful" && !withDoubtful)) continue;
        for (const span of this.#withChildren(this.#span({ snapshot, ...entry }))) {
          spans.push(span);
          reached.add(span.run.id);
        }
      }
      const continued = new Set(
        spans.flatMap(({ before, run }) =>
          before && run.sequence === nextSequence(before) ? before : [],
        ),
      );
      const lastOf = (span: Span): Point => span.last ?? { ...snapshot, timeMs: 0 };
      return spans
        .filter((span) => !continued.has(span))
        .reduce((a, b) => (byPoint(lastOf(b), lastOf(a)) > 0 ? b : a));
    });
  }

  /** Returns the newest point that can be restored, or undefined if there is no complete snapshot. */
  newestRestorable(): Point | undefined {
    return this.longestSpans()
      .map(({ end }) => end)
      .toSorted(byPoint)
      .at(-1);
  }

  /**
   * Returns the revisions that cannot be restored between the oldest scheduled snapshot and the
   * newest stored change. Gaps around saved snapshots are expected, and do not count.
   */
  holes(): Hole[] {
    const scheduled = this.snapshots.filter(({ period }) => period !== onDemand);
    if (scheduled.length === 0) return [];
    const head = this.heads.findLast(({ sequence }) => sequence > 0);
    const last = Math.max(
      ...[scheduled.at(-1), this.changes.at(-1), head].map((point) => point?.revision ?? 0),
    );
    const holes: Hole[] = [];
    let reached = scheduled[0]!.revision;
    for (const { snapshot, end } of this.longestSpans()) {
      if (snapshot.revision > last) break;
      if (snapshot.revision > reached + 1)
        holes.push({ firstRevision: reached + 1, lastRevision: snapshot.revision - 1 });
      reached = Math.max(reached, end.revision);
    }
    if (reached < last) holes.push({ firstRevision: reached + 1, lastRevision: last });
    return holes;
  }

  /**
   * Returns one branch of the timeline: the run `id`, the batches that lead to it, and the runs
   * that continue from its end.
   */
  branch(id: string): Timeline | undefined {
    const runs = new Map(this.objects.map(({ run }) => [run.id, run]));
    if (!runs.has(id)) return undefined;
    const ends = new Map([[id, { sequence: Infinity, revision: Infinity, timeMs: Infinity }]]);
    for (const parent of ends.keys()) {
      const next = (this.#changesByRun.get(parent)?.at(-1)?.last ?? NaN) + 1;
      for (const child of this.#runsByParent.get(parent) ?? [])
        if (child.sequence === next) ends.set(child.id, ends.get(id)!);
    }
    for (let run = runs.get(id); run && !ends.has(run.parent); run = runs.get(run.parent)) {
      const start = this.manifests.find((manifest) => manifest.run.id === run!.id);
      ends.set(run.parent, { ...run, timeMs: start?.timeMs ?? Infinity });
    }
    const objects = this.objects.flatMap((object): Stored[] => {
      const end = ends.get(object.run.id);
      if (end === undefined) return [];
      if (object.kind === "head") return object.sequence <= end.sequence ? [object] : [];
      if (object.kind !== "changes") return object.revision <= end.revision ? [object] : [];
      if (object.last < end.sequence) return [object];
      // A merged object may extend past the branch point, so shorten it. The archive can still find
      // its first batches.
      const part = {
        last: end.sequence - 1,
        revision: end.revision,
        timeMs: Math.min(object.timeMs, end.timeMs),
      };
      return object.first < end.sequence ? [{ ...object, ...part }] : [];
    });
    return new Timeline(this.id, objects);
  }

  /**
   * Returns true if the span ends at a missing object, after which its run or a child run
   * continued.
   */
  hasBatchesAfter(span: Span): boolean {
    const next = nextSequence(span);
    const children = this.#runsByParent.get(span.run.id) ?? [];
    const own = this.#changesByRun.get(span.run.id) ?? [];
    return (
      (own.at(-1)?.first ?? 0) > next ||
      this.heads.some(({ run, sequence }) => run.id === span.run.id && sequence > next) ||
      children.some(({ sequence }) => sequence > next)
    );
  }

  /** Whether another run continues from the end of this span. */
  isContinued(span: Span): boolean {
    const children = this.#runsByParent.get(span.run.id) ?? [];
    return children.some(({ sequence }) => sequence === nextSequence(span));
  }

  /**
   * Returns the snapshots' marks, and the heads of saved snapshots. They prove that a snapshot was
   * once complete, even if parts have been lost.
   */
  #marks(): Point[] {
    return [
      ...this.objects.filter(({ kind, ending }) => kind === "snapshot" && ending === ""),
      ...this.heads.filter(({ sequence }) => sequence === 0),
    ];
  }

  #ownSpans(snapshot: Snapshot): Span[] {
    const { run, sequence } = snapshot;
    const first = Math.max(sequence, run.sequence);
    return this.#withChildren(this.#span({ snapshot, run, first, link: "own" }));
  }

  #withChildren(root: Span): Span[] {
    const spans = [root];
    for (const before of spans) {
      for (const run of this.#runsByParent.get(before.run.id) ?? []) {
        if (leadsTo(before, run))
          spans.push(this.#span({ ...before, run, first: run.sequence }, before));
      }
    }
    return spans;
  }

  #span(
    { snapshot, run, first, link }: Pick<Span, "snapshot" | "run" | "first" | "link">,
    before?: Span,
  ): Span {
    const objects = this.#changesByRun.get(run.id) ?? [];
    const from = firstIndex(objects, (object) => object.last >= first);
    const to = this.#endsByRun.get(run.id)?.find((at) => at >= from);
    const last = to !== undefined && objects[from]!.first <= first ? objects[to] : undefined;
    const end = last !== undefined && byPoint(last, snapshot) > 0 ? last : snapshot;
    return { snapshot, run, first, link, last, objects, from, before, end };
  }
}

/**
 * A snapshot can also be the base for a run that does not descend from it, if that run covers the
 * snapshot's revision. Returns the batch at which a restore would enter that run, or undefined if
 * it cannot.
 */
function entryOf(
  snapshot: Snapshot,
  objects: readonly Changes[],
): Pick<Span, "run" | "first" | "link"> | undefined {
  const { run } = objects[0]!;
  if (run.revision > snapshot.revision) return undefined;
  const followsBreak = (at: number): boolean =>
    objects[at]!.first > (at === 0 ? run.sequence : objects[at - 1]!.last + 1);
  let entry = firstIndex(objects, ({ revision }) => revision >= snapshot.revision);
  if (entry === objects.length) return undefined;
  // An object that is missing from before the snapshot does not matter.
  for (let at = entry + 1; at < objects.length && byPoint(objects[at - 1]!, snapshot) <= 0; at++)
    if (followsBreak(at)) entry = at;
  const isDoubtful = followsBreak(entry) && byPoint(objects[entry]!, snapshot) > 0;
  return { run, first: objects[entry]!.first, link: isDoubtful ? "doubtful" : "borrowed" };
}

/** Sequence number of the batch that would continue the span. */
export const nextSequence = ({ last, first }: Span): number => (last?.last ?? first - 1) + 1;

/**
 * Returns true if `child` branches off within the span. A snapshot taken after the branch point
 * cannot be its base.
 */
export const leadsTo = (span: Span, child: Run): boolean =>
  child.parent === span.run.id &&
  child.revision >= span.snapshot.revision &&
  child.sequence >= span.first &&
  child.sequence <= nextSequence(span);

/** Returns the batches that a restore reads after the snapshot, in order. */
export function stepsOf(last: Span): Step[] {
  const steps: Step[] = [];
  let limit = Infinity;
  for (let span: Span | undefined = last; span !== undefined; span = span.before) {
    const until = span.last === undefined ? 0 : span.objects.indexOf(span.last, span.from) + 1;
    for (const changes of span.objects.slice(span.from, until).toReversed()) {
      const [from, to] = [Math.max(changes.first, span.first), Math.min(changes.last, limit)];
      if (from <= to) steps.push({ changes, from, to });
    }
    limit = span.run.sequence - 1;
  }
  steps.reverse();
  assert(
    steps.every(({ from }, at) => at === 0 || from === steps[at - 1]!.to + 1),
    "a restore reads each batch of one path once",
  );
  return steps;
}

/** Groups a listing into timelines, with the most recently written one last. */
export function timelinesOf(objects: readonly Stored[]): Timeline[] {
  return [...groupBy(objects, ({ run }) => run.timeline)]
    .map(([id, own]) => new Timeline(id, own))
    .map((timeline) => ({ timeline, timeMs: timeline.lastWrite.timeMs }))
    .toSorted((a, b) => a.timeMs - b.timeMs)
    .map(({ timeline }) => timeline);
}
