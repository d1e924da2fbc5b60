// Browser steps for operators. They run in order on one server, and the last one enables authentication.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import type { Route } from "playwright-core";
import { connect, op } from "../../../src/client/index.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import type { StepContext } from "./keys.steps.ts";
import {
  button,
  card,
  confirm,
  dialog,
  downloaded,
  field,
  link,
  press,
  retype,
  sees,
} from "./test-console.ts";
import { scaled } from "../../support/scale.ts";

async function space({ page, etcd, go, inspect }: StepContext): Promise<void> {
  const { memberId } = await etcd.maintenance.status();
  const body = JSON.stringify({ action: "ACTIVATE", alarm: "NOSPACE", memberID: String(memberId) });
  await fetch(`http://${etcd.endpoints[0]}/v3/maintenance/alarm`, { method: "POST", body });
  await go("keys");
  await press(link(page, "Recover space"));
  await press(button(page, "Show what is using the space"));
  await link(page.getByRole("row").nth(1), "large").waitFor();
  await inspect();
  await press(button(page, "Recover space"));
  await sees(dialog(page), "forget the oldest history, only while");
  await press(button(dialog(page), "Recover"));
  await confirm(page, "Close");
  assert.deepEqual(await etcd.maintenance.alarms(), []);
  await press(button(page, "Download snapshot"));
  const { bytes } = await downloaded(page, button(dialog(page), "Download"));
  assert.deepEqual(
    createHash("sha256").update(bytes.subarray(0, -32)).digest(),
    bytes.subarray(-32),
  );
}

async function manyKeys({ page, etcd, go }: StepContext): Promise<void> {
  const count = scaled(2000);
  const name = (number: number): string => String(number).padStart(7, "0");
  for (let at = 0; at < count; at += 100) {
    await etcd
      .txn()
      .then(...Array.from({ length: 100 }, (_, more) => op.put(`/many/${name(at + more)}`, "")))
      .commit();
  }
  await go("keys");
  await press(button(page, `/many/ ${count.toLocaleString("en")}`));
  await press(button(page.locator(".branch"), "Show more keys"));
  await link(page, name(199)).waitFor();
  assert.equal(await page.locator(".branch a").count(), 200);
  await field(page, "Where to look").selectOption("prefix");
  await field(page, "Search").fill(`/many/${name(count - 1)}`);
  await link(page, `/many/${name(count - 1)}`).waitFor();
}

async function charts({ page, go, inspect }: StepContext): Promise<void> {
  await go("charts");
  const legend = (name: string) => page.getByRole("region", { name }).locator(".u-value").last();
  await sees(legend("Database size"), /\d [kM]B/);
  await sees(legend("Writes per second"), /^0$/);
  await inspect();
}

async function traffic({
  page,
  etcd,
  go,
  hasTimes: isQuorate,
  inspect,
}: StepContext): Promise<void> {
  await go("traffic");
  // A report covers only seconds, so a watcher keeps its row there.
  const stop = new AbortController();
  const watch = etcd
    .watch({ prefix: "/<b>bold/" }, { signal: stop.signal })
    [Symbol.asyncIterator]();
  void watch.next().catch(() => {});
  await sees(
    page.locator(".traffic"),
    isQuorate ? /Watch\s*\/<b>bold\// : /does not record traffic/,
  );
  stop.abort();
  await inspect();
}

async function access({ page, etcd, go, inspect }: StepContext): Promise<void> {
  await etcd.auth.addUser("root", "secret");
  await etcd.auth.grantRole("root", "root");
  await go("access", { key: "/mail/sender" });
  await press(button(page, "Add role"));
  await confirm(page, "Add", { Name: "mail" });
  await press(button(card(page, "Role mail"), "Grant permission"));
  await field(dialog(page), "Access").selectOption("readwrite");
  await confirm(page, "Grant", { "Prefix or key": "/mail/" });
  await press(button(page, "Add user"));
  await confirm(page, "Add", { Name: "mailer", Password: "first" });
  await press(button(card(page, "User mailer"), "Grant role"));
  await confirm(page, "Grant");
  await sees(page, "mailer through role mail (prefix /mail/)");
  await inspect();
}

async function signIn({ page, etcd, go }: StepContext): Promise<void> {
  await etcd.auth.enable();
  await using root = connect({
    endpoints: etcd.endpoints,
    username: "root",
    password: "secret",
    timeoutMs: waitMsMax,
  });
  await go("keys", { key: "/mail/sender" });
  await field(page, "User").fill("mailer");
  await field(page, "Password").fill("wrong");
  await press(button(page, "Sign in"));
  await sees(dialog(page), "Incorrect user name or password");
  await confirm(page, "Sign in", { Password: "first" });
  await button(page, "/mail/ 1").waitFor();
  assert.equal(await page.locator("button.entry").count(), 1);
  await press(button(page, "Edit"));
  await retype(page, "draft");
  await sees(dialog(page).locator(".added"), "draft");
  // A new password ends the user's tokens, as their time limit does.
  await root.auth.changePassword("mailer", "second");
  await sees(page, "Your session has expired");
  await field(page, "Password").fill("second");
  await press(button(page, "Sign in"));
  await confirm(page, "Save");
  assert.equal((await root.get("/mail/sender"))!.text, "draft");
  for (const view of ["Access", "Charts", "Leases", "Traffic"])
    assert.equal(await link(page, view).count(), 0, view);
  await page.reload();
  await sees(page, "Signed in as mailer");
  assert.match(
    await page.evaluate("JSON.stringify([localStorage, sessionStorage, document.cookie])"),
    /^\[\{\},\{"login":"[0-9a-f]{64}"\},""\]$/,
  );

  // The next user gets neither the dialog nor the save that waits for a sign-in.
  await go("keys", { key: "/mail/sender" });
  await press(button(page, "Edit"));
  await retype(page, "begun by mailer");
  await sees(dialog(page).locator(".added"), "begun by mailer");
  const held = Promise.withResolvers<Route>();
  await page.route("**/api/run", held.resolve, { times: 1 });
  await press(button(dialog(page), "Save"));
  const save = await held.promise;
  await root.auth.changePassword("mailer", "third");
  await Promise.all([page.waitForResponse("**/api/run"), save.continue()]);
  await sees(page, "Your session has expired");
  page.once("dialog", (question) => void question.accept());
  await confirm(page, "Sign in", { User: "root", Password: "secret" });
  await sees(page, "Signed in as root");
  assert.equal(await page.locator("dialog").count(), 0);
  assert.equal((await root.get("/mail/sender"))!.text, "draft");
}

export const operatorSteps = {
  "space is recovered, and a snapshot arrives with its checksum": space,
  "a large folder opens a page at a time": manyKeys,
  "charts show the member's metrics": charts,
  "traffic shows who calls, with prefixes as text": traffic,
  "users and roles are made, and the page tells who may write a key": access,
  "an ended login keeps its draft for the same user, and leaves nothing to the next": signIn,
};
