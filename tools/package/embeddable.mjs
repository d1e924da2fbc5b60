// Makes the libraries work inside other programs: under fake timers, and bundled again as ESM or CommonJS.
import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join } from "node:path";
import { root } from "../runtime.mjs";

const realTimers = join(root, "tools/package/real-timers.mjs");
const timerNames = ["Timeout", "Interval", "Immediate"].flatMap((kind) => [
  `set${kind}`,
  `clear${kind}`,
]);
const inject = {
  ...Object.fromEntries(
    [...timerNames, "queueMicrotask"].map((name) => [name, [realTimers, name]]),
  ),
  "process.nextTick": [realTimers, "nextTick"],
  performance: ["node:perf_hooks", "performance"],
};

const readsManifest = /readFileSync\(new URL\("[./]*package\.json", import\.meta\.url\), "utf8"\)/;
const unknownCommit = /(?<=gitSha: string = )"unknown"/;

/** A plugin for the bundler. No change moves a line, so the source map stays right. */
export const embeddable = (commit) => ({
  name: "embeddable",
  options: ({ transform, ...options }) => ({
    ...options,
    transform: { ...transform, inject: { ...transform.inject, ...inject } },
  }),
  // The server needs its version and commit when it loads, and a bundle has no files beside it.
  transform(code, id) {
    if (id.includes("node_modules") || !readsManifest.test(code)) return null;
    const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
    const text = JSON.stringify(JSON.stringify({ version }));
    const versioned = code.replace(readsManifest, text);
    return { code: versioned.replace(unknownCommit, JSON.stringify(commit)), map: null };
  },
  // An ES module has no `require`, and esbuild leaves those of built-in modules in place.
  renderChunk: (code) => ({
    code: code.replaceAll(/(?<![\w.$])require\("([\w:/]+)"\)/g, (call, name) =>
      isBuiltin(name) ? `process.getBuiltinModule("${name}")` : call,
    ),
    map: null,
  }),
});
