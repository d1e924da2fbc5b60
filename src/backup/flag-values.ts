// Parses the values of backup flags. An invalid value causes an error that names the flag.
import { parseDuration } from "../base/index.ts";
import { type Host, readWholeFile } from "../io/host/index.ts";
import type { FlagText } from "./flags/index.ts";

const settingsFileBytesMax = 1 << 20;
const durationMsMax = 86_400_000;

export interface Settings {
  readonly text: FlagText;
  /** The prefix of each flag's name, for messages. */
  readonly prefix: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly host: Host;
}

/** Reads a flag that takes a Go duration or a number of days. Undefined when it is not set. */
export function readAge(settings: Settings, name: string): number | undefined {
  const value = settings.text(name).trim();
  if (value === "") return undefined;
  const ms = /^\d+d$/.test(value)
    ? Number(value.slice(0, -1)) * 86_400_000
    : (parseDuration(value) ?? 0);
  return ms > 0 ? ms : refuse(settings, name, "a duration such as 90s, 12h or 30d");
}

export function readDuration(settings: Settings, name: string): number {
  const ms = parseDuration(settings.text(name)) ?? 0;
  return ms >= 10 && ms <= durationMsMax
    ? ms
    : refuse(settings, name, "a duration from 10ms to 24h");
}

export function readText({ host }: Settings, path: string): string {
  if ((host.disk.stat(path)?.size ?? 0) > settingsFileBytesMax)
    throw new Error(`${path} is larger than 1 MiB`);
  const bytes = Buffer.from(readWholeFile(host.disk, path));
  // Windows PowerShell redirects output as UTF-16.
  return bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf16le" : "utf8");
}

/** The trimmed lines of a text file, without empty ones and comments. */
export function readLines(settings: Settings, path: string): string[] {
  return readText(settings, path)
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .filter((line) => /^[^#;]/.test(line));
}

export function refuse({ text, prefix }: Settings, name: string, wanted: string): never {
  throw new Error(`--${prefix}${name} must be ${wanted}, but is ${JSON.stringify(text(name))}`);
}
