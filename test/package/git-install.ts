// Installs the package from a git URL.
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { quietly, run } from "./packed.ts";

/** Installs from a repository, and returns what the installed `etcd --version` prints. */
export function versionAfterInstall(repository: string, how: "globally" | "locally"): string {
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate package "));
  const installed = folder.path;
  const url = `git+${pathToFileURL(repository).href.replace(/\/$/, "")}`;
  const flags = how === "globally" ? ["-g", "--prefix", "."] : [];
  run("npm", ["install", ...flags, ...quietly, url], { cwd: installed });
  const etcd = how === "globally" ? "bin/etcd" : "node_modules/.bin/etcd";
  return run(join(installed, etcd), ["--version"], { cwd: tmpdir() });
}
