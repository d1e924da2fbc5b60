// The package is installed as people do it, and its programs run on the Nodes they have.
import assert from "node:assert/strict";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { patientFlags } from "../e2e/ctl/patient-flags.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { npmTool } from "../npm-tool.ts";
import { nodeFolder, nodeVersions } from "./nodes.ts";
import { newFolder, pack, quietly, run } from "./packed.ts";

const folder = newFolder();
const installed = join(folder, "an empty folder");
let archive = "";

const program = (name: string): string => join(installed, "node_modules/.bin", name);

before(() => {
  archive = pack(folder);
  mkdirSync(installed);
  run("npm", ["install", ...quietly, archive], { cwd: installed });
  process.env["QUORATE_SERVER"] = program("etcd");
});
after(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** Starts the installed server with a Node of its own, puts a key and gets it. */
async function putAndGet(path: string): Promise<void> {
  const environment = { PATH: `${path}:${process.env["PATH"]}` };
  const server = await ServerProcess.start({ kind: "quorate", environment });
  try {
    const call = (...args: string[]): string =>
      run(program("etcdctl"), ["--endpoints", server.endpoint, ...patientFlags, ...args], {
        cwd: folder,
        path,
      });
    assert.equal(call("put", "greeting", "hello"), "OK\n");
    assert.equal(call("get", "greeting"), "greeting\nhello\n");
    const { signal } = await server.end("SIGTERM");
    assert.equal(signal, "SIGTERM", "the signal reaches the server itself");
  } finally {
    await server.dispose();
  }
}

for (const version of nodeVersions) {
  test(`the installed server and its tool run on Node ${version}`, async (t) => {
    const path = nodeFolder(version);
    if (path === undefined) return t.diagnostic(`Node ${version} is not to be had here`);
    const text = run(program("quorate"), ["--version"], { cwd: folder, path });
    assert.match(text, new RegExp(`on Node v${version}\\)\n`));
    await putAndGet(path);
  });
}

test("an install brings one package of at most 8 MB, and no scripts that run", () => {
  const packages = run("npm", ["ls", "--all", "--parseable"], { cwd: installed })
    .trim()
    .split("\n");
  assert.equal(packages.length, 2, "the folder itself and the package");
  const bytes = Number(
    run("du", ["-sb", "--exclude=.cache", "node_modules/quorate"], { cwd: installed }).split(
      "\t",
    )[0],
  );
  assert.ok(bytes <= 8 * 1024 * 1024, `${bytes} bytes`);
  const manifest = readFileSync(join(installed, "node_modules/quorate/package.json"), "utf8");
  assert.equal("scripts" in (JSON.parse(manifest) as object), false);
});

test("import and require give the same library, which starts a server in process", () => {
  const script = `
    import { createRequire } from "node:module";
    import { startServer } from "quorate";
    import { connect } from "quorate/client";
    import { startTestEtcd } from "quorate/testing";
    const require = createRequire(import.meta.url);
    if (require("quorate").startServer !== startServer) throw new Error("two libraries");
    const unix = (name) => "unix://" + process.cwd() + "/" + name;
    const server = await startServer({ flags: {
      "data-dir": "data", "listen-client-urls": unix("c"), "advertise-client-urls": unix("c"),
      "listen-peer-urls": unix("p"), "initial-advertise-peer-urls": unix("p"),
      "initial-cluster": "default=" + unix("p"),
    } });
    const etcd = connect({ endpoints: server.endpoints });
    await etcd.put("a", "1");
    console.log((await etcd.get("a")).text);
    await etcd[Symbol.asyncDispose]();
    await server.stop();
    const test = await startTestEtcd();
    await test[Symbol.asyncDispose]();
  `;
  writeFileSync(join(installed, "in-process.mjs"), script);
  assert.equal(run("node", ["in-process.mjs"], { cwd: installed }), "1\n");
});

test("another user runs it from a tree that is read-only", (t) => {
  if (process.getuid?.() !== 0) return t.diagnostic("only root can be another user");
  const nobody = 65_534;
  const global = join(folder, "global prefix");
  run("npm", ["install", "-g", "--prefix", global, ...quietly, archive], { cwd: folder });
  run("chmod", ["-R", "a-w,a+rX", global], { cwd: folder });
  chmodSync(folder, 0o755);
  const text = run(join(global, "bin/etcd"), ["--version"], { cwd: "/", uid: nobody });
  assert.match(text, /^etcd Version: /);
  assert.equal(existsSync(join(global, "lib/node_modules/quorate/.cache")), false);
  assert.equal(statSync(join(global, "bin/etcd")).isFile(), true);
});

test("the checkers of packages find nothing", () => {
  const publint = join(npmTool("publint", "0.3.25"), "../.bin/publint");
  const attw = join(npmTool("@arethetypeswrong/cli", "0.18.5"), "../../.bin/attw");
  assert.match(run(publint, ["--strict", archive], { cwd: folder }), /All good!/);
  assert.match(run(attw, ["--no-color", archive], { cwd: folder }), /No problems found/);
});
