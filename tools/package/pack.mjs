// node tools/package/pack.mjs [DIRECTORY]: builds the npm package and prints its path. The default directory
// is release/. It equals the result of `npm pack`, except that its manifest omits scripts and build tools.
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { npmCommand, root } from "../runtime.mjs";
import { resetModes, run } from "./commands.mjs";

const target = resolve(process.argv[2] ?? join(root, "release"));
const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const staged = mkdtempSync(join(tmpdir(), "quorate-pack-"));

try {
  // Servers may be running from the dist/ of the clone, so it stays as it is.
  run(process.execPath, ["tools/package/prepare.mjs", "--into", staged], root);
  const { scripts: _scripts, devDependencies: _tools, ...rest } = manifest;
  for (const path of [
    ...manifest.files.filter((each) => each !== "dist"),
    "README.md",
    "LICENSE",
  ]) {
    cpSync(join(root, path), join(staged, path), { recursive: true });
  }
  writeFileSync(join(staged, "package.json"), `${JSON.stringify(rest, undefined, 2)}\n`);
  resetModes(staged);
  mkdirSync(target, { recursive: true });
  run(...npmCommand("pack", "--silent", "--pack-destination", target), staged);
  console.log(join(target, `${manifest.name}-${manifest.version}.tgz`));
} finally {
  rmSync(staged, { recursive: true });
}
