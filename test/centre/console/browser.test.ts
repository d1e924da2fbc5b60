// The console in Chromium, against our server and Go's etcd.
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { assertAccessible, launchBrowser, screenshot } from "../../support/browser.ts";
import { sampleOr } from "../../support/bulk.ts";
import { outputOf } from "../../support/quorate.ts";
import { blocksOf } from "../../docs/shell-page.ts";
import { ServerProcess } from "../../e2e/server-process.ts";
import { steadyLeader, TestCluster } from "../../e2e/test-cluster.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import { editorSteps } from "./editor.steps.ts";
import { keySteps } from "./keys.steps.ts";
import { operatorSteps } from "./operator.steps.ts";
import { planSteps } from "./plans.steps.ts";
import { tableSteps } from "./table.steps.ts";
import {
  button,
  card,
  confirm,
  inTab,
  link,
  press,
  sees,
  startTestConsole,
} from "./test-console.ts";
import { scaled } from "../../support/scale.ts";

const browser = await launchBrowser();
after(() => browser.close());

const visitsByView = new Map<string, number>();

async function inspect(page: Page, state?: string, picture?: string): Promise<void> {
  await page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  if (picture !== undefined) await screenshot(page, picture);
  // axe takes as long as the steps, so it sees only the first visits of each view, state and dialog.
  const dialogs = await page.locator("dialog[open] :is(h1, h2, h3)").allTextContents();
  const view = [page.viewportSize()?.width, /#\w*/.exec(page.url()), state, dialogs].join();
  const visits = visitsByView.get(view) ?? 0;
  if (visits < scaled(1)) await assertAccessible(page);
  visitsByView.set(view, visits + 1);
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

for (const { kind, colorScheme, width } of sampleOr(runs.slice(0, 1), [...runs])) {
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
    using testConsole = await startTestConsole([server.endpoint], { auditLogs });
    await inTab(browser, testConsole.url, async (page) => {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 760 });
      let visits = 0;
      const context = {
        page,
        etcd: testConsole.etcd,
        hasTimes: kind === "quorate",
        go: (view: string, settings = {}) =>
          page.goto(
            `${testConsole.url}?${visits++}#${view}?${String(new URLSearchParams(settings))}`,
          ),
        inspect: (state?: string, picture?: string) =>
          kind === "quorate" ? inspect(page, state, picture) : inspect(page),
      };
      const steps = Object.entries({
        ...keySteps,
        // The editor does not depend on the server.
        ...(kind === "quorate" && editorSteps),
        ...tableSteps,
        ...planSteps,
        ...operatorSteps,
      });
      for (const [name, step] of steps) {
        // Later steps build on this one, so a failure ends the run.
        const finished = step(context);
        await t.test(name, () => finished);
        await finished;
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
  // A poll that has just chosen the leader waits for it this long after the kill. The test must outwait it.
  using testConsole = await startTestConsole([leader.endpoint, heir.endpoint], {}, waitMsMax / 3);
  await inTab(browser, `${testConsole.url}#cluster`, async (page) => {
    await page.emulateMedia({ colorScheme: "dark" });
    await button(page, "Make leader").nth(1).waitFor();
    await sees(
      page,
      /The members have the same data. Details: compared the revisions, and the HashKV of m0, m1/,
    );
    assert.deepEqual(
      await Promise.all(
        ["Quorate", "Go etcd"].map((text) =>
          page.getByRole("article").getByText(text, { exact: true }).count(),
        ),
      ),
      [2, 1],
    );
    assert.equal(await page.getByText(/^3\.7\.\d+ \(Quorate \d/).count(), 2);
    await inspect(page, "three members");
    await press(button(card(page, `Member ${heir.name}`), "Make leader"));
    await confirm(page, "Transfer leadership");
    await sees(card(page, `Member ${heir.name}`), /^leader$/);
    await press(link(page, "Changes"));
    await testConsole.etcd.put("before-the-loss", "1", { idempotent: true });
    await link(page, "before-the-loss").first().waitFor();
    await leader.kill();
    await testConsole.etcd.put("after-the-loss", "1", { idempotent: true });
    await link(page, "after-the-loss").first().waitFor();
    await page.getByText("1 member down").click();
    await sees(card(page, `Member ${leader.name}`), "no response");
    await page.goto(testConsole.url + (await link(page, "Playground").getAttribute("href"))!);
    await page.getByRole("button").first().waitFor();
    assert.match(await page.title(), /playground/i);
  });
});

test("a read-only console shows keys and their history, and no button that changes them", async () => {
  await using server = await ServerProcess.start({ kind: "quorate", flags: ["--unsafe-no-fsync"] });
  using testConsole = await startTestConsole([server.endpoint], { isReadOnly: true });
  await testConsole.etcd.put("a", "1");
  await inTab(browser, `${testConsole.url}#keys?key=a`, async (page) => {
    await card(page, "Revision 2").waitFor();
    await button(page, "Download").waitFor();
    await sees(page, "Read-only");
    assert.equal(
      await page.getByRole("button", { name: /Edit|Delete|Undo|New key|Rename/ }).count(),
      0,
    );
    await page.goto(`${testConsole.url}#keys`);
    await link(page, "Open a").waitFor();
    assert.equal(await page.getByRole("table").getByRole("button").count(), 0);
    await inspect(page);
  });
});

test("the README's picture shows the README's settings before their promotion", async () => {
  await using server = await ServerProcess.start({ kind: "quorate", flags: ["--unsafe-no-fsync"] });
  using testConsole = await startTestConsole([server.endpoint]);
  for (const line of blocksOf("README.md")[0]!.commands.split("\n")) {
    if (!/^quorate (app|set) /.test(line)) continue;
    await outputOf(testConsole.etcd, ...line.split(" ").slice(1));
  }
  await inTab(browser, `${testConsole.url}#applications?name=shop`, async (page) => {
    await page.setViewportSize({ width: 1280, height: 500 });
    await sees(page, "No running machine reports.");
    const row = page.getByRole("row").filter({ has: button(page, "db/pool") });
    assert.match(await row.innerText(), /20\s+10/);
    await screenshot(page, "console-application");
  });
});
