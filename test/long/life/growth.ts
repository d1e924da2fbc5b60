// Detects a gauge that keeps growing. Growth during the warm-up does not count.
import { median } from "../../../bench/report.ts";

export interface Growth {
  readonly before: number;
  readonly after: number;
}

/** The second quarter of the readings and the last; undefined when there are too few to say. */
export function growthOf(readings: readonly number[]): Growth | undefined {
  const quarter = Math.floor(readings.length / 4);
  if (quarter < 2) return undefined;
  return {
    before: median(readings.slice(quarter, 2 * quarter)),
    after: median(readings.slice(-quarter)),
  };
}

/** Whether it has grown by a third, and by more than its noise. */
export const isGrowing = ({ before, after }: Growth, noise: number): boolean =>
  after > before * 1.33 && after - before > noise;
