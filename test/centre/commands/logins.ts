// What the commands may write with each kind of login. Every tier runs these tests on its own servers.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { connect, type Etcd } from "../../../src/client/index.ts";
import { commit } from "../../../src/centre/writes/index.ts";
import { makeCertificates } from "../console/team.ts";
import { freePorts, type ServerOptions, ServerProcess } from "../../e2e/server-process.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import { fileOf } from "./pipeline.ts";
import { fill, outputOf, quorate, refusalOf, smallQuota } from "../../support/quorate.ts";
import { cheapPasswords, connectAs, enableAuth } from "./team.ts";

type Server = Pick<ServerOptions, "kind" | "program">;
type FlagsAt = ServerOptions["flagsAt"];

/** More than one flat transaction takes. */
export const manyWrites = (prefix: string) =>
  Array.from({ length: 300 }, (_, at) => ({
    key: Buffer.from(`${prefix}k${at}`),
    replaces: 0,
    value: Buffer.from("1"),
  }));

const schema = {
  properties: { pool: { type: "integer" }, salt: { type: "string", writeOnly: true } },
};

async function start(t: TestContext, server: Server, flagsAt?: FlagsAt): Promise<string> {
  const member = await ServerProcess.start({
    ...server,
    flags: ["--unsafe-no-fsync", cheapPasswords],
    flagsAt,
  });
  t.after(() => member.dispose());
  return member.endpoint;
}

function clientOf(t: TestContext, user: string, endpoint: string): Etcd {
  const etcd = connectAs(user, endpoint);
  t.after(() => etcd.close());
  return etcd;
}

/** `dev` is a developer and `rel` a releaser of shop's production. */
export async function startShop(t: TestContext, server: Server, flagsAt?: FlagsAt) {
  const endpoint = await start(t, server, flagsAt);
  await enableAuth(endpoint, ["dev", "rel"]);
  const root = clientOf(t, "root", endpoint);
  const admin = (...words: string[]) => outputOf(root, "--user=root:pw", "app", ...words);
  await admin("create", "shop", "--env=prod");
  await admin("grant", "shop", "dev", "--env=prod", "--as=developer", "--yes");
  await admin("grant", "shop", "rel", "--env=prod", "--as=releaser", "--yes");
  await root.put("_quorate/applications/shop/schema", JSON.stringify(schema));
  const tokenOf = async (user: string): Promise<string> =>
    `--auth-jwt-token=${await root.auth.authenticate(user, "pw")}`;
  const importOf = (settings: object): string[] => [
    "import",
    fileOf("settings.json", JSON.stringify(settings)),
    "--prefix=shop/prod/",
  ];
  return { root, admin, tokenOf, importOf };
}

function testLargeChanges(name: string, server: Server): void {
  void test(`the server refuses a large change with one forbidden key, wherever it is (${name})`, async (t) => {
    const endpoint = await start(t, server);
    await enableAuth(endpoint);
    const root = clientOf(t, "root", endpoint);
    await root.auth.allow("app", "read", { prefix: "prod/" });
    await root.put("prod/a", "0");
    const ann = clientOf(t, "ann", endpoint);
    const { modRevision } = (await root.get("prod/a"))!;
    for (const at of [0, 1, 150, 300]) {
      for (const value of [Buffer.from("1"), undefined]) {
        const forbidden = { key: Buffer.from("prod/a"), replaces: modRevision, value };
        const writes = [...manyWrites("app/")] as (typeof forbidden)[];
        writes.splice(at, 0, forbidden);
        await assert.rejects(commit(ann, { writes }), /permission denied/);
      }
    }
    assert.equal(await commit(ann, { writes: manyWrites("app/") }), modRevision + 1);
    assert.equal(await root.count({ prefix: "app/" }), 300);
  });

  void test(`the NOSPACE alarm stops a large change, unless it only deletes (${name})`, async (t) => {
    const endpoints = await start(t, server, () => smallQuota);
    await using etcd = connect({ endpoints, timeoutMs: waitMsMax });
    const replaces = await commit(etcd, { writes: manyWrites("old/") });
    await fill(etcd);
    const deletions = manyWrites("old/").map(({ key }) => ({ key, replaces, value: undefined }));
    const mixed = [...deletions, ...manyWrites("new/")];
    for (const writes of [manyWrites("new/"), mixed])
      await assert.rejects(commit(etcd, { writes }), /database space exceeded/);
    assert.equal(await etcd.count({ prefix: "new/" }), 0);
    await commit(etcd, { writes: deletions });
    assert.equal(await etcd.count({ prefix: "old/" }), 0);
  });
}

export function testLogins(name: string, server: Server): void {
  testLargeChanges(name, server);

  void test(`a JWT gets the applications and the review of its user (${name})`, async (t) => {
    const key = fileOf("key", "a key that is only used to sign this test's tokens");
    const jwt = `--auth-token=jwt,priv-key=${key},sign-method=HS256`;
    const { root, tokenOf, importOf } = await startShop(t, server, () => [jwt]);
    const rel = await tokenOf("rel");
    assert.match(await outputOf(root, rel, "app", "list"), /^shop {2}prod/);
    assert.match(await refusalOf(root, rel, ...importOf({ pool: "ten" })), /pool/);
    await outputOf(root, rel, ...importOf({ pool: 10, salt: "hush" }));
    assert.equal(await root.get("shop/prod/salt"), undefined);
    assert.equal((await root.get("secrets/shop/prod/salt"))?.text, "hush");

    const many = Object.fromEntries(manyWrites("").map(({ key }) => [String(key), "text"]));
    await refusalOf(root, await tokenOf("dev"), ...importOf(many));
    assert.equal(await root.count({ prefix: "shop/prod/k" }), 0);
    await outputOf(root, rel, ...importOf(many));
    assert.equal(await root.count({ prefix: "shop/prod/k" }), 300);
  });

  void test(`a certificate's name may have any characters (${name})`, async (t) => {
    using certificates = await makeCertificates();
    const { ca, member } = certificates;
    const [port] = await freePorts(1);
    const secure = { endpoints: [`https://127.0.0.1:${port}`] };
    const { root, admin, importOf } = await startShop(t, server, (plain) => [
      `--listen-client-urls=${plain},${secure.endpoints[0]}`,
      `--cert-file=${member.certFile}`,
      `--key-file=${member.keyFile}`,
      `--trusted-ca-file=${ca.certFile}`,
      "--client-cert-auth",
    ]);
    for (const [at, user] of ["Doe, Jane", "jane+ci@example.com", 'Zoë "Z" <z>'].entries()) {
      await root.auth.addUser(user, "pw");
      await admin("grant", "shop", user, "--env=prod", "--as=releaser", "--yes");
      const { certFile, keyFile } = await certificates.issue(`user${at}`, user);
      const login = [`--cacert=${ca.certFile}`, `--cert=${certFile}`, `--key=${keyFile}`];
      await outputOf(secure, ...login, ...importOf({ salt: user }), "--overwrite=salt");
      assert.equal((await root.get("secrets/shop/prod/salt"))?.text, user);
      await root.delete("secrets/shop/prod/salt");
    }
  });

  void test(`a simple token never writes without the review (${name})`, async (t) => {
    const { root, tokenOf, importOf } = await startShop(t, server);
    const secret = { salt: "hush" };
    const { status, out, err } = await quorate(root, await tokenOf("rel"), ...importOf(secret));
    // Only Quorate can say whose token it is.
    if (server.kind === "quorate") assert.equal(status, 0, err);
    else {
      assert.notEqual(status, 0);
      assert.match(err, /cannot review the change.*does not say which user/);
    }
    assert.doesNotMatch(out + err, /hush/);
    assert.equal(await root.count({ prefix: "shop/" }), 0);

    // Root and a reader of all definitions need no name.
    assert.match(await refusalOf(root, await tokenOf("root"), ...importOf({ pool: "x" })), /pool/);
    await root.auth.allow("app", "read", { prefix: "_quorate/applications/" });
    await outputOf(root, await tokenOf("rel"), ...importOf(secret));
    assert.equal(await root.get("shop/prod/salt"), undefined);
    assert.equal((await root.get("secrets/shop/prod/salt"))?.text, "hush");
  });
}
