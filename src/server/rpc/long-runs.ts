// Bounds the memory of revisions whose events are too many to send at once. Such a run stays in memory
// until its last watcher has read it.
import type { EventRun } from "../../core/mvcc/watch/index.ts";
import type { EtcdMember } from "../member/index.ts";

type Clock = Pick<EtcdMember["clock"], "after">;

/** While other streams wait, a stream must take `checkBytesMin` in this time. */
const checkMs = 5000;
const checkBytesMin = 1024 * 1024;

export interface LongRunReader {
  /** Bytes of long runs that it has sent so far. */
  readonly longBytesSent: number;
  abort(): void;
}

export class LongRuns {
  readonly #bytesMax: number;
  readonly #clock: Clock;
  readonly #readers = new Map<EventRun, Set<LongRunReader>>();
  readonly #waiting = new Set<() => void>();
  #bytes = 0;
  #isCheckDue = false;

  /** One run may pass `bytesMax`, so that a revision of any size can be sent. */
  constructor(bytesMax: number, clock: Clock) {
    this.#bytesMax = bytesMax;
    this.#clock = clock;
  }

  hasRoomFor(run: EventRun): boolean {
    return this.#bytes < this.#bytesMax || this.#readers.has(run);
  }

  hold(run: EventRun, reader: LongRunReader): void {
    const readers = this.#readers.get(run) ?? new Set();
    if (readers.size === 0) this.#bytes += run.byteLength;
    this.#readers.set(run, readers.add(reader));
  }

  release(run: EventRun, reader: LongRunReader): void {
    const readers = this.#readers.get(run)!;
    readers.delete(reader);
    if (readers.size > 0) return;
    this.#readers.delete(run);
    this.#bytes -= run.byteLength;
    if (this.#bytes >= this.#bytesMax) return;
    // All resume together, so that watchers of one revision share its run.
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const resume of waiting) resume();
  }

  /** Calls `resume` when there is room. */
  wait(resume: () => void): void {
    this.#waiting.add(resume);
    this.#checkLater();
  }

  cancel(resume: () => void): void {
    this.#waiting.delete(resume);
  }

  #checkLater(): void {
    if (this.#isCheckDue || this.#waiting.size === 0) return;
    this.#isCheckDue = true;
    const before = [...this.#readers.values()].flatMap((readers) =>
      Array.from(readers, (reader) => ({ reader, readers, sent: reader.longBytesSent })),
    );
    this.#clock.after(checkMs, () => {
      this.#isCheckDue = false;
      for (const { reader, readers, sent } of before) {
        const isSlow = readers.has(reader) && reader.longBytesSent - sent < checkBytesMin;
        if (isSlow && this.#waiting.size > 0) reader.abort();
      }
      this.#checkLater();
    });
  }
}
