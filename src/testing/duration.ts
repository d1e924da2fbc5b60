/** A length of time. The units add up: `{ minutes: 1, seconds: 30 }`. */
export interface Duration {
  readonly days?: number;
  readonly hours?: number;
  readonly minutes?: number;
  readonly seconds?: number;
  readonly milliseconds?: number;
}

export const units = ["days", "hours", "minutes", "seconds", "milliseconds"] as const;

export function millisecondsOf(duration: Duration): number {
  const form = `a duration must be an object such as { seconds: 11 }; the valid units are ${units.join(", ")}`;
  const given = Object.entries(duration ?? {}).filter(([, value]) => value !== undefined);
  const { days = 0, hours = 0, minutes = 0, seconds = 0, milliseconds = 0 } = duration ?? {};
  const ms = (((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000 + milliseconds;
  const isKnown = ([unit, value]: [string, unknown]): boolean =>
    units.some((known) => known === unit) && typeof value === "number";
  if (!given.every(isKnown)) throw new TypeError(form);
  if (given.length === 0 || !(ms >= 0 && ms < Infinity)) throw new RangeError(form);
  return ms;
}
