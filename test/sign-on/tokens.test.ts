// Which tokens a member accepts, and what they may do.
import assert from "node:assert/strict";
import { createPublicKey, generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { SignJWT, UnsecuredJWT } from "jose";
import { ownServiceDescriptors, serviceDescriptors } from "../../src/core/proto/index.ts";
import { callUnary, GrpcChannel, parseEndpoint } from "../../src/io/grpc-client/index.ts";
import { etcdctl } from "../e2e/command.ts";
import { ServerProcess } from "../e2e/server-process.ts";
import { changeOf, connectAs, namesAt } from "../centre/commands/team.ts";
import { startProxy } from "../proxy/proxy-process.ts";
import { untilTrue } from "../support/until.ts";
import {
  addPerson,
  ann,
  connectWithToken,
  newKey,
  nowSeconds,
  post,
  refused,
  startMember,
  TestIssuer,
  whoIs,
} from "./test-issuer.ts";

const issuer = await TestIssuer.start("RS256");
const pipelines = {
  audiences: ["ci"],
  name: { claim: "sub", prefix: "ci/" },
  require: { owner: "0471", protected: true },
};
issuer.writeFile([
  issuer.entry({ login: { clientId: "prod", scopes: ["email"] } }),
  issuer.entry(pipelines),
]);
const auditPath = join(issuer.folder, "audit.log");
const server = await startMember(issuer, `--quorate-audit-log=${auditPath}`, "--log-level=debug");
const { endpoint } = server;
after(async () => {
  await server.dispose();
  issuer[Symbol.dispose]();
});

const expectAll = async (
  cases: readonly (readonly [Promise<string> | string, string])[],
): Promise<void> => {
  for (const [token, expected] of cases) assert.equal(await whoIs(endpoint, await token), expected);
};

test("a token of 16 kB works over gRPC, JSON and the proxy, and with Go's etcdctl", async (t) => {
  const fresh = (): Promise<string> =>
    issuer.token({ filler: randomBytes(9000).toString("base64") });
  assert.ok((await fresh()).length > 16_384);
  const proxy = await startProxy(t, "quorate", endpoint);
  for (const address of [endpoint, proxy.address]) {
    await using etcd = connectWithToken(address, await fresh());
    await etcd.put("app/large", address);
    await assert.rejects(etcd.put("other", ""), /permission denied/);
    const { stdout, stderr } = await etcdctl(address, [
      `--auth-jwt-token=${await fresh()}`,
      "get",
      "app/large",
    ]);
    assert.equal(stdout, `app/large\n${address}\n`, stderr);
  }
  const response = await post(endpoint, "kv/put", await fresh(), { key: btoa("app/json") });
  assert.equal(response.status, 200);
  const huge = await issuer.token({ filler: "x".repeat(30_000) });
  assert.equal(await whoIs(endpoint, huge), refused("it is longer than 32 KiB"));
});

test("a token that the provider has not signed is refused", async () => {
  const [{ jwk }] = issuer.keys as [(typeof issuer.keys)[0]];
  const pem = createPublicKey({ key: jwk, format: "jwk" }).export({ type: "spki", format: "pem" });
  const withSecret = new SignJWT(issuer.claims()).setProtectedHeader({
    alg: "HS256",
    kid: jwk.kid,
  });
  const own = await newKey(jwk.kid, "RS256");
  const good = await issuer.token();
  const [header, , signature] = good.split(".");
  const [, otherClaims] = (await issuer.token()).split(".");
  const notPublic = (alg: string): string =>
    refused(`its algorithm "${alg}" is not a signature with a public key`);
  const wrong = refused("its signature is wrong");
  await expectAll([
    [good, ann],
    [`${header}.${otherClaims}.${signature}`, wrong],
    [good.slice(0, -4), wrong],
    [new UnsecuredJWT(issuer.claims()).encode(), notPublic("none")],
    [withSecret.sign(Buffer.from(pem)), notPublic("HS256")],
    [issuer.token({}, own), wrong],
    [issuer.token({}, own, { jwk: own.jwk, kid: undefined }), wrong],
    [issuer.token({}, own, { kid: "other" }), refused('the provider has no key "other"')],
    [issuer.token({}, undefined, { kid: undefined }), ann],
    ["a.b.c", "16 etcdserver: invalid auth token"],
    [good, ann],
  ]);
});

test("an unusual key is accepted, or its problem is named", async () => {
  using other = await TestIssuer.start();
  const [good] = other.keys;
  const weak = generateKeyPairSync("rsa", { modulusLength: 1024 });
  const keys = [
    { ...good!.jwk, alg: null, use: null },
    { ...weak.publicKey.export({ format: "jwk" }), kid: "weak" },
    { ...good!.jwk, kid: "damaged", x: "AAAA" },
  ];
  other.override = (request, response) =>
    request.url === "/keys"
      ? response.end(JSON.stringify({ keys }))
      : other.respond(request, response);
  await using member = await startMember(other);
  const text = [{ alg: "RS256", kid: "weak" }, other.claims()]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  const signature = sign("sha256", Buffer.from(text), weak.privateKey).toString("base64url");
  const tokens = [
    await other.token(),
    `${text}.${signature}`,
    await other.token({}, good, { kid: "damaged" }),
  ];
  assert.deepEqual(await Promise.all(tokens.map((token) => whoIs(member.endpoint, token))), [
    ann,
    refused('the provider\'s key "weak" has 1024 bits, and needs 2048'),
    refused('the provider\'s key "damaged" is not a valid key'),
  ]);
});

test("no token causes a request to an address that is not in the file", async () => {
  using other = await TestIssuer.start();
  const links = { jku: `${other.url}/keys`, x5u: `${other.url}/keys` };
  await expectAll([
    [other.token(), refused(`its issuer "${other.url}" is not one of this member's providers`)],
    [other.token({ iss: issuer.url }, undefined, links), refused("its signature is wrong")],
  ]);
  assert.deepEqual(other.requests, []);
});

test("a token must be meant for this cluster, and for one entry", async () => {
  const accepts = 'but this cluster accepts "prod", "ci"';
  await addPerson(endpoint, "ci/deploy");
  const pipeline = { aud: "ci", sub: "deploy", owner: "0471", protected: "true" };
  const lacks = (claim: string): string =>
    refused(`its claim "${claim}" lacks the value that this cluster requires`);
  await expectAll([
    [issuer.token({ aud: "staging" }), refused(`its audience is "staging", ${accepts}`)],
    [issuer.token({ aud: undefined }), refused(`its audience is (none), ${accepts}`)],
    [issuer.token({ aud: ["account", "prod"] }), ann],
    [
      issuer.token({ aud: ["ci", "prod"] }),
      refused("its audiences match several of this member's providers"),
    ],
    [issuer.token(pipeline), "ci/deploy"],
    [issuer.token({ ...pipeline, protected: true }), "ci/deploy"],
    [issuer.token({ ...pipeline, protected: false }), lacks("protected")],
    [issuer.token({ ...pipeline, owner: 471 }), lacks("owner")],
    [issuer.token({ groups: "dev" }), ann],
    [issuer.token({ groups: ["developers"] }), lacks("groups")],
    [issuer.token({ groups: [["dev"]] }), lacks("groups")],
    [issuer.token({ groups: undefined }), lacks("groups")],
    [issuer.token({ events: {} }), refused("it is a security event, not a login")],
  ]);
});

test("a token lasts at most two hours, and the provider's clock may be a minute ahead", async () => {
  const now = nowSeconds();
  const early = refused("it is not valid yet; check the clocks of the member and the provider");
  const long = refused("it lasts longer than the provider's maxLifetime of 2h0m0s");
  await expectAll([
    [issuer.token({ exp: now - 1 }), refused("it has expired")],
    [issuer.token({ exp: undefined }), refused("it has no expiry")],
    [issuer.token({ iat: now + 55, nbf: now + 55, exp: now + 55 + 7200 }), ann],
    [issuer.token({ iat: now + 600 }), early],
    [issuer.token({ nbf: now + 600 }), early],
    [issuer.token({ exp: now + 30 * 86_400 }), long],
    [issuer.token({ iat: now - 30 * 86_400 }), long],
    [issuer.token({ iat: undefined, exp: now + 30 * 86_400 }), long],
    [issuer.token({ iat: undefined }), ann],
  ]);
});

test("a token acts only as an existing user with its exact name and no password", async () => {
  const nameless = refused('it has no name in the claim "email"');
  const unverified = refused("the provider has not verified its email address (email_verified)");
  await addPerson(endpoint, "sso/");
  await addPerson(endpoint, "sso/\uFFFD");
  await expectAll([
    [issuer.token({ email: "root" }), refused('there is no user "sso/root"')],
    [issuer.token({ email: "Ann@example.com" }), refused('there is no user "sso/Ann@example.com"')],
    [
      issuer.token({ email: "bob@example.com" }),
      refused('the user "sso/bob@example.com" has a password, and must use it'),
    ],
    [issuer.token({ email: "" }), nameless],
    [issuer.token({ email: ["ann@example.com"] }), nameless],
    [issuer.token({ email: "\uD800" }), refused(String.raw`the name "\ud800" is not printable`)],
    [issuer.token({ email_verified: false }), unverified],
    [issuer.token({ email_verified: undefined }), unverified],
    [issuer.token({ username: "root", revision: 1 }), ann],
  ]);
});

test("every method that reads a token refuses one without a user, and proposes nothing", async (t) => {
  await using root = connectAs("root", endpoint);
  const before = await root.maintenance.status();
  const channel = new GrpcChannel({
    endpoints: [parseEndpoint(endpoint)],
    dialTimeoutMs: 60_000,
    receiveBytesMax: 1024,
  });
  t.after(() => channel.close());
  const metadata = { token: [await issuer.token({ email: "eve@example.com" })] };
  const paths = Object.values({ ...serviceDescriptors, ...ownServiceDescriptors })
    .flat()
    .map(({ path }) => path)
    .filter((path) => !/\/Authenticate$|\/Providers$|^\/grpc\.health/.test(path));
  assert.ok(paths.length > 50);
  for (const path of paths) {
    const call = callUnary(channel, { path, metadata }, new Uint8Array());
    await assert.rejects(call, { message: /there is no user "sso\/eve@example.com"/ }, path);
  }
  assert.equal((await root.maintenance.status()).raftIndex, before.raftIndex);
});

test("a change of roles does not outdate a token", async () => {
  const token = await issuer.token();
  await using etcd = connectWithToken(endpoint, token);
  await using root = connectAs("root", endpoint);
  await assert.rejects(etcd.put("new/a", ""), /permission denied/);
  await root.auth.allow("app", "readwrite", { prefix: "new/" });
  assert.equal((await post(endpoint, "kv/put", token, { key: btoa("new/a") })).status, 200);
});

test("anybody may list the providers, and every login may ask for its name", async () => {
  const { providers } = (await (await post(endpoint, "quorate/providers", "")).json()) as {
    providers: Record<string, unknown>[];
  };
  const { clock, ...people } = providers[0]!;
  assert.ok(clock);
  assert.deepEqual(people, {
    issuer: issuer.url,
    audiences: ["prod"],
    name_claim: "email",
    name_prefix: "sso/",
    login: { client_id: "prod", scopes: ["email"] },
    key_count: "1",
  });
  const login = await post(endpoint, "auth/authenticate", "", { name: "root", password: "pw" });
  await expectAll([
    [((await login.json()) as { token: string }).token, "root"],
    ["", "3 etcdserver: user name is empty"],
  ]);
});

test("a flood of bad tokens delays neither a known token nor a password", async () => {
  const known = await issuer.token();
  assert.equal(await whoIs(endpoint, known), ann);
  const unknownKey = await issuer.token({}, await newKey("unknown"));
  const requestsBefore = issuer.requests.length;
  const sinceMs = performance.now();
  const flood = Array.from({ length: 300 }, (_, at) =>
    whoIs(endpoint, at % 2 === 0 ? unknownKey : `${known}${at}`),
  );
  await using root = connectAs("root", endpoint);
  await root.put("during", "the flood");
  await expectAll([
    [known, ann],
    [issuer.token(), ann],
  ]);
  for (const outcome of await Promise.all(flood)) assert.match(outcome, /^1[46] /);
  const refreshesMax = 2 + (performance.now() - sinceMs) / 3000;
  assert.ok(issuer.requests.length - requestsBefore <= 2 * refreshesMax);
});

test("authors and the audit log name the person, no log has a token, and Go's etcd opens the data", async () => {
  const [good, bad] = await Promise.all([issuer.token(), issuer.token({ aud: "staging" })]);
  await using etcd = connectWithToken(endpoint, good);
  const change = changeOf("app/named", await etcd.put("app/named", "by ann"));
  assert.deepEqual(await namesAt(endpoint, [change]), [ann]);
  await post(endpoint, "kv/put", bad, { key: btoa("app/refused") });
  const audit = (): string => readFileSync(auditPath, "utf8");
  await untilTrue("the audit log has the refusal", () => audit().includes("app/refused"));
  assert.match(audit(), /"user":"sso\/ann@example.com".*app\/named/);
  assert.match(audit(), /app\/refused.*"refused".*its audience is/);
  assert.match(server.log, /refused the token of a provider/);
  const pages = ["metrics", "debug/vars"].map(async (page) =>
    (await fetch(`http://${endpoint}/${page}`)).text(),
  );
  for (const text of [server.log, audit(), ...(await Promise.all(pages))])
    assert.doesNotMatch(text, /eyJ[\w-]{20}/);

  await server.end("SIGTERM");
  const flags = [`--data-dir=${server.dataDirectory}`];
  await using go = await ServerProcess.start({ kind: "etcd", flags });
  const read = await etcdctl(go.endpoint, ["--user=root:pw", "get", "app/named"]);
  assert.equal(read.stdout, "app/named\nby ann\n", read.stderr);
  const user = await etcdctl(go.endpoint, ["--user=root:pw", "user", "get", ann]);
  assert.match(user.stdout, /Roles: app/);
  assert.match(
    (await etcdctl(go.endpoint, [`--auth-jwt-token=${good}`, "get", "app/named"])).stderr,
    /invalid auth token/,
  );
});

test("etcd's own JWTs work next to a provider's, even if they name an issuer", async () => {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const keyPath = join(issuer.folder, "jwt.key");
  writeFileSync(keyPath, privateKey.export({ type: "pkcs8", format: "pem" }));
  await using member = await startMember(
    issuer,
    `--auth-token=jwt,priv-key=${keyPath},sign-method=ES256`,
  );
  const own = new SignJWT({ iss: "vault", username: "root", revision: 1 }).setProtectedHeader({
    alg: "ES256",
  });
  assert.equal(await whoIs(member.endpoint, await own.sign(privateKey)), "root");
  assert.equal(
    await whoIs(member.endpoint, await issuer.token({ username: "root", revision: 1 })),
    ann,
  );
  assert.doesNotMatch(member.log, /failed to parse a JWT/);
});
