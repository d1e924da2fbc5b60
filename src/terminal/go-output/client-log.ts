// Lines for operators on standard error, in the shape of the zap log that Go's client writes.
import { type GoJson, goJson } from "./go-json.ts";

export interface LogLine {
  readonly level: "info" | "warn" | "fatal";
  /** `etcd-client` for lines of the client library. The program's own lines have none. */
  readonly logger?: string;
  /** The part of this program that logs. Go prints a file and a line here. */
  readonly caller: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, GoJson>>;
}

export function logText({ level, logger, caller, message, fields }: LogLine): string {
  const line = { level, ts: microsecondsText(), logger, caller, msg: message, ...fields };
  return `${goJson(line, JSON.stringify)}\n`;
}

/** `2026-12-22T16:59:44.546611Z` */
function microsecondsText(): string {
  const now = performance.timeOrigin + performance.now();
  const micros = Math.floor((now % 1) * 1000);
  return new Date(now).toISOString().replace("Z", `${String(micros).padStart(3, "0")}Z`);
}
