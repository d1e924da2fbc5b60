// No page shows or receives a secret before the user asks for it.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Page } from "playwright-core";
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
  press,
  sees,
  startTestConsole,
  type TestConsole,
} from "./test-console.ts";

const key = "prod/db/password";
const selection = { prefix: "prod/" };
const prefixes = { source: "staging/", target: "prod/" };

async function sendsNoSecret({ url, etcd }: TestConsole): Promise<void> {
  const lease = await etcd.lease({ ttlSeconds: 600 });
  const { revision } = await etcd.put("run/db/1", "redis://:hush@cache", { lease });
  const calls = {
    changes: { selection, text: "hus" },
    compare: { selection, from: "1", to: "" },
    environments: { ...prefixes, start: 0 },
    oldestVersion: { key, compactedAt: revision },
    value: { key },
  };
  for (const [name, args] of Object.entries(calls)) {
    const sent = JSON.stringify(await ask(url, name, args));
    assert.deepEqual([sent.includes("hush"), sent.includes("••••")], [false, true], name);
  }
  const { modRevision } = (await etcd.get(key))!;
  const edit = { key, text: '["hush", "hush"]', encoding: "text", lease: "", modRevision };
  const actions = {
    put: edit,
    saveRows: { edits: [edit] },
    remove: { selection },
    copy: { selection: { key }, target: "harmless" },
    promoteKeys: { ...prefixes, names: ["db/password", "app.yaml"] },
    importFile: { file: { name: "a.env", base64: btoa("DBPASS=hush") }, prefix: "", format: "env" },
    undo: { selection, revision: modRevision },
    revert: { selection, to: 1 },
    revokeLease: { id: lease.id.toString(16) },
  };
  for (const [action, args] of Object.entries(actions))
    for (const name of ["preview", "previewMore"])
      for (const showsSecrets of [false, true]) {
        const sent = await ask(url, name, { action, args: { ...args, showsSecrets }, start: 0 });
        assert.equal(JSON.stringify(sent).includes("hush"), showsSecrets, `${name} of ${action}`);
      }
}

async function assertHidden(page: Page): Promise<void> {
  await sees(page, "••••••••");
  assert.doesNotMatch(await page.content(), /hush/);
}

async function showsOnRequest(page: Page, { url, etcd }: TestConsole): Promise<void> {
  await assertHidden(page);
  await press(button(page, `Show the value of ${key}`));
  await sees(page, "hush-prod");
  await page.goto(`${url}#services`);
  await card(page, "run/db").waitFor();
  await assertHidden(page);
  await page.goto(`${url}#environments?source=staging/&target=prod/`);
  await press(button(page, "Select new and changed"));
  await button(page, "Promote 1 key").waitFor();
  await sees(page, /Not selected.*app.yaml, db\/password/);
  await sees(card(page, "app.yaml"), "name: staging");
  await assertAccessible(page);
  await press(button(page, "Add 2 secrets"));
  await press(button(page, "Promote 3 keys"));
  await sees(dialog(page), "This will change 3 keys");
  await assertHidden(page);
  await confirm(page, "Promote");
  assert.equal((await etcd.get(key))!.text, "hush-staging");
  await page.goto(`${url}#keys?key=${key}`);
  await button(page, "Show the value").waitFor();
  await assertHidden(page);
  await press(button(page, "Show and edit"));
  await sees(field(page, "Value"), "hush-staging");
  await press(button(page, "Cancel"));
  await press(button(page, "Show the value"));
  await sees(page.locator(".value"), "hush-staging");
}

async function namesTheLimit(page: Page, { url, etcd }: TestConsole): Promise<void> {
  await Promise.all(Array.from({ length: 128 }, (_, at) => etcd.put(`many/${at}`, "1")));
  await etcd.put("many/password", "hush");
  await page.goto(`${url}#environments?source=many/&target=none/`);
  await press(button(page, "Select new and changed"));
  await sees(page, "covers only the first 128 of 129 differences");
}

test("secrets are hidden", async (t) => {
  await using server = await ServerProcess.start({ kind: "quorate", flags: ["--unsafe-no-fsync"] });
  using served = await startTestConsole([server.endpoint]);
  for (const name of ["prod", "staging"]) {
    await served.etcd.put(`${name}/db/password`, `hush-${name}`);
    await served.etcd.put(`${name}/app.yaml`, `name: ${name}\npassword: hush\n`);
    await served.etcd.put(`${name}/title`, name);
  }
  await t.test("no list or preview contains one", () => sendsNoSecret(served));
  await t.test("the pages show and select one only on request", async () => {
    await using browser = await launchBrowser();
    await inTab(browser, served.url, (page) => showsOnRequest(page, served));
  });
  await t.test("a selection says that it does not reach one on the next page", async () => {
    await using browser = await launchBrowser();
    await inTab(browser, served.url, (page) => namesTheLimit(page, served));
  });
});
