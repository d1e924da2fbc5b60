// Rewrites `new URL("…", import.meta.url)` references. Worker modules become separate entry points
// in dist/, and other paths become relative to dist/.
import { basename, dirname, join, relative, sep } from "node:path";

const form = /new URL\("([^"]+)", import\.meta\.url\)/g;

/** The build puts these into dist/. */
const besideScripts = ["log-callers.json", "source-lines.json.br", "addon"];

/** A plugin for the bundler. */
export const ownUrls = (root) => ({
  name: "own-urls",
  transform(code, id) {
    if (!code.includes("new URL(") || id.includes("node_modules")) return null;
    const named = code.replace(form, (_whole, name) => {
      const path = join(dirname(id), name);
      if (besideScripts.includes(name)) return urlOf(name);
      if (!path.endsWith(".ts"))
        return urlOf(relative(join(root, "dist"), path).replaceAll(sep, "/"));
      const fileName = `${basename(path, ".ts")}.js`;
      this.emitFile({ type: "chunk", id: path, fileName });
      return urlOf(fileName);
    });
    // Line numbers do not change, and the source map is used only for those.
    return { code: named, map: null };
  },
});

const urlOf = (name) => `new URL(${JSON.stringify(name)}, import.meta.url)`;
