// Browser steps for the editor. They run in order on one server.
import assert from "node:assert/strict";
import { op } from "../../../src/client/index.ts";
import type { StepContext } from "./keys.steps.ts";
import { button, confirm, dialog, field, press, retype, sees } from "./test-console.ts";

async function openEditor(
  { page, etcd, go }: StepContext,
  key: string,
  value: string | Uint8Array,
  label = "Edit",
): Promise<void> {
  await etcd.put(key, value);
  await go("keys", { key });
  await press(button(page, label));
  await field(page, "Value").waitFor();
}

async function json(context: StepContext): Promise<void> {
  const { page, etcd, inspect } = context;
  const value = (pool: number): string =>
    `{"host":"db.prod.internal","id":12345678901234567890,"tls":true,"replicas":["a","b"],"pool":${pool}}`;
  await openEditor(context, "/billing/database", value(20));
  await sees(dialog(page), "Valid JSON");
  await press(button(dialog(page), "Format"));
  await sees(field(page, "Value"), '"pool": 20');
  for (const key of ["Control+End", "ArrowUp", "End", "0", ","])
    await field(page, "Value").press(key);
  await sees(dialog(page), /^Line 10: /);
  await page.keyboard.press("Backspace");
  await sees(dialog(page), "Valid JSON");
  await sees(dialog(page).locator("mark"), /^200$/);
  await inspect("editor");
  await press(button(dialog(page), "Compact"));
  await sees(field(page, "Value"), '"pool":200');
  await field(page, "Value").press("Control+Enter");
  await sees(page, "Done: Edit");
  assert.equal((await etcd.get("/billing/database"))!.text, value(200));
}

async function untouchedBytes(context: StepContext): Promise<void> {
  const { page, etcd } = context;
  const typed = String.raw`dir=C:\temp\new`;
  const cases = [
    ["\ufeff[a]\r\nb=1  ", "\r\n"],
    ["a\r\nb\rc\0\u00a0\u2028\nd\t ", "\n"],
  ] as const;
  for (const [stored, lineEnd] of cases) {
    await openEditor(context, "/billing/settings", stored);
    for (const key of ["Control+End", "Enter"]) await field(page, "Value").press(key);
    await page.keyboard.type(typed);
    await confirm(page, "Save");
    assert.deepEqual(
      Buffer.from((await etcd.get("/billing/settings"))!.bytes),
      Buffer.from(stored + lineEnd + typed),
    );
  }
  await openEditor(context, "/billing/bytes", Uint8Array.of(255, 0, 1));
  await press(button(dialog(page), "text"));
  await sees(dialog(page), "These bytes are not UTF-8");
  await press(button(dialog(page), "escaped"));
  await sees(field(page, "Value"), String.raw`\xff\x00\x01`);
  await confirm(page, "Save");
  const { bytes, version } = (await etcd.get("/billing/bytes"))!;
  assert.deepEqual([[...bytes], version], [[255, 0, 1], 2]);
}

async function timeToLive({ page, etcd, go }: StepContext): Promise<void> {
  await go("keys");
  await press(button(page, "New key"));
  await confirm(page, "Create", { Key: "/billing/pause", Value: "a: 1", "Time to live": "1h" });
  const { lease } = (await etcd.get("/billing/pause"))!;
  assert.equal((await etcd.leases.get(lease))?.grantedSeconds, 3600);
  await go("leases", { text: "/billing/" });
  await press(button(page, "Revoke"));
  await sees(dialog(page), "/billing/pause");
  await confirm(page, "Revoke");
}

async function merge(context: StepContext): Promise<void> {
  const { page, etcd, inspect } = context;
  const yaml = (pool: number, password: string): string =>
    `pool: ${pool}\nhost: db\npassword: ${password}`;
  await openEditor(context, "/billing/db.yaml", yaml(1, "old"), "Show and edit");
  await retype(page, yaml(2, "old"));
  await sees(dialog(page).locator(".added"), "pool: 2");
  const question = page.waitForEvent("dialog");
  await page.evaluate("void setTimeout(() => location.reload())");
  assert.equal((await question).type(), "beforeunload");
  await (await question).dismiss();
  await etcd.put("/billing/db.yaml", yaml(1, "new"));
  await press(button(page, "Save"));
  assert.deepEqual(await theirAdditions(page), ["password: ••••••••"]);
  await press(button(page, "Show secrets").first());
  await sees(page.locator(".theirs"), "password: new");
  assert.deepEqual(await theirAdditions(page), ["password: new"]);
  await inspect("merge");
  await press(button(page, "Merge both changes"));
  await sees(field(page, "Value"), "password: new");
  await button(page, "Merge both changes").waitFor({ state: "detached" });
  assert.doesNotMatch(await dialog(page).innerText(), /was not saved/);
  await confirm(page, "Save");
  assert.equal((await etcd.get("/billing/db.yaml"))!.text, yaml(2, "new"));
}

async function theirAdditions(page: StepContext["page"]): Promise<string[]> {
  const added = page.getByRole("region", { name: "Their change" }).locator(".added");
  await added.waitFor();
  return added.allInnerTexts();
}

async function wholePreview({ page, etcd, go }: StepContext): Promise<void> {
  const long = Array.from({ length: 30 }, (_, at) => `line ${at}`).join("\n");
  const puts = Array.from({ length: 25 }, (_, at) =>
    op.put(`/drafts/${10 + at}`, at === 24 ? long : "v"),
  );
  await etcd
    .txn()
    .then(...puts)
    .commit();
  await go("keys", { prefix: "/drafts/" });
  await press(button(page, "Delete all"));
  await press(button(dialog(page), "Show more: 5 keys left"));
  await press(button(dialog(page), "Show the full diff"));
  await sees(dialog(page), "line 29");
  await confirm(page, "Delete");
}

async function types(context: StepContext): Promise<void> {
  const { page, etcd } = context;
  const key = "/billing/hosts";
  await openEditor(context, key, "none");
  await retype(page, '["a","b", "c"]');
  await page.keyboard.press("Control+Enter");
  await sees(dialog(page), "will be text and not a list");
  assert.equal(await dialog(page).locator(".added .space").count(), 1);
  assert.equal((await etcd.get(key))!.version, 1);
  await press(button(dialog(page), "Keep the type"));
  await sees(field(page, "Value"), '["a","b","c"]');
  await confirm(page, "Save");
  assert.equal((await etcd.get(key))!.text, '["a","b","c"]');
  await sees(page, "Version 2");
  await press(button(page, "Edit"));
  await retype(page, "[1, 2]");
  // No application reads this key, so it gets a mark only if the user picks the type.
  await button(dialog(page), "Keep the type").waitFor();
  await dialog(page).getByLabel(`Programs get ${key} as`).selectOption("a list");
  await button(dialog(page), "Keep the type").waitFor({ state: "detached" });
  await confirm(page, "Save");
  await sees(page, "Programs get this value as a list");
  assert.equal((await etcd.get(key))!.text, "[1, 2]");
}

async function hiddenValue({ page, etcd, go, inspect }: StepContext): Promise<void> {
  const key = "/billing/password";
  await etcd.put(key, "hush-hush");
  await go("keys", { key });
  await button(page, "Show the value").waitFor();
  assert.equal(await button(page, "Edit").count(), 0);
  assert.equal(await page.locator("[aria-keyshortcuts=e]").count(), 0);
  assert.doesNotMatch(await page.content(), /hush/);
  await inspect("hidden value");
  await press(button(page, "Show and edit"));
  await sees(field(page, "Value"), "hush-hush");
  await press(button(page, "Cancel"));
  await dialog(page).waitFor({ state: "detached" });
  assert.doesNotMatch(await page.content(), /hush/);

  await press(button(page, "Show the value"));
  await button(page, "Edit").waitFor();
  await page.keyboard.press("e");
  await sees(field(page, "Value"), "hush-hush");
  await press(button(page, "Cancel"));
  await etcd.delete(key);
}

export const editorSteps = {
  "a space in a list is not saved before its warning is seen, and only the user removes it": types,
  "a reload asks before it drops a draft, and a conflict is merged": merge,
  "a preview opens to its last key and its last line": wholePreview,
  "JSON is formatted, checked and made compact again, and only the edit changes": json,
  "line endings, control characters and bytes stay as they were": untouchedBytes,
  "a hidden value is edited only with a button that says that it shows it": hiddenValue,
  "a new key gets a time to live, and its lease is found by the key": timeToLive,
};
