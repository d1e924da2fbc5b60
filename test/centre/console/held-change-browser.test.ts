// The Machines tab while a change is held back.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { ServerProcess } from "../../e2e/server-process.ts";
import { healthFlags, Renderer } from "../../released/renderer.ts";
import { assertAccessible, launchBrowser } from "../../support/browser.ts";
import { projectRoot } from "../../support/project-root.ts";
import { outputOf, refusalOf } from "../../support/quorate.ts";
import { button, confirm, inTab, link, press, sees, startTestConsole } from "./test-console.ts";

test("the Machines tab names and undoes a failed change, unless another may be the cause", async (t) => {
  await using server = await ServerProcess.start({ kind: "quorate" });
  using testConsole = await startTestConsole([server.endpoint]);
  const { url, etcd } = testConsole;
  const browser = await launchBrowser();
  t.after(() => browser.close());
  await outputOf(etcd, "app", "create", "shop", "--env=prod");
  await etcd.put("shop/shared/greeting", "bad");
  await etcd.put("shop/prod/greeting", "hello");
  await etcd.put("shop/prod/colour", "blue");
  const directory = join(server.dataDirectory, "..");
  const renderer = new Renderer({ build: projectRoot, directory, endpoint: server.endpoint }, [
    "--app=shop",
    "--env=prod",
  ]);
  await using _watcher = renderer.watch(...healthFlags);
  const wait = ["app", "status", "shop", "--env=prod", "--wait"];
  await outputOf(etcd, ...wait);
  // A deletion leaves no revision among the keys.
  const { revision } = await etcd.delete("shop/prod/greeting");
  await refusalOf(etcd, ...wait);
  await inTab(browser, `${url}#applications?name=shop&tab=Machines`, async (page) => {
    await sees(page, `Revision ${revision} is held back, which changes shop/prod/greeting`);
    await assertAccessible(page);
    await press(button(page, `Undo revision ${revision}`));
    await confirm(page, "Undo", { Reason: "It does not start" });
  });
  assert.equal((await etcd.get("shop/prod/greeting"))?.text, "hello");
  const history = await outputOf(etcd, "history", "shop/prod/greeting", "--reasons");
  assert.match(history, /It does not start/);
  await outputOf(etcd, ...wait);

  // The last change is not the cause, and undoing it would bring back the old password.
  await etcd.put("shop/prod/greeting", "bad");
  await etcd.put("secrets/shop/prod/password", "rotated");
  await refusalOf(etcd, ...wait);
  await inTab(browser, `${url}#applications?name=shop&tab=Machines`, async (page) => {
    await sees(page, "The current settings are held back");
    assert.equal(await page.getByRole("button", { name: /^Undo/ }).count(), 0);
    await press(link(page, "the history of prod"));
    await sees(page, "secrets/shop/prod/password");
  });
});
