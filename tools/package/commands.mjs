// The external programs that packing and releasing run.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../runtime.mjs";

/** Runs a command and returns its output. Throws if it fails. */
export function run(command, args, cwd) {
  const done = spawnSync(command, args, { cwd, stdio: ["ignore", "pipe", 2], encoding: "utf8" });
  if (done.status === 0) return done.stdout;
  throw new Error(`${command} failed: ${done.error?.message ?? `exit ${done.status}`}`);
}

/** Writes a reproducible archive: all files get the last commit's timestamp. Needs GNU tar. */
export function tar(archive, directory, names, group = 0) {
  const commit = spawnSync("git", ["log", "-1", "--format=%ct"], { cwd: root, encoding: "utf8" });
  const owned = ["--owner=0", `--group=${group}`, "--numeric-owner"];
  const same = [...owned, "--sort=name", `--mtime=@${commit.stdout?.trim() || 0}`];
  run("tar", [...same, "--use-compress-program=gzip -n -4", "-cf", archive, ...names], directory);
}

/** Downloads Debian packages and unpacks them into `tree`. Throws if apt does not have them. */
export function unpackDebianPackages(names, tree) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-debian-"));
  try {
    run("apt-get", ["download", "-q", "-o", "APT::Sandbox::User=root", ...names], folder);
    for (const file of readdirSync(folder)) run("dpkg-deb", ["-x", file, tree], folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export const debianArchitectures = { x64: "amd64", arm64: "arm64" };
