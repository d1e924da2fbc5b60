// Every shell and program block of the user pages runs in some test, or says why it cannot.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "node:test";
import { type Fence, fencesOf } from "../../tools/manual/markdown.ts";
import { root } from "../../tools/manual/site-tools.ts";
import { isLeftOut, isSavedFile, userPages } from "./shell-page.ts";

/** The blocks of a page that another test than commands.test.ts runs, by their language. */
const runElsewhere: readonly { page: string; language: string; test: string }[] = [
  { page: "docs/client.md", language: "js", test: "test/package/install.test.ts" },
  { page: "docs/client.md", language: "ts", test: "test/client/pages.test.ts" },
  { page: "docs/client.md", language: "js", test: "test/client/guide-service.test.ts" },
  { page: "docs/reference/from-etcd3.md", language: "ts", test: "test/client/pages.test.ts" },
  { page: "docs/reference/client.md", language: "ts", test: "test/client/pages.test.ts" },
  { page: "docs/reference/client.md", language: "js", test: "test/docs/programs.test.ts" },
  { page: "docs/reference/from-etcd3.md", language: "js", test: "test/docs/programs.test.ts" },
  { page: "docs/client.md", language: "js", test: "test/client/examples.test.ts" },
  { page: "docs/reference/client.md", language: "js", test: "test/client/examples.test.ts" },
  { page: "docs/test-your-program.md", language: "js", test: "test/client/recipes.test.ts" },
];

const read = (path: string): string => readFileSync(join(root, path), "utf8");

/** Says what is wrong with a block, if anything. */
function faultOf(page: string, block: Fence, all: readonly Fence[]): string | undefined {
  const { language, remark, body } = block;
  if (isLeftOut(block)) {
    return /^not run: \S+ \S+/.test(remark) ? undefined : 'write "not run: " and the reason';
  }
  if (/^(bash|shell|console|zsh|javascript|typescript|mjs|tsx)?$/.test(language)) {
    return "name the language as sh, js, ts or text";
  }
  if (language === "sh") {
    if (!/^(|retry|background|fails)$/.test(remark))
      return "unknown remark; see docs/internals/writing.md";
    const isForTests = /^until |\|\| true|2>/m.test(body);
    return isForTests
      ? "show what a person types, and its errors; see docs/internals/writing.md"
      : undefined;
  }
  if (language === "text") {
    const isCommand =
      !block.followsBlock && /^(etcd|etcdctl|etcdutl|quorate|npm) [a-z-]/.test(body);
    return isCommand ? "commands belong in an sh block" : undefined;
  }
  if (language !== "js" && language !== "ts") return undefined;
  const isUsed = (other: Fence): boolean =>
    other.language === "sh" &&
    !isLeftOut(other) &&
    other.line > block.line &&
    other.body.includes(remark);
  if (isSavedFile(block) && all.some(isUsed)) return undefined;
  const tests = runElsewhere
    .filter((each) => each.page === page && each.language === language)
    .map((each) => read(each.test));
  if (tests.some((code) => code.includes(basename(page)) && code.includes(remark)))
    return undefined;
  return "no test runs this block; see docs/internals/writing.md";
}

function faultsOf(page: string, text: string): string[] {
  const blocks = fencesOf(text);
  return blocks.flatMap((block) => {
    const fault = faultOf(page, block, blocks);
    return fault === undefined ? [] : [`${page}:${block.line}: ${fault}`];
  });
}

test("each block of the user pages runs in a test, or says why it cannot", () => {
  assert.deepEqual(
    userPages().flatMap((page) => faultsOf(page, read(page))),
    [],
  );
});

test("a block that would escape the tests is found", () => {
  const fenced = (...heads: string[]): string =>
    heads.map((head) => `\`\`\`${head}\nquorate undo a.mjs\n\`\`\`\n\nProse.\n\n`).join("");
  for (const head of [
    "bash",
    "",
    "text",
    "ts",
    "js a.mjs",
    "sh not run",
    "sh rerty",
    "js not run: ",
  ]) {
    assert.equal(faultsOf("page.md", fenced(head)).length, 1, head);
  }
  assert.deepEqual(faultsOf("page.md", fenced("js a.mjs", "sh", "ts not run: needs systemd")), []);
});
