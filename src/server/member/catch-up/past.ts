// What the rules must know about earlier times, and the log does not say. Every member samples it, because
// any may become the leader. A late sample errs towards a snapshot.
import type { Id64 } from "../../../base/index.ts";
import type { Member } from "../../../core/membership/index.ts";

/** Older sizes are merged, which can only overstate a peak. */
const peaksMax = 64;

export class Past {
  #published = new Map<Id64, number>();
  /** The database had at most `bytes` up to `index`. The sizes fall, and the last is the current one. */
  readonly #peaks: { index: number; readonly bytes: number }[] = [];

  /** Notes the state of a database that contains the entries up to `index`. */
  sample(index: number, members: readonly Member[], bytes: number): void {
    const published = members.filter(({ clientUrls }) => clientUrls.length > 0);
    this.#published = new Map(published.map(({ id }) => [id, this.#published.get(id) ?? index]));
    const peaks = this.#peaks;
    if (peaks.length > 0) peaks.at(-1)!.index = index;
    while (peaks.length > 0 && peaks.at(-1)!.bytes <= bytes) peaks.pop();
    peaks.push({ index, bytes });
    if (peaks.length > peaksMax) peaks[0]!.index = peaks.splice(1, 1)[0]!.index;
  }

  /** The first sampled index at which the member had published its URLs, or Infinity. */
  publishedIndex(id: Id64): number {
    return this.#published.get(id) ?? Infinity;
  }

  peakBytesSince(index: number): number {
    return this.#peaks.find((peak) => peak.index >= index)?.bytes ?? 0;
  }
}
