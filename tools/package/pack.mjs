// node tools/package/pack.mjs DIRECTORY: builds the npm package into DIRECTORY. It equals the
// result of `npm pack`, except that its manifest omits scripts and tools that are not shipped.
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { root } from "../runtime.mjs";

const target = resolve(process.argv[2] ?? ".");
const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const staged = mkdtempSync(join(tmpdir(), "quorate-pack-"));

function run(command, args, cwd) {
  const done = spawnSync(command, args, { cwd, stdio: ["ignore", 2, 2] });
  if (done.status !== 0)
    throw new Error(`${command} failed: ${done.error?.message ?? done.status}`);
}

try {
  run(process.execPath, ["tools/package/build.mjs", "--types"], root);
  const { scripts: _scripts, devDependencies: _tools, ...rest } = manifest;
  for (const path of [...manifest.files, "README.md", "LICENSE"]) {
    cpSync(join(root, path), join(staged, path), { recursive: true });
  }
  writeFileSync(join(staged, "package.json"), `${JSON.stringify(rest, undefined, 2)}\n`);
  run("npm", ["pack", "--silent", "--pack-destination", target], staged);
} finally {
  rmSync(staged, { recursive: true });
}
