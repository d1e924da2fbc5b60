/** A length of time, in the units that read best. */
export interface Duration {
  readonly hours?: number;
  readonly minutes?: number;
  readonly seconds?: number;
  readonly milliseconds?: number;
}

export const units = ["hours", "minutes", "seconds", "milliseconds"] as const;

export function millisecondsOf(duration: Duration): number {
  const { hours = 0, minutes = 0, seconds = 0, milliseconds = 0 } = duration;
  const ms = ((hours * 60 + minutes) * 60 + seconds) * 1000 + milliseconds;
  if (units.some((unit) => duration[unit] !== undefined) && ms >= 0 && ms < Infinity) return ms;
  throw new RangeError(`a duration looks like { seconds: 11 }; its units are ${units.join(", ")}`);
}
