// Tests the console's server without a browser: its start, its refusals, its paging and its commands.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { runInNewContext } from "node:vm";
import { gzipSync } from "node:zlib";
import { connect, op, when } from "../../../src/client/index.ts";
import type { ChangeSet, TreeEntry } from "../../../src/centre/console/server/index.ts";
import { escapeBytes } from "../../../src/centre/values/index.ts";
import { run } from "../../e2e/command.ts";
import { freePorts, ServerProcess } from "../../e2e/server-process.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import { tool as toolPath } from "../../go/peers.ts";
import { projectRoot } from "../../support/project-root.ts";
import { until } from "../../support/until.ts";
import { ask, runQuorate, startTestConsole } from "./test-console.ts";

const server = await ServerProcess.start({
  kind: "quorate",
  flags: ["--unsafe-no-fsync", "--bcrypt-cost=4"],
});
const testConsole = await startTestConsole([server.endpoint]);
const { url, etcd } = testConsole;
after(async () => {
  testConsole[Symbol.dispose]();
  await server.dispose();
});

const loggedUrl = /serving the console.*"url":"([^"]+)"/;

async function statusOf(
  method: string,
  path: string,
  headers: Record<string, string> = {},
): Promise<number | undefined> {
  const sent = request(url, { method, path, headers, agent: false }).end(
    method === "POST" ? "{}" : "",
  );
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  return response.resume().statusCode;
}

async function allPages<Item>(name: string, args: object, cursor?: unknown): Promise<Item[]> {
  const { items, next } = await ask<{ items: Item[]; next?: unknown }>(url, name, {
    ...args,
    cursor,
  });
  return next === undefined ? items : [...items, ...(await allPages<Item>(name, args, next))];
}

test("other origins, other host names and files outside the page are refused", async () => {
  const { origin } = new URL(url);
  assert.equal(await statusOf("POST", "/api/cluster", { origin }), 200);
  assert.equal(await statusOf("POST", "/api/cluster"), 403);
  for (const other of ["null", "http://other.example", "http://127.0.0.1:1"])
    assert.equal(await statusOf("POST", "/api/cluster", { origin: other }), 403);
  for (const host of ["other.example", "localhost.example", "127.0.0.1.example:80"]) {
    assert.equal(await statusOf("POST", "/api/cluster", { host, origin: `http://${host}` }), 403);
  }
  for (const path of ["/api/cluster", "/../etcd.js", "/%2e%2e/etcd.js", "/download/x"])
    assert.equal(await statusOf("GET", path), 404);
  assert.equal(await statusOf("POST", "/api/run", { origin, "content-length": "99999999" }), 413);
  await assert.rejects(ask(url, "constructor"), /Unknown API call/);
  assert.match((await fetch(url)).headers.get("content-security-policy")!, /^default-src 'none'/);
  const link =
    url + (await ask<string>(url, "exportKeys", { selection: { prefix: "" }, format: "csv" }));
  assert.deepEqual([(await fetch(link)).status, (await fetch(link)).status], [200, 404]);
});

test("arguments of the wrong shape are refused by name, without their value", async () => {
  await assert.rejects(ask(url, "value"), /Invalid request: key is missing\./);
  await assert.rejects(ask(url, "run", { action: "constructor", args: {} }), /action must be/);
  await assert.rejects(
    ask(url, "run", { action: "addUser", args: { user: "ann", password: 4711 } }),
    { message: "Invalid request: password must be string. Reload the page." },
  );
  assert.deepEqual(await etcd.auth.users(), []);
});

test("the page is smaller than 300 kB compressed", () => {
  const files = ["index.html", "main.js", "style.css"].map((name) =>
    readFileSync(join(projectRoot, "dist/console", name)),
  );
  assert.ok(gzipSync(Buffer.concat(files)).length < 300_000);
});

test("pages of the tree, of changes and of a comparison miss nothing and repeat nothing", async () => {
  const expected: [string, number | undefined][] = [];
  const revisions: number[] = [];
  for (let number = 100; number < 220; number++) {
    const count = number % 3 === 0 ? undefined : 1 + (number % 7);
    const keys = count === undefined ? [""] : Array.from({ length: count }, (_, at) => `::${at}`);
    revisions.unshift(
      (
        await etcd
          .txn()
          .then(...keys.map((key) => op.put(`t::${number}${key}`, "")))
          .commit()
      ).revision,
    );
    expected.push([count === undefined ? `${number}` : `${number}::`, count]);
  }
  const selection = { prefix: "t::" };
  const entries = await allPages<TreeEntry>("tree", { ...selection, separator: "::" });
  assert.deepEqual(
    entries.map(({ name, count }) => [name, count]),
    expected,
  );
  const count = await etcd.count(selection);
  assert.equal(
    (await allPages("compare", { selection: { prefix: "t::10" }, from: "1", to: "" })).length,
    await etcd.count({ prefix: "t::10" }),
  );
  await etcd.compact(revisions[99]!);
  const changes = await allPages<ChangeSet>("changes", { selection });
  assert.deepEqual(
    changes.map(({ revision }) => revision),
    revisions.slice(0, 100),
  );
  const { revision } = await etcd.delete(selection);
  await ask(url, "run", { action: "undo", args: { selection, revision } });
  assert.equal(await etcd.count(selection), count);
});

/** Pastes the command that the console offers for an action. */
async function paste(tool: string, action: string, args: object): Promise<void> {
  if (tool === "the console") return ask(url, "run", { action, args });
  const command = (
    await ask<{ commands: Record<string, string> }>(url, "preview", { action, args })
  ).commands[tool]!;
  if (tool === "TypeScript")
    return runInNewContext(`(async () => { ${command} })()`, {
      etcd,
      op,
      when,
      Buffer,
    }) as Promise<void>;
  const environment = {
    PATH: `${dirname(toolPath("etcdctl"))}:${process.env["PATH"]}`,
    ETCDCTL_COMMAND_TIMEOUT: "60s",
    ETCDCTL_DIAL_TIMEOUT: "60s",
  };
  const { code, stdout, stderr } = await run("bash", ["-c", command], { environment });
  assert.ok(code === 0 && !stdout.includes('"code"'), `${command}\n${stdout}${stderr}`);
}

for (const tool of ["the console", "etcdctl", "curl", "TypeScript"]) {
  test(`${tool} does what the preview says, whatever the key contains`, async () => {
    for (const bytes of [
      Buffer.from('-it\'s "$(echo x)" `echo y` \\ !é) '),
      Buffer.from("a\n\xff", "latin1"),
    ]) {
      const key = escapeBytes(bytes);
      await paste(tool, "put", { key, text: key, encoding: "escaped", lease: "", modRevision: 0 });
      assert.deepEqual(Buffer.from((await etcd.get(bytes))!.bytes), bytes);
      await paste(tool, "remove", { selection: { key } });
      assert.equal(await etcd.get(bytes), undefined);
    }
    const role = "-a 'role'";
    await etcd.auth.addUser(tool, "secret");
    await paste(tool, "addRole", { role });
    await paste(tool, "allow", { role, access: "write", covers: "prefix", key: "a/" });
    await paste(tool, "grantRole", { role, user: tool });
    const writers = (key: string) =>
      ask<{ name: string }[]>(url, "whoMay", { access: "write", key });
    assert.deepEqual([(await writers("a/b"))[0]?.name, await writers("a0")], [tool, []]);
    await paste(tool, "disallow", { role, from: "a/", to: "a0" });
    for (const action of ["revokeRole", "deleteRole", "deleteUser"])
      await paste(tool, action, { role, user: tool });
    await paste(tool, "grantLease", { seconds: "600" });
    const id = (await etcd.leases.ids())[0]!.toString(16);
    for (const action of ["renewLease", "revokeLease"]) await paste(tool, action, { id });
    await paste(tool, "addLearner", { peerUrl: `http://127.0.0.1:${(await freePorts(1))[0]}` });
    const learner = (await etcd.cluster.members()).find(({ isLearner }) => isLearner)!;
    await paste(tool, "removeMember", { id: learner.id.toString(16) });
    assert.deepEqual(
      [await etcd.auth.users(), await etcd.auth.roles(), await etcd.leases.ids()],
      [[], [], []],
    );
  });
}

test("quorate serve offers the console, and etcd only with its flag", async () => {
  assert.doesNotMatch(server.log, loggedUrl);
  await using asked = await ServerProcess.start({
    kind: "quorate",
    flags: ["--quorate-console=0"],
  });
  using home = mkdtempDisposableSync(join(tmpdir(), "quorate-console-"));
  const [client, peers] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  await using served = await runQuorate(
    [
      "serve",
      `--data-dir=${home.path}`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peers}`,
    ],
    loggedUrl,
  );
  const statusAt = async (url: string): Promise<number> => {
    const headers = { origin: "https://example.org" };
    return (await fetch(`${url}/v3/kv/put`, { method: "POST", headers, body: '{"key":"YQ=="}' }))
      .status;
  };
  assert.equal(await statusAt(client!), 403, "quorate serve refuses other origins");
  assert.equal(await statusAt(`http://${asked.endpoint}`), 200, "etcd keeps etcd's default");
  for (const each of [
    served.url,
    await until("the console", async () => loggedUrl.exec(asked.log)?.[1]),
  ]) {
    assert.match(await (await fetch(each)).text(), /Quorate console/);
    assert.deepEqual(await ask(each, "identity"), {
      user: "",
      scopes: [],
      isReadOnly: false,
      showsAuthors: false,
      readsEverything: true,
      isSignedIn: false,
    });
  }
});

test("quorate console reaches Go's etcd over TLS, behind a secret path", async () => {
  const flagsAt = (plain: string): string[] =>
    ["listen", "advertise"].map(
      (kind) => `--${kind}-client-urls=${plain.replace("http", "https")}`,
    );
  await using secure = await ServerProcess.start({
    kind: "etcd",
    flags: ["--auto-tls", "--bcrypt-cost=4"],
    flagsAt,
  });
  const caFile = join(secure.dataDirectory, "fixtures/client/cert.pem");
  await using client = connect({
    endpoints: secure.endpoint,
    tls: { caFile },
    timeoutMs: waitMsMax,
  });
  await client.auth.addUser("root", "secret");
  await client.auth.grantRole("root", "root");
  await client.auth.enable();
  const flags = [
    "console",
    `--endpoints=${secure.endpoint}`,
    `--cacert=${caFile}`,
    "--user=root:secret",
    "--command-timeout=60s",
    "--listen=0",
  ];
  await using served = await runQuorate(flags, /(http:\S+)\n/);
  assert.partialDeepStrictEqual(await ask(served.url, "identity"), { user: "root", scopes: [] });
  assert.doesNotMatch(
    JSON.stringify(await ask(served.url, "preview", { action: "addRole", args: { role: "a" } })),
    /secret/,
  );
  assert.equal((await fetch(new URL("/", served.url))).status, 403);
  await assert.rejects(
    runQuorate([...flags, "--listen=nonsense"], /(http:)/),
    /must be a loopback address/,
  );
});
