// A page that stays open while others work, and whose connection breaks.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Locator, Page, Route } from "playwright-core";
import { op } from "../../../src/client/index.ts";
import { assertAccessible, launchBrowser } from "../../support/browser.ts";
import { ServerProcess } from "../../e2e/server-process.ts";
import {
  ask,
  button,
  card,
  confirm,
  dialog,
  field,
  inTab,
  link,
  press,
  retype,
  sees,
  startTestConsole,
} from "./test-console.ts";

const server = await ServerProcess.start({
  kind: "quorate",
  flags: ["--unsafe-no-fsync", "--bcrypt-cost=4"],
});
const testConsole = await startTestConsole([server.endpoint]);
const { url, etcd } = testConsole;
const browser = await launchBrowser();
after(async () => {
  await browser.close();
  testConsole[Symbol.dispose]();
  await server.dispose();
});

async function write(values: Record<string, string>): Promise<number> {
  const puts = Object.entries(values).map(([key, value]) => op.put(key, value));
  return (
    await etcd
      .txn()
      .then(...puts)
      .commit()
  ).revision;
}

const textOf = async (key: string) => (await etcd.get(key))?.text;

function declare(name: string, environmentNames: readonly string[]): Promise<number> {
  const environments = environmentNames.map((each) => ({
    name: each,
    prefixes: [`common/${name}/`, `${each}/${name}/`],
  }));
  return write({
    [`_quorate/applications/${name}/definition`]: JSON.stringify({ version: 1, environments }),
    [`common/${name}/server/port`]: "8080",
    [`common/${name}/db/url`]: `jdbc:postgresql://${"db.internal.example.com,".repeat(6)}/orders`,
    ...Object.fromEntries(environmentNames.map((each) => [`${each}/${name}/db/host`, each])),
  });
}

/** The server gets the call and handles it, but the page gets no response. */
async function loseResponse(route: Route): Promise<void> {
  await route.fetch({ headers: await route.request().allHeaders() });
  await route.abort();
}

const pageAge = (page: Page): Locator => field(page, "Age of this page");

test("a page follows the cluster, and keeps its ticks and says its age while it cannot", async () => {
  await declare("fresh", ["staging", "prod"]);
  await inTab(browser, `${url}#access`, async (page) => {
    await page.clock.install();
    await page.reload();
    await sees(page, "No roles yet");
    await etcd.auth.addRole("late");
    await page.clock.fastForward(5000);
    await card(page, "Role late").waitFor();

    await page.goto(`${url}#applications?name=fresh&tab=Promote`);
    const tick = page.getByRole("checkbox").first();
    await tick.check();
    await page.route("**/api/*", (route) => route.abort());
    await page.clock.fastForward(5000);
    await sees(pageAge(page), "The console server is not responding");
    await sees(page, "No response");
    await assertAccessible(page);
    await page.unrouteAll();
    await page.clock.fastForward(15_000);
    await pageAge(page).getByRole("alert").waitFor({ state: "detached" });
    assert.ok(await tick.isChecked());
    // A comparison is not polled.
    await sees(pageAge(page), /Parts of this page are \d+ s old/);
    await press(button(page, "Refresh now"));
    await pageAge(page).waitFor({ state: "detached" });
  });
});

test("an action whose response is lost is done once, or said to be unknown", async () => {
  await write({ "lost/a": "1" });
  await inTab(browser, `${url}#keys?key=lost/a`, async (page) => {
    const edit = async (text: string): Promise<void> => {
      await press(button(page, "Edit"));
      await retype(page, text);
      await sees(dialog(page).locator(".added"), text);
    };
    await edit("2");
    await page.route("**/api/run", loseResponse, { times: 1 });
    await confirm(page, "Save");
    await sees(page, "Version 2");

    await edit("3");
    await dialog(page).getByRole("checkbox").check();
    await field(dialog(page), "Reason").fill("more");
    await page.route("**/api/run", loseResponse);
    await press(button(dialog(page), "Request"));
    await sees(dialog(page), "It is not known whether this was done");
    await page.unrouteAll();
    await confirm(page, "Try again");
    await sees(page, "Stored now");
    assert.equal(await etcd.count({ prefix: "_quorate/requests/" }), 1);
    await write({ "lost/a": "overtaken" });
    await press(link(page, "All requests"));
    await sees(page, "outdated");

    // A console that has restarted knows no ticket.
    await page.goto(`${url}#keys?key=lost/a`);
    await sees(page, "Version 3");
    await edit("4");
    await page.route("**/api/newTicket", (route) => route.fulfill({ body: '{"answer":"old"}\n' }), {
      times: 1,
    });
    await press(button(dialog(page), "Save"));
    await sees(dialog(page), "Look at the current state before you repeat it");
    assert.equal(await button(dialog(page), "Save").count(), 0);
    await press(button(dialog(page), "Review again"));
    await confirm(page, "Save");
    assert.equal(await textOf("lost/a"), "4");
  });
});

test("a connection that goes silent counts as lost, and a lost call is made again", async () => {
  await write({ "silent/a": "1" });
  await inTab(browser, url, async (page) => {
    const silence = (name: string) =>
      new Promise<void>((resolve) => {
        void page.route(`**/api/${name}`, () => resolve(), { times: 1 });
      });
    const watched = silence("watch");
    await page.clock.install();
    await page.goto(`${url}#keys?key=silent/a`);
    await page.reload();
    await watched;
    await sees(page, "Version 1");
    await write({ "silent/a": "2" });
    await page.clock.fastForward(31_000);
    await sees(page, "Version 2");

    await page.route("**/api/preview", (route) => route.abort(), { times: 1 });
    await press(button(page, "Delete"));
    await sees(dialog(page), "not responding");
    await page.clock.fastForward(5000);
    await sees(dialog(page), "This will delete 1 key");
    const sent = silence("run");
    await press(button(dialog(page), "Delete"));
    await sent;
    await page.clock.fastForward(31_000);
    await dialog(page).waitFor({ state: "detached" });
    assert.equal(await textOf("silent/a"), undefined);
  });
});

test("a mark that another application holds is named", async () => {
  await declare("own", ["staging", "prod"]);
  const environments = ["staging", "prod"].map((name) => ({ name, prefixes: [`${name}/own/`] }));
  const definition = JSON.stringify({ version: 1, environments, differ: ["db/host"] });
  await write({ "_quorate/applications/twin/definition": definition });
  const args = { name: "own", setting: "db/host", differs: false };
  await assert.rejects(ask(url, "preview", { action: "markDifference", args }), /in twin\./);
});

test("a schema that has lost a mark hides its application's values", async () => {
  await declare("marks", ["prod"]);
  const secret = { type: "string", writeOnly: true };
  const $defs = { Secret: secret };
  const schemas = [
    [{ properties: { host: { $ref: "#/$defs/Secrt" } }, $defs }, true],
    [{ properties: [{ host: secret }] }, true],
    [{ properties: { other: secret, pool: { type: "int" } } }, false],
    [{ properties: { other: { $ref: "https://example.com/k8s.json" } } }, false],
    [{ properties: {}, $defs }, false],
  ] as const;
  for (const [schema, isHidden] of schemas) {
    const text = JSON.stringify({ type: "object", ...schema });
    await write({ "_quorate/applications/marks/schema": text });
    const table = JSON.stringify(await ask(url, "application", { name: "marks" }));
    assert.equal(!table.includes('"8080"'), isHidden, text);
  }
});

test("an action in an application does what its place suggests", async () => {
  await declare("gw", ["staging", "prod"]);
  await inTab(browser, `${url}#applications?name=gw`, async (page) => {
    await press(button(page, "New setting"));
    await field(dialog(page), "Name").fill(String.raw`CORP\tom`);
    await sees(dialog(page), "A backslash starts an escape");
    await field(dialog(page), "Name").fill("level");
    await page.keyboard.press("Enter");
    await field(page, "Value").and(page.locator(":focus")).waitFor();
    await page.keyboard.insertText("debug");
    await confirm(page, "Create");
    assert.equal(await textOf("staging/gw/level"), "debug");

    await press(button(page, "Change server/port in prod"));
    await press(button(page, "Set this value here"));
    await press(button(page, "Review and save"));
    await confirm(page, "Save");
    assert.equal(await textOf("prod/gw/server/port"), "8080");
    await button(page, "Change server/port in prod").and(page.locator(":focus")).waitFor();

    await press(button(page, "level"));
    await press(button(page, "Delete level in staging"));
    await confirm(page, "Delete");
    await press(button(page, "Undo"));
    await confirm(page, "Undo");
    assert.deepEqual(
      [await textOf("staging/gw/level"), await textOf("prod/gw/server/port")],
      ["debug", "8080"],
    );

    const revision = await write({ "staging/gw/db/host": "new", "prod/gw/db/host": "new" });
    await page.goto(`${url}#applications?name=gw&tab=History&environment=staging`);
    await press(button(card(page, `Revision ${revision}`), "Undo"));
    await sees(dialog(page), "Undo the whole revision");
    await confirm(page, "Undo");
    assert.deepEqual(
      [await textOf("staging/gw/db/host"), await textOf("prod/gw/db/host")],
      ["staging", "new"],
    );
  });
});

test("a search of settings does not show what the search before it found in a long value", async () => {
  await declare("find", ["prod"]);
  await inTab(browser, `${url}#applications?name=find`, async (page) => {
    const rows = page.locator("tbody tr");
    await field(page, "Search settings").fill("orders");
    await button(page, "db/url").waitFor();
    assert.equal(await rows.count(), 1);

    // The second search gets no response.
    await page.route("**/api/applicationSearch", () => {});
    const asked = page.waitForRequest("**/api/applicationSearch");
    await field(page, "Search settings").fill("db.host");
    await asked;
    await button(page, "db/host").waitFor();
    assert.equal(await rows.count(), 1);
  });
});

test("every column of the table is readable, with one to eight environments at any width", async () => {
  const names = ["dev", "it", "qa", "uat", "perf", "demo", "staging", "prod"];
  await inTab(browser, url, async (page) => {
    for (let count = 1; count <= names.length; count++) {
      await declare(`wide${count}`, names.slice(-count));
      await page.goto(`${url}#applications?name=wide${count}`);
      await page.getByRole("table", { name: `Settings of wide${count}` }).waitFor();
      await page.locator("thead .dot").first().waitFor();
      for (const width of [360, 700, 1024, 1280, 1920]) {
        await page.setViewportSize({ width, height: 800 });
        const { widths, headerHeight, scrollsSideways, pageFits } = await page.evaluate<{
          widths: number[];
          headerHeight: number;
          scrollsSideways: boolean;
          pageFits: boolean;
        }>(`(({ scrollWidth, clientWidth }) => ({
          widths: [...document.querySelector("tbody tr").children].map((cell) => cell.offsetWidth),
          headerHeight: document.querySelector("thead").offsetHeight,
          scrollsSideways: scrollWidth > clientWidth,
          pageFits: document.documentElement.scrollWidth <= innerWidth,
        }))(document.querySelector(".matrix"))`);
        const measured = `${count} environments at ${width}: ${widths.join()}, header ${headerHeight}`;
        assert.equal(widths.length, count + 1, measured);
        assert.ok(Math.min(...widths) >= 120 && pageFits, measured);
        // On a phone the environments are listed one below the other.
        assert.ok(headerHeight < (width === 360 ? 60 * count + 40 : 800 / 4), measured);
        if (width === 1920 || (width === 1280 && count <= 5)) assert.ok(!scrollsSideways, measured);
      }
    }
    await assertAccessible(page);
  });
});
