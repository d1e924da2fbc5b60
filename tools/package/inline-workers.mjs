// A program that bundles our library leaves the workers' files behind. So the workers that a member cannot do
// without are also built as data URLs, which a bundler takes along. An installed package never loads those.
import { bundle } from "./bundle.mjs";
import { embeddable } from "./embeddable.mjs";

const workers = {
  "bcrypt-worker": "src/io/credentials/bcrypt-worker.ts",
  "store-worker": "src/backup/store-worker.ts",
};

/** What `ownUrls` leaves of a reference to one of them. */
const reference = new RegExp(
  String.raw`new URL\("(${Object.keys(workers).join("|")})\.js", import\.meta\.url\)`,
  "g",
);

/** A bundler takes in the inline file, so it exists only in an installed package. */
const isInstalled = (name) =>
  `typeof __dirname === "string" && ` +
  `process.getBuiltinModule("node:fs").existsSync(__dirname + "/${name}-inline.js")`;

/** A plugin for the bundler. No change moves a line. */
export const inlineWorkerFallback = () => ({
  name: "inline-workers",
  resolveId: (id) => (id.endsWith("-worker-inline.js") ? { id, external: true } : null),
  transform(code) {
    const changed = code.replaceAll(
      reference,
      (url, name) => `(${isInstalled(name)} ? ${url} : new URL(require("./${name}-inline.js")))`,
    );
    return changed === code ? null : { code: changed, map: null };
  },
});

const oneChunk = {
  name: "one-chunk",
  // These workers start no threads, and `ownUrls` would make a chunk for each that their imports name.
  options: (options) => ({
    ...options,
    plugins: options.plugins.filter(({ name }) => name !== "own-urls"),
  }),
  outputOptions: (options) => ({
    ...options,
    codeSplitting: false,
    minify: true,
    sourcemap: false,
  }),
};

/** The file `NAME-inline.js` of each worker. */
export async function inlineWorkers() {
  const files = [];
  for (const [name, path] of Object.entries(workers)) {
    const [{ code }, ...more] = await bundle([[name, path]], embeddable(), oneChunk);
    if (more.length > 0) throw new Error(`${name} must be one script`);
    // Without a name of its own, each line of a stack would hold the whole URL.
    const script = JSON.stringify(`${code}\n//# sourceURL=${name}.js`);
    files.push({
      fileName: `${name}-inline.js`,
      code: `module.exports = "data:text/javascript," + encodeURIComponent(${script});\n`,
    });
  }
  return files;
}
