// Detects a gauge that keeps growing. Growth during the warm-up does not count.

export interface Reading {
  readonly name: string;
  readonly value: number;
  /** Growth up to this is chance. */
  readonly noise: number;
  /** The machine was too busy for the value to tell anything. */
  readonly isDisturbed?: boolean;
}

export interface Trend {
  readonly text: string;
  readonly verdict: "steady" | "growing" | "unknown";
}

/** A quarter with fewer undisturbed readings is not judged. */
const valuesMin = 8;

/** Compares the second quarter of each gauge's readings with the last. */
export function trendsOf(readings: readonly Reading[]): Trend[] {
  return [...Map.groupBy(readings, ({ name }) => name)].map(([name, all]) => {
    const quarter = Math.ceil(all.length / 4);
    const before = floorOf(all.slice(quarter, 2 * quarter));
    const after = floorOf(all.slice(-quarter));
    if (before === undefined || after === undefined)
      return {
        text: `${name}: NOT JUDGED, too few readings on a calm machine`,
        verdict: "unknown",
      };
    const { noise } = all[0]!;
    const text = `${name}: from ${before.toFixed(1)} to ${after.toFixed(1)}, may grow by ${noise}`;
    // A gauge that could not be read is NaN, and does not pass.
    return { text, verdict: after - before <= noise ? "steady" : "growing" };
  });
}

/** The first decile. Garbage, bursts and uncompacted revisions come and go, but a leak raises the floor. */
function floorOf(readings: readonly Reading[]): number | undefined {
  const values = readings.filter(({ isDisturbed }) => !isDisturbed).map(({ value }) => value);
  if (values.length < valuesMin) return undefined;
  if (values.some(Number.isNaN)) return Number.NaN;
  return values.sort((a, b) => a - b)[Math.floor(values.length / 10)];
}
