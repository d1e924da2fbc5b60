// Logs to standard error like zap's console encoder: time, level, caller, message and fields, separated by
// tabs.
import { logCaller } from "../../../io/host/node/index.ts";
import type { Log, LogFields, LogLevel } from "../../../io/host/index.ts";

export function consoleLog(write: (text: string) => void): Log {
  const at =
    (level: LogLevel) =>
    (message: string, fields: LogFields = {}): void => {
      const head = [localTime(new Date()), level, logCaller(), message];
      const rest = Object.entries(fields).map(
        ([name, value]) => `${jsonOf(name)}: ${jsonOf(value)}`,
      );
      if (rest.length > 0) head.push(`{${rest.join(", ")}}`);
      write(`${head.join("\t")}\n`);
    };
  const log: Log = {
    debug: () => {},
    info: at("info"),
    warn: at("warn"),
    error: at("error"),
    fatal: at("fatal"),
    named: () => log,
    debugging: false,
  };
  return log;
}

function jsonOf(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(jsonOf).join(", ")}]`;
  return JSON.stringify(value instanceof Error ? value.message : value) ?? "null";
}

/** RFC 3339 to the second, in the time zone of the machine. */
function localTime(date: Date): string {
  const minutes = -date.getTimezoneOffset();
  const local = new Date(date.getTime() + minutes * 60_000).toISOString().slice(0, 19);
  if (minutes === 0) return `${local}Z`;
  const two = (number: number): string => String(Math.trunc(number)).padStart(2, "0");
  const size = Math.abs(minutes);
  return `${local}${minutes < 0 ? "-" : "+"}${two(size / 60)}:${two(size % 60)}`;
}
