import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

const source = `
  import { after, test } from "node:test";
  import { launchBrowser, openPage } from "${import.meta.resolve("../support/browser.ts")}";
  const url = "data:text/html,<h1>hello</h1>";
  const shared = await launchBrowser();
  after(() => shared.close());
  test("passes", async () => (await openPage(shared, url)).page.close());
  test("in the file's browser", async (t) => {
    const { page } = await openPage(shared, url);
    t.after(() => page.close());
    throw new Error("wrong");
  });
  test("in its own browser", async () => {
    await using browser = await launchBrowser();
    await openPage(browser, url);
    throw new Error("wrong");
  });`;

test("a browser test that fails leaves a picture and a trace, and one that passes leaves nothing", () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "quorate-evidence-"));
  const file = join(scratch.path, "pages.test.mjs");
  const failures = join(scratch.path, "failures");
  writeFileSync(file, source);
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, BROWSER_FAILURES: failures };
  const { stdout } = spawnSync(process.execPath, [file], { env, encoding: "utf8" });
  assert.ok(stdout.includes(`are in ${failures}`), stdout);
  const folders = readdirSync(failures).toSorted();
  assert.deepEqual(folders, ["in-its-own-browser", "in-the-file-s-browser"]);
  for (const folder of folders) {
    const [picture, trace] = readdirSync(join(failures, folder))
      .toSorted()
      .map((name) => readFileSync(join(failures, folder, name), "latin1"));
    assert.ok(picture!.startsWith("\x89PNG"));
    assert.ok(trace!.includes("trace.trace"));
  }
});
