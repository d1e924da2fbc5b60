// Builds the table that leads from a position in dist/ to a line of the source. src/io/host/node/error-stack.ts
// reads it, and describes it. The bundler's own source maps would add half a megabyte to the package.
import { SourceMap } from "node:module";
import { brotliCompressSync, constants } from "node:zlib";

/** A higher quality takes seconds, and every edit in a clone is followed by a build. */
const params = { [constants.BROTLI_PARAM_QUALITY]: 6 };
/** A frame of a stack points at a line's first word, at a call, or at a property. */
const framePosition = /(?<=^\s*)\S|[\w$#]+(?=\()|(?<=\.)[\w$#]|\bnew\b/g;

export function sourceLines(chunks) {
  const tables = chunks
    .filter(({ map }) => map?.sources.some((path) => !path.includes("node_modules")))
    .map(({ fileName, code, map }) => [fileName, tableOf(code, new SourceMap(map))]);
  return brotliCompressSync(JSON.stringify(Object.fromEntries(tables)), { params });
}

function tableOf(code, map) {
  const steps = [];
  let last = { line: 0, source: "", sourceLine: 0 };
  for (const [line, text] of code.split("\n").entries()) {
    for (const { index } of text.matchAll(framePosition)) {
      const { originalSource: source, originalLine: sourceLine } = map.findEntry(line, index);
      if (source === undefined || (source === last.source && sourceLine === last.sourceLine))
        continue;
      const step = [line - last.line, line === last.line ? index : 0, sourceLine - last.sourceLine];
      steps.push(source === last.source ? step : [...step, fromRoot(source)]);
      last = { line, source, sourceLine };
    }
  }
  return steps;
}

/** The bundler writes paths from dist/. In a clone, node_modules may be a link to anywhere. */
const fromRoot = (path) => path.replace(/^.*?(?=node_modules\/)|^\.\.\//, "");
