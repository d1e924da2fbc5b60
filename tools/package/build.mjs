// node tools/package/build.mjs [--types]: bundles every program and library entry point from src/
// into dist/. `--types` adds type declarations. This is plain JavaScript, because an install from
// git runs it on the user's Node.
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { root } from "../runtime.mjs";
import { bundle, madeApart } from "./bundle.mjs";
import { writeDeclarations } from "./declarations.mjs";
import { oneScript } from "./one-script.mjs";
import { replaceFolder } from "./replace-folder.mjs";
import { logCallers } from "./log-callers.mjs";
import { licenceTexts } from "./licences.mjs";
import { writePages } from "./pages.mjs";

/** The output gets this timestamp, so sources edited during the build count as newer. */
const begun = new Date();

/** The library entry points that `exports` in package.json lists. */
const doors = Object.entries({
  index: "src/index.ts",
  client: "src/client/index.ts",
  testing: "src/testing/index.ts",
}).filter(isThere);

/** Programs are folders of src/cli with a main.ts; bin/ has an executable of the same name. */
const programs = readdirSync(join(root, "src/cli"))
  .map((name) => [name, `src/cli/${name}/main.ts`])
  .filter(isThere);

function isThere([, path]) {
  return existsSync(join(root, path));
}

// The client is bundled separately, so that its users load no server code. The other bundles import
// it, so that all share the same error classes.
const isShared = ([name]) => !["client", "etcd", "etcdctl"].includes(name);
const [client] = await bundle([["client-script", "src/client/index.ts"]]);
const scripts = [
  client,
  ...(await bundle([["etcd", "src/cli/etcd/cached-main.ts"]])),
  ...(await bundle([["etcdctl", "src/cli/etcdctl/cached-main.ts"]])),
  ...(await bundle(
    [...doors, ...programs, ["run-etcd", "src/cli/etcd/run-etcd.ts"]].filter(isShared),
    madeApart("src/client/index.ts", "./client.js"),
  )),
];

// Shell scripts start etcdctl once for each request, so it is built for a quick start (docs/adr/0029).
const etcdctlScript = oneScript(await bundle([["main", "src/cli/etcdctl/main.ts"]]));

// Build in a temporary folder and swap it in, because a program may start during the build.
const made = join(root, `.dist-${process.pid}`);
mkdirSync(made);
try {
  write(made, scripts, await writePages(made));
  replaceFolder(join(root, "dist"), made);
} finally {
  rmSync(made, { recursive: true, force: true });
}

/** `import` scans a CommonJS file for its exports. For the whole client, that took longer than loading it. */
function facadeOf({ fileName, exports }) {
  const lines = exports.map((name) => `exports.${name} = script.${name};\n`);
  return `const script = require("./${fileName}");\n${lines.join("")}`;
}

function write(directory, chunks, pageChunks) {
  const put = (name, text) => writeFileSync(join(directory, name), text);
  for (const { fileName, code } of chunks) {
    put(fileName, code.replace(/\n\/\/# sourceMappingURL=.*\n?$/, "\n"));
  }
  cpSync(join(root, "src/io/host/node/addon"), join(directory, "addon"), { recursive: true });
  put("client.js", facadeOf(client));
  put("etcdctl-script.js", etcdctlScript);
  put("log-callers.json", JSON.stringify(logCallers(chunks)));
  put("third-party-licences.txt", licenceTexts(root, [...chunks, ...pageChunks]));
  if (process.argv.includes("--types")) {
    writeDeclarations(
      root,
      doors.map(([, path]) => path),
      directory,
    );
  }
  put("package.json", `${JSON.stringify({ type: "commonjs" })}\n`);
  utimesSync(join(directory, "package.json"), begun, begun);
}
