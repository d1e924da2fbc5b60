// quorate login, logout and token, with a real OpenID provider.
import assert from "node:assert/strict";
import { chmodSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import type { StoredLogin, TokenSource } from "../../src/connection/tokens/index.ts";
import { storedTokenOf } from "../../src/terminal/connection/logins/index.ts";
import { ask } from "../centre/console/test-console.ts";
import { addTeam, makeCertificates } from "../centre/console/team.ts";
import { backingKind, freePorts, ServerProcess } from "../e2e/server-process.ts";
import { peer } from "../go/peers.ts";
import { untilTrue } from "../support/until.ts";
import {
  ann,
  type Company,
  fails,
  loginsFileOf,
  providersText,
  startCompany,
  succeeds,
} from "./company.ts";
import { callbackOf, TestProvider } from "./oidc-provider.ts";

const lifetimeSeconds = 600;

const storedOf = (company: Company): StoredLogin =>
  (JSON.parse(readFileSync(loginsFileOf(company), "utf8")) as StoredLogin[])[0]!;

/** Makes the stored token look as if it had used this share of its lifetime. */
function age(company: Company, share: number): void {
  const login = storedOf(company);
  const tokens = { ...login.tokens, receivedMs: Date.now() - share * lifetimeSeconds * 1000 };
  writeFileSync(loginsFileOf(company), JSON.stringify([{ ...login, tokens }]));
}

test("one login serves every tool and names the person, and logout revokes it", async (t) => {
  using provider = await TestProvider.start(lifetimeSeconds);
  const company = await startCompany(t, providersText(provider.issuer));
  const { space } = company;
  assert.match(await fails(company, ["token"]), /not signed in.*run quorate login/);
  const said = await succeeds(company, ["login"]);
  assert.ok(said.includes(`${provider.issuer}, as the client quorate-prod`), said);
  assert.match(said, /Signed in as sso\/ann@example.com/);
  assert.equal(statSync(loginsFileOf(company)).mode & 0o777, 0o600);

  await space.run(`etcdctl put app/a 1
    ${peer("etcdctl")} --auth-jwt-token "$(quorate token)" put app/a 2`);
  const history = await succeeds(company, ["history", "app/a"]);
  assert.equal(history.match(/sso\/ann@example.com/g)?.length, 2, history);
  // An export must know the user, in order to leave out what she may not read.
  assert.match(await succeeds(company, ["export", "", "--readable"]), /app/);

  const before = readFileSync(loginsFileOf(company), "utf8");
  assert.match(await succeeds(company, ["logout"]), /Signed out/);
  assert.doesNotMatch(readFileSync(loginsFileOf(company), "utf8"), /Token/);
  assert.match(await fails(company, ["history", "app/a"]), /user name is empty\n.*quorate login/);
  writeFileSync(loginsFileOf(company), before);
  age(company, 0.6);
  assert.match(await fails(company, ["token"]), /refused: invalid_grant.*run quorate login/);
});

test("a refresh happens once, survives an outage, and ends with a refusal", async (t) => {
  using provider = await TestProvider.start(lifetimeSeconds);
  const company = await startCompany(t, providersText(provider.issuer));
  await succeeds(company, ["login"]);
  age(company, 1.1);
  const tokens = await Promise.all([1, 2, 3, 4].map(() => company.space.run("quorate token")));
  assert.deepEqual([new Set(tokens).size, provider.refreshes], [1, 1]);

  provider.isDown = true;
  age(company, 0.6);
  assert.equal(await succeeds(company, ["token"]), tokens[0]);
  age(company, 1.1);
  assert.match(await fails(company, ["export", "app/"]), /responded with status 503/);
  provider.isDown = false;
  await succeeds(company, ["token"]);
  assert.equal(provider.refreshes, 2);

  provider.disabled.add(ann);
  age(company, 1.1);
  assert.match(await fails(company, ["export", "app/"]), /invalid_grant.*run quorate login/);
  assert.equal(storedOf(company).tokens, null);

  provider.disabled.clear();
  await succeeds(company, ["login"]);
  provider.isDown = true;
  assert.match(await fails(company, ["logout"]), /deleted, but not revoked/);
  assert.equal(storedOf(company).tokens, null);
});

test("a token that a member refuses is refreshed, once", async (t) => {
  using provider = await TestProvider.start(lifetimeSeconds);
  const company = await startCompany(t, providersText(provider.issuer));
  await succeeds(company, ["login"]);
  for (const command of ["etcdctl put app/a 1", "quorate export app/"]) {
    const { tokens, ...login } = storedOf(company);
    const removedKey = Buffer.from('{"alg":"RS256","kid":"removed"}').toString("base64url");
    const idToken = tokens!.idToken.replace(/^[^.]+/, removedKey);
    writeFileSync(
      loginsFileOf(company),
      JSON.stringify([{ ...login, tokens: { ...tokens, idToken } }]),
    );
    await company.space.run(command);
  }
  assert.equal(provider.refreshes, 2);
  await company.root.auth.deleteUser(`sso/${ann}`);
  assert.match(await fails(company, ["export", "app/"]), /there is no user/);
  assert.equal(provider.refreshes, 3);
});

test("the local console blames the provider for its outage", async (t) => {
  using provider = await TestProvider.start(lifetimeSeconds);
  const company = await startCompany(t, providersText(provider.issuer));
  await succeeds(company, ["login"]);
  age(company, 1.1);
  provider.isDown = true;
  const job = company.space.start("ETCDCTL_COMMAND_TIMEOUT=3s exec quorate console");
  await job.prints(/Ctrl-C/);
  const read = () => ask(/http\S+\/(?=\s)/.exec(job.output())![0], "folder", { prefix: "app/" });
  const message = /^Your identity provider could not renew your login .* --user/;
  await assert.rejects(read(), { message });
  provider.isSilent = true;
  await assert.rejects(read(), { message });
});

test("another cluster at a tunnel's address gets no token, and logout lists other logins", async (t) => {
  using provider = await TestProvider.start(lifetimeSeconds);
  const company = await startCompany(t, providersText(provider.issuer));
  const { server, space } = company;
  await succeeds(company, ["login"]);
  const elsewhere = await fails(company, ["logout", "--endpoints=127.0.0.1:1"]);
  assert.ok(elsewhere.includes(`quorate logout --endpoints http://${server.endpoint}`), elsewhere);

  await server.end("SIGTERM");
  assert.match(await space.run("ETCDCTL_COMMAND_TIMEOUT=5s etcdctl get app/a", 1), /refused/);
  const cluster = { endpoints: [server.endpoint], tls: undefined };
  const late = (await storedTokenOf(loginsFileOf(company), cluster)) as TokenSource;
  const other = `--data-dir=${space.path("other.etcd")}`;
  await server.restart(other, "--initial-cluster-token=other");
  await assert.rejects(late(), /login is for another cluster/);
  // Without authentication, it needs no login.
  await space.run("etcdctl put app/a 1");
  await using root = await addTeam({ endpoints: server.endpoint }, {});
  await root.auth.addUser(`sso/${ann}`, undefined);
  assert.match(await fails(company, ["export", "app/"]), /name is empty\n.*quorate login/);
  assert.match(await fails(company, ["login"]), /another ID[^]*--yes/);

  await server.end("SIGTERM");
  await server.restart();
  await space.run("etcdctl put app/a 1");
});

test("a sign-in that fails says why, and keeps the earlier login", async (t) => {
  using provider = await TestProvider.start(lifetimeSeconds);
  const company = await startCompany(t, providersText(provider.issuer));
  await succeeds(company, ["login"], async (url) => {
    const callback = await callbackOf(url, ann);
    assert.equal((await fetch(callback.replace("state=", "state=x"))).status, 404);
    assert.match(await (await fetch(callback)).text(), /close this tab/);
  });
  const stored = storedOf(company);
  const as = (address: string) => async (url: string) => fetch(await callbackOf(url, address));
  assert.match(
    await fails(company, ["login"], as("eve@example.com")),
    /no user "sso\/eve@.* Ask an admin/,
  );
  assert.match(await fails(company, ["login"], as("")), /was cancelled, or .* Try again/);
  assert.match(await fails(company, ["login", "--user=root:x"]), /a user or a token is already/);
  assert.match(await fails(company, ["login", "--listen=0.0.0.0:0"]), /loopback/);
  assert.match(await fails(company, ["login", "--provider=x"]), /one of these:\n.*quorate-prod/);
  await using plain = await ServerProcess.start({ kind: backingKind });
  assert.match(await fails({ ...company, server: plain }, ["login"]), /has no provider/);
  assert.deepEqual(storedOf(company), stored);
});

test("a login is used only for its endpoints, and another client needs a confirmation", async (t) => {
  using provider = await TestProvider.start(lifetimeSeconds);
  using certificates = await makeCertificates();
  const company = await startCompany(t, providersText(provider.issuer));
  const { server, root, space } = company;
  await succeeds(company, ["login"]);
  await succeeds(company, ["login"]);
  const alias = server.endpoint.replace("127.0.0.1", "localhost");
  for (const endpoints of [alias, `${server.endpoint},${alias}`])
    assert.match(
      await fails(company, ["export", "app/", `--endpoints=${endpoints}`]),
      /name is empty/,
    );
  assert.match(await fails(company, ["login", `--endpoints=${alias}`]), /same cluster[^]*--yes/);
  const { certFile, keyFile } = certificates.member;
  const named = ["login", `--cert=${certFile}`, `--key=${keyFile}`];
  assert.match(await fails(company, named), /--cert already makes you the user "member"/);
  assert.match(await fails(company, ["login", "--insecure-skip-tls-verify"]), /any server/);
  await space.run(`etcdctl --user "root:root's password" put other 1`);

  writeFileSync(company.providersFile, providersText(provider.issuer, "another-client"));
  const isReloaded = async () =>
    (await root.auth.providers())[0]?.login?.clientId === "another-client";
  await untilTrue("the member has read the file", isReloaded);
  assert.match(await fails(company, ["login"]), /Until now.*quorate-prod[^]*--yes/);
  await succeeds(company, ["login", "--yes"]);

  chmodSync(loginsFileOf(company), 0o644);
  assert.match(await fails(company, ["token"]), /open to other users/);
  chmodSync(loginsFileOf(company), 0o600);
  writeFileSync(loginsFileOf(company), '[{"idToken": "hush');
  assert.match(await fails(company, ["export", "app/"]), /^[^"]*is damaged[^"]*$/);
});

test("with mutual TLS, a new process signs in, and a named certificate still works", async (t) => {
  using provider = await TestProvider.start(lifetimeSeconds);
  using certificates = await makeCertificates();
  const { ca, member, nameless } = certificates;
  const secure = `https://127.0.0.1:${(await freePorts(1))[0]}`;
  const { space } = await startCompany(t, providersText(provider.issuer), (plain) => [
    `--listen-client-urls=${plain},${secure}`,
    `--cert-file=${member.certFile}`,
    `--key-file=${member.keyFile}`,
    `--trusted-ca-file=${ca.certFile}`,
    "--client-cert-auth",
  ]);
  const start = `export ETCDCTL_ENDPOINTS=${secure} ETCDCTL_CACERT=${ca.certFile} BROWSER=/bin/true\n`;
  const as = ({ certFile, keyFile }: typeof member): string =>
    `${start}export ETCDCTL_CERT=${certFile} ETCDCTL_KEY=${keyFile}\n`;
  const refused = await space.run(`${start}ETCDCTL_COMMAND_TIMEOUT=3s quorate login`, 1);
  assert.match(refused, /certificate required/);

  const login = space.start(`${as(nameless)}quorate login`);
  await login.prints(/visit\s+http\S+\s/);
  await fetch(await callbackOf(/visit\s+(http\S+)/.exec(login.output())![1]!, ann));
  assert.equal(await login.status, 0, login.output());
  await space.run(`${as(nameless)}etcdctl put app/a 1; quorate app list`);
  const root = await certificates.issue("root", "root");
  await space.run(`${as(root)}etcdctl put other 1; quorate app list`);
});
