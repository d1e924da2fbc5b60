// A releaser imports files with secrets in Chromium, and a developer sees which names are secrets.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import type { Page } from "playwright-core";
import { assertAccessible, launchBrowser, openPage } from "../../support/browser.ts";
import { outputOf } from "../../support/quorate.ts";
import { startOffice } from "./office.ts";
import { passwordOf } from "./team.ts";
import { button, confirm, dialog, field, press, sees } from "./test-console.ts";

async function shopFor(t: TestContext, role: "releaser" | "developer") {
  const office = await startOffice("quorate", { ann: {} });
  t.after(() => office[Symbol.asyncDispose]());
  const admin = (...words: string[]): Promise<string> =>
    outputOf(office.root, `--user=root:${passwordOf("root")}`, ...words);
  await admin("app", "create", "shop", "--env=staging,prod", "--yes");
  await admin("app", "grant", "shop", "--env=staging,prod", `--as=${role}`, "ann", "--yes");
  await admin("set", "--app=shop", "--env=staging", "pool=1", "licence=trial");
  await admin(
    "set",
    "--app=shop",
    "--env=prod",
    "pool=5",
    "licence=hush",
    "pin=hush",
    "--secret=licence,pin",
  );
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { page, problems } = await openPage(browser, office.url, { ignoreHTTPSErrors: true });
  await confirm(page, "Sign in", { User: "ann", Password: passwordOf("ann") });
  await page.goto(`${office.url}#applications?name=shop`);
  const stored = async (prefix: string): Promise<Record<string, string>> =>
    Object.fromEntries(
      (await office.root.list({ prefix }).all()).map(({ key, text }) => [
        key.slice(prefix.length),
        text,
      ]),
    );
  return { page, problems, admin, stored };
}

async function chooseFile(page: Page, name: string, content: string): Promise<void> {
  await press(button(page, "Import"));
  await field(page, "Prefix to add to every key").selectOption("shop/prod/");
  const file = { name, mimeType: "text/plain", buffer: Buffer.from(content) };
  await field(page, "File").setInputFiles(file);
}

test("an import has a choice for each name", async (t) => {
  const { page, problems, stored } = await shopFor(t, "releaser");
  const file =
    "password: hush-2\ntoken: bearer\nmerchant: hush-3\nlicence: changeme\npin: hush-4\n";
  await chooseFile(page, "prod.yaml", file);
  await field(page, "Names to store as secrets (--secret)").fill("merchant");
  for (const choice of [
    "shop/prod/password is a secret",
    "shop/prod/token is not a secret, and developers may read it",
    "Keep the stored secret for shop/prod/licence",
    "Overwrite the stored secret for shop/prod/pin",
  ])
    await field(dialog(page), choice).check();
  await sees(dialog(page), "This will change 4 keys");
  assert.doesNotMatch(await dialog(page).innerText(), /hush/);
  await assertAccessible(page);
  await confirm(page, "Import");
  assert.deepEqual(await stored("shop/prod/"), { pool: "5", token: "bearer" });
  assert.deepEqual(await stored("secrets/shop/prod/"), {
    licence: "hush",
    merchant: "hush-3",
    password: "hush-2",
    pin: "hush-4",
  });
  assert.deepEqual(problems, []);
});

test("an export goes back to its own keys, and that of another environment is refused", async (t) => {
  const { page, admin, stored } = await shopFor(t, "releaser");
  const own = await admin("export", "shop/prod/");
  await admin("set", "--app=shop", "--env=prod", "pool=6");
  await chooseFile(page, "prod.ndjson", own);
  await sees(dialog(page), "This will change 1 key");
  await confirm(page, "Import");
  assert.deepEqual(await stored("shop/prod/"), { pool: "5" });
  await chooseFile(page, "staging.ndjson", await admin("export", "shop/staging/"));
  await sees(dialog(page), "This file has the full keys of shop/staging/");
  assert.ok(await button(dialog(page), "Import").isDisabled());
});

test("a developer sees a row for each listed secret, and cannot edit it", async (t) => {
  const { page, problems } = await shopFor(t, "developer");
  await button(page, "Change pool in prod").waitFor();
  for (const name of ["licence", "pin"]) {
    const row = page.getByRole("row").filter({ has: button(page, name) });
    await sees(row.locator('[data-label="prod"]'), "secret, you cannot see whether it is set");
    assert.equal(await button(page, `Change ${name} in prod`).count(), 0);
  }
  await press(button(page, "pin"));
  await assertAccessible(page);
  assert.doesNotMatch(await page.content(), /hush/);
  assert.deepEqual(problems, []);
});
