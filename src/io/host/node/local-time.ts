// A time in the machine's zone, in the two parts that logs and file names put together.

/** `time` is like 2006-01-02T15:04:05.000. `zone` is Z, or like +01:00. */
export function localTime(ms: number): { readonly time: string; readonly zone: string } {
  const eastMinutes = -new Date(ms).getTimezoneOffset();
  const time = new Date(Math.floor(ms) + eastMinutes * 60_000).toISOString().slice(0, -1);
  if (eastMinutes === 0) return { time, zone: "Z" };
  const two = (number: number): string => String(Math.trunc(number)).padStart(2, "0");
  const minutes = Math.abs(eastMinutes);
  return { time, zone: `${eastMinutes < 0 ? "-" : "+"}${two(minutes / 60)}:${two(minutes % 60)}` };
}
