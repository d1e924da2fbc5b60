// A record is "cold" if it is not in memory, so that reading it would block the only thread on the
// disk (docs/adr/0031-prefetch.md). A read that may meet one runs as an "attempt": it is aborted by
// an exception at the first cold page, which counts as a "miss". The caller has that page loaded in
// the background, with others that the read is likely to need, and then runs the read again.
import type { Budget, Job } from "../../base/index.ts";

/** The revision of a record, such as the one at which a scan continues. */
export interface ScanPosition {
  readonly main: number;
  readonly sub: number;
}

export const firstPosition: ScanPosition = { main: 0, sub: 0 };

/**
 * How many records are loaded after a read's first miss. Each of its next three misses multiplies
 * that by four.
 */
const firstRecords = 256;
/**
 * After this many misses in a row, a read blocks on the disk. That guarantees that it finishes even
 * if memory pressure keeps evicting its pages.
 */
const missesMax = 8;

/** The records that a read will need when it runs again. They are only a hint. */
export class WantedRecords {
  readonly revisions: ScanPosition[] = [];
  /** The position at which a scan in revision order will continue. */
  scanFrom: ScanPosition | undefined;
  readonly #countMax: number;

  constructor(misses: number) {
    this.#countMax = firstRecords << (2 * Math.min(misses, 3));
  }

  /** Adds a revision. Returns false once enough have been collected. */
  readonly add = (main: number, sub: number): boolean =>
    this.revisions.push({ main, sub }) < this.#countMax;
}

export interface RecordLoader {
  /**
   * Runs `read`, and returns true if it finished. At a cold record an exception stops it, and `want`
   * names further records to load. `want` may read records too, and is stopped in the same way.
   */
  attempt(read: () => void, want: (wanted: WantedRecords) => void, misses: number): boolean;
  /** Like `attempt`, for a read that is not run again. Nothing is loaded for it. */
  isLoaded(read: () => void): boolean;
  /** Loads what the last attempt lacked, then calls `go`. If nothing was missing, it calls `go` at once. */
  whenLoaded(go: () => void): void;
  /** Creates a prefetcher. Each long scan needs its own. */
  prefetcher(): Prefetcher;
}

/** Loads records ahead of one long scan. */
export interface Prefetcher {
  /** Calls `go` once the records from this revision on are in the system's cache, which may be at once. */
  whenLoaded(next: ScanPosition | undefined, go: () => void): void;
}

export interface RecordSource {
  /** Loads records from disk. It is undefined for a source whose reads never wait for a disk. */
  readonly loader?: RecordLoader | undefined;
}

/** See `RecordLoader.whenLoaded`. A driver calls it right after a step that did not finish its job. */
export function whenLoaded({ loader }: RecordSource, go: () => void): void {
  if (loader === undefined) go();
  else loader.whenLoaded(go);
}

/**
 * Scans records in revision order, prefetching them as it goes. `read` continues from a position
 * until the budget is used up, and returns the next position, or undefined at the end.
 */
export function* scanning(
  { loader }: RecordSource,
  from: ScanPosition | undefined,
  budget: Budget,
  read: (from: ScanPosition) => ScanPosition | undefined,
): Job {
  const prefetcher = loader?.prefetcher();
  for (let next = from; next !== undefined; next = read(next)) {
    if (prefetcher !== undefined) {
      yield* budget.pause((task) => prefetcher.whenLoaded(next, () => task.resume()));
    } else if (budget.left <= 0) yield* budget.pause();
  }
}

/**
 * Counts one job's consecutive misses. After too many, the read blocks on the disk, so a driver
 * that never calls `whenLoaded` still gets the right result.
 */
export class ReadAttempts {
  #misses = 0;

  /**
   * See `RecordLoader.attempt`. `read` can be interrupted at any record that it reads, so its state
   * must be consistent there.
   */
  run({ loader }: RecordSource, read: () => void, want: (wanted: WantedRecords) => void): boolean {
    if (loader === undefined || this.#misses >= missesMax) read();
    else if (!loader.attempt(read, want, this.#misses)) {
      this.#misses++;
      return false;
    }
    this.#misses = 0;
    return true;
  }

  /** Resets the count of misses, because the last attempt made progress. */
  progressed(): void {
    this.#misses = 0;
  }
}
