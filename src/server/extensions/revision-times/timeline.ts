// Revisions and their times, as a bounded list of spans without gaps.
import { firstIndex } from "../../../base/index.ts";

/** A range of revisions that were all created between two wall-clock times. */
export interface Span {
  readonly firstRevision: number;
  readonly lastRevision: number;
  /** 0 if there is no lower bound. */
  readonly earliestMs: number;
  readonly latestMs: number;
}

/** Revision 1 is the empty store, which no change has created. */
export const emptyRevision = 1;
const secondMs = 1000;
/**
 * If a change's bounds are further apart than this, the member did not see it when it was
 * committed.
 */
const commitMsMax = 1000;
/**
 * The widest span that counts as exact: one second of changes, plus the time that the first of them
 * took to commit.
 */
const exactWidthMs = secondMs + commitMsMax;
export const spansMax = 65_536;

export const isExact = ({ earliestMs, latestMs }: Span): boolean =>
  latestMs - earliestMs <= exactWidthMs;

const joined = (older: Span, newer: Span): Span => ({
  firstRevision: older.firstRevision,
  lastRevision: newer.lastRevision,
  earliestMs: older.earliestMs,
  latestMs: newer.latestMs,
});

const sharePeriod = (a: Span, b: Span, periodMs: number): boolean =>
  Math.floor(a.latestMs / periodMs) === Math.floor(b.latestMs / periodMs);

/** Revisions and both bounds never decrease from one span to the next. */
export class RevisionTimeline {
  #spans: Span[];
  #changedFrom = Infinity;

  constructor(spans: Span[] = []) {
    this.#spans = spans;
  }

  get spans(): readonly Span[] {
    return this.#spans;
  }

  get lastRevision(): number {
    return this.#spans.at(-1)?.lastRevision ?? emptyRevision;
  }

  /** The position of the first span that changed since the last call; Infinity if none did. */
  takeChangedFrom(): number {
    const position = this.#changedFrom;
    this.#changedFrom = Infinity;
    return position;
  }

  /** Records that the new revisions up to `lastRevision` were made between the two times. */
  add(lastRevision: number, earliestMs: number, nowMs: number): void {
    if (lastRevision <= this.lastRevision) return;
    this.#followClockBack(nowMs);
    const last = this.#spans.at(-1);
    // The searches need bounds that never decrease, even if the clock was set back slightly.
    const latestMs = Math.max(nowMs, last?.latestMs ?? 0);
    // A lower bound in the future was read before the clock was set back, so it says nothing.
    const sightedMs = earliestMs > latestMs ? 0 : earliestMs;
    const span = {
      firstRevision: this.lastRevision + 1,
      lastRevision,
      earliestMs: Math.max(sightedMs, last?.earliestMs ?? 0),
      latestMs,
    };
    // This uses the change's own lower bound. The span's may be inherited from the previous span, and
    // would make a change that was replayed or received late look exact.
    const isSeen = latestMs - sightedMs <= commitMsMax;
    // Changes of the same second share a span, to keep the list short. Joining must not lose an exact
    // time, so either the result is exact, or neither part was.
    const joins =
      last !== undefined &&
      sharePeriod(last, span, secondMs) &&
      (isExact(joined(last, span)) || !(isExact(last) || isSeen));
    if (joins) this.#replaceFrom(this.#spans.length - 1, joined(last, span));
    else {
      this.#replaceFrom(this.#spans.length, span);
      if (!isSeen) this.#lowerBoundsTo(Math.max(0, latestMs - exactWidthMs - 1));
    }
    if (this.#spans.length > spansMax) this.#thin();
  }

  /** Forgets the revisions after this one: the store has lost them and uses their numbers again. */
  forgetAfter(revision: number): void {
    if (revision >= this.lastRevision) return;
    const at = firstIndex(this.#spans, (span) => span.lastRevision > revision);
    const span = this.#spans[at]!;
    const kept = span.firstRevision <= revision ? { ...span, lastRevision: revision } : undefined;
    this.#replaceFrom(at, kept);
  }

  /** Up to `limit` spans that hold revisions from `first` to `last`. */
  between(first: number, last: number, limit: number): Span[] {
    const start = firstIndex(this.#spans, (span) => span.lastRevision >= first);
    const end = firstIndex(this.#spans, (span) => span.firstRevision > last);
    return this.#spans.slice(start, Math.min(end, start + limit));
  }

  /**
   * Returns the lowest and highest revision that the store may have had at this time. An exact span
   * that has not ended by then is left out, along with all later spans.
   */
  revisionAt(timeMs: number): { readonly revision: number; readonly revisionMax: number } {
    const ended = firstIndex(this.#spans, (span) => span.latestMs >= timeMs);
    const begun = firstIndex(this.#spans, (span) => span.earliestMs >= timeMs);
    const revision = this.#spans[ended - 1]?.lastRevision ?? emptyRevision;
    let end = ended;
    while (end < begun && !isExact(this.#spans[end]!)) end++;
    return { revision, revisionMax: this.#spans[end - 1]?.lastRevision ?? emptyRevision };
  }

  /**
   * Lowers the last span's lower bound until the span is not exact, because the file has no other
   * way to mark it as inexact. Earlier spans are lowered too, to keep the bounds in order. They end
   * earlier, so they stay exact.
   */
  #lowerBoundsTo(earliestMs: number): void {
    const from = firstIndex(this.#spans, (span) => span.earliestMs > earliestMs);
    for (let at = from; at < this.#spans.length; at++) {
      this.#spans[at] = { ...this.#spans[at]!, earliestMs };
      this.#changedFrom = Math.min(this.#changedFrom, at);
    }
  }

  /**
   * Handles a wall clock that was set back: spans that now end in the future are merged into one
   * that ends now.
   */
  #followClockBack(nowMs: number): void {
    const last = this.#spans.at(-1);
    if (last === undefined || last.latestMs <= nowMs + secondMs) return;
    const at = firstIndex(this.#spans, (span) => span.latestMs > nowMs);
    const earliestMs = this.#spans[at - 1]?.earliestMs ?? 0;
    this.#replaceFrom(at, { ...joined(this.#spans[at]!, last), earliestMs, latestMs: nowMs });
  }

  /**
   * Merges the older half of the spans by the minute, or by longer periods, until that half has
   * shrunk by half.
   */
  #thin(): void {
    const newer = this.#spans.splice(spansMax / 2);
    for (let periodMs = 60 * secondMs; this.#spans.length > spansMax / 4; periodMs *= 5) {
      const thinned: Span[] = [];
      for (const span of this.#spans) {
        const joins = thinned.length > 0 && sharePeriod(thinned.at(-1)!, span, periodMs);
        thinned.push(joins ? joined(thinned.pop()!, span) : span);
      }
      this.#spans = thinned;
    }
    this.#spans = this.#spans.concat(newer);
    this.#changedFrom = 0;
  }

  #replaceFrom(position: number, span: Span | undefined): void {
    if (span !== undefined) this.#spans[position] = span;
    this.#spans.length = span === undefined ? position : position + 1;
    this.#changedFrom = Math.min(this.#changedFrom, position);
  }
}
