import { assert } from "./assert.ts";

/** A Prometheus histogram in plain fields, which are read at each scrape. */
export class Histogram {
  /** Upper bounds, ascending. Larger values go to one more bucket. */
  readonly bounds: readonly number[];
  /** Count per bucket, not cumulative. There is one more bucket than bounds. */
  readonly counts: number[];
  sum = 0;

  constructor(bounds: readonly number[]) {
    this.bounds = bounds;
    this.counts = Array.from({ length: bounds.length + 1 }, () => 0);
  }

  /** Number of observed values. */
  get count(): number {
    return this.counts.reduce((sum, count) => sum + count, 0);
  }

  observe(value: number): void {
    const { bounds, counts } = this;
    let bucket = 0;
    // A linear search is fastest, because most durations fall in the first buckets.
    while (bucket < bounds.length && value > bounds[bucket]!) bucket++;
    counts[bucket]!++;
    this.sum += value;
  }
}

/** `count` bounds, each `factor` times the one before (prometheus.ExponentialBuckets). */
export function exponentialBounds(start: number, factor: number, count: number): number[] {
  assert(start > 0, "the first bound is above zero");
  const bounds: number[] = [];
  for (let at = 0, bound = start; at < count; at++, bound *= factor) bounds.push(bound);
  return bounds;
}
