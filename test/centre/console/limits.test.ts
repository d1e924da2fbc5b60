// Searches and tables that reach a limit, and actions that etcd would let fail quietly.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Etcd, op } from "../../../src/client/index.ts";
import { Txn } from "../../../src/client/txn.ts";
import { CallError } from "../../../src/client/wire/index.ts";
import { errors } from "../../../src/core/errors/index.ts";
import type { ChangeSet } from "../../../src/centre/console/server/index.ts";
import { bothKinds, freePorts, ServerProcess } from "../../e2e/server-process.ts";
import { addTeam, passwordOf } from "./team.ts";
import { ask, startTestConsole } from "./test-console.ts";

const flags = ["--unsafe-no-fsync", "--bcrypt-cost=4", "--max-txn-ops=10000"];

async function fill(etcd: Etcd, prefix: string, count: number): Promise<void> {
  const puts = Array.from({ length: count }, (_, at) => op.put(`${prefix}${10_000 + at}`, "1"));
  await etcd
    .txn()
    .then(...puts)
    .commit();
}

for (const kind of bothKinds)
  test(`a search goes on, or says where it stopped, on ${kind}`, async () => {
    await using server = await ServerProcess.start({ kind, flags });
    using testConsole = await startTestConsole([server.endpoint]);
    const { url, etcd } = testConsole;

    await etcd.put("gone/x", "1");
    await etcd.delete("gone/x");
    for (let round = 0; round < 70; round++) {
      await etcd.put("busy", "1");
      await etcd.delete("busy");
    }
    await etcd.put("busy", "1");
    const deleted = { selection: { prefix: "" }, onlyDeletions: true };
    const { items } = await ask<{ items: ChangeSet[] }>(url, "changes", deleted);
    assert.deepEqual(
      items.map(({ edits }) => edits[0]!.key),
      ["gone/x"],
    );

    const { lease } = await ask<{ lease: string }>(url, "run", {
      action: "grantLease",
      args: { seconds: "600" },
    });
    await etcd.put("app/leader", "", { lease: BigInt(`0x${lease}`) });
    await fill(etcd, "app/config/", 9999);
    const search = () => ask<{ stoppedAt?: string }>(url, "leases", { text: "app/", page: 1 });
    const whole = await search();
    assert.partialDeepStrictEqual(whole, { items: [{ id: lease }], page: 0 });
    assert.equal(whole.stoppedAt, undefined);
    await etcd.put("app/config/more", "");
    assert.partialDeepStrictEqual(await search(), { count: 0, stoppedAt: "app/leader" });
  });

test("a table leaves out the prefix that would take it beyond its limit", async () => {
  await using server = await ServerProcess.start({ kind: "quorate", flags });
  using testConsole = await startTestConsole([server.endpoint]);
  const { url, etcd } = testConsole;
  const environments = ["staging", "prod"].map((name) => ({ name, prefixes: [`${name}/`] }));
  await etcd.put(
    "_quorate/applications/big/definition",
    JSON.stringify({ version: 1, environments }),
  );
  await etcd.put("staging/a", "1");
  for (const folder of "abcd") await fill(etcd, `prod/${folder}/`, 10_000);
  assert.partialDeepStrictEqual(await ask(url, "application", { name: "big" }), {
    table: { rowCount: 1, environments: [{}, { unread: [{ prefix: "prod/", why: "too-large" }] }] },
  });
  const route = { application: "big", source: "staging", target: "prod", start: 0 };
  await assert.rejects(ask(url, "environments", route), /prod\/ has too many keys/);
});

for (const kind of bothKinds)
  test(`a password or a permission that would not do what it says is named, on ${kind}`, async () => {
    await using server = await ServerProcess.start({ kind, flags });
    const body = JSON.stringify({ name: "cert", options: { no_password: true } });
    await fetch(`http://${server.endpoint}/v3/auth/user/add`, { method: "POST", body });
    await using root = await addTeam(
      { endpoints: server.endpoint },
      { dev: { "app/": "readwrite" } },
    );
    using testConsole = await startTestConsole([server.endpoint]);
    const { url } = testConsole;
    const login = await ask<string>(url, "signIn", { name: "root", password: passwordOf("root") });

    async function warningsOf(access: string, key: string): Promise<string> {
      const args = { role: "dev", access, covers: "prefix", key };
      const plan = await ask<{ warnings: string[] }>(
        url,
        "preview",
        { action: "allow", args },
        { login },
      );
      return plan.warnings.join();
    }
    assert.match(await warningsOf("read", "app/"), /dev loses its permission to write/);
    assert.deepEqual(
      [await warningsOf("readwrite", "app/"), await warningsOf("read", "app/a/")],
      ["", ""],
    );

    const change = (user: string) =>
      ask(url, "run", { action: "changePassword", args: { user, password: "new" } }, { login });
    await assert.rejects(change("cert"), /cannot have a password/);
    await change("dev");
    await root.auth.authenticate("dev", "new");
    await change("root");
  });

test("a write that the cluster does not confirm is unknown, and its ticket never runs again", async (t) => {
  await using server = await ServerProcess.start({ kind: "quorate", flags });
  using testConsole = await startTestConsole([server.endpoint], {}, 3000);
  const { url, etcd } = testConsole;
  const { memberId } = await etcd.maintenance.status();
  const removal = { action: "removeMember", args: { id: memberId.toString(16) } };
  assert.match(JSON.stringify(await ask(url, "preview", removal)), /this page will stop working/);

  // The client sends a write only to a member that has just served one of its calls.
  await ask(url, "run", { action: "addRole", args: { role: "first" } });
  const ticket = await ask<string>(url, "newTicket");
  const run = () => ask(url, "run", { action: "addRole", args: { role: "once" }, ticket });
  const prototype = Object.getPrototypeOf(etcd.auth) as Etcd["auth"];
  const addRole = Reflect.get(prototype, "addRole");
  const sent = t.mock.method(prototype, "addRole", function (this: Etcd["auth"], role: string) {
    process.kill(server.pid, "SIGSTOP");
    return addRole.call(this, role).finally(() => process.kill(server.pid, "SIGCONT"));
  });
  await assert.rejects(run(), { cause: "outcomeUnknown" });
  await assert.rejects(run(), { cause: "outcomeUnknown" });
  assert.equal(sent.mock.callCount(), 1);
});

for (const kind of bothKinds)
  test(`a write to a full database is unknown only if its key has changed, on ${kind}`, async (t) => {
    const quota = "--quota-backend-bytes=1000000";
    await using server = await ServerProcess.start({ kind, flags: [...flags, quota] });
    using testConsole = await startTestConsole([server.endpoint]);
    const { url, etcd } = testConsole;
    const create = (key: string, text: string) =>
      ask(url, "run", {
        action: "put",
        args: { key, text, encoding: "text", lease: "", modRevision: 0 },
      });
    // A write that crosses the quota while it is applied gets the same error.
    const commit = Reflect.get(Txn.prototype, "commit") as Txn["commit"];
    const { code, message } = errors.noSpace();
    let isSent = false;
    const crossing = t.mock.method(Txn.prototype, "commit", async function (this: Txn) {
      const response = await commit.call(this);
      if ((await etcd.get("crossing"))?.modRevision !== response.revision || isSent)
        return response;
      isSent = true;
      throw new CallError(code, message, { isOutcomeUnknown: true });
    });
    const file = { name: "a.env", base64: btoa("crossing=1") };
    const args = { file, prefix: "", format: "automatic" };
    const report = await ask(url, "run", { action: "importFile", args });
    assert.match(JSON.stringify(report), /1 key may or may not have been changed/);
    crossing.mock.restore();

    await assert.rejects(create("large", "x".repeat(1_200_000)), /database is full/);
    await assert.rejects(create("small", "1"), { message: /database is full/, cause: "other" });
    assert.equal(await etcd.get("small"), undefined);
  });

test("an action on a member does not wait for its whole timeout while another is down", async () => {
  await using server = await ServerProcess.start({ kind: "quorate", flags });
  const timeoutMs = 30_000;
  const down = `127.0.0.1:${(await freePorts(1))[0]}`;
  using testConsole = await startTestConsole([server.endpoint, down], {}, timeoutMs);
  const startMs = performance.now();
  await ask(testConsole.url, "preview", { action: "moveLeader", args: { id: "1" } });
  assert.ok(performance.now() - startMs < timeoutMs);
});

test("a console on loopback shows charts only to a user who may read every key", async () => {
  await using server = await ServerProcess.start({ kind: "quorate", flags });
  await using _root = await addTeam(
    { endpoints: server.endpoint },
    { narrow: { "a/": "read" }, wide: { "": "read" } },
  );
  using testConsole = await startTestConsole([server.endpoint]);
  const { url } = testConsole;
  async function metricsFor(name: string): Promise<{ members: object[] }> {
    const login = await ask<string>(url, "signIn", { name, password: passwordOf(name) });
    return ask(url, "metrics", {}, { login });
  }
  await assert.rejects(metricsFor("narrow"), /permission to read all keys/);
  assert.equal((await metricsFor("wide")).members.length, 1);
});
