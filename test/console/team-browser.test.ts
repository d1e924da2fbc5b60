// The guide docs/configuration.md in Chromium: three people with different roles, and the example application.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { test } from "node:test";
import type { Page } from "playwright-core";
import type { Etcd } from "../../src/client/index.ts";
import { assertAccessible, launchBrowser, openPage, screenshot } from "../browser.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { projectRoot } from "../project-root.ts";
import { until } from "../until.ts";
import { addTeam, makeCertificates, passwordOf, startSharedConsole } from "./team.ts";
import { button, card, confirm, dialog, field, link, press, retype, sees } from "./test-console.ts";

const team = {
  developer: { "staging/": "readwrite", "prod/": "read" },
  releaser: { "staging/": "readwrite", "prod/": "readwrite" },
  support: { "": "read" },
} as const;

const settings = (greeting: string): string => `{"greeting":"${greeting}","intervalMs":1000}`;

function startApplication(endpoint: string) {
  const env = {
    JOBS_ENVIRONMENT: "prod",
    ETCD_ENDPOINTS: endpoint,
    ETCD_USER: "root",
    ETCD_PASSWORD: passwordOf("root"),
  };
  const main = join(projectRoot, "examples/jobs/main.mjs");
  const child = spawn(process.execPath, [main, "one", "two", "three"], { env });
  const ended = once(child, "close");
  let output = "";
  child.stdout.on("data", (chunk) => (output += String(chunk)));
  return {
    async greets(greeting: string): Promise<void> {
      const address = await until("an instance", async () => /one is at (\S+),/.exec(output)?.[1]);
      await until(
        greeting,
        async () => (await (await fetch(address)).text()).includes(`"${greeting}"`) || undefined,
      );
    },
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await ended;
    },
  };
}

async function inspect(page: Page, picture: string): Promise<void> {
  await page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
  await screenshot(page, picture);
  await assertAccessible(page);
}

async function fill(root: Etcd): Promise<void> {
  for (const environment of ["staging", "prod"]) {
    await root.put(`${environment}/settings`, settings("hello"));
    await root.put(`${environment}/db/host`, `db.${environment}.internal`);
    await root.put(`${environment}/db/pool`, "10");
  }
}

async function onlyReads(page: Page, url: string): Promise<void> {
  await sees(card(page, "run/prod/instances"), "3 instances");
  await sees(card(page, "run/prod/scheduler"), "waiting 2");
  await inspect(page, "team-services");
  await page.goto(`${url}?reloaded#keys?key=prod/settings`);
  await sees(page.locator(".value"), "hello");
  await card(page, "Revision 5").waitFor();
  assert.equal(
    await page.getByRole("button", { name: /Edit|Delete|Undo|New key|Import/ }).count(),
    0,
  );
  assert.equal(await link(page, "Access").count(), 0);
  await press(button(page, "Sign out"));
  await sees(page, "This cluster needs an etcd user");
  await page.close();
}

test("a team changes a setting, promotes it and rolls it back", async (t) => {
  await using server = await ServerProcess.start({
    kind: "quorate",
    flags: ["--unsafe-no-fsync", "--bcrypt-cost=4"],
  });
  await using root = await addTeam({ endpoints: server.endpoint }, team);
  await fill(root);
  await using application = startApplication(server.endpoint);
  using certificates = await makeCertificates();
  using shared = await startSharedConsole(server.endpoint, certificates);
  await using browser = await launchBrowser();
  const problems: string[][] = [];
  async function signIn(user: string, view: string): Promise<Page> {
    const tab = await openPage(browser, `${shared.url}#${view}`, { ignoreHTTPSErrors: true });
    problems.push(tab.problems);
    await confirm(tab.page, "Sign in", { User: user, Password: passwordOf(user) });
    return tab.page;
  }
  const environments = "environments?source=staging/&target=prod/";

  await t.test(
    "a reader sees the instances and no button that writes, and stays signed in",
    async () => onlyReads(await signIn("support", "services"), shared.url),
  );

  await t.test(
    "a developer edits staging, keeps the draft over a new password, and cannot promote",
    async () => {
      const page = await signIn("developer", "keys?key=staging/settings");
      await press(button(page, "Edit"));
      await retype(page, settings("hi"));
      await sees(dialog(page).locator(".added"), "hi");
      await inspect(page, "team-edit");
      await root.auth.changePassword("developer", "new");
      await sees(page, "Your session has expired");
      await field(page, "Password").fill("new");
      await press(button(page, "Sign in"));
      await confirm(page, "Save");
      await page.goto(`${shared.url}#${environments}`);
      await sees(page, "You may not change prod/");
      await card(page, "settings").waitFor();
      assert.equal(await page.getByRole("checkbox").count(), 0);
      await page.close();
    },
  );

  await t.test(
    "a releaser promotes one key and undoes that, and the application follows",
    async () => {
      const page = await signIn("releaser", environments);
      await application.greets("hello");
      await field(page, "settings").and(page.getByRole("checkbox")).press("Space");
      await inspect(page, "team-environments");
      await press(button(page, "Promote 1 key"));
      await confirm(page, "Promote");
      await application.greets("hi");
      assert.equal((await root.get("prod/db/host"))!.text, "db.prod.internal");
      await press(button(page, "Undo"));
      await sees(dialog(page).locator(".added"), "hello");
      await inspect(page, "team-rollback");
      await confirm(page, "Undo");
      await application.greets("hello");
    },
  );
  assert.deepEqual(problems.flat(), []);
});
