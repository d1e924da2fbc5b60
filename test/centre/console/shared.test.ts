// A shared console: its logins, its live views, its proxy, and the programs that start it.
import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { after, test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import type { TLSSocket } from "node:tls";
import { startConsole } from "../../../src/centre/console/server/index.ts";
import { freePorts, ServerProcess } from "../../e2e/server-process.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { until } from "../../support/until.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import { addTeam, makeCertificates, startSharedConsole, Visitor } from "./team.ts";
import { runQuorate } from "./test-console.ts";

const certificates = await makeCertificates();
after(() => certificates[Symbol.dispose]());
const { ca, member, nameless } = certificates;
const quickFlags = ["--unsafe-no-fsync", "--bcrypt-cost=4"];
const jwt = `--auth-token=jwt,priv-key=${member.keyFile},sign-method=ES256`;
const team = { ann: { "app/": "readwrite" }, bob: { "app/": "read" } } as const;
const servers = [
  ["quorate", "simple"],
  ["quorate", "jwt"],
  ["etcd", "simple"],
  ["etcd", "jwt"],
] as const;

for (const [kind, tokens] of servers) {
  test(`logins and live views follow passwords and roles, on ${kind} with ${tokens} tokens`, async () => {
    await using server = await ServerProcess.start({
      kind,
      flags: [...quickFlags, ...(tokens === "jwt" ? [jwt] : [])],
    });
    await using root = await addTeam({ endpoints: server.endpoint }, team);
    using shared = await startSharedConsole(server.endpoint, certificates);
    const signIn = (name: string, password?: string) =>
      new Visitor(shared.url, certificates).signIn(name, password);
    const [ann, annElsewhere, bob] = [
      await signIn("ann"),
      await signIn("ann"),
      await signIn("bob"),
    ];
    assert.partialDeepStrictEqual(await ann.ask("identity"), {
      user: "ann",
      rights: { isRoot: false, writable: [{ prefix: "app/" }] },
    });
    await root.put("app/a", "first");
    const [annSees, bobSees] = [ann, bob].map((each) =>
      each.lines("watch", { selection: { prefix: "app/" }, after: 1 }),
    );
    const next = async (lines: typeof annSees) => JSON.stringify((await lines!.next()).value);
    assert.match((await next(annSees)) + (await next(bobSees)), /first.*first/);

    await root.auth.revokeRole("bob", "bob");
    await root.put("app/a", "second");
    assert.match(await next(bobSees), /^{"failure".*roles do not allow/);
    assert.match(await next(annSees), /second/, "somebody else's roles do not disturb a login");

    // After two seconds, the view reads the user's roles again before it checks the login.
    await pause(2100);
    await root.auth.changePassword("ann", "new");
    await root.put("app/a", "third");
    assert.match(await next(annSees), /^{"failure".*"kind":"signIn"/);
    assert.ok((await annElsewhere.first("cluster")).failure?.kind === "signIn");
    await assert.rejects(signIn("ann"), /Incorrect user name or password/);
    await signIn("ann", "new");

    await root.auth.deleteUser("bob");
    assert.ok((await bob.first("cluster")).failure?.kind === "signIn");
  });
}

test("a login outlives a restart of the member, and ends after twelve hours", async (t) => {
  await using server = await ServerProcess.start({ kind: "quorate", flags: quickFlags });
  await using _root = await addTeam({ endpoints: server.endpoint }, team);
  const clock = new ManualClock();
  const own = await certificates.issue("own");
  using shared = await startSharedConsole(
    server.endpoint,
    { ...certificates, member: own },
    { clock },
  );
  const ann = await new Visitor(shared.url, certificates).signIn("ann");
  await server.end("SIGTERM");
  await server.restart();
  clock.advance(11 * 3_600_000);
  await ann.ask("identity");
  assert.ok(
    (await ann.first("identity", {}, { user: "bob" })).failure?.kind === "signIn",
    "a tab of another user",
  );
  clock.advance(3_600_000);
  assert.ok((await ann.first("identity")).failure?.kind === "signIn");

  await t.test("a renewed certificate is served, but not half of one", async () => {
    const renewed = await certificates.issue("renewed");
    const served = async () =>
      ((await ann.send("")).resume().socket as TLSSocket).getPeerX509Certificate()!.toString();
    copyFileSync(renewed.certFile, own.certFile);
    clock.advance(60_000);
    assert.equal(await served(), own.cert);
    copyFileSync(renewed.keyFile, own.keyFile);
    clock.advance(60_000);
    assert.equal(await served(), renewed.cert);
  });
});

test("other origins, other names and strangers to the proxy are refused", async () => {
  await using server = await ServerProcess.start({ kind: "quorate", flags: quickFlags });
  await using _root = await addTeam({ endpoints: server.endpoint }, team);
  using direct = await startSharedConsole(server.endpoint, certificates);
  const ann = new Visitor(direct.url, certificates);
  const signedIn = await ann.send("api/signIn", {
    args: { name: "ann", password: "ann's password" },
  });
  assert.match(
    signedIn.resume().headers["set-cookie"]![0]!,
    /^__Host-.*Secure; HttpOnly; SameSite=Strict$/,
  );
  ann.headers = { origin: "https://other.example" };
  await assert.rejects(ann.ask("identity"), /only accepts requests from its own page/);
  ann.headers = { host: "127.0.0.1:1" };
  await assert.rejects(ann.ask("identity"), /The console is at https:/);

  using elsewhere = await startSharedConsole(server.endpoint, certificates, {
    trustedProxies: ["127.0.0.2"],
  });
  assert.equal((await new Visitor(elsewhere.url, certificates).get("")).status, 403);

  // This clock never ends the delay of a wrong password.
  const clock = new ManualClock();
  using proxied = await startSharedConsole(server.endpoint, certificates, {
    trustedProxies: ["127.0.0.0/31"],
    clock,
  });
  const from = (forwarded: string) =>
    Object.assign(new Visitor(proxied.url, certificates), {
      headers: { "x-forwarded-for": forwarded },
    });
  const guesses = [1, 2, 3, 4, 5].map((claim) =>
    from(`127.0.1.${claim}, 127.0.0.7:${claim}`).signIn("ann", "guess").catch(String),
  );
  assert.match((await Promise.race(guesses)) as string, /Too many sign-in attempts/);
  await assert.rejects(from("127.0.0.7").signIn("ann"), /Too many sign-in attempts/);
  const ipv6 = ["::1", "[::1]", "[::1]:1", "[::1]:2", "[::1]:3"].map((address) =>
    from(address).signIn("ann", "guess").catch(String),
  );
  assert.match((await Promise.race(ipv6)) as string, /Too many sign-in attempts/);
  await from("127.0.0.8").signIn("ann");
  await from("127.0.0.7").signIn("bob");
});

test("a load balancer's health check passes without a cluster, and its idle connection stays open", async () => {
  using shared = await startSharedConsole(`127.0.0.1:${(await freePorts(1))[0]}`, certificates);
  const balancer = new Visitor(shared.url, certificates);
  balancer.headers = { host: "127.0.0.1:1", connection: "keep-alive" };
  const { statusCode, headers } = (await balancer.send("healthz")).resume();
  assert.deepEqual([statusCode, headers["keep-alive"]], [200, "timeout=620"]);
  assert.equal((await balancer.get("")).status, 403);
});

test("behind a proxy that does the TLS, a silent live view sends empty lines", async ({
  signal,
}) => {
  await using server = await ServerProcess.start({ kind: "quorate", flags: quickFlags });
  await using _root = await addTeam({ endpoints: server.endpoint }, team);
  const [clock, origin] = [new ManualClock(), "https://config.example"];
  const address = { host: "127.0.0.1", port: (await freePorts(1))[0]! };
  const login = { username: "", password: "", token: "" };
  const access = {
    endpoints: [server.endpoint],
    tls: undefined,
    login,
    commandTimeoutMs: waitMsMax,
  };
  const sharing = { origin, tls: undefined, trustedProxies: ["127.0.0.1"] };
  const running = await startConsole(access, clock, address, { sharing });
  using _closing = { [Symbol.dispose]: () => running.close() };
  const forward = (name: string, args: object, cookie = "") =>
    fetch(`http://127.0.0.1:${address.port}/api/${name}`, {
      method: "POST",
      headers: { origin, cookie },
      body: JSON.stringify({ args }),
      signal,
    });
  const signedIn = await forward("signIn", { name: "ann", password: "ann's password" });
  const cookie = signedIn.headers.get("set-cookie")!.split(";")[0];
  let response: Response | undefined;
  void forward("watch", { selection: { prefix: "app/" }, after: 1 }, cookie).then(
    (got) => (response = got),
  );
  const { body } = await until("the first line", async () => {
    clock.advance(5000);
    return response;
  });
  assert.match(String(Buffer.from((await body!.getReader().read()).value)), /^\n+$/);
});

test("a member and quorate console share a cluster that demands certificates, and take no rights", async () => {
  const ports = await freePorts(2);
  const [own, apart] = ports.map((port) => `127.0.0.1:${port}`) as [string, string];
  const sharing = (address: string) => [
    `public-url=https://${address}`,
    `https-cert=${member.certFile}`,
    `https-key=${member.keyFile}`,
    `cert=${nameless.certFile}`,
    `key=${nameless.keyFile}`,
  ];
  await using server = await ServerProcess.start({
    kind: "quorate",
    flags: [
      ...quickFlags,
      `--cert-file=${member.certFile}`,
      `--key-file=${member.keyFile}`,
      `--trusted-ca-file=${ca.certFile}`,
      "--client-cert-auth",
      `--quorate-console=${own}`,
      ...sharing(own).map((flag) => `--quorate-console-${flag}`),
    ],
    flagsAt: (plain) =>
      ["listen", "advertise"].map(
        (kind) => `--${kind}-client-urls=${plain.replace("http", "https")}`,
      ),
  });
  const tls = { caFile: ca.certFile, certFile: nameless.certFile, keyFile: nameless.keyFile };
  await using root = await addTeam({ endpoints: server.endpoint, tls }, team);
  await root.put("app/a", "1");
  await until("the console", async () => /serving the console/.exec(server.log)?.[0]);
  const flags = [
    "console",
    `--endpoints=${server.endpoint}`,
    `--cacert=${ca.certFile}`,
    "--command-timeout=60s",
    `--listen=${apart}`,
    ...sharing(apart).map((flag) => `--${flag}`),
  ];
  const printedUrl = /\n {2}(https:\S+)\n/;
  await using served = await runQuorate(flags, printedUrl);
  for (const url of [`https://${own}/`, served.url]) {
    const bob = await new Visitor(url, certificates).signIn("bob");
    const { text, commands } = await bob.ask<{ text: string; commands: { etcdctl: string } }>(
      "value",
      { key: "app/a" },
    );
    assert.equal(text, "1");
    assert.match(commands.etcdctl, /--cacert ca.crt --cert client.crt --key client.key --user bob/);
  }
  const refusals = [
    [["--user=root:secret"], /does not accept a user or a token/],
    [["--auth-jwt-token=a.b.c"], /does not accept a user or a token/],
    [[`--cert=${member.certFile}`, `--key=${member.keyFile}`], /the console as the user "member"/],
  ] as const;
  for (const [more, message] of refusals)
    await assert.rejects(runQuorate([...flags, ...more], printedUrl), message);
});
