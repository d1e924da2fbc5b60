// Checks that the links, files and `file.ts: name` references in the docs exist. Prints each broken
// one, and exits with 1 if there are any.
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const pages = globSync(["*.md", "docs/**/*.md"]).toSorted();
const found: string[] = [];

/** File paths in the docs are relative to one of these folders. */
const roots = ["", "src", "test", "docs", "src/io", "src/io/bbolt", "src/core/raft"];
const link = /\]\(([^)\s]+)\)/g;
const reference = /`((?:[\w.-]+\/)+[\w.-]+\.(?:ts|mjs|json|txt|sh|proto|wat))(?:: (#?\w+))?`/g;

/** Returns a heading's anchor, by GitHub's rule. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
    .trim()
    .replaceAll(/\s/g, "-");

const anchorsOf = (page: string): string[] =>
  [...readFileSync(page, "utf8").matchAll(/^#+ (.+)$/gm)].map(([, heading = ""]) =>
    anchorOf(heading),
  );

function checkLink(page: string, target: string): string | undefined {
  if (/^[a-z]+:/.test(target)) return undefined;
  const [file = "", anchor] = target.split("#");
  const path = file === "" ? page : join(dirname(page), file);
  if (!existsSync(path)) return `no ${target}`;
  if (anchor !== undefined && !anchorsOf(path).includes(anchor)) return `no heading for ${target}`;
  return undefined;
}

function checkReference(file: string, name: string | undefined): string | undefined {
  const path = roots.map((root) => join(root, file)).find((candidate) => existsSync(candidate));
  if (path === undefined) return `no file ${file}`;
  if (name === undefined) return undefined;
  const isThere = new RegExp(String.raw`(?<![\w#])${name}\b`).test(readFileSync(path, "utf8"));
  return isThere ? undefined : `no ${name} in ${path}`;
}

for (const page of pages) {
  for (const [at, line] of readFileSync(page, "utf8").split("\n").entries()) {
    const problems = [
      ...[...line.matchAll(link)].map(([, target = ""]) => checkLink(page, target)),
      ...[...line.matchAll(reference)].map(([, file = "", name]) => checkReference(file, name)),
    ];
    for (const problem of problems) {
      if (problem !== undefined) found.push(`${page}:${at + 1}: ${problem}`);
    }
  }
}

console.log(found.join("\n") || `docs name what is there: ${pages.length} pages`);
process.exitCode = found.length === 0 ? 0 : 1;
