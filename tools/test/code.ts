// Names the code of a work tree by its contents, so that the name is the same in every clone.
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Code } from "./record.ts";

/**
 * The code is every file in git, and new files in the folders of sources, but not the record itself.
 * Markdown and the manual's images count only for the stages that read pages.
 */
export function readCode(
  root: string,
  record: string,
  readsPages: (stage: string) => boolean,
): Code {
  const git = (...args: string[]): string =>
    execFileSync("git", args, { cwd: root, encoding: "utf8" });
  const added = git(
    "ls-files",
    "-z",
    "--others",
    "--exclude-standard",
    "src",
    "sim",
    "test",
    "tools",
  );
  const files = (git("ls-files", "-z") + added)
    .split("\0")
    .filter((file) => file !== "" && join(root, file) !== record && existsSync(join(root, file)))
    .toSorted()
    .map((file) => ({ file, sum: hash("sha256", readFileSync(join(root, file))) }));
  const digest = (some: typeof files): string => hash("sha256", JSON.stringify(some)).slice(0, 12);
  const withPages = digest(files);
  const withoutPages = digest(files.filter(({ file }) => !/\.md$|^docs\/images\//.test(file)));
  const isModified = added + git("status", "--porcelain", "--untracked-files=no") !== "";
  return {
    commit: git("rev-parse", "--short=8", "HEAD").trim() + (isModified ? "-dirty" : ""),
    digestOf: (stage) => (readsPages(stage) ? withPages : withoutPages),
  };
}
