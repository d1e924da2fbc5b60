// The console in Chromium, against our server and Go's etcd.
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { assertAccessible, launchBrowser, screenshot } from "../browser.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { steadyLeader, TestCluster } from "../e2e/test-cluster.ts";
import { editorScenes } from "./editor.scenes.ts";
import { keyScenes } from "./keys.scenes.ts";
import { operatorScenes } from "./operator.scenes.ts";
import { planScenes } from "./plans.scenes.ts";
import { button, card, confirm, inTab, link, press, sees, stageFor } from "./stage.ts";

const browser = await launchBrowser();
after(() => browser.close());

async function inspect(page: Page, picture?: string): Promise<void> {
  await page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  if (picture !== undefined) await screenshot(page, picture);
  await assertAccessible(page);
  assert.ok(
    await page.evaluate("document.documentElement.scrollWidth <= innerWidth"),
    "the page fits the screen",
  );
}

// Each run has another theme and width, so that all of them are covered by two runs.
const runs = [
  { kind: "quorate", colorScheme: "light", width: 1200 },
  { kind: "etcd", colorScheme: "dark", width: 400 },
] as const;

for (const { kind, colorScheme, width } of runs) {
  test(`the console of ${kind}, ${colorScheme}, ${width} pixels wide`, async (t) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-console-"));
    const auditLogs = kind === "quorate" ? [join(folder.path, "audit.log")] : [];
    await using server = await ServerProcess.start({
      kind,
      flags: [
        "--bcrypt-cost=4",
        "--unsafe-no-fsync",
        ...auditLogs.map((path) => `--quorate-audit-log=${path}`),
      ],
    });
    using stage = await stageFor([server.endpoint], { auditLogs });
    await inTab(browser, stage.url, async (page) => {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 760 });
      let visits = 0;
      const scene = {
        page,
        etcd: stage.etcd,
        hasTimes: kind === "quorate",
        go: (view: string, settings = {}) =>
          page.goto(`${stage.url}?${visits++}#${view}?${String(new URLSearchParams(settings))}`),
        inspect: (picture?: string) => inspect(page, kind === "quorate" ? picture : undefined),
      };
      for (const [name, play] of Object.entries({
        ...keyScenes,
        ...editorScenes,
        ...planScenes,
        ...operatorScenes,
      })) {
        // Later scenes build on this one, so a failure ends the run.
        const played = play(scene);
        await t.test(name, () => played);
        await played;
      }
    });
  });
}

test("the leadership is handed over, and the console outlives the member that it asked first", async () => {
  await using cluster = await TestCluster.start(["quorate", "etcd", "quorate"], {
    flags: [steadyLeader, "--unsafe-no-fsync"],
  });
  const leader = await cluster.leader();
  const heir = cluster.members.find((member) => member !== leader)!;
  using stage = await stageFor([leader.endpoint, heir.endpoint]);
  await inTab(browser, `${stage.url}#cluster`, async (page) => {
    await page.emulateMedia({ colorScheme: "dark" });
    await button(page, "Make leader").nth(1).waitFor();
    assert.deepEqual(
      await Promise.all(
        ["Quorate", "Go etcd"].map((text) =>
          page.getByRole("article").getByText(text, { exact: true }).count(),
        ),
      ),
      [2, 1],
    );
    await inspect(page, "console-cluster");
    await press(button(card(page, `Member ${heir.name}`), "Make leader"));
    await confirm(page, "Hand over");
    await sees(card(page, `Member ${heir.name}`), /^leader$/);
    await press(link(page, "Changes"));
    await stage.etcd.put("before-the-loss", "1", { idempotent: true });
    await link(page, "before-the-loss").first().waitFor();
    await leader.kill();
    await stage.etcd.put("after-the-loss", "1", { idempotent: true });
    await link(page, "after-the-loss").first().waitFor();
    await page.getByText("1 member down").click();
    await sees(card(page, `Member ${leader.name}`), "no answer");
    await page.goto(stage.url + (await link(page, "Playground").getAttribute("href"))!);
    await page.getByRole("button").first().waitFor();
    assert.match(await page.title(), /playground/i);
  });
});

test("a read-only console shows keys and their history, and no button that changes them", async () => {
  await using server = await ServerProcess.start({ kind: "quorate", flags: ["--unsafe-no-fsync"] });
  using stage = await stageFor([server.endpoint], { isReadOnly: true });
  await stage.etcd.put("a", "1");
  await inTab(browser, `${stage.url}#keys?key=a`, async (page) => {
    await card(page, "Revision 2").waitFor();
    await button(page, "Download").waitFor();
    await sees(page, "Read-only");
    assert.equal(
      await page.getByRole("button", { name: /Edit|Delete|Undo|New key|Rename/ }).count(),
      0,
    );
    await inspect(page);
  });
});
