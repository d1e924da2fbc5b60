// A timeline: the backups of one history of one cluster. Its runs form a tree, because two writers may
// continue the same batch. A restore follows one path through the tree, and never mixes branches.
import type { Listed } from "../store/object-store.ts";
import {
  byPoint,
  type Changes,
  type Named,
  parseName,
  partNames,
  type Point,
  type Run,
  type Snapshot,
} from "./names.ts";

export type Stored = Named & Listed;

/** A snapshot, and the unbroken sequence of batches that leads from it into one run. */
export interface Span {
  readonly snapshot: Snapshot;
  readonly run: Run;
  /** The objects of this run. The first may begin before the span does. */
  readonly changes: readonly Changes[];
  /** The span into the parent run, unless the snapshot is of this run. */
  readonly before: Span | undefined;
  readonly end: Point;
}

/** The batches `from` to `to` of an object. */
export interface Step {
  readonly changes: Changes;
  readonly from: number;
  readonly to: number;
}

export class Timeline {
  readonly id: string;
  /** Oldest first, as are the next two. */
  readonly objects: readonly Stored[];
  /** Snapshots whose upload is complete. */
  readonly snapshots: readonly Snapshot[];
  readonly changes: readonly Changes[];
  readonly #changesByRun: Map<string, Changes[]>;
  readonly #runsByParent: Map<string, Run[]>;

  constructor(id: string, objects: readonly Stored[]) {
    this.id = id;
    this.objects = objects.toSorted(byPoint);
    const names = new Set(objects.map(({ name }) => name));
    const whole = this.objects.filter(({ ending }) => ending === "");
    this.snapshots = whole
      .filter((object) => object.kind === "snapshot")
      .filter((snapshot) => partNames(snapshot).every((name) => names.has(name)));
    this.changes = whole
      .filter((object) => object.kind === "changes")
      .toSorted((a, b) => a.revision - b.revision || a.last - b.last);
    // A merged object comes before the small ones that it replaces.
    const inOrder = this.changes.toSorted((a, b) => a.first - b.first || b.last - a.last);
    this.#changesByRun = groupBy(inOrder, ({ run }) => run.id);
    const runs = [...this.#changesByRun.values()].map(([first]) => first!.run);
    this.#runsByParent = groupBy(runs, ({ parent }) => parent);
  }

  /** The newest point that any object names, whether or not it can be restored. */
  get newest(): Point {
    return this.objects.at(-1)!;
  }

  /** One for every snapshot and every run that it reaches; those of older snapshots come first. */
  spans(): Span[] {
    return this.snapshots.flatMap((snapshot) => {
      const spans = [this.#span(snapshot, snapshot.run, undefined)];
      for (const span of spans) {
        for (const child of this.#runsByParent.get(span.run.id) ?? []) {
          if (leadsTo(span, child)) spans.push(this.#span(snapshot, child, span));
        }
      }
      return spans;
    });
  }

  /** For each snapshot, the span that reaches farthest. */
  longestSpans(): Span[] {
    const bySnapshot = groupBy(this.spans(), ({ snapshot }) => snapshot);
    return [...bySnapshot.values()].map((spans) =>
      spans.toSorted((a, b) => byPoint(a.end, b.end)).at(-1)!,
    );
  }

  /** Whether another run continues from the end of this span. */
  isContinued(span: Span): boolean {
    const children = this.#runsByParent.get(span.run.id) ?? [];
    return children.some(({ sequence }) => sequence === nextSequence(span));
  }

  #span(snapshot: Snapshot, run: Run, before: Span | undefined): Span {
    const changes: Changes[] = [];
    let next = Math.max(snapshot.sequence, run.sequence);
    for (const object of this.#changesByRun.get(run.id) ?? []) {
      if (object.first > next) break;
      if (object.last < next) continue;
      changes.push(object);
      next = object.last + 1;
    }
    const last = changes.at(-1) ?? snapshot;
    return { snapshot, run, changes, before, end: byPoint(last, snapshot) > 0 ? last : snapshot };
  }
}

const firstSequence = ({ snapshot, run }: Span): number =>
  Math.max(snapshot.sequence, run.sequence);
const nextSequence = (span: Span): number =>
  (span.changes.at(-1)?.last ?? firstSequence(span) - 1) + 1;

/** Whether `child` branches off within the span. A snapshot from after the branching is no base for it. */
export const leadsTo = (span: Span, child: Run): boolean =>
  child.parent === span.run.id &&
  child.revision >= span.snapshot.revision &&
  child.sequence >= firstSequence(span) &&
  child.sequence <= nextSequence(span);

/** What a restore reads after the snapshot, in order. */
export function stepsOf(last: Span): Step[] {
  const steps: Step[] = [];
  let limit = Infinity;
  for (let span: Span | undefined = last; span !== undefined; span = span.before) {
    for (const changes of span.changes.toReversed()) {
      const [from, to] = [
        Math.max(changes.first, firstSequence(span)),
        Math.min(changes.last, limit),
      ];
      if (from <= to) steps.push({ changes, from, to });
    }
    limit = span.run.sequence - 1;
  }
  return steps.reverse();
}

/** The timelines of a listing; the one written last comes last. Foreign objects are left out. */
export function timelinesOf(listing: readonly Listed[]): Timeline[] {
  const objects = listing.flatMap((listed) => {
    const named = parseName(listed.name);
    return named === undefined ? [] : [Object.assign(named, listed)];
  });
  return [...groupBy(objects, ({ run }) => run.timeline)]
    .map(([id, own]) => new Timeline(id, own))
    .toSorted((a, b) => a.newest.timeMs - b.newest.timeMs);
}

/** Node 20 has no `Map.groupBy`. */
function groupBy<Item, Key>(items: readonly Item[], keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return groups;
}
