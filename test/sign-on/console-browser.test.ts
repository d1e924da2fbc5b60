// The console's button for single sign-on, in Chromium.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { startConsole } from "../../src/centre/console/server/index.ts";
import { nodeClock } from "../../src/io/host/node/index.ts";
import { assertAccessible, launchBrowser, openPage } from "../support/browser.ts";
import { makeCertificates, passwordOf } from "../centre/console/team.ts";
import {
  answers,
  ask,
  button,
  confirm,
  dialog,
  field,
  press,
  sees,
  startTestConsole,
} from "../centre/console/test-console.ts";
import { freePorts } from "../e2e/server-process.ts";
import { untilTrue } from "../support/until.ts";
import { waitMsMax } from "../support/wait-limit.ts";
import { ann, providersText, startCompany } from "./company.ts";
import { callbackOf, clientId, TestProvider } from "./oidc-provider.ts";

const browser = await launchBrowser();
after(() => browser.close());

const providerButton = (page: Page) => page.getByRole("button", { name: /^Sign in with 127/ });

async function signIn(page: Page, address: string): Promise<void> {
  await press(providerButton(page));
  await field(page, "Address").fill(address);
  await press(button(page, "Continue"));
}

test("on loopback, a person signs in and returns to their view, and root keeps a password", async (t) => {
  using provider = await TestProvider.start(600);
  const { server, root } = await startCompany(t, providersText(provider.issuer));
  await root.put("app/greeting", "hello");
  using served = await startTestConsole([server.endpoint]);
  const { page, problems } = await openPage(browser, `${served.url}#/keys`);
  await providerButton(page).waitFor();
  await assertAccessible(page);
  await signIn(page, "eve@example.com");
  await sees(page, /the cluster has no user "sso\/eve@example.com". Ask an administrator/);
  await page.context().clearCookies();
  await signIn(page, ann);
  await sees(page, `sso/${ann}`);
  assert.equal(page.url(), `${served.url}#/keys`);
  assert.doesNotMatch(
    await page.evaluate<string>("JSON.stringify(sessionStorage)"),
    /eyJ|verifier/,
  );

  await press(button(page, "Sign out"));
  provider.isDown = true;
  await press(providerButton(page));
  await sees(page, "responded with status 503");
  await field(page, "User").fill("root");
  await field(page, "Password").fill(passwordOf("root"));
  await field(page, "Password").press("Control+Enter");
  await sees(page, "Signed in as root");
  assert.deepEqual(problems, []);
});

test("a shared console's live view outlasts a token, and ends for a disabled person", async (t) => {
  using certificates = await makeCertificates();
  const [port] = await freePorts(1);
  // A native client may not register an https address of 127.0.0.1.
  const origin = `https://console.localhost:${port}`;
  using provider = await TestProvider.start(6, [origin]);
  const { server, root } = await startCompany(t, providersText(provider.issuer));
  const login = { username: "", password: "", token: "" };
  const access = {
    endpoints: [server.endpoint],
    tls: undefined,
    login,
    commandTimeoutMs: waitMsMax,
  };
  const sharing = { origin, tls: certificates.member, trustedProxies: [] };
  const served = await startConsole(
    access,
    nodeClock,
    { host: "127.0.0.1", port: port! },
    { sharing },
  );
  t.after(() => served.close());
  const { page, problems } = await openPage(browser, `${origin}/#/changes`, {
    ignoreHTTPSErrors: true,
  });
  await signIn(page, ann);
  await sees(page, `sso/${ann}`);
  await untilTrue("the first token has expired", () => provider.refreshes >= 2);
  await root.put("app/while-enabled", "1");
  await sees(page, "app/while-enabled");

  provider.disabled.add(ann);
  await sees(page, "Your session has expired");
  assert.deepEqual(problems, []);
});

test("an edit outlasts an outage of the provider, which the dialog names", async (t) => {
  using provider = await TestProvider.start(6);
  const { server, root } = await startCompany(t, providersText(provider.issuer));
  await root.put("app/greeting", "hello");
  using served = await startTestConsole([server.endpoint]);
  const { page, problems } = await openPage(browser, `${served.url}#keys?prefix=app/`);
  await signIn(page, ann);
  await press(button(page, "Change app/greeting"));
  await field(page, "Value of app/greeting").fill("hi");

  provider.isDown = true;
  const message = `Your identity provider could not renew your login (${provider.issuer} responded with status 503).`;
  await sees(page.getByLabel("Age of this page"), message);
  await press(button(page, "Review and save"));
  await sees(dialog(page), message);
  assert.ok(await button(dialog(page), "Save").isDisabled());
  await assertAccessible(page);

  provider.isDown = false;
  await press(button(dialog(page), "Try again"));
  await confirm(page, "Save");
  assert.equal((await root.get("app/greeting"))?.text, "hi");
  assert.deepEqual(problems, []);
});

test("a call that times out while the provider is silent names the provider", async (t) => {
  using provider = await TestProvider.start(6);
  const { server } = await startCompany(t, providersText(provider.issuer));
  // This is less than the provider's time limit.
  using served = await startTestConsole([server.endpoint], undefined, 5000);
  const { url } = served;
  const choice = { issuer: provider.issuer, clientId };
  const begun = await ask<{ url: string; checks: object }>(url, "beginSignOn", choice);
  const query = new URL(await callbackOf(begun.url, ann)).search;
  const login = await ask<string>(url, "signIn", { choice, query, checks: begun.checks });
  const read = () => ask(url, "folder", { prefix: "app/" }, { login });

  provider.isSilent = true;
  await assert.rejects(
    untilTrue("the token has expired", () => read().then(() => false)),
    { message: /^Your identity provider .*no valid response from/, cause: "noResponse" },
  );
  provider.isSilent = false;
  await read();
});

test("only the tab that began a sign-in can finish it, and a deleted user's view ends", async (t) => {
  using provider = await TestProvider.start(600);
  const { server, root } = await startCompany(t, providersText(provider.issuer));
  using served = await startTestConsole([server.endpoint]);
  const { url } = served;
  const choice = { issuer: provider.issuer, clientId };
  const begin = () => ask<{ url: string; checks: object }>(url, "beginSignOn", choice);
  await assert.rejects(ask(url, "beginSignOn", { ...choice, issuer: url }), /does not have this/);
  const own = await begin();
  const other = await begin();
  const callback = await callbackOf(own.url, ann);
  const { page } = await openPage(browser, callback);
  await sees(page, "did not begin in this tab");
  const query = new URL(callback).search;
  await assert.rejects(ask(url, "signIn", { choice, query, checks: other.checks }), /state/);

  const login = await ask<string>(url, "signIn", { choice, query, checks: own.checks });
  const { revision } = await root.put("app/a", "1");
  const live = answers(
    url,
    "watch",
    { selection: { prefix: "app/" }, after: revision - 1 },
    { login },
  );
  await live.next();
  await root.auth.deleteUser(`sso/${ann}`);
  await root.put("app/a", "2");
  await assert.rejects(live.next(), /Sign in/);
});
