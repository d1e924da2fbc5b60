// Lets a sweep skip the history that did not change its watchers' keys.
import type { WatchSource } from "./source.ts";
import type { WatcherIndex } from "./watcher-index.ts";

/** A search of the index takes one step of a few milliseconds at most. */
const visitsMax = 32_768;
/** A search that gives up must have cost less than reading the revisions that it was to skip. */
const visitsPerRevision = 4;
const visitsPerWatcher = 32;
/** Reading through a gap of this many revisions is faster than seeking past it. */
const gapMax = 8;

/** The revisions from `from` to `to`. */
export interface RevisionSpan {
  readonly from: number;
  readonly to: number;
}

/** The parts of history that some watchers need. It is valid until a watcher is added. */
export class RevisionSpans {
  /** Last first. */
  readonly #spans: RevisionSpan[];

  constructor(source: WatchSource, watchers: WatcherIndex, position: number) {
    const head = source.currentRevision;
    const from = Math.max(position, source.compactedRevision + 1);
    const visits =
      Math.min(visitsMax, visitsPerRevision * (head - from)) - visitsPerWatcher * watchers.size;
    const changed =
      visits > 0
        ? source.changedRevisions?.({ ranges: watchers.ranges(), from, visitsMax: visits })
        : undefined;
    if (changed === undefined) {
      this.#spans = [{ from: position, to: Infinity }];
      return;
    }
    // What comes after the present, or up to the compacted revision, was not searched, and is read whole.
    let span = { from: head + 1, to: Infinity };
    this.#spans = [span];
    for (const revision of Float64Array.from(changed).toSorted().toReversed()) {
      if (span.from - revision <= gapMax) span.from = Math.min(span.from, revision);
      else this.#spans.push((span = { from: revision, to: revision }));
    }
    if (position < from) this.#spans.push({ from: position, to: from - 1 });
  }

  /** The first span that does not end before `position`, which must not decrease between calls. */
  at(position: number): RevisionSpan {
    while (this.#spans.at(-1)!.to < position) this.#spans.pop();
    return this.#spans.at(-1)!;
  }
}
