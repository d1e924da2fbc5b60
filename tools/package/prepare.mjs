// Builds dist/ and its types. npm runs this before packing and when installing from git. npm normally
// installs the build tools first. For a global install or a fresh clone, this script fetches them.
import { spawnSync } from "node:child_process";
import { existsSync, lstatSync, mkdirSync, realpathSync, rmSync } from "node:fs";
import { join } from "node:path";
import { npmCommand, root } from "../runtime.mjs";

if (!existsSync(join(root, "node_modules/rolldown"))) {
  // These settings of the calling npm would install the packages in the wrong place.
  const inherited = /^npm_config_(global|prefix|location|local_prefix)$/i;
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !inherited.test(name)),
  );
  const args = ["install", "--no-save", "--ignore-scripts", "--include=dev"];
  const quietly = ["--no-audit", "--no-fund", "--loglevel=error"];
  // Keep stdout clean, because `npm pack` prints the file name there.
  const done = spawnSync(...npmCommand(...args, ...quietly), {
    cwd: root,
    env,
    stdio: ["ignore", 2, 2],
  });
  if (done.error !== undefined) console.error(`prepare: cannot run npm: ${done.error.message}`);
  if (done.status !== 0) process.exit(done.status ?? 1);
}
unlinkClone();
process.argv.push("--types");
await import("./build.mjs");

/**
 * For a global install from git, npm symlinks the install path to its temporary clone. It would
 * then write the package through that link, into a folder that it deletes.
 */
function unlinkClone() {
  const { npm_config_global: isGlobal, npm_config_prefix: prefix = "" } = process.env;
  if (isGlobal !== "true" || !/[\\/]git-clone[^\\/]*$/.test(root.replace(/[\\/]$/, ""))) return;
  const installPath = join(
    prefix,
    process.platform === "win32" ? "" : "lib",
    "node_modules/quorate",
  );
  const isLink = lstatSync(installPath, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  if (!isLink || realpathSync(installPath) !== realpathSync(root)) return;
  rmSync(installPath);
  mkdirSync(installPath);
}
