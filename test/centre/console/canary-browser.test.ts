// A releaser tries an edit of production on a canary group, in Chromium.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { assertAccessible, launchBrowser, openPage, screenshot } from "../../support/browser.ts";
import { backingKind } from "../../e2e/server-process.ts";
import { startCanaryFleet } from "./canary-fleet.ts";
import { definitionKey } from "./shop.ts";
import { button, confirm, dialog, field, link, press, sees } from "./test-console.ts";

async function inspect(page: Page): Promise<void> {
  await assertAccessible(page);
  assert.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"));
}

const mailKey = definitionKey.replace("shop", "mail");
const mailDefinition = '{"version":1,"environments":[{"name":"prod","prefixes":["mail/"]}]}';

async function followOwnCanary(page: Page, url: string): Promise<void> {
  const listed = page.getByRole("region", { name: "Running canaries" });
  // The navigation may abort a poll of the view before, whose response then never finishes.
  const canaries = page.waitForEvent("requestfinished", (one) => one.url().includes("canaries"));
  await page.goto(`${url}#applications?name=mail`);
  await canaries;
  await sees(page, "These prefixes have no settings yet.");
  assert.equal(await listed.count(), 0, "another application's canary is not listed");
  await page.goto(`${url}#applications?name=shop`);
  await press(listed.getByRole("link"));
}

/** Only a completed hold clears the failure of an earlier canary. The test shortens it. */
async function approveAfterFailure(page: Page): Promise<void> {
  await press(button(page, "Approve"));
  assert.ok(await button(dialog(page), "Approve anyway").isDisabled());
  await press(button(dialog(page), "Cancel"));
  await page.route("**/api/canaryHold", (route) => {
    const postData = route.request().postData()!.replace('"holdMs":30000', '"holdMs":0');
    return route.continue({ postData });
  });
  await press(button(page, "Hold for 45 seconds"));
  await button(page, "Hold for 45 seconds").waitFor({ state: "detached" });
  await press(button(page, "Approve"));
  await confirm(page, "Approve");
}

test("an edit becomes a request, a canary and then a release", async () => {
  await using fleet = await startCanaryFleet(backingKind);
  const { url, etcd, space } = fleet;
  await fleet.put("prod/pool", "10");
  space.write("limit", "");
  await using web1 = await etcd.settings("prod/", { report: "web1", canary: "prod/first" });
  fleet.render(
    "web2",
    `prod/ --canary prod/first --check '! test -e limit || ! grep 500 "$QUORATE_FILE"'`,
  );
  await using web3 = await etcd.settings("prod/", { report: "web3" });
  await fleet.shows(2, "3 of 3");
  await using browser = await launchBrowser();
  const { page, problems } = await openPage(browser, `${url}#keys?prefix=prod/`);
  await press(button(page, "Change prod/pool"));
  await field(page, "Value of prod/pool").fill("500");
  await press(button(page, "Review and save"));
  await dialog(page).getByLabel("Ask for approval first").check();
  await confirm(page, "Request", { Reason: "The sale on Monday needs more connections" });

  const start = async (): Promise<void> => {
    await press(button(page, "Start canary on prod/first"));
    await sees(dialog(page).locator(".added"), "500");
    await confirm(page, "Start");
  };
  await start();
  await sees(page, "1 of 2 running machines have the canary.");
  await sees(page.getByRole("listitem").filter({ hasText: "web2" }), "Its check command rejects");
  await sees(page, "1 other machine is unchanged.");
  assert.deepEqual([web1.value["pool"], web3.value["pool"]], [500, 10]);
  await inspect(page);
  await screenshot(page, "team-canary");

  await press(button(page, "Stop the canary on prod/first"));
  await confirm(page, "Stop");
  await space.run("rm limit");
  await start();
  await sees(page.locator(".dot.good"), "2 of 2 running machines have the canary.");
  await page.setViewportSize({ width: 360, height: 740 });
  await inspect(page);

  const requestUrl = page.url();
  const environments = [{ name: "prod", prefixes: ["prod/"] }];
  await fleet.put(definitionKey, JSON.stringify({ version: 1, environments }));
  await page.goto(`${url}#applications?name=shop&tab=Machines`);
  await sees(page.getByRole("region", { name: "Running canaries" }), "prod/first");
  await sees(page, "1 of 3 running machines have the current settings");
  await inspect(page);
  await fleet.put(mailKey, mailDefinition);
  await followOwnCanary(page, url);
  assert.equal(page.url(), requestUrl);

  await fleet.put("prod/pool", "15");
  await sees(page, "The canary is suspended, because prod/pool changed");
  await press(link(page, "All requests"));
  const running = page.getByRole("region", { name: "Running canaries" });
  await sees(running, "canary suspended");
  await sees(running, /Started (just now|\d+ minutes? ago)/);
  await inspect(page);
  await press(running.getByRole("link"));
  await press(button(page, "Request again"));
  await confirm(page, "Request");
  await start();
  await sees(page.locator(".dot.good"), "2 of 2 running machines have the canary.");
  await approveAfterFailure(page);
  await sees(page.locator(".dot.good"), "3 of 3 running machines have this change.");
  assert.equal(web3.value["pool"], 500);
  assert.deepEqual(problems, []);
});

test("a machine that cannot go back stays visible after an edit, a rejection or a withdrawal", async () => {
  await using fleet = await startCanaryFleet(backingKind);
  const { url, space } = fleet;
  fleet.render("stuck", "prod/ --canary first --check '! test -e down'");
  const dead = fleet.render("dead", "prod/ --canary first");
  await fleet.shows(2, "2 of 2");
  await using browser = await launchBrowser();
  const { page, problems } = await openPage(browser, `${url}#requests`);
  const card = page.getByRole("region", { name: "Machines that have not gone back" });
  const row = (name: string) => card.getByRole("listitem").filter({ hasText: name });

  await fleet.request("prod/1", { "prod/a": "2" });
  await fleet.start("prod/1");
  await fleet.judges("prod/1", "green", "dead delivered", "stuck delivered", "0 unchanged");
  space.write("down", "");
  await fleet.kill(dead, "dead");
  await fleet.stop();
  await fleet.request("prod/1", { "prod/a": "3" });
  await fleet.judges("prod/1", "stuck lingering", "dead lingering", "0 unchanged");
  await sees(row("stuck"), "It still has the values");
  await fleet.reject("prod/1");
  await page.goto(`${url}#requests?id=prod/1`);
  await sees(page, "Rejected by");
  await sees(row("stuck"), "Its check command rejects");
  await sees(row("dead"), "Its process has died");
  await inspect(page);
  fleet.render("dead", "prod/");
  await space.run("rm down");
  await card.waitFor({ state: "detached" });

  await fleet.request("prod/2", { "prod/a": "4" });
  await fleet.start("prod/2");
  await fleet.judges("prod/2", "green", "stuck delivered", "1 unchanged");
  space.write("down", "");
  await page.goto(`${url}#requests?id=prod/2`);
  await press(button(page, "Withdraw"));
  await sees(dialog(page), "This ends the canary on first.");
  await confirm(page, "Withdraw");
  await sees(page, "This request was withdrawn");
  await sees(row("stuck"), "Its check command rejects");
  assert.equal(space.read("stuck.env"), "A=4\nB=1\n");

  // A pointer that cannot be followed, like one to a request that the user may not read, may be a leftover.
  await fleet.etcd.put("_quorate/canaries/first", "{}");
  await fleet.request("prod/3", { "prod/a": "5" });
  await page.goto(`${url}#requests?id=prod/3`);
  await sees(page, "first may have a canary that you cannot see.");
  assert.deepEqual(problems, []);
});

test("a releaser picks the machines of an application's canary", async () => {
  await using fleet = await startCanaryFleet(backingKind);
  const environments = [{ name: "prod", prefixes: ["prod/"] }];
  await fleet.put(definitionKey, JSON.stringify({ version: 1, environments }));
  const open = (report: string) => fleet.etcd.settings({ app: "shop", env: "prod", report });
  await using web1 = await open("web1");
  await using web2 = await open("web2");
  await fleet.request("prod/1", { "prod/a": "2" });
  await using browser = await launchBrowser();
  const { page, problems } = await openPage(browser, `${fleet.url}#requests?id=prod/1`);
  await page.getByRole("checkbox", { name: "web2" }).check();
  await inspect(page);
  await press(button(page, "Start canary on 1 machine"));
  await confirm(page, "Start");
  await sees(page.locator(".dot.good"), "1 of 1 running machine has the canary.");
  assert.deepEqual([web1.value["a"], web2.value["a"]], [1, 2]);
  await press(button(page, "Approve"));
  await sees(dialog(page), "The values and your decision are written");
  await web2.close();
  await sees(dialog(page), /The canary on shop\/prod has failed.*A process has exited on web2/);
  assert.ok(await button(dialog(page), "Approve anyway").isDisabled());
  await dialog(page).getByLabel("Override the check").check();
  await confirm(page, "Approve anyway");
  await sees(page, "overrode a failed canary");

  await fleet.request("prod/2", { "prod/b": "2" });
  await page.goto(`${fleet.url}#requests?id=prod/2`);
  await press(button(page, "Reject"));
  await sees(dialog(page), "reject the request prod/2, which changes prod/b");
  await page.goBack();
  await dialog(page).waitFor({ state: "detached" });
  assert.deepEqual(problems, []);
});
