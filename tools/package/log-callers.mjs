// Log lines name the source file and line that wrote them. This builds the table that maps logging
// lines in dist/ back to the sources. src/io/host/node/node-log.ts reads it.
import { SourceMap } from "node:module";

/** A call such as `log.warn(` or `log[level](`. */
const logging = /\.(?:debug|info|warn|error|fatal)\(|\blog\[[^\]]+\]\(/g;

/** Logging wrappers are skipped. */
const loggers = /\/node-log\.ts$/;

/** `{ "part-start.js": { "17": "embed/start.ts:55" } }` */
export function logCallers(chunks) {
  return Object.fromEntries(
    chunks
      .filter(({ map }) => map !== null)
      .map(({ fileName, code, map }) => [fileName, callersOf(code, new SourceMap(map))])
      .filter(([, callers]) => Object.keys(callers).length > 0),
  );
}

function callersOf(code, map) {
  const callers = {};
  for (const [at, line] of code.split("\n").entries()) {
    for (const { index } of line.matchAll(logging)) {
      const { originalSource, originalLine } = map.findEntry(at, index + 1);
      const [file] = /[^/]+\/[^/]+\.ts$/.exec(originalSource ?? "") ?? [];
      if (file !== undefined && !loggers.test(file))
        callers[at + 1] ??= `${file}:${originalLine + 1}`;
    }
  }
  return callers;
}
