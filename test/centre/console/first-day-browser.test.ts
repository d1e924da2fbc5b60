// Root sets up an application and its access in Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { assertAccessible, launchBrowser, openPage, screenshot } from "../../support/browser.ts";
import { type Office, startOffice } from "./office.ts";
import { passwordOf } from "./team.ts";
import { button, confirm, dialog, field, link, press, retype, sees } from "./test-console.ts";

const definitionKey = "_quorate/applications/shop/definition";

async function environmentsOf({ state }: Office): Promise<string[]> {
  const stored = JSON.parse((await state())[definitionKey]!) as {
    environments: { name: string }[];
  };
  return stored.environments.map(({ name }) => name);
}

async function creates(page: Page, office: Office): Promise<void> {
  await press(button(page, "Declare an application"));
  await field(page, "Name").fill("shop");
  await sees(
    dialog(page),
    "+ environment prod: shop/shared/ shop/prod/ (required) secrets/shop/prod/",
  );
  await confirm(page, "Declare");
  await press(button(page, "Edit definition"));
  await press(button(page, "Add an environment"));
  await field(page, "Name of environment 3").fill("dev");
  await press(button(page, "Move environment 3 up"));
  await press(button(page, "Move environment 2 up"));
  await sees(dialog(page), "order: dev, staging, prod");
  await assertAccessible(page);
  await confirm(page, "Save");
  assert.deepEqual(await environmentsOf(office), ["dev", "staging", "prod"]);
}

async function changesForAll(page: Page, { write, state }: Office): Promise<void> {
  const schema = JSON.stringify({ properties: { level: { enum: ["info", "warn"] } } });
  await write({ "shop/shared/level": "info", "_quorate/applications/shop/schema": schema });
  await press(button(page, "level"));
  const place = "level in shop/shared/, from which prod inherits";
  await press(button(page, `Change for all: ${place}`));
  await field(dialog(page), "Allowed values").selectOption("warn");
  await sees(dialog(page).getByRole("group", { name: "shop in dev" }), /info\s*→\s*warn/);
  await confirm(page, "Save");
  assert.equal((await state())["shop/shared/level"], "warn");
  await button(page, `Delete ${place}`).waitFor();
}

async function createsSecret(page: Page, { root, write, state }: Office): Promise<void> {
  const key = "secrets/shop/prod/stripe/live";
  await write({ "shop/prod/pool": "5", "shop/prod/stripe/live": "readable" });
  for (const value of ["first", "second"]) {
    await press(button(page, "New setting"));
    await field(page, "Name").fill("stripe/live");
    await field(page, "Prefix").selectOption("shop/prod/");
    await retype(page, value);
    await page.getByLabel("Store it as a secret").check();
    await sees(dialog(page), "This key already exists");
    assert.ok(await button(dialog(page), "Create").isDisabled());
    await assertAccessible(page);
    await press(button(dialog(page), "Keep my version"));
    await button(dialog(page), "Keep my version").waitFor({ state: "detached" });
    if (value === "first") await sees(dialog(page), `now stored in ${key}`);
    await confirm(page, "Create");
    assert.equal((await root.get(key))?.text, value);
  }
  assert.equal((await state())["shop/prod/stripe/live"], undefined);
  await link(page, "secrets/shop/prod/").waitFor();
}

async function meetsNewSecret(page: Page, { root, write }: Office): Promise<void> {
  await press(button(page, "Change stripe/live in dev"));
  const editor = field(page, "Value of shop/dev/stripe/live");
  await editor.fill("mine");
  await write({ "secrets/shop/dev/stripe/live": "theirs" });
  await sees(page, "This key changed after you opened it.");
  await editor.press("Enter");
  await sees(dialog(page), "This key already exists as a secret.");
  await press(button(dialog(page), "Keep my version"));
  await confirm(page, "Save");
  assert.equal((await root.get("secrets/shop/dev/stripe/live"))?.text, "mine");
  for (const prefix of ["secrets/", "shop/prod/"]) await root.delete({ prefix });
}

async function grants(page: Page, { root }: Office): Promise<void> {
  await press(link(page.getByRole("navigation", { name: "Pages of this application" }), "Access"));
  await press(button(page, "Grant the role releaser for prod"));
  await field(page, "User").selectOption("ann");
  await sees(dialog(page), "+ shop/prod/releaser: readwrite secrets/shop/prod/");
  await confirm(page, "Grant");
  await sees(page.getByRole("region", { name: "Access to prod" }), "through shop/prod/releaser");
  await screenshot(page, "console-access");
  await assertAccessible(page);

  await root.auth.allow("shop/prod/releaser", "read", { prefix: "bank/" });
  await press(button(page, "Refresh"));
  await press(button(page, "Update the roles"));
  await sees(dialog(page), "- shop/prod/releaser: read bank/");
  await confirm(page, "Update");
  await press(button(page, "Take the role releaser for prod from ann"));
  await confirm(page, "Revoke");
  assert.deepEqual(await root.auth.rolesOf("ann"), ["ann"]);
}

async function deletes(page: Page, { state }: Office): Promise<void> {
  await press(button(page, "Delete the application shop"));
  await sees(dialog(page), "- role shop/prod/releaser");
  await confirm(page, "Delete");
  // The lists of secrets stay, so that their earlier values remain masked.
  const list = JSON.stringify({ version: 1, names: ["stripe/live"] });
  assert.deepEqual(await state(), {
    "_quorate/applications/shop/environments/dev/secrets": list,
    "_quorate/applications/shop/environments/prod/secrets": list,
    "shop/shared/level": "warn",
  });
}

test("an application is created, reordered, shared and deleted in the browser", async (t) => {
  await using office = await startOffice("quorate", { ann: { "other/": "read" } });
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { page, problems } = await openPage(browser, office.url, { ignoreHTTPSErrors: true });
  await confirm(page, "Sign in", { User: "root", Password: passwordOf("root") });
  for (const step of [creates, changesForAll, createsSecret, meetsNewSecret, grants, deletes])
    await step(page, office);
  assert.deepEqual(problems, []);
});

test("the undo of a promotion covers its secret", async (t) => {
  await using office = await startOffice("quorate", {});
  const environments = ["staging", "prod"].map((name) => ({
    name,
    prefixes: [`shop/${name}/`],
    secrets: `secrets/shop/${name}/`,
  }));
  await office.root.put(definitionKey, JSON.stringify({ version: 1, environments }));
  const key = "secrets/shop/prod/password";
  await office.root.put(key, "old");
  await office.root.put("secrets/shop/staging/password", "new");
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { page } = await openPage(browser, office.url, { ignoreHTTPSErrors: true });
  await confirm(page, "Sign in", { User: "root", Password: passwordOf("root") });
  await page.goto(`${office.url}#applications?name=shop&tab=Promote`);
  await page.getByRole("checkbox", { name: /password/ }).check();
  await press(button(page, "Promote 1 key"));
  await confirm(page, "Promote");
  assert.equal((await office.root.get(key))?.text, "new");
  await press(button(page, "Undo"));
  await confirm(page, "Undo");
  assert.equal((await office.root.get(key))?.text, "old");
});

test("a releaser starts at a promotion that they can read, and is not offered a new application", async (t) => {
  await using office = await startOffice("quorate", {
    ann: {
      "_quorate/applications/": "read",
      "_quorate/applications/shop/environments/prod/": "readwrite",
      "staging/": "read",
      "prod/": "readwrite",
    },
  });
  const environments = ["dev", "staging", "prod"].map((name) => ({ name, prefixes: [`${name}/`] }));
  const definition = JSON.stringify({ version: 1, environments });
  await office.root.put("_quorate/applications/shop/definition", definition);
  await office.root.put("staging/pool", "5");
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { page } = await openPage(browser, office.url, { ignoreHTTPSErrors: true });
  await confirm(page, "Sign in", { User: "ann", Password: passwordOf("ann") });
  await page.goto(`${office.url}#applications`);
  await page.getByRole("link", { name: "shop" }).first().waitFor();
  assert.equal(await button(page, "Declare an application").count(), 0);
  await page.goto(`${office.url}#applications?name=shop&tab=Promote`);
  await sees(page.getByRole("main"), /pool/);
});
