// Configures and runs the bundler.
import { dirname, join } from "node:path";
import { rolldown } from "rolldown";
import { root } from "../runtime.mjs";
import { ownUrls } from "./own-urls.mjs";
import { lazyBuiltins } from "./quick-loading.mjs";

/** Bundles the `entries`, each a name and a path from the root. Common code is shared. */
export async function bundle(entries, ...plugins) {
  const made = await rolldown({
    cwd: root,
    input: Object.fromEntries(entries),
    platform: "node",
    // Prefer the ES modules of libraries, because CommonJS cannot be tree-shaken.
    resolve: { mainFields: ["module", "main"] },
    // Our modules have no side effects on import.
    treeshake: { moduleSideEffects: false },
    // This hint means only that one more small file is loaded. People who install cannot act on it.
    onLog: (level, log, print) => {
      if (log.code !== "INEFFECTIVE_CHUNK_OPTIMIZATION") print(level, log);
    },
    // The comments that name each module only take space. Stack traces use source-lines.mjs instead.
    experimental: { attachDebugInfo: "none" },
    plugins: [ownUrls(root), lazyBuiltins(), ...plugins],
    transform: {
      target: "node20.19",
      // Node 20 lacks this function. Injecting it leaves the importing program's globals untouched.
      inject: {
        "Promise.withResolvers": [join(root, "tools/package/with-resolvers.mjs"), "withResolvers"],
      },
    },
  });
  const { output } = await made.generate({
    format: "cjs",
    entryFileNames: "[name].js",
    chunkFileNames: "part-[name].js",
    comments: { legal: false, annotation: false, jsdoc: false },
    sourcemap: true,
  });
  await made.close();
  return output.filter(({ type }) => type === "chunk");
}

/** A plugin that redirects imports of `path` to the separately built `script`. */
export const builtSeparately = (path, script) => ({
  name: "built-separately",
  resolveId(target, importer) {
    if (importer === undefined || !target.startsWith(".")) return null;
    const isIt = join(dirname(importer), target) === join(root, path);
    return isIt ? { id: script, external: true } : null;
  },
});
