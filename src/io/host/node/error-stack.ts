// An error's stack and causes, in lines of the source. The package runs bundled scripts, so its
// frames are translated with a table that the build ships. It is read only when an error is reported.
import { readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { errorText, isBug } from "../../../base/index.ts";

/** Errors may name each other as causes. */
const errorsMax = 8;
/** `at name (PATH:line:column)` or `at PATH:line:column`. The path is absolute, and may have brackets. */
const scriptFrame = /(?<=^ {4}at (?:async |.*? \()?)((?:\/|[A-Z]:\\).*\.js):(\d+):(\d+)(?=\)?$)/gm;

/**
 * Returns the text that a command prints for a failure: the message, or the whole stack for a bug.
 */
export const failureText = (error: unknown): string =>
  isBug(error) ? `unexpected error: ${errorStack(error as Error)}` : errorText(error);

/** Returns the error's stack, followed by those of its causes. */
export function errorStack(error: Error): string {
  const errors: unknown[] = [error];
  for (const each of errors) {
    if (errors.length >= errorsMax) break;
    if (each instanceof AggregateError)
      errors.push(...(each.errors as unknown[]).slice(0, errorsMax));
    if (each instanceof Error && each.cause !== undefined) errors.push(each.cause);
    // A `using` block that fails, and then fails to dispose, throws a SuppressedError with both.
    if (each instanceof Error && "suppressed" in each && "error" in each)
      errors.push(each.suppressed, each.error);
  }
  const stacks = errors.map((each) => (each instanceof Error && each.stack) || String(each));
  return stacks.join("\ncaused by: ").replaceAll(scriptFrame, sourceFrame);
}

/**
 * One step of a script's line table. From this position on, the code comes from another source
 * line. Line numbers are relative to the previous step, and `source` is present where the file
 * changes.
 */
type Step = readonly [lines: number, column: number, sourceLines: number, source?: string];
type Tables = Readonly<Record<string, readonly Step[]>>;

function sourceFrame(frame: string, path: string, lineText: string, columnText: string): string {
  const [wantedLine, wantedColumn] = [Number(lineText), Number(columnText)];
  let [line, sourceLine, source] = [1, 1, ""];
  for (const [lines, column, sourceLines, next = source] of stepsOf(path)) {
    line += lines;
    if (line > wantedLine || (line === wantedLine && column >= wantedColumn)) break;
    sourceLine += sourceLines;
    source = next;
  }
  return source === "" ? frame : `${source}:${sourceLine}`;
}

/** The tables take megabytes, so they stay only until the next full collection. */
let cached: WeakRef<Tables> | undefined;

/** Returns none for a script that is not ours, and wherever the tables are missing. */
function stepsOf(path: string): readonly Step[] {
  try {
    const file = fileURLToPath(new URL("source-lines.json.br", import.meta.url));
    if (dirname(path) !== dirname(file)) return [];
    const { brotliDecompressSync } = process.getBuiltinModule("node:zlib");
    const tables =
      cached?.deref() ?? (JSON.parse(String(brotliDecompressSync(readFileSync(file)))) as Tables);
    cached = new WeakRef(tables);
    return tables[basename(path)] ?? [];
  } catch {
    // Without the table, the stack shows the bundle's positions, which is better than nothing.
    return [];
  }
}
