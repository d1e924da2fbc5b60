// Detects a gauge that keeps growing. Growth during the warm-up does not count.
import { median } from "../../../bench/report.ts";

export interface Reading {
  readonly name: string;
  readonly value: number;
  /** Growth below this is chance. */
  readonly noise: number;
}

export interface Trend {
  readonly text: string;
  readonly isGrowing: boolean;
}

/** Compares the second quarter of each gauge's readings with the last. Growth is a fifth or more. */
export function trendsOf(readings: readonly Reading[]): Trend[] {
  return [...Map.groupBy(readings, ({ name }) => name)].map(([name, all]) => {
    const values = all.map(({ value }) => value);
    const quarter = Math.ceil(values.length / 4);
    const before = median(values.slice(quarter, 2 * quarter));
    const after = median(values.slice(-quarter));
    // A gauge that could not be read is NaN, and does not pass.
    const isSteady = after <= before * 1.2 || after - before <= all[0]!.noise;
    const text = `${name}: from ${Math.round(before)} to ${Math.round(after)}`;
    return { text, isGrowing: !isSteady };
  });
}
