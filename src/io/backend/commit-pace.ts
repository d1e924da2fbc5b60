// A commit runs on the main thread, a few pages in each turn of the Raft loop. This decides how
// many.
import type { CommitSchedule } from "./commit-schedule.ts";
import type { ReadBuffer } from "./read-buffer.ts";

/** The share of `stepPages` that a step of a small batch uses. */
const smallStep = 1 / 4;
/** A commit that falls behind writes one page of 4 KiB for this many incoming bytes. */
const incomingBytesPerPage = 1024;
/**
 * A commit is behind once the open batch has this many bytes. It also limits the bytes that one
 * step makes up for.
 */
const matchedBytesMax = 2 * 1024 * 1024;
/** A commit is long once it has touched this many pages more than its new bytes take. */
const longPagesMin = 128;
/** New pages are at least half full. */
const bytesPerPageMin = 2048;

/**
 * Decides the size of each commit step. Every page lengthens the member's turn, so a small batch
 * takes small steps, and a large batch takes larger ones. While the next batch is growing large,
 * each step also writes more than has arrived since the previous step, so that the commit keeps up.
 */
export class CommitPace {
  readonly #buffer: ReadBuffer;
  readonly #schedule: CommitSchedule;
  readonly #stepPages: number;
  /** Bytes of the open batch for which the running commit needs no more extra pages. */
  #matchedBytes = 0;
  #pagesGiven = 0;

  constructor(buffer: ReadBuffer, schedule: CommitSchedule, stepPages: number) {
    this.#buffer = buffer;
    this.#schedule = schedule;
    this.#stepPages = stepPages;
  }

  get isBehind(): boolean {
    return this.#buffer.active.bytes > matchedBytesMax;
  }

  /** Whether the running commit mostly rewrites old pages, as after a compaction, and the next batch can wait. */
  get hasTime(): boolean {
    const { active, committing } = this.#buffer;
    const newPages = (committing?.bytes ?? Infinity) / bytesPerPageMin;
    const isLong = this.#pagesGiven > newPages + longPagesMin;
    return isLong && !this.isBehind && !this.#schedule.isPressing(active);
  }

  commitBegan(): void {
    this.#pagesGiven = 0;
    this.#matchedBytes = matchedBytesMax;
  }

  nextStepPages(): number {
    const { active, committing } = this.#buffer;
    const { bytes = 0, operationCount = 0 } = committing ?? {};
    const { batchBytesMax, batchLimit } = this.#schedule;
    const wanted = Math.max(bytes / batchBytesMax, operationCount / batchLimit);
    const owedBytes = Math.max(0, Math.min(active.bytes - this.#matchedBytes, matchedBytesMax));
    this.#matchedBytes += owedBytes;
    const share = Math.max(smallStep, Math.min(wanted, 1));
    const pages = Math.ceil(this.#stepPages * share + owedBytes / incomingBytesPerPage);
    this.#pagesGiven += pages;
    return pages;
  }
}
