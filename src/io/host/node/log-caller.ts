// Finds a log line's `folder/file.ts:line` on the stack. In the package, a table maps bundled lines to
// their sources (tools/package/source-lines.mjs).
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

type Callers = Readonly<Record<string, Readonly<Record<string, string>>>>;

const sourceFrame = /([^/]+\/[^/]+\.ts):(\d+)/;
const scriptFrame = /([^/]+\.js):(\d+)/;
/** The logging modules, whose stack frames are skipped. */
const loggers = /\/(?:node-log|console-log)\.ts:/;

/** Returns the position of the code that is logging. It reads the stack, which is slow. */
export function logCaller(): string {
  const [, ...frames] = new Error("caller").stack?.replaceAll("\\", "/").split("\n") ?? [];
  for (const frame of frames) {
    const [, file, line] = sourceFrame.exec(frame) ?? [];
    if (file !== undefined && !loggers.test(frame)) return `${file}:${line}`;
    const caller = callerAt(frame);
    if (caller !== undefined) return caller;
  }
  return "unknown:0";
}

function callerAt(frame: string): string | undefined {
  const [, script = "", line = ""] = scriptFrame.exec(frame) ?? [];
  return script === "" ? undefined : callerTable()[script]?.[line];
}

let table: Callers | undefined;
const callerTable = (): Callers => (table ??= readCallers());

/** Reads the table in dist/. It is empty when the sources run. */
function readCallers(): Callers {
  try {
    const url = new URL("log-callers.json", import.meta.url);
    return JSON.parse(readFileSync(fileURLToPath(url), "utf8")) as Callers;
  } catch {
    return {};
  }
}
