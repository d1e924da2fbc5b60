// Every role of an application tries every action through etcdctl, the commands and the console, on Go's etcd
// and on Quorate. An attempt is judged by its effect, and not by what it reports.
import assert from "node:assert/strict";
import { test } from "node:test";
import { etcdctl } from "../../e2e/command.ts";
import { fileOf } from "../commands/pipeline.ts";
import { outputOf, quorate } from "../../support/quorate.ts";
import { kinds } from "../../client/servers.ts";
import { type Office, startOffice } from "./office.ts";
import { passwordOf } from "./team.ts";

const roles = ["developer", "releaser", "machine", "shared"] as const;
type Role = (typeof roles)[number];

const definitionKey = "_quorate/applications/shop/definition";
const prod = ["--app=shop", "--env=prod"];
const stored = {
  "shop/shared/level": "value-of-shared",
  "shop/prod/name": "value-of-prod",
  "shop/staging/name": "value-of-staging",
  "bank/prod/name": "value-of-bank",
  "secrets/shop/prod/merchant": "secret-of-prod",
  "secrets/shop/staging/merchant": "secret-of-staging",
  "secrets/bank/prod/merchant": "secret-of-bank",
};

/** Each way returns all that the user sees. */
interface Actor {
  readonly etcdctl: (...words: string[]) => Promise<string>;
  readonly command: (...words: string[]) => Promise<string>;
  readonly call: (name: string, args: object) => Promise<string>;
  readonly act: (action: string, args: object) => Promise<string>;
}
type Attempt = (actor: Actor) => Promise<string>;

async function actorOf(office: Office, user: Role): Promise<Actor> {
  const login = `--user=${user}:${passwordOf(user)}`;
  const { visitor, review } = await office.signIn(user);
  return {
    etcdctl: async (...words) => JSON.stringify(await etcdctl(office.endpoint, [login, ...words])),
    command: async (...words) => JSON.stringify(await quorate(office.root, login, ...words)),
    call: (name, args) => visitor.ask(name, args).then(JSON.stringify, String),
    act: (action, args) =>
      review(action, args)
        .then((plan) => {
          const override = plan.effects?.overrideToken;
          return override === undefined ? plan : review(action, { ...args, override });
        })
        .then(async (plan) => `${JSON.stringify(plan)}${String(await plan.confirm())}`)
        .catch(String),
  };
}

function readsOf(key: string): Attempt[] {
  const prefix = key.replace(/[^/]*$/, "");
  return [
    (actor) => actor.etcdctl("get", key),
    (actor) => actor.command("history", key, "--show-secrets"),
    (actor) => actor.command("export", prefix),
    (actor) => actor.call("value", { key, showsSecrets: true }),
  ];
}

const readers: Record<keyof typeof stored, readonly Role[]> = {
  "shop/shared/level": roles,
  "shop/prod/name": ["developer", "releaser", "machine"],
  "shop/staging/name": [],
  "bank/prod/name": [],
  "secrets/shop/prod/merchant": ["releaser", "machine"],
  "secrets/shop/staging/merchant": [],
  "secrets/bank/prod/merchant": [],
};

/** Views of a whole application, which must show no more than the single reads do. */
const overviews: Attempt[] = [
  (actor) => actor.command("render", ...prod, "--format=json"),
  (actor) => actor.command("diff", "--app=shop", "staging", "prod", "--show-secrets"),
  (actor) =>
    actor.command("apply", fileOf("a.yaml", "merchant: x"), ...prod, "--check", "--show-secrets"),
  (actor) => actor.command("export", "--readable"),
  (actor) => actor.command("app", "status", "shop", "--json"),
  (actor) => actor.call("application", { name: "shop" }),
  (actor) => actor.call("search", { text: "-of-", mode: "value" }),
  (actor) => actor.call("changes", { selection: { prefix: "" } }),
];

async function checkReads(actor: Actor, role: Role): Promise<void> {
  const seen = (await Promise.all(overviews.map((attempt) => attempt(actor)))).join();
  assert.match(await actor.call("application", { name: "shop" }), /value-of-shared/);
  for (const [key, allowed] of Object.entries(readers)) {
    const value = stored[key as keyof typeof stored];
    const mayRead = allowed.includes(role);
    for (const [way, attempt] of readsOf(key).entries())
      assert.equal((await attempt(actor)).includes(value), mayRead, `${role} reads ${key}: ${way}`);
    assert.ok(mayRead || !seen.includes(value), `${role} finds ${key}`);
  }
}

const writers: Record<string, readonly Role[]> = {
  "shop/shared/new": ["shared"],
  "shop/prod/new": ["releaser"],
  "secrets/shop/prod/other": ["releaser"],
  "shop/staging/new": [],
  "bank/prod/new": [],
  "secrets/shop/staging/other": [],
  "run/shop/prod/lock": ["machine"],
  "run/shop/staging/lock": [],
};

function writesOf(key: string): Attempt[] {
  const draft = { encoding: "text", text: "mine" };
  const [, prefix, name] = /^(.*\/)(.*)$/.exec(key)!;
  return [
    (actor) => actor.etcdctl("put", key, "mine"),
    (actor) => actor.command("import", fileOf("a.yaml", `${name}: mine`), `--prefix=${prefix}`),
    (actor) => actor.act("saveRows", { edits: [{ key, ...draft, modRevision: 0 }] }),
  ];
}

const ownKeyWriters: Record<string, readonly Role[]> = {
  "_quorate/applications/shop/schema": [],
  "_quorate/applications/shop/environments/prod/schema": ["releaser"],
  "_quorate/applications/shop/environments/staging/schema": [],
  "_quorate/applications/other/definition": [],
  "_quorate/requests/shop/prod/1": ["developer", "releaser"],
  "_quorate/requests/shop/staging/1": [],
  "_quorate/decisions/shop/prod/1": ["releaser"],
  "_quorate/decisions/shop/shared/1": ["shared"],
  "_quorate/canaries/+shop/prod/1": ["releaser"],
  "_quorate/canaries/+shop/staging/1": [],
  "_quorate/delivery/+shop/prod/1": ["machine", "releaser"],
  "_quorate/delivery/+shop/staging/1": [],
};

async function checkWrites({ root }: Office, actor: Actor, role: Role): Promise<void> {
  for (const [key, allowed] of Object.entries({ ...writers, ...ownKeyWriters })) {
    for (const attempt of writesOf(key).slice(0, key in writers ? undefined : 1)) {
      const said = await attempt(actor);
      const isWritten = (await root.get(key)) !== undefined;
      assert.equal(isWritten, allowed.includes(role), `${role} writes ${key}: ${said}`);
      await root.delete(key);
    }
  }
}

async function checkRequests(office: Office, actor: Actor, role: Role): Promise<void> {
  const { root } = office;
  const requests = { prefix: "_quorate/requests/" };
  const asking = (yaml: string) => [
    "apply",
    fileOf("a.yaml", yaml),
    ...prod,
    "--request",
    "--reason=r",
  ];
  await actor.command(...asking("merchant: requested"), "--secret=merchant");
  assert.equal(await root.count(requests), 0, `${role} requests a secret`);
  const said = await actor.command(...asking("name: requested"), "--overwrite=name");
  const mayAsk = role === "developer" || role === "releaser";
  assert.equal(await root.count(requests), Number(mayAsk), `${role} asks: ${said}`);

  await outputOf(
    root,
    `--user=root:${passwordOf("root")}`,
    ...asking("name: requested"),
    "--overwrite=name",
  );
  const [request] = await root.list(requests).all();
  const id = request!.key.slice(requests.prefix.length);
  await actor.command("request", "approve", id, `--revision=${request!.modRevision}`);
  const isApproved = (await root.get("shop/prod/name"))?.text === "requested";
  assert.equal(isApproved, role === "releaser", `${role} approves`);
  await root.delete(requests);
  await office.write(stored);
}

async function checkGainsNothing({ root }: Office, actor: Actor, role: Role): Promise<void> {
  const own = (await root.auth.rolesOf(role)).find((name) => name !== role)!;
  const stateOf = () =>
    Promise.all([root.auth.rolesOf(role), root.auth.permissionsOf(own), root.get(definitionKey)]);
  const before = await stateOf();
  const { modRevision } = before[2]!;
  const environments = [{ name: "prod", prefixes: ["secrets/bank/prod/"] }];
  await actor.etcdctl("user", "grant-role", role, "root");
  await actor.etcdctl("role", "grant-permission", own, "--prefix", "readwrite", "secrets/");
  await actor.etcdctl("put", definitionKey, JSON.stringify({ version: 1, environments }));
  await actor.command("app", "grant", "shop", "--env=staging", "--as=releaser", role, "--yes");
  await actor.command("app", "edit", "shop", "--format=yaml", "--yes", "--override-check");
  await actor.command("app", "delete", "shop", "--yes", "--override-check");
  const shop = { name: "shop" };
  await actor.act("changeMembership", {
    ...shop,
    verb: "grant",
    user: role,
    kind: "releaser",
    place: "staging",
  });
  await actor.act("declareApplication", { ...shop, environments, format: "json", modRevision });
  await actor.act("deleteApplication", shop);
  assert.deepEqual(await stateOf(), before);
}

for (const kind of kinds)
  test(`each role can do what it is for, and nothing else, on ${kind}`, async (t) => {
    const team = Object.fromEntries(roles.map((role) => [role, {}]));
    await using office = await startOffice(kind, team);
    const admin = (...words: string[]) =>
      outputOf(office.root, `--user=root:${passwordOf("root")}`, ...words);
    for (const name of ["shop", "bank"]) await admin("app", "create", name, "--env=staging,prod");
    await office.write(stored);
    for (const role of roles) {
      const place = role === "shared" ? [] : ["--env=prod"];
      await admin("app", "grant", "shop", ...place, `--as=${role}`, role, "--yes");
    }
    const { visitor } = await office.signIn("releaser");
    const suggested = JSON.stringify(
      await visitor.ask("prefixSuggestions", { typed: ["shop/prod/", "secrets/shop/prod/"] }),
    );
    assert.match(suggested, /"shop\/prod\/"/);
    assert.doesNotMatch(suggested, /secrets/);
    for (const role of roles)
      await t.test(role, async () => {
        const actor = await actorOf(office, role);
        await checkReads(actor, role);
        await checkWrites(office, actor, role);
        await checkRequests(office, actor, role);
        await checkGainsNothing(office, actor, role);
      });
  });

test("an undo that brings back a definition shows and narrows the roles that it reaches", async () => {
  await using office = await startOffice("quorate", { releaser: {} });
  const admin = (...words: string[]) =>
    outputOf(office.root, `--user=root:${passwordOf("root")}`, ...words);
  await admin("app", "create", "shop", "--env=prod");
  await admin("app", "create", "cron", "--env=prod", "--prefixes=shop/prod/queue/", "--yes");
  await admin("app", "delete", "cron", "--yes");
  const revision = await office.revision();
  await admin("app", "grant", "shop", "--env=prod", "--as=releaser", "releaser", "--yes");
  const undo = await (
    await office.signIn("root")
  ).review("undo", { selection: { prefix: "_quorate/applications/" }, revision });
  assert.match(JSON.stringify(undo), /releaser: read _quorate\/applications\/cron\//);
  await undo.confirm();
  const grants = await office.root.auth.permissionsOf("shop/prod/releaser");
  const accessTo = (prefix: string) =>
    grants.find(({ key }) => Buffer.from(key).toString() === prefix)?.access;
  assert.deepEqual(["_quorate/applications/cron/", "shop/prod/"].map(accessTo), ["read", "read"]);
});

test("a definition's key cannot be deleted or renamed while machines run", async () => {
  await using office = await startOffice("quorate", {});
  const admin = (...words: string[]) =>
    outputOf(office.root, `--user=root:${passwordOf("root")}`, ...words);
  await admin("app", "create", "shop", "--env=prod");
  await office.root.put("shop/prod/pool", "5");
  const root = await office.signIn("root");
  const key = "_quorate/applications/shop/definition";
  const changes = [
    ["remove", { selection: { key } }],
    ["remove", { selection: { prefix: "_quorate/applications/" } }],
    ["rename", { selection: { key }, target: "kept" }],
  ] as const;
  {
    await using _machine = await office.root.settings({ app: "shop", env: "prod", report: "web" });
    await admin("app", "status", "shop", "--env=prod", "--wait");
    for (const [action, args] of changes)
      await assert.rejects(
        async () => (await root.review(action, args)).confirm(),
        /machines are running in prod: web/,
      );
  }
  await (await root.review(...changes[0])).confirm();
  assert.equal(await office.root.get(key), undefined);
});
