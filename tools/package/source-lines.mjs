// Builds the two tables that lead from a position in dist/ to a line of the source. The bundler's own
// source maps would add half a megabyte to the package. The table of log calls is small, because every
// start reads it. The table for stacks covers all code, and is read only after an error.
import { SourceMap } from "node:module";
import { brotliCompressSync, constants } from "node:zlib";

/** A higher quality takes seconds, and every edit in a clone is followed by a build. */
const params = { [constants.BROTLI_PARAM_QUALITY]: 6 };
/** A frame of a stack points at a line's first word, at a call, or at a property. */
const framePosition = /(?<=^\s*)\S|[\w$#]+(?=\()|(?<=\.)[\w$#]|\bnew\b/g;
/** The name in a call such as `log.warn(` or `log[level](`. */
const logPosition = /(?<=\.)(?:debug|info|warn|error|fatal)\(|\blog\[[^\]]+\]\(/g;
/** Logging wrappers are skipped. */
const loggers = /\/node-log\.ts$/;

/** Each match of `pattern` in a chunk, with its place in the source. Lines count from 0. */
function* positionsOf({ code, map }, pattern, firstLine = 0) {
  if (map === null) return;
  const entries = new SourceMap(map);
  for (const [line, text] of code.split("\n").entries()) {
    for (const { index: column } of text.matchAll(pattern)) {
      const { originalSource: source, originalLine: sourceLine } = entries.findEntry(line, column);
      if (source !== undefined) yield { line: firstLine + line, column, source, sourceLine };
    }
  }
}

/** For src/io/host/node/log-caller.ts: `{ "part-start-server.js": { "17": "run/start-server.ts:55" } }` */
export function logCallers(chunks) {
  const tables = {};
  for (const chunk of chunks) {
    for (const { line, source, sourceLine } of positionsOf(chunk, logPosition)) {
      const [file] = /[^/]+\/[^/]+\.ts$/.exec(source) ?? [];
      if (file !== undefined && !loggers.test(file))
        (tables[chunk.fileName] ??= {})[line + 1] ??= `${file}:${sourceLine + 1}`;
    }
  }
  return JSON.stringify(tables);
}

/**
 * For src/io/host/node/error-stack.ts, which describes the table. A script that joins several chunks
 * lists them as `parts`, each with its `firstLine`.
 */
export function sourceLines(scripts) {
  const isOurs = ({ map }) => map?.sources.some((path) => !path.includes("node_modules"));
  const tables = scripts
    .filter((script) => (script.parts ?? [script]).some(isOurs))
    .map((script) => [script.fileName, stepsOf(script.parts ?? [script])]);
  return brotliCompressSync(JSON.stringify(Object.fromEntries(tables)), { params });
}

function stepsOf(parts) {
  const steps = [];
  let last = { line: 0, source: "", sourceLine: 0 };
  for (const part of parts) {
    for (const position of positionsOf(part, framePosition, part.firstLine)) {
      const { line, column, source, sourceLine } = position;
      if (source === last.source && sourceLine === last.sourceLine) continue;
      const step = [
        line - last.line,
        line === last.line ? column : 0,
        sourceLine - last.sourceLine,
      ];
      steps.push(source === last.source ? step : [...step, fromRoot(source)]);
      last = position;
    }
  }
  return steps;
}

/** The bundler writes paths from dist/. In a clone, node_modules may be a link to anywhere. */
const fromRoot = (path) => path.replace(/^.*?(?=node_modules\/)|^\.\.\//, "");
