// The external programs that packing and releasing run, and what makes their output reproducible.
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../runtime.mjs";
import { debianComponent, debianFormat } from "./sbom.mjs";

/** Runs a command and returns its output. Throws if it fails. */
export function run(command, args, cwd) {
  const done = spawnSync(command, args, { cwd, stdio: ["ignore", "pipe", 2], encoding: "utf8" });
  if (done.status === 0) return done.stdout;
  throw new Error(`${command} failed: ${done.error?.message ?? `exit ${done.status}`}`);
}

/** Gives everything in `folder` the usual modes. Those of a clone depend on the umask of its owner. */
export function resetModes(folder) {
  for (const name of ["", ...readdirSync(folder, { recursive: true })]) {
    const stats = lstatSync(join(folder, name));
    if (!stats.isSymbolicLink()) chmodSync(join(folder, name), stats.mode & 0o100 ? 0o755 : 0o644);
  }
}

/**
 * Writes a reproducible archive: all files get the last commit's timestamp. A name that ends in .gz is
 * compressed. Needs GNU tar.
 */
export function tar(archive, directory, names, group = 0) {
  const commit = spawnSync("git", ["log", "-1", "--format=%ct"], { cwd: root, encoding: "utf8" });
  const owned = ["--owner=0", `--group=${group}`, "--numeric-owner"];
  const same = [...owned, "--sort=name", `--mtime=@${commit.stdout?.trim() || 0}`];
  const compression = archive.endsWith(".gz") ? ["--use-compress-program=gzip -n -4"] : [];
  run("tar", [...same, ...compression, "-cf", archive, ...names], directory);
}

const statusFolder = "var/lib/dpkg/status.d";

/**
 * Downloads Debian packages, unpacks them into `tree`, and returns them as components of a bill of
 * materials. Throws if apt does not have them.
 */
export function unpackDebianPackages(names, tree) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-debian-"));
  try {
    run("apt-get", ["download", "-q", "-o", "APT::Sandbox::User=root", ...names], folder);
    return readdirSync(folder).map((file) => {
      run("dpkg-deb", ["-x", file, tree], folder);
      const name = file.split("_")[0];
      // Scanners read this folder in an image without dpkg's database.
      mkdirSync(join(tree, statusFolder), { recursive: true });
      writeFileSync(join(tree, statusFolder, name), run("dpkg-deb", ["--field", file], folder));
      return debianComponent(run("dpkg-deb", [debianFormat, "--show", file], folder));
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export const debianArchitectures = { x64: "amd64", arm64: "arm64" };
