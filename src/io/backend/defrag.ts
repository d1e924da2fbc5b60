import { unreachable } from "../../base/index.ts";
import {
  CorruptFileError,
  type Database,
  type MovePlan,
  type MovePosition,
  type Operations,
  type Prefetch,
  type Work,
} from "../bbolt/index.ts";
import { DiskError } from "../host/index.ts";

/** Bounds on the pages moved per commit, unless writers force more. Building 4 MiB takes a few milliseconds. */
const movedPagesMin = 128;
const movedPagesMax = 1024;
/** Limits the pages read per plan, so that its read transaction stays short. */
const readPagesMax = 8192;
const passesMax = 4;
/** Extra commits after a pass, which release pending pages and lower the high-water mark. */
const settlingCommits = 3;
/** The most bytes truncated per step. Truncating 16 MiB at once took 7 ms on ext4. */
const truncatedBytesMax = 2 * 1024 * 1024;
/** Steps before the next commit. On a slow or busy disk one is always due, and would leave no time for any. */
const stepsPerCommit = 16;
/**
 * A pass ends at the newest record, so it must outrun the writers. It covers one page for this many
 * written bytes. They fill half a page at most.
 */
const writtenBytesPerPage = 1024;

type Step = "commit" | "again" | "wait" | "over";

export type Defragmented = (error: Error | undefined) => void;

/**
 * Shrinks the file while reads and writes continue. Each commit moves some sparse or high pages into
 * low free ones, until the end can be truncated. A crash leaves a valid file and keeps the progress.
 * etcd copies the whole file and blocks meanwhile (backend.go `defrag`).
 */
export class Defragmentation {
  readonly #database: Database;
  readonly #done: Defragmented;
  readonly #wake: (() => void) | undefined;
  readonly #work: Work = { left: 0 };
  #phase: "moving" | "settling" | "truncating" | "erasing" | "over" = "moving";
  #planning: Generator<void, MovePlan> | undefined;
  #plan: MovePlan | undefined;
  #position: MovePosition | undefined;
  #pass = 1;
  #cutoff = 0;
  #highWaterBefore = Number.POSITIVE_INFINITY;
  #usedBefore = Number.POSITIVE_INFINITY;
  #settled = 0;
  #erasedTo = 0;
  #hasDeletions = false;
  #runsAgain = false;
  #stepsOwed = 0;
  /** Pages that the steps before the next commit must cover, because of the last commit's writes. */
  #pagesOwed = 0;
  /** The same for the next plan, because of all writes since the last plan began. */
  #plannedPagesMin = 0;

  /** With `wake`, truncation runs off the main thread. `wake` is called when a `wait` is over. */
  constructor(database: Database, done: Defragmented, wake?: () => void) {
    this.#database = database;
    this.#done = done;
    this.#wake = wake;
  }

  /** The keys whose leaves the next commit must rewrite. */
  get touch(): ReadonlyMap<string, Operations> | undefined {
    return this.#plan?.touch;
  }

  /** Whether a commit that is due should wait for another step. */
  get isOwedStep(): boolean {
    return this.#stepsOwed > 0 || this.#pagesOwed > 0;
  }

  /**
   * Does about `pages` pages of work; no commit may be running. The result asks for a commit, another
   * call, a call after `wake`, or nothing.
   */
  step(pages: number, prefetch?: Prefetch): Step {
    this.#work.prefetch = prefetch;
    this.#stepsOwed--;
    this.#pagesOwed -= pages;
    try {
      return this.#step(pages);
    } catch (error) {
      if (!(error instanceof CorruptFileError || error instanceof DiskError)) throw error;
      this.fail(error);
      return "over";
    }
  }

  recordRemoved(): void {
    this.#hasDeletions = true;
  }

  /** A further call expects the space of what was compacted since the start, so all is then done again. */
  joined(): void {
    this.#runsAgain ||= this.#hasDeletions;
  }

  /** Ends it early; what was moved stays moved. */
  fail(error: Error): void {
    if (this.#phase === "over") return;
    this.#phase = "over";
    this.#planning?.return(noPlan);
    this.#done(error);
  }

  /** A commit has ended. It has moved what was planned, and added `writtenBytes` of keys and values. */
  committed(writtenBytes = 0): void {
    const pages = Math.floor(writtenBytes / writtenBytesPerPage);
    this.#stepsOwed = stepsPerCommit;
    // Twice as many, so that a plan is mostly ready before the next commit.
    this.#pagesOwed = 2 * pages;
    if (this.#phase === "moving") this.#plannedPagesMin += pages;
    if (this.#phase === "settling") this.#settled++;
    if (this.#plan === undefined) return;
    this.#position = this.#plan.next;
    this.#plan = undefined;
    if (this.#position === undefined) this.#phase = "settling";
  }

  #step(pages: number): Step {
    switch (this.#phase) {
      case "moving":
        return this.#move(pages);
      case "settling":
        if (this.#settled < settlingCommits) return "commit";
        this.#phase = "truncating";
        return "again";
      case "truncating":
        return this.#truncate();
      case "erasing":
        return this.#erase(pages);
      case "over":
        return "over";
      default:
        return unreachable(this.#phase);
    }
  }

  #truncate(): Step {
    const wake = this.#wake;
    if (wake === undefined) {
      return this.#database.truncateUnused(truncatedBytesMax) ? "again" : this.#endPass();
    }
    const isTruncating = this.#database.truncateUnusedInBackground(truncatedBytesMax, (error) => {
      if (error !== undefined) this.fail(error);
      wake();
    });
    return isTruncating ? "wait" : this.#endPass();
  }

  #move(pages: number): "commit" | "again" {
    if (!this.#database.listFreePages(pages)) return "again";
    this.#work.left = pages;
    this.#planning ??= this.#nextPlan();
    const step = this.#planning.next();
    if (step.done !== true) return "again";
    this.#planning = undefined;
    if (step.value.touch.size > 0) {
      this.#plan = step.value;
      return "commit";
    }
    this.#position = step.value.next;
    if (this.#position === undefined) this.#phase = "settling";
    return "again";
  }

  #nextPlan(): Generator<void, MovePlan> {
    const database = this.#database;
    if (this.#position === undefined) {
      const used = usedPages(database);
      this.#cutoff = used + slackFor(used);
    }
    const moved = Math.max(movedPagesMin, Math.min(movedPagesMax, database.freePages));
    const { meta } = database;
    const pagesMin = this.#plannedPagesMin;
    this.#plannedPagesMin = 0;
    const options = {
      cutoff: this.#cutoff,
      from: this.#position,
      // Move a small file in small batches, because pages being moved take space twice.
      movedPagesMax: Math.max(pagesMin, Math.min(moved, Math.ceil(meta.highWater / 8))),
      readPagesMax: Math.max(pagesMin, readPagesMax),
    };
    return database.planMoves(options, this.#work);
  }

  /** etcd's new file has no compacted value. Ours keeps a few free pages, and snapshots would copy them. */
  #erase(pages: number): "again" | "over" {
    const next = this.#database.eraseFreePages(this.#erasedTo, pages);
    if (next !== undefined) {
      this.#erasedTo = next;
      return "again";
    }
    if (this.#runsAgain) {
      this.#runsAgain = this.#hasDeletions = false;
      this.#erasedTo = 0;
      return this.#beginPass(1, Number.POSITIVE_INFINITY);
    }
    this.#phase = "over";
    this.#done(undefined);
    return "over";
  }

  #endPass(): "again" {
    const { highWater } = this.#database.meta;
    const used = usedPages(this.#database);
    const isShort = highWater <= used + 2 * slackFor(used);
    // Packing sparse leaves can lengthen the file. The next pass moves them into the pages that this has freed.
    const isStuck =
      highWater >= this.#highWaterBefore && used >= this.#usedBefore && this.#pass > 1;
    this.#usedBefore = used;
    if (isShort || isStuck || this.#pass === passesMax) {
      this.#phase = "erasing";
      return "again";
    }
    return this.#beginPass(this.#pass + 1, highWater);
  }

  #beginPass(pass: number, highWater: number): "again" {
    this.#pass = pass;
    this.#highWaterBefore = highWater;
    this.#settled = 0;
    this.#position = undefined;
    this.#phase = "moving";
    return "again";
  }
}

const noPlan: MovePlan = { touch: new Map(), next: undefined };

function usedPages(database: Database): number {
  return database.meta.highWater - database.freePages - database.pendingPages;
}

/**
 * The number of free pages to leave, so that the next commits need not grow the file. Tiny files
 * get fewer, or they would be mostly slack. A quota of 13 pages must still have room for a put.
 */
const slackFor = (used: number): number =>
  Math.min(8 + Math.floor(used / 64), 1 + Math.floor(used / 8));

/** Defragments synchronously, for tools. `commit` must commit with the given `touch` keys. */
export function defragmentNow(
  database: Database,
  commit: (touch: ReadonlyMap<string, Operations> | undefined) => void,
): void {
  let failure: Error | undefined;
  const run = new Defragmentation(database, (error) => (failure = error));
  for (;;) {
    const wanted = run.step(Number.POSITIVE_INFINITY);
    if (wanted === "over") break;
    if (wanted !== "commit") continue;
    commit(run.touch);
    run.committed();
  }
  if (failure !== undefined) throw failure;
}
