// An install from git: npm clones, takes what the build needs, builds and packs.
import assert from "node:assert/strict";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { test } from "node:test";
import { firstUnlessLong } from "../tier.ts";
import { projectRoot } from "../project-root.ts";
import { newFolder, quietly, run } from "./packed.ts";

const repository = `git+${pathToFileURL(projectRoot).href.replace(/\/$/, "")}`;

const installs = [
  // This one takes every step of the other, and must also fetch the build tools itself.
  ["npm installs it globally from a git URL", ["-g", "--prefix", "."], "bin/etcd"],
  ["npm installs it from a git URL", [], "node_modules/.bin/etcd"],
] as const;

for (const [sentence, flags, etcd] of firstUnlessLong(1, installs)) {
  test(sentence, () => {
    const folder = newFolder();
    const installed = join(folder, "installed");
    try {
      mkdirSync(installed);
      run("npm", ["install", ...flags, ...quietly, repository], { cwd: installed });
      const text = run(join(installed, etcd), ["--version"], { cwd: folder });
      assert.match(text, /^etcd Version: /);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
}
