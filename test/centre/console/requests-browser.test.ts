// A developer and a releaser work through change requests in Chromium.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { assertAccessible, launchBrowser, openPage } from "../../support/browser.ts";
import { sampleOr } from "../../support/bulk.ts";
import { Workspace } from "../commands/render-workspace.ts";
import { type Office, startOffice } from "./office.ts";
import { passwordOf, requestingTeam } from "./team.ts";
import { button, confirm, dialog, field, link, press, retype, sees } from "./test-console.ts";

interface Scene extends Office {
  readonly developer: Page;
  readonly releaser: Page;
  readonly isQuorate: boolean;
}

const reason = "The sale on Monday needs more connections";
const markup = "<img src=x onerror=alert(1)>";

async function inspect(page: Page): Promise<void> {
  await page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  await assertAccessible(page);
  assert.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"));
}

async function promotes({ developer, releaser, url, state, isQuorate }: Scene): Promise<void> {
  await developer.goto(`${url}#environments?source=staging/&target=prod/`);
  await press(button(developer, "Select new and changed"));
  await press(button(developer, "Add 1 secret"));
  await press(button(developer, "Request 2 keys"));
  await sees(dialog(developer), "all new values to the readers of prod/db/");
  await confirm(developer, "Request", { Reason: reason });
  await button(developer, "Withdraw").waitFor();
  assert.equal(await button(developer, "Approve").count(), 0);
  await sees(developer, "Send its link to somebody who may approve it.");
  await press(link(releaser, "Requests"));
  await press(link(releaser, "Review"));
  await button(releaser, "Approve").waitFor();
  assert.equal(releaser.url(), developer.url());
  await sees(releaser, isQuorate ? /^verified$/ : /^unverified$/);
  await inspect(releaser);
  await press(button(releaser, "Approve"));
  await sees(dialog(releaser), "Show the secrets before you approve");
  assert.ok(await button(dialog(releaser), "Approve").isDisabled());
  assert.doesNotMatch(await releaser.content(), /hush/);
  await press(button(dialog(releaser), "Show secrets"));
  await sees(dialog(releaser).locator(".added"), "hush-new");
  await confirm(releaser, "Approve");
  await sees(releaser, "Applied in revision");
  assert.equal((await state())["prod/db/pool"], "20");
  await press(button(developer, "Refresh"));
  await sees(developer, "Applied in revision");
  assert.equal(await button(developer, "Undo").count(), 0);
  await press(link(developer, "Changes"));
  await sees(developer.getByRole("article").first(), "Approved by releaser");
  await sees(developer, reason);
  await press(button(releaser, "Undo"));
  await confirm(releaser, "Undo");
  assert.equal((await state())["prod/db/pool"], "10");
  await press(link(releaser, "Requests"));
  await sees(releaser.locator(".badge"), /^undone$/);
}

async function renews({ developer, releaser, url, write, state }: Scene): Promise<void> {
  await developer.goto(`${url}#keys?prefix=prod/`);
  await press(button(developer, "Change prod/db/pool"));
  await field(developer, "Value of prod/db/pool").fill("30");
  await press(button(developer, "Review and request"));
  await confirm(developer, "Request", { Reason: markup });
  await button(developer, "Withdraw").waitFor();
  await releaser.goto(developer.url());
  await press(button(releaser, "Approve"));
  await sees(dialog(releaser).locator(".added"), "30");
  await write({ "prod/db/pool": "15" });
  await press(button(dialog(releaser), "Approve"));
  await sees(dialog(releaser), "Nothing was written, because prod/db/pool changed");
  await press(button(dialog(releaser), "Cancel"));
  await press(button(developer, "Refresh"));
  await press(button(developer, "Review again"));
  await press(button(developer, "Request again"));
  await sees(dialog(developer).locator(".removed"), "15");
  await confirm(developer, "Request");
  await button(developer, "Request again").waitFor({ state: "detached" });
  assert.equal(await button(developer, "Review again").count(), 0);
  await releaser.reload();
  await press(button(releaser, "Review again"));
  await button(releaser, "Approve").waitFor();
  await press(button(releaser, "Reject"));
  await confirm(releaser, "Reject", { Reason: "Too many" });
  await press(link(developer, "Requests"));
  for (const text of ["Rejected by releaser", "Too many", markup]) await sees(developer, text);
  await inspect(developer);
  assert.equal((await state())["prod/db/pool"], "15");
}

async function edits({ developer, releaser, url, state }: Scene): Promise<void> {
  const edit = async (page: Page, text: string): Promise<void> => {
    await page.goto(`${url}#keys?key=prod/db/pool`);
    await press(button(page, "Edit"));
    await retype(page, text);
  };
  await edit(developer, "40");
  await confirm(developer, "Request", { Reason: "A mistake" });
  await press(button(developer, "Withdraw"));
  await confirm(developer, "Withdraw");
  await sees(developer, "This request was withdrawn");
  await edit(releaser, "50");
  await field(releaser, "Ask for approval first").press("Space");
  await confirm(releaser, "Request", { Reason: "Please check" });
  await press(button(releaser, "Approve"));
  await confirm(releaser, "Approve");
  await sees(releaser, "their own request");
  await edit(releaser, "60");
  await confirm(releaser, "Save", { Reason: "An outage" });
  await sees(releaser.getByRole("article").first(), "An outage");
  assert.equal((await state())["prod/db/pool"], "60");
}

async function noticesEdits({ releaser, url, write, state }: Scene): Promise<void> {
  const store = (value: string): Promise<number> => {
    const changes = ["prod/size", "prod/size ", "prod/password"].map((key) => ({
      key,
      replaces: 0,
      value,
    }));
    const request = { version: 1, by: "developer", time: "2027-01-01T00:00:00Z", reason, changes };
    return write({ "_quorate/requests/prod/edited": JSON.stringify(request) });
  };
  const reloads: Record<string, () => Promise<unknown>> = {
    secrets: () => press(button(releaser, "Show secrets")),
    cancel: async () => {
      await press(button(releaser, "Approve"));
      await sees(dialog(releaser), "the request changed after you opened it");
      await press(button(dialog(releaser), "Cancel"));
    },
    refresh: () => press(button(releaser, "Refresh")),
    back: async () => {
      await press(link(releaser, "All requests"));
      await link(releaser, "Review").waitFor();
      await releaser.goBack();
    },
    reload: () => releaser.reload(),
  };
  await store("first");
  await releaser.goto(`${url}#requests?id=prod/edited`);
  await button(releaser, "Approve").waitFor();
  assert.equal(await releaser.locator(".edit-title .key .space").count(), 1);
  for (const [value, reload] of Object.entries(reloads)) {
    await store(value);
    await reload();
    await sees(releaser, "Check every value again");
    assert.equal(await button(releaser, "Approve").count(), 0);
    await press(button(releaser, "Review again"));
    await sees(releaser.locator(".added"), value);
  }
  // A request that has not changed needs no new review.
  await press(button(releaser, "Show secrets"));
  await sees(releaser.getByRole("article", { name: "prod/password" }), "reload");
  await press(button(releaser, "Approve"));
  await confirm(releaser, "Approve");
  assert.equal((await state())["prod/size"], "reload");
}

const shop = {
  "prod/shop.": "read",
  "_quorate/requests/prod/shop.": "readwrite",
  "shop.": "read",
  "_quorate/requests/shop.": "readwrite",
} as const;

async function offers({ url, write }: Scene, page: Page): Promise<void> {
  await write({ "prod/shop.host": "in-a-folder", "shop.host": "at-the-top" });
  await page.goto(`${url}#keys?key=prod/shop.host`);
  await sees(page.getByRole("article"), "in-a-folder");
  assert.equal(await button(page, "Edit").count(), 0);
  await page.goto(`${url}#environments?source=shop.&target=prod/shop.`);
  await sees(
    page,
    "_quorate/requests/prod/ (which shows the requested values of all keys in prod/",
  );
  await page.goto(`${url}#keys?key=shop.host`);
  await press(button(page, "Edit"));
  await retype(page, "other");
  await confirm(page, "Request", { Reason: reason });
  await button(page, "Withdraw").waitFor();
}

async function outlastsHistory(scene: Scene): Promise<void> {
  const { releaser, url, root, server, write } = scene;
  const approve = async (key: string): Promise<void> => {
    const changes = [{ key, replaces: 0, value: "1" }];
    const request = { version: 1, by: "developer", time: "2027-01-01T00:00:00Z", reason, changes };
    await write({ [`_quorate/requests/${key}`]: JSON.stringify(request) });
    await releaser.goto(`${url}#requests?id=${key}`);
    await press(button(releaser, "Approve"));
    await confirm(releaser, "Approve");
    await sees(releaser, "Applied in revision");
    assert.equal(await button(releaser, "Undo").count(), 1);
  };
  await approve("prod/compacted");
  const revision = await scene.revision();
  await root.compact(await write({ other: "" }));
  await press(button(releaser, "Refresh"));
  await sees(releaser, `stored in revision ${revision}.`);
  assert.equal(await button(releaser, "Undo").count(), 0);
  await inspect(releaser);
  await press(link(releaser, "Delivery"));
  await link(releaser, "prod/compacted").waitFor();

  await using space = new Workspace(server.endpoint);
  await space.run(`etcdctl --user "root:${passwordOf("root")}" snapshot save saved.db`);
  await approve("prod/lost");
  await server.kill();
  rmSync(server.dataDirectory, { recursive: true });
  await space.run(`etcdutl snapshot restore saved.db --data-dir ${server.dataDirectory}`);
  await server.restart();
  await sees(releaser, "its record no longer exists");
  assert.equal(await button(releaser, "Undo").count(), 0);
}

const runs = [
  { kind: "quorate", width: 1200 },
  { kind: "etcd", width: 400 },
] as const;

for (const { kind, width } of sampleOr(runs.slice(1), [...runs]))
  test(`change requests in a browser, on ${kind}`, async (t) => {
    await using office = await startOffice(kind, { ...requestingTeam, shop });
    await office.write({
      "staging/db/pool": "20",
      "staging/db/password": "hush-new",
      "prod/db/pool": "10",
      "prod/db/password": "hush-old",
    });
    await using browser = await launchBrowser();
    const problems: string[][] = [];
    async function signIn(user: string): Promise<Page> {
      const tab = await openPage(browser, office.url, {
        ignoreHTTPSErrors: true,
        viewport: { width, height: 760 },
      });
      problems.push(tab.problems);
      await confirm(tab.page, "Sign in", { User: user, Password: passwordOf(user) });
      await sees(tab.page, `Signed in as ${user}`);
      return tab.page;
    }
    const scene = {
      ...office,
      developer: await signIn("developer"),
      releaser: await signIn("releaser"),
      isQuorate: kind === "quorate",
    };
    await t.test("a promotion is requested, approved with its secrets shown, and undone", () =>
      promotes(scene),
    );
    // The other steps do not depend on the server.
    if (scene.isQuorate) {
      await t.test("an outdated request is refused, requested again, and rejected", () =>
        renews(scene),
      );
      await t.test("an edit is withdrawn, approved by its requester, or saved with a reason", () =>
        edits(scene),
      );
      await t.test("no reload replaces a request that was edited during its review", () =>
        noticesEdits(scene),
      );
      await t.test("a change is offered only if the roles cover its target", async () =>
        offers(scene, await signIn("shop")),
      );
      await t.test("Undo is not offered after a compaction or a restore", () =>
        outlastsHistory(scene),
      );
    }
    assert.deepEqual(problems.flat(), []);
  });
