// Checks that the links, files and `file.ts: name` references in the docs exist, that the names
// on the maintainers' pages are in the code, and that the index lists every page. A decision needs a date and a status.
// Prints each fault, and exits with 1 if there are any.
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { filesMatching } from "./files.ts";
import { indexPages, readIndex } from "./manual/index-page.ts";
import { anchorsOf, isExternal, linkPattern, withoutFences } from "./manual/markdown.ts";

const pages = filesMatching(["*.md", "docs/**/*.md", "deploy/*.md", "examples/*/*.md"]);
const found: string[] = [];

/** File paths in the docs are relative to one of these folders. */
const roots = ["", "src", "test", "docs", "src/io", "src/io/bbolt", "src/core/raft"];
const reference = /`((?:[\w.-]+\/)+[\w.-]+\.(?:ts|mjs|json|txt|sh|proto|wat))(?:: (#?\w+))?`/g;

const decisionHead =
  /^# .*\n\n\*\*Date:\*\* \d{4}-\d\d-\d\d\. \*\*Status:\*\* (accepted|superseded)/;

const anchors = new Map<string, Set<string>>();

function checkLink(page: string, target: string): string | undefined {
  if (isExternal(target)) return undefined;
  const [file = "", anchor] = target.split("#");
  const path = file === "" ? page : join(dirname(page), file);
  if (!existsSync(path)) return `no ${target}`;
  if (anchor === undefined) return undefined;
  if (!anchors.has(path)) anchors.set(path, anchorsOf(readFileSync(path, "utf8")));
  return anchors.get(path)!.has(anchor) ? undefined : `no heading for ${target}`;
}

function checkReference(file: string, name: string | undefined): string | undefined {
  const path = roots.map((root) => join(root, file)).find((candidate) => existsSync(candidate));
  if (path === undefined) return `no file ${file}`;
  if (name === undefined) return undefined;
  const isThere = new RegExp(String.raw`(?<![\w#])${name}\b`).test(readFileSync(path, "utf8"));
  return isThere ? undefined : `no ${name} in ${path}`;
}

/** One page is left out: releasing has placeholders. */
const isForMaintainers = (page: string): boolean =>
  /^(CONTRIBUTING|docs\/(ARCHITECTURE|adr|internals\/(?!releasing)))/.test(page);
const sources = filesMatching(
  "{src,sim,test,tools,bench,bin,proto}/**/*.{ts,tsx,mjs,sh,go,c,proto}",
).filter((file) => file !== "tools/docs.ts");
const words = new Set(sources.flatMap((file) => readFileSync(file, "utf8").match(/\w+/g) ?? []));
/** Names of other projects, such as etcd's tests, folders that a run makes, and a pattern. */
const notInCode =
  /^(log_unstable\.go|pkijs|pread|threadcreate|(common\/)?Test[A-Z]\w+|x\.fuzz\.ts|tools\/site\/dist|bench\/results|(member|quorate)\/.*)$/;

/** Checks a code span that is a file's name, a folder, or a name such as `Store.put()` or `CI=true`. */
function checkName(span: string): string | undefined {
  if (notInCode.test(span)) return undefined;
  const [, file] = /^([\w.-]+\.(?:tsx?|mjs))(?:: |$)/.exec(span) ?? [];
  if (file !== undefined && !sources.some((path) => path.endsWith(`/${file}`)))
    return `no file ${file}`;
  if (/^[\w-]+(\/[\w-]+)+\/?$/.test(span)) {
    return roots.some((root) => existsSync(join(root, span))) ? undefined : `no folder ${span}`;
  }
  const [, name = ""] = /^(?:\S+\.ts: )?([#\w.]+)(?:\(.*\)|=\S*)?$/.exec(span) ?? [];
  const missing = name === file ? undefined : name.match(/\w+/g)?.find((word) => !words.has(word));
  return missing === undefined ? undefined : `no ${missing} in the code`;
}

for (const page of pages) {
  for (const [at, line] of withoutFences(readFileSync(page, "utf8")).split("\n").entries()) {
    const problems = [
      ...[...line.matchAll(linkPattern)].map(([, target = ""]) => checkLink(page, target)),
      ...[...line.matchAll(reference)].map(([, file = "", name]) => checkReference(file, name)),
      ...(isForMaintainers(page) ? [...line.matchAll(/`([^`]+)`/g)] : []).map(([, span = ""]) =>
        checkName(span),
      ),
    ];
    for (const problem of problems) {
      if (problem !== undefined) found.push(`${page}:${at + 1}: ${problem}`);
    }
  }
}

// The decisions have an index of their own.
const listed = new Set([
  ...readIndex().flatMap(({ entries }) => entries.map(({ path }) => path)),
  ...indexPages,
]);
for (const page of pages) {
  if (!page.startsWith("docs/") || /^docs\/adr\/\d/.test(page)) continue;
  if (!listed.has(page))
    found.push(`${page}: add it to one of ${indexPages.join(", ")}; they make the site's sidebar`);
}

const decisions = readFileSync("docs/adr/README.md", "utf8");
for (const page of globSync("0*.md", { cwd: "docs/adr" })) {
  if (!decisions.includes(`](${page})`)) found.push(`docs/adr/README.md: add a row for ${page}`);
  if (!decisionHead.test(readFileSync(join("docs/adr", page), "utf8")))
    found.push(`docs/adr/${page}:3: write "**Date:** 2026-01-31. **Status:** accepted."`);
}

console.log(found.join("\n") || `docs name what is there: ${pages.length} pages`);
process.exitCode = found.length === 0 ? 0 : 1;
