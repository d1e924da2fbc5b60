// The details that only the page adds: a change of type, a field's hint, a lock's user, a dialog that waits, and a long list.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ServerProcess } from "../../e2e/server-process.ts";
import { launchBrowser, openPage } from "../../support/browser.ts";
import { addTeam, passwordOf } from "./team.ts";
import {
  button,
  card,
  confirm,
  dialog,
  field,
  press,
  sees,
  startTestConsole,
} from "./test-console.ts";

test("the views say what a user needs to decide", async () => {
  const flags = ["--unsafe-no-fsync", "--bcrypt-cost=4"];
  await using server = await ServerProcess.start({ kind: "quorate", flags });
  await using root = await addTeam({ endpoints: server.endpoint }, {});
  for (const key of ["staging/empty", "prod/empty", "prod/empty~null/"]) await root.put(key, "");
  await using _lock = await root.lock("jobs/nightly", { ttlSeconds: 600 });
  using testConsole = await startTestConsole([server.endpoint]);
  await using browser = await launchBrowser();
  const { url } = testConsole;
  const { page } = await openPage(browser, `${url}#environments?source=staging/&target=prod/`);
  await confirm(page, "Sign in", { User: "root", Password: passwordOf("root") });
  await sees(card(page, "empty"), "as text instead of null");

  await page.goto(`${url}#services`);
  await sees(card(page, "jobs/nightly"), "by root");
  // The key was created when its client began to wait, which may be long before it got the lock.
  await sees(card(page, "jobs/nightly"), /^requested /);

  await page.goto(`${url}#cluster`);
  await press(button(page, "Recover space"));
  const keep = field(dialog(page), "Revisions of history to keep");
  assert.equal(await keep.getAttribute("placeholder"), "as many as fit");
  await confirm(page, "Cancel");

  await page.goto(`${url}#access`);
  await press(button(page, "Add role"));
  const name = dialog(page).getByRole("textbox").first();
  await name.fill(" ");
  await sees(dialog(page), "Enter a name.");
  assert.equal(await button(dialog(page), "Add").isDisabled(), true);
  await name.fill("auditors");
  await confirm(page, "Add");
  assert.ok((await root.auth.roles()).includes("auditors"));
  await press(button(page, "Add user"));
  await confirm(page, "Add", { Name: "bob ", Password: "secret" });
  await card(page, "User bob").locator("h3 .space").waitFor();

  const decide = (name: number) => root.put(`_quorate/decisions/prod/${name}`, "{}");
  for (let name = 0; name < 21; name++) await decide(name);
  await page.clock.install();
  await page.goto(`${url}#requests`);
  await press(button(page, "Show older ones"));
  await card(page, "prod/0").waitFor();
  await decide(21);
  await page.clock.fastForward(10_000);
  for (const name of ["prod/21", "prod/1", "prod/0"]) await card(page, name).waitFor();
});
