// A releaser at a desk and a developer on a phone work on an application in Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Locator, Page } from "playwright-core";
import { definitionKeyOf } from "../../../src/settings/index.ts";
import { assertAccessible, launchBrowser, openPage, screenshot } from "../../support/browser.ts";
import { type Office, startOffice } from "./office.ts";
import { schemaKey, schemaWith, settings, shopTeam } from "./shop.ts";
import { passwordOf } from "./team.ts";
import { button, card, confirm, dialog, field, link, press, retype, sees } from "./test-console.ts";

interface Scene extends Office {
  readonly developer: Page;
  readonly releaser: Page;
}

const markup = "<img src=x onerror=alert(1)>";

const row = (page: Page, name: string): Locator =>
  page.getByRole("row").filter({ has: button(page, name) });

async function inspect(page: Page, picture?: string): Promise<void> {
  await page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  if (picture !== undefined) await screenshot(page, picture);
  await assertAccessible(page);
  assert.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"));
}

async function declares({ releaser, developer, write }: Scene): Promise<void> {
  await sees(releaser, "Recent changes");
  await press(button(releaser, "Declare an application"));
  await field(releaser, "Name").fill("shop");
  for (const [at, name] of ["staging", "prod"].entries())
    for (const prefix of [`${name}/shop/`, "common/shop/"])
      await press(button(releaser, `Add ${prefix} to environment ${at + 1}`));
  await sees(dialog(releaser), "+ environment prod: common/shop/ (required) prod/shop/");
  await inspect(releaser);
  await confirm(releaser, "Declare");
  await sees(row(releaser, "db/pool"), "from common/shop/");
  await write({
    [schemaKey]: schemaWith({ poolMax: 100 }).replace("per machine.", `per machine. ${markup}`),
  });
  await developer.reload();
  await link(card(developer, "shop"), "3 unexpected differences").waitFor();
  await inspect(developer);
  await press(link(developer, "shop"));
  await sees(row(developer, "db/pool"), markup);
  assert.doesNotMatch(await developer.content(), /hush/);
  await press(button(developer, "Show the value of merchant in prod"));
  await sees(developer, "hush-prod");
  await write({ [schemaKey]: schemaWith({ poolMax: 100 }) });
}

async function overrides({ releaser, state }: Scene): Promise<void> {
  await press(button(releaser, "Refresh"));
  await press(button(releaser, "Change level in prod"));
  await field(releaser, "Value of prod/shop/level").selectOption("warn");
  await press(button(releaser, "Change db/pool in prod"));
  await field(releaser, "Value of prod/shop/db/pool").fill("ten");
  await field(releaser, "Value of prod/shop/db/pool").press("Enter");
  await sees(dialog(releaser), "must be an integer from 1 to 100");
  await sees(
    dialog(releaser).getByRole("region", { name: "Environments that read these keys" }),
    "prod",
  );
  await sees(dialog(releaser), "a new override of common/shop/db/pool");
  assert.ok(await button(dialog(releaser), "Save anyway").isDisabled());
  await inspect(releaser, "console-check");
  await field(releaser, "Override the check").press("Space");
  await confirm(releaser, "Save anyway");
  await sees(row(releaser, "db/pool"), "It must be an integer");
  assert.partialDeepStrictEqual(await state(), {
    "prod/shop/db/pool": "ten",
    "prod/shop/level": "warn",
  });
  await press(link(releaser, "History"));
  await sees(releaser, "overrode the schema");
  await press(button(releaser.getByRole("article").first(), "Undo"));
  await confirm(releaser, "Undo");
  assert.equal((await state())["prod/shop/db/pool"], undefined);
}

async function promotes({ releaser, developer, write, state }: Scene): Promise<void> {
  await write({ "prod/shop/timeoutMs": "8000", "staging/shop/level": "debug" });
  await press(link(releaser, "Promote"));
  await press(button(releaser, "Mark as on purpose: db/host"));
  await confirm(releaser, "Save");
  await button(releaser, "Remove the mark: db/host").waitFor();
  await press(link(developer, "Promote"));
  await sees(card(developer, "timeoutMs"), "newer in prod");
  await sees(developer.getByRole("group", { name: "Last change in prod" }), "by root");
  await press(button(developer, "Select new and changed"));
  await button(developer, "Add 1 secret").waitFor();
  await inspect(developer);
  await sees(developer, "Not selected, because the target was changed after the source: timeoutMs");
  await press(button(developer, "Add 1 older value"));
  await card(developer, "timeoutMs").getByRole("checkbox", { checked: true }).click();
  await press(button(developer, "Request 1 key"));
  await sees(dialog(developer), "1 value fits the schema.");
  await confirm(developer, "Request", { Reason: "Find the slow query" });
  await press(link(releaser, "Settings"));
  await press(button(releaser, "Refresh"));
  await link(row(releaser, "level"), "request waiting for prod/shop/level").waitFor();
  assert.equal(await link(releaser, "Requests").getAttribute("aria-description"), "1 waiting");
  await inspect(releaser);
  await press(link(releaser, "request waiting for prod/shop/level"));
  await press(button(releaser, "Approve"));
  await confirm(releaser, "Approve");
  assert.equal((await state())["prod/shop/level"], "debug");
}

async function deletesOverride({ developer, url, state }: Scene): Promise<void> {
  await developer.goto(`${url}#applications?name=shop`);
  await button(developer, "level").press("ArrowRight");
  await sees(developer, "Find the slow query");
  await inspect(developer);
  await press(button(developer, "Delete level in staging"));
  await sees(dialog(developer), "now inherited from common/shop/level");
  await confirm(developer, "Delete");
  assert.equal((await state())["staging/shop/level"], undefined);
}

async function explainsPromotion({ releaser, url, write }: Scene): Promise<void> {
  await write({ "staging/shop/port ": "80" });
  await releaser.goto(`${url}#applications?name=shop&tab=Promote`);
  await press(button(releaser, "Refresh"));
  await press(button(releaser, "Select new and changed"));
  await sees(releaser, "Not selected, because the source only inherits the value: level");
  for (const name of ["db/host", "port"]) await card(releaser, name).getByRole("checkbox").check();
  await press(button(releaser, "Promote 2 keys"));
  await sees(
    dialog(releaser),
    "db/host differs on purpose, but prod would get the same value as staging.",
  );
  await dialog(releaser).locator(".altered .key .space").waitFor();
  await press(button(dialog(releaser), "Cancel"));
}

async function reviewsEffectsAgain({ releaser, url, write, state }: Scene): Promise<void> {
  await releaser.goto(`${url}#keys?prefix=common/shop/`);
  await press(button(releaser, "Change common/shop/level"));
  await field(releaser, "Value of common/shop/level").selectOption("warn");
  await press(button(releaser, "Review and save"));
  await sees(dialog(releaser), "has no effect here, because prod/shop/level overrides it");
  await write({ "prod/shop/level": null });
  await press(button(dialog(releaser), "Save"));
  await sees(dialog(releaser), "what machines will get changed after the preview");
  assert.equal((await state())["common/shop/level"], "info");
  await sees(dialog(releaser).getByRole("group", { name: "shop in prod" }), /info\s*→\s*warn/);
  await confirm(releaser, "Save");
  assert.equal((await state())["common/shop/level"], "warn");
}

async function rotatesSecret({ releaser, url, root }: Scene): Promise<void> {
  const key = "prod/shop/merchant";
  const editor = field(releaser, `Value of ${key}`);
  const places = {
    "applications?name=shop": "Change merchant in prod",
    "keys?prefix=prod/shop/": `Change ${key}`,
  };
  for (const [place, pencil] of Object.entries(places)) {
    await root.put(key, "hush-old");
    await releaser.goto(`${url}#${place}`);
    await press(button(releaser, pencil));
    assert.equal(await editor.inputValue(), "");
    await inspect(releaser);
    await editor.press("Enter");
    await editor.fill("x");
    await sees(releaser, "1 unsaved change");
    await editor.press("Backspace");
    await button(releaser, "Review and save").waitFor({ state: "detached" });

    await press(button(releaser, `Show the value of ${key}`));
    await button(releaser, `Show the value of ${key}`).waitFor({ state: "detached" });
    assert.equal(await editor.inputValue(), "hush-old");
    assert.equal(await button(releaser, "Review and save").count(), 0);
    await releaser.keyboard.type("z");
    assert.equal(await editor.inputValue(), "z");
    await press(button(releaser, `Discard the change to ${key}`));

    await press(button(releaser, pencil));
    await editor.pressSequentially("new");
    await editor.press("Enter");
    await sees(dialog(releaser), "single undo");
    assert.doesNotMatch(await releaser.content(), /hush/);
    await confirm(releaser, "Save");
    assert.equal((await root.get(key))?.text, "new");
  }
}

async function keepsEditsApart({ releaser, url, write, state }: Scene): Promise<void> {
  const environments = ["staging", "prod"].map((name) => ({ name, prefixes: [`${name}/mail/`] }));
  await write({
    [definitionKeyOf("mail")]: JSON.stringify({ version: 1, environments, files: ["a,b.json"] }),
    "prod/mail/port": "25",
  });
  await releaser.goto(`${url}#applications?name=shop`);
  await press(button(releaser, "Change db/host in prod"));
  await field(releaser, "Value of prod/shop/db/host").fill("unsaved");
  await releaser.goto(`${url}#applications?name=mail`);
  await press(button(releaser, "Change port in prod"));
  await field(releaser, "Value of prod/mail/port").fill("587");
  await press(button(releaser, "Review and save"));
  await confirm(releaser, "Save");
  assert.partialDeepStrictEqual(await state(), {
    "prod/mail/port": "587",
    "prod/shop/db/host": "db.prod.internal",
  });
  await releaser.goto(`${url}#applications?name=shop`);
  assert.equal(await field(releaser, "Value of prod/shop/db/host").inputValue(), "unsaved");
  await press(button(releaser, "Discard the change to prod/shop/db/host"));
}

async function keepsFileNames({ releaser, url, state }: Scene): Promise<void> {
  await releaser.goto(`${url}#applications?name=mail`);
  await releaser.getByRole("heading", { name: "mail" }).waitFor();
  await press(button(releaser, "Edit definition"));
  await sees(dialog(releaser), "There is nothing to change.");
  await field(releaser, "Whole file 2").fill("c.json");
  await inspect(releaser);
  await confirm(releaser, "Save");
  const stored = JSON.parse((await state())[definitionKeyOf("mail")]!) as { files: string[] };
  assert.deepEqual(stored.files, ["a,b.json", "c.json"]);
}

async function promotesLaterPages({ releaser, url, write, state }: Scene): Promise<void> {
  for (const part of ["a", "b"]) {
    const keys = Array.from({ length: 65 }, (_, at) => `staging/mail/${part}${at}`);
    await write(Object.fromEntries(keys.map((key) => [key, "1"])));
  }
  await write({ "staging/mail/token": "hush" });
  await releaser.goto(`${url}#applications?name=mail&tab=Promote`);
  await press(button(releaser, "Select new and changed"));
  await button(releaser, "Promote 128 keys").waitFor();
  await press(button(releaser, "Show more: 4 keys left"));
  await button(releaser, "Promote 130 keys").waitFor();
  await button(releaser, "Add 1 secret").waitFor();
  assert.equal(await releaser.getByText("covers only the first").count(), 0);
  await press(button(releaser, "Select none"));
  await press(button(releaser, "Select new and changed"));
  await press(button(releaser, "Promote 130 keys"));
  await confirm(releaser, "Promote");
  assert.equal((await state())["prod/mail/b9"], "1");
  await press(link(releaser, "History"));
  const promotion = releaser.getByRole("article").filter({ hasText: "and 129 more keys" });
  await press(link(promotion, "Details"));
  await card(releaser, "prod/mail/a1").waitFor();
}

async function warnsOfHiddenSpace({ releaser, url, state }: Scene): Promise<void> {
  await releaser.goto(`${url}#keys`);
  await press(button(releaser, "New key"));
  await field(dialog(releaser), "Key").fill("prod/password");
  await sees(dialog(releaser), "This will change 1 key");
  const confirmed = Promise.withResolvers<void>();
  await releaser.route("**/api/preview", (route) => confirmed.promise.then(() => route.continue()));
  await retype(releaser, "hush ");
  await releaser.keyboard.press("Control+Enter");
  confirmed.resolve();
  await sees(dialog(releaser), "The hidden value ends with white space");
  await retype(releaser, "hush");
  await confirm(releaser, "Create");
  assert.equal((await state())["prod/password"], "hush");
}

const steps = {
  "an application is declared from suggested prefixes, and the console then opens on it": declares,
  "a wrong value needs an override, which the history shows": overrides,
  "a promotion leaves out what differs on purpose, and its request is marked": promotes,
  "deleting an override shows the value that then applies": deletesOverride,
  "a promotion explains inherited values, and its preview names a copied host": explainsPromotion,
  "a change whose effect is no longer the previewed one needs a new review": reviewsEffectsAgain,
  "a secret's editor opens empty, and typing replaces the secret": rotatesSecret,
  "a save in one application leaves out the edits of another": keepsEditsApart,
  "the form keeps a whole file's name that has a comma": keepsFileNames,
  "the differences of a later page are selected with the others": promotesLaterPages,
  "a secret that ends in a space is not saved before its warning is shown": warnsOfHiddenSpace,
};

test("an application in the browser", async (t) => {
  await using office = await startOffice("quorate", shopTeam);
  await office.write(settings);
  const browser = await launchBrowser();
  t.after(() => browser.close());
  async function signIn(user: string, options: Parameters<typeof openPage>[2]) {
    const tab = await openPage(browser, office.url, { ignoreHTTPSErrors: true, ...options });
    await confirm(tab.page, "Sign in", { User: user, Password: passwordOf(user) });
    return tab;
  }
  const releaser = await signIn("releaser", {});
  const developer = await signIn("developer", {
    viewport: { width: 400, height: 760 },
    colorScheme: "dark",
  });
  for (const [name, step] of Object.entries(steps)) {
    // Later steps build on this one, so a failure ends the run.
    const finished = step({ ...office, releaser: releaser.page, developer: developer.page });
    await t.test(name, () => finished);
    await finished;
  }
  assert.deepEqual([...releaser.problems, ...developer.problems], []);
});
