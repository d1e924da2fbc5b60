// A moment of the store as people write it: a revision, a date and time, or so long ago.
import { parseDuration } from "../../base/index.ts";

export type Moment = { readonly revision: number } | { readonly timeMs: number };

/** For error messages. */
export const momentForms =
  'a revision or a time, such as 42, "10m ago", "2026-03-01 14:30" or 2026-03-01T14:30:00Z';

const units: readonly (readonly [RegExp, number])[] = [
  [/^(?:s|secs?|seconds?)$/, 1000],
  [/^(?:m|mins?|minutes?)$/, 60_000],
  [/^(?:h|hours?)$/, 3_600_000],
  [/^(?:d|days?)$/, 86_400_000],
  [/^(?:w|weeks?)$/, 604_800_000],
];

const dateAndTime =
  /^(\d{4}-\d\d-\d\d)(?:[t ](\d\d:\d\d(?::\d\d(?:[.,]\d+)?)?) ?(?:(z|utc)|([+-]\d\d):?(\d\d)?)?)?$/;

/** A time without a zone is local time. Undefined if the text is no moment. */
export function parseMoment(given: string, nowMs: number): Moment | undefined {
  const text = given.trim().toLowerCase();
  if (/^\+?(?:\d+|0x[\da-f]+)$/.test(text)) {
    const revision = Number(text);
    return revision >= 1 && Number.isSafeInteger(revision) ? { revision } : undefined;
  }
  if (text === "now") return { timeMs: nowMs };
  const timeMs = text.endsWith("ago") ? nowMs - durationMs(text.slice(0, -3)) : dateMs(text);
  return Number.isNaN(new Date(timeMs).getTime()) ? undefined : { timeMs: Math.floor(timeMs) };
}

function durationMs(text: string): number {
  const part = /(\d+(?:\.\d+)?) *([a-z]+) */g;
  if (text === "" || text.replaceAll(part, "") !== "") return NaN;
  let totalMs = 0;
  for (const [, count = "", unit = ""] of text.matchAll(part)) {
    const unitMs = units.find(([names]) => names.test(unit))?.[1] ?? parseDuration(`1${unit}`);
    totalMs += Number(count) * (unitMs ?? NaN);
  }
  return totalMs;
}

function dateMs(text: string): number {
  const [, day, time = "00:00", utc, hours, minutes = "00"] = dateAndTime.exec(text) ?? [];
  // Date reads 30 February as a day in March.
  if (day === undefined || new Date(day).getUTCDate() !== Number(day.slice(-2))) return NaN;
  const offset = hours === undefined ? "" : `${hours}:${minutes}`;
  return Date.parse(`${day}T${time.replace(",", ".")}${utc === undefined ? offset : "Z"}`);
}
