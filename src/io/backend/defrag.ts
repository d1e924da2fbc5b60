// Shrinks the database file in place, while reads and writes continue (ADR 0039). etcd instead
// copies the whole file, and blocks all requests meanwhile (backend.go `defrag`).
//
// 1. Pack: rewrite sparse leaves into fewer pages.
// 2. Slide: move the tree's nodes into the free pages nearer the start of the file.
// 3. Truncate the end of the file, which is now unused.
// 4. Erase the remaining free pages, which may contain deleted values.
//
// The first two phases only make "plans": lists of pages that the next commit must rewrite although
// they have not changed. All data is therefore moved by ordinary copy-on-write commits, and a crash
// at any point leaves a valid file.
import {
  Batch,
  type CommitOptions,
  CorruptFileError,
  type Database,
  type MovePosition,
  type Prefetch,
  type Work,
} from "../bbolt/index.ts";
import { DiskError, isOutOfSpace } from "../host/index.ts";
import { packedFillOf } from "./size-fields.ts";

/** Bounds on the pages moved per commit, unless writers force more. Building 4 MiB takes a few milliseconds. */
const movedPagesMin = 128;
const movedPagesMax = 1024;
/** Limits the pages read per plan, so that its read transaction stays short. */
const readPagesMax = 8192;
/** One slide is enough, unless clients write meanwhile or the file had hardly any free pages. */
const slidesMax = 3;
/** Writers can keep extending the file, so a slide stops after reaching its end this many times. */
const arrivalsMax = 4;
/** Extra commits after a pass, which release pending pages and lower the high-water mark. */
const settlingCommits = 2;
/** The most bytes truncated per step. Truncating 16 MiB at once took 7 ms on ext4. */
const truncatedBytesMax = 2 * 1024 * 1024;
/**
 * The steps to run before the next commit may start. On a slow or busy disk a commit is always due,
 * and would otherwise starve the defragmentation.
 */
const stepsPerCommit = 16;
/**
 * A pass ends at the newest record, so it must outrun the writers. It covers one extra page for
 * this many written bytes, which fill at most half a page.
 */
const writtenBytesPerPage = 1024;
/** Free space is reported if it exceeds twice the slack by this much. */
const reportedBytesMin = 1024 * 1024;

type Step = "commit" | "again" | "wait" | "over";
/** A bare `yield` asks for another step. */
type Steps<Result = void> = Generator<"commit" | "wait" | void, Result>;
type Moves = Pick<CommitOptions, "touch" | "vacate">;

/** `shortfall` says why a defragmentation without an error has left the file larger than necessary. */
export type Defragmented = (error: Error | undefined, shortfall?: string) => void;

/** One defragmentation. The caller alternates between `step` and the commits that it asks for. */
export class Defragmentation {
  readonly #database: Database;
  readonly #done: Defragmented;
  readonly #wake: (() => void) | undefined;
  readonly #work: Work = { left: 0 };
  readonly #steps: Steps<string | undefined>;
  readonly #highWaterBefore: number;
  #moves: Moves | undefined;
  #isStepping = false;
  #isOver = false;
  #hasDeletions = false;
  #runsAgain = false;
  #stepsOwed = 0;
  /**
   * The pages of work to do before the next commit may start, to keep up with the last one's
   * writes.
   */
  #pagesOwed = 0;
  /**
   * The least that the next plan must cover, to keep up with the writes since the last plan began.
   */
  #plannedPagesMin = 0;

  /** With `wake`, truncation runs off the main thread. `wake` is called when a truncation is over. */
  constructor(database: Database, done: Defragmented, wake?: () => void) {
    this.#database = database;
    this.#done = done;
    this.#wake = wake;
    this.#highWaterBefore = database.meta.highWater;
    this.#steps = this.#run();
  }

  /** The options for the next commit. */
  get commitOptions(): CommitOptions {
    const moves = this.#moves;
    return { fillOf: packedFillOf, mayShrink: true, touch: moves?.touch, vacate: moves?.vacate };
  }

  /** Whether a commit that is due should wait for another step. */
  get isOwedStep(): boolean {
    return this.#stepsOwed > 0 || this.#pagesOwed > 0;
  }

  /**
   * Does about `pages` pages of work. The free pages must be listed, and no commit may be running.
   * The result asks for a commit, another call, a later call, or nothing.
   */
  step(pages: number, prefetch?: Prefetch): Step {
    if (this.#isOver) return "over";
    this.#work.left = pages;
    this.#work.prefetch = prefetch;
    this.#stepsOwed--;
    this.#pagesOwed -= pages;
    this.#isStepping = true;
    try {
      const step = this.#steps.next();
      if (step.done !== true) return step.value ?? "again";
      this.#end(undefined, step.value);
    } catch (error) {
      if (!(error instanceof CorruptFileError || error instanceof DiskError)) throw error;
      this.#end(error);
    } finally {
      this.#isStepping = false;
    }
    return "over";
  }

  recordRemoved(): void {
    this.#hasDeletions = true;
  }

  /**
   * Notes that another Defragment request has joined this run. That request expects to reclaim
   * whatever was compacted since the run began, so the run is repeated if there were deletions.
   */
  joined(): void {
    this.#runsAgain ||= this.#hasDeletions;
  }

  /**
   * Stops the defragmentation with an error. The pages that were already moved stay where they are.
   */
  fail(error: Error): void {
    this.#end(error);
  }

  /**
   * Records a finished commit, which moved the planned pages and added `writtenBytes` of keys and
   * values.
   */
  committed(writtenBytes = 0): void {
    const pages = Math.floor(writtenBytes / writtenBytesPerPage);
    this.#moves = undefined;
    this.#stepsOwed = stepsPerCommit;
    // Cover twice as many pages, so that a plan is usually ready before the next commit.
    this.#pagesOwed = 2 * pages;
    this.#plannedPagesMin += pages;
  }

  #end(error: Error | undefined, shortfall?: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    // A step that finds damage can close the backend, and a running generator cannot be ended.
    if (!this.#isStepping) this.#steps.return(undefined);
    if (isOutOfSpace(error)) this.#releaseTail();
    this.#done(error, shortfall);
  }

  /** Returns the disk space that a failed commit has taken. */
  #releaseTail(): void {
    try {
      this.#database.truncateUnused();
    } catch (error) {
      // Ignore this error. The caller is told about the full disk, which is the root cause.
      if (!(error instanceof DiskError)) throw error;
    }
  }

  *#run(): Steps<string | undefined> {
    const database = this.#database;
    do {
      this.#runsAgain = false;
      this.#hasDeletions = false;
      yield* this.#shrink();
      yield* this.#truncate();
      yield* this.#erase();
    } while (this.#runsAgain);
    const { highWater, pageBytes } = database.meta;
    const used = usedPages(database);
    if ((highWater - used - 2 * slackFor(used)) * pageBytes < reportedBytesMin) return undefined;
    return "clients wrote during defragmentation, or some pages could not be moved";
  }

  *#shrink(): Steps {
    const database = this.#database;
    // The plans must see the deletions that are still in the open batch.
    yield* this.#commit(undefined);
    yield* this.#pack();
    yield* this.#settle();
    for (let slide = 0; slide < slidesMax && database.meta.highWater > this.#goal(); slide++) {
      yield* this.#slide();
      yield* this.#settle();
    }
    // Commit again, because the file cannot be truncated below the older meta page's high-water
    // mark.
    yield* this.#commit(undefined);
  }

  /** The high-water mark to reach. It is not above the original one, unless clients have added data. */
  #goal(): number {
    const used = usedPages(this.#database);
    const goal = used + slackFor(used);
    return used < this.#highWaterBefore ? Math.min(goal, this.#highWaterBefore) : goal;
  }

  /** Walks the trees in key order. It packs sparse leaves, and moves single pages away from the file's end. */
  *#pack(): Steps {
    const database = this.#database;
    const cutoff = this.#goal();
    let from: MovePosition | undefined;
    do {
      const pages = this.#nextPlanPages(database.freePages + database.pendingPages);
      const limits = { movedPagesMax: pages, readPagesMax: Math.max(pages, readPagesMax) };
      const plan = yield* database.planMoves({ cutoff, from, ...limits }, this.#work);
      if (plan.touch.size > 0) yield* this.#commit(plan);
      from = plan.next;
    } while (from !== undefined);
  }

  /**
   * Empties one range of the file after another. The emptied ranges and the free pages between them
   * form one gap, whose low end receives the nodes of the next range. A node that does not fit yet goes
   * further up, which widens the gap, and it is moved again when the slide gets there.
   */
  *#slide(): Steps {
    const database = this.#database;
    // The lowest free pages may stay, so that a few of them do not make the whole file move.
    let from = database.freePageAfter(Math.floor((this.#goal() - usedPages(database)) / 4));
    let gapPages = 0;
    for (let arrivals = 0; arrivals < arrivalsMax;) {
      const span = this.#nextPlanPages(gapPages);
      const plan = yield* database.planSlide({ from, span }, this.#work);
      if (plan === undefined) return;
      const end = Math.max(plan.vacate.to, plan.vacate.from + span);
      if (end >= database.meta.highWater) arrivals++;
      gapPages += plan.vacate.to - from - plan.pages;
      from = plan.vacate.to;
      yield* this.#commit(plan);
    }
  }

  /**
   * A page takes up space twice while it moves, so a plan covers little more than fits into free
   * space.
   */
  #nextPlanPages(roomPages: number): number {
    const forWriters = this.#plannedPagesMin;
    this.#plannedPagesMin = 0;
    return Math.max(forWriters, movedPagesMin, Math.min(movedPagesMax, roomPages));
  }

  /** Waits for open snapshots first. They keep the old pages, so moving would only grow the file. */
  *#commit(moves: Moves | undefined): Steps {
    while (this.#database.openImages > 0) {
      this.#stepsOwed = 0;
      this.#pagesOwed = 0;
      this.#plannedPagesMin = 0;
      yield "wait";
    }
    this.#moves = moves;
    yield "commit";
  }

  *#settle(): Steps {
    for (let count = 0; count < settlingCommits; count++) {
      this.#plannedPagesMin = 0;
      yield* this.#commit(undefined);
    }
  }

  *#truncate(): Steps {
    const database = this.#database;
    const wake = this.#wake;
    if (wake === undefined) {
      while (database.truncateUnused(truncatedBytesMax)) yield;
      return;
    }
    const truncated = (error: Error | undefined): void => {
      if (error !== undefined) this.fail(error);
      wake();
    };
    while (database.truncateUnusedInBackground(truncatedBytesMax, truncated)) yield "wait";
  }

  /**
   * Overwrites the free pages with zeros. etcd's defragmented file contains no compacted values.
   * Ours keeps a few free pages, whose old content snapshots would otherwise copy.
   */
  *#erase(): Steps {
    let from: number | undefined = 0;
    while (from !== undefined) {
      yield;
      from = this.#database.eraseFreePages(from, this.#work.left);
    }
  }
}

function usedPages(database: Database): number {
  return database.meta.highWater - database.freePages - database.pendingPages;
}

/**
 * The number of free pages that may remain. Every commit leaves some, because it replaces branches.
 * Tiny files get fewer, or they would be mostly slack. A quota of 13 pages must still have room for a put.
 */
const slackFor = (used: number): number =>
  Math.min(16 + Math.floor(used / 64), 2 + Math.floor(used / 4));

/** Defragments synchronously, for tools. Returns the shortfall, if there is one. */
export function defragmentNow(database: Database): string | undefined {
  let failure: Error | undefined;
  let shortfall: string | undefined;
  // Moving pages changes no revision, so the record of authors still belongs to this database.
  const authorsStamp = database.readAuthorsStamp();
  database.listFreePages(Number.POSITIVE_INFINITY);
  const run = new Defragmentation(database, (error, reason) => {
    failure = error;
    shortfall = reason;
  });
  for (;;) {
    const wanted = run.step(Number.POSITIVE_INFINITY);
    if (wanted === "over") break;
    if (wanted !== "commit") continue;
    try {
      database.commitNow(new Batch(), { ...run.commitOptions, authorsStamp });
      run.committed();
    } catch (error) {
      run.fail(error as Error);
    }
  }
  if (failure !== undefined) throw failure;
  return shortfall;
}
