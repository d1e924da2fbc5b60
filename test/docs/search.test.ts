// Asks the site's search what operators ask. test/long/site.test.ts asks the same in a browser.
import assert from "node:assert/strict";
import { join } from "node:path/posix";
import { test } from "node:test";
import { sectionsOf } from "../../tools/manual/search.ts";
import { questions } from "./questions.ts";
import { addressOf, siteSearch } from "./site-search.ts";

const search = siteSearch();

test("the page that answers a question is among the first three hits", () => {
  const missed = Object.entries(questions).flatMap(([question, page]) => {
    const hits = search(question).slice(0, 3);
    const isFound = hits.some((hit) => hit.startsWith(addressOf(join("docs", `${page}.md`))));
    return isFound ? [] : [`${question}: ${hits.join(" ")}`];
  });
  assert.deepEqual(missed, []);
});

test("a flag, a command, an unfinished word and a mistyped one are found", () => {
  for (const [words, target] of [
    ["--snapshot-count", "flags.html#--snapshot-count"],
    ["etcdctl lease grant", "etcdctl.html#etcdctl-lease-grant"],
    ["etcdctl get", "etcdctl.html#etcdctl-get"],
    ["unins", "install.html#uninstall"],
    ["kuberntes", "kubernetes.html"],
  ] as const) {
    const hits = search(words).slice(0, 3);
    assert.ok(
      hits.some((hit) => hit.includes(target)),
      `${words}: ${hits.join(" ")}`,
    );
  }
});

test("a heading stays text in the list of hits, and a comment in a block is no heading", () => {
  assert.deepEqual(sectionsOf("# A\n\n### `B<T>`\n```sh\n# c\n```"), [
    { anchor: "a", titles: ["A"], text: "" },
    { anchor: "bt", titles: ["A", "B&lt;T>"], text: "\n# c\n" },
  ]);
});
