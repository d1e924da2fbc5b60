// quorate events, without --follow.
import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import type { ServerResponse } from "node:http";
import { test, type TestContext } from "node:test";
import { Webhook } from "standardwebhooks";
import { writeVerdict } from "../../../src/centre/canaries/index.ts";
import { currentRevision } from "../../../src/centre/ranges/index.ts";
import { type Etcd, op } from "../../../src/client/index.ts";
import { canaryKeyOf, encodePointer } from "../../../src/settings/index.ts";
import { sampledKinds } from "../../support/bulk.ts";
import { outputOf, quorate, refusalOf } from "../../support/quorate.ts";
import { applying, fileOf, schemaFlag, serverWith } from "./pipeline.ts";
import { type Event, Receiver } from "./receiver.ts";
import { type Cluster, startCluster } from "./shop.ts";

const inProd = ["--app=shop", "--env=prod"];
const parsed = (out: string): Event[] =>
  out.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line) as Event]));
const namesOf = (events: readonly Event[]): string[] =>
  events.map(({ kind, action }) => `${kind} ${action}`);
const eventsOf = async (etcd: Etcd, ...flags: string[]): Promise<Event[]> =>
  parsed(await outputOf(etcd, "events", ...flags));
const nextRevision = async (etcd: Etcd): Promise<string> =>
  `--since=${(await etcd.put("other", "")).revision + 1}`;
const newPath = (name: string): string => `${fileOf(name, "")}.json`;

async function shop(t: TestContext): Promise<{ etcd: Etcd; since: string }> {
  const etcd = await serverWith(t, {});
  await outputOf(etcd, "app", "create", "shop", "--env=staging,prod", "--yes");
  return { etcd, since: await nextRevision(etcd) };
}

const eventsOfWork = [
  "definition created",
  "change written",
  "request opened",
  "decision approved",
  "change written",
  "request opened",
  "decision rejected",
  "request opened",
  "request withdrawn",
  "change written",
  "change written",
  "decision deleted",
];

/** Returns the ID of the approved request. */
async function work({ root, run, admin }: Cluster): Promise<string> {
  await admin("app", "create", "shop", "--env=prod", "--yes");
  await admin("app", "create", "blog", "--env=prod", "--yes");
  for (const [user, role] of Object.entries({ dev: "developer", rel: "releaser", eye: "viewer" }))
    await admin("app", "grant", "shop", user, "--env=prod", `--as=${role}`, "--yes");
  const succeed = async (user: string, ...words: string[]): Promise<void> => {
    const { status, out, err } = await run(user, ...words);
    assert.equal(status, 0, out + err);
  };
  const ask = async (setting: string): Promise<string> => {
    await succeed("dev", "set", ...inProd, setting, "--request", "--reason=sale");
    const [request] = await root.list({ prefix: "_quorate/requests/" }).all();
    return request!.key.slice("_quorate/requests/".length);
  };
  await root.put("shop/prod/pool", "5");
  await root.put("blog/prod/pool", "5");
  const id = await ask("pool=20");
  await succeed(
    "rel",
    "request",
    "approve",
    id,
    `--revision=${await currentRevision(root, "other")}`,
  );
  await succeed("rel", "request", "reject", await ask("pool=30"), "--reason=too many");
  await succeed("dev", "request", "withdraw", await ask("pool=40"));
  await succeed("rel", "set", ...inProd, "pool=25", "--reason=calmer");
  await root.put("secrets/shop/prod/licence", "hunter2");
  await root.delete({ prefix: "_quorate/decisions/" });
  return id;
}

for (const kind of sampledKinds)
  test(`a team's work is reported in order, as far as the roles allow (${kind})`, async (t) => {
    const cluster = await startCluster(t, kind, ["dev", "rel", "eye"]);
    const { root, run, admin } = cluster;
    const id = await work(cluster);
    const flags = ["events", "--app=shop", "--console-url=https://console.example/"];
    const events = parsed(await admin(...flags));
    assert.deepEqual(namesOf(events), eventsOfWork);
    assert.equal(new Set(events.map((event) => event.id)).size, events.length);
    const link = `https://console.example/#requests?id=${encodeURIComponent(id)}`;
    const doubt = kind === "etcd" ? " (unverified)" : "";
    assert.equal(
      events[2]!.text,
      `shop/prod: A request waits for approval: shop/prod/pool (revision ${events[2]!.revision})\n` +
        `Requested by dev${doubt}: sale\n${link}`,
    );
    assert.partialDeepStrictEqual(events[4], {
      version: 1,
      apps: ["shop"],
      environments: ["shop/prod"],
      author: kind === "etcd" ? null : "rel",
      approver: "rel",
      reason: "sale",
      request: id,
      link,
      keys: [
        { key: "shop/prod/pool", type: "put", before: { value: "5" }, after: { value: "20" } },
      ],
    });
    assert.equal(events[4]!["time"] === null, kind === "etcd");
    assert.equal(events[9]!["reason"], "calmer");
    assert.partialDeepStrictEqual(events[10]!.keys, [{ after: { isSecret: true } }]);
    assert.equal(events[11]!["keyCount"], 3);

    const { out, err } = await run("eye", ...flags);
    assert.match(
      err,
      /events will be missing, because you may not read all of secrets\/shop\/prod\/\n/,
    );
    assert.deepEqual(parsed(out), events.toSpliced(10, 1));
    assert.match((await run("eye", "events")).err, /all of _quorate\/applications\//);
    assert.equal(parsed(await admin("events")).length, events.length + 2);
    assert.deepEqual(
      parsed(await admin(...flags, "--kind=request,decision")),
      events.filter((event) => ["request", "decision"].includes(event.kind)),
    );

    // The viewer cannot know that this setting has moved to the secrets.
    await root.put("shop/prod/code", "hunter3");
    await root
      .txn()
      .then(op.delete("shop/prod/code"), op.put("secrets/shop/prod/code", "hunter3"))
      .commit();
    for (const user of ["root", "eye"]) {
      const said = await run(user, ...flags);
      assert.match(said.out, /shop\/prod\/code/);
      assert.doesNotMatch(said.out, /hunter/);
    }
  });

test("apply is one change, with its types, and its own record is no event", async (t) => {
  const { etcd, since } = await shop(t);
  await outputOf(etcd, ...applying('pool: 5\nport: "80"\nlicence: hunter2\n', schemaFlag(10)));
  const records = await etcd.list({ prefix: "_quorate/decisions/" }).all();
  for (const { key } of records.filter(({ key }) => key.endsWith("~applied")))
    await etcd.delete(key);
  const [event, ...others] = await eventsOf(etcd, since);
  assert.deepEqual(others, []);
  assert.equal(event!["keyCount"], 4);
  assert.equal(event!.keys.find(({ key }) => key === "shop/prod/port")!["valueType"], "string");
  assert.doesNotMatch(JSON.stringify(event), /hunter2/);
});

test("a deleted application keeps its events, and its values are hidden", async (t) => {
  const { etcd, since } = await shop(t);
  await etcd.put("secrets/shop/prod/code", "hunter2");
  await etcd.delete("_quorate/applications/shop/definition");
  await etcd.put("shop/prod/later", "1");
  const events = await eventsOf(etcd, since, "--app=shop");
  assert.deepEqual(namesOf(events), ["change written", "definition deleted"]);
  assert.doesNotMatch(JSON.stringify(events), /hunter2/);
  assert.deepEqual((await eventsOf(etcd, "--app=shop")).slice(1), events);
  assert.match(await refusalOf(etcd, "events", "--app=shpo"), /no application named shpo/);
  assert.match(await refusalOf(etcd, "events", "--app=sho"), /no application named sho/);
});

test("a moved secret stays hidden after its deletion, unlike a deleted setting", async (t) => {
  const { etcd, since } = await shop(t);
  await outputOf(etcd, "set", ...inProd, "plain=hunter2", "pool=five");
  await etcd.put("shop/shared/code", "hunter3");
  await outputOf(etcd, "app", "move-secrets", "shop", "--secret=plain", "--yes");
  await etcd.put("secrets/shop/staging/code", "hunter3");
  await etcd.delete("shop/shared/code");
  await etcd.delete({ prefix: "secrets/" });
  await etcd.delete("shop/prod/pool");
  const events = await eventsOf(etcd, since);
  assert.match(JSON.stringify(events), /secrets\/shop\/prod\/plain/);
  assert.doesNotMatch(JSON.stringify(events), /hunter/);
  assert.partialDeepStrictEqual(events.at(-1)!.keys, [{ before: { value: "five" } }]);
});

for (const kind of sampledKinds)
  test(`a change of permissions between two runs is a gap (${kind})`, async (t) => {
    const { root, run, admin } = await startCluster(t, kind, ["eye"]);
    for (const app of ["shop", "blog"]) {
      await admin("app", "create", app, "--env=prod", "--yes");
      await admin("app", "grant", app, "eye", "--env=prod", "--as=viewer", "--yes");
    }
    const state = `--state=${newPath(`roles-${kind}`)}`;
    const next = async (): Promise<string[]> =>
      namesOf(parsed((await run("eye", "events", state)).out));
    assert.deepEqual(await next(), ["definition created", "definition created"]);
    await root.put("blog/prod/a", "1");
    await admin("app", "delete", "blog", "--yes");
    await root.put("shop/prod/a", "1");
    assert.deepEqual(await next(), ["gap permissions", "change written"]);
    await admin("app", "grant", "shop", "eye", "--env=prod", "--as=viewer", "--yes");
    assert.deepEqual(await next(), []);
  });

test("a canary, its verdicts and a forged decision are events", async (t) => {
  const { etcd, since } = await shop(t);
  const slot = "+shop/prod/canary";
  await etcd.put(canaryKeyOf(slot), encodePointer({ id: Buffer.from("shop/prod/1"), revision: 2 }));
  const fields = {
    digest: "d",
    time: "",
    cause: "",
    request: 2,
    startedAt: 3,
    revision: 3,
    processes: 1,
  };
  for (const outcome of ["unconfirmed", "failed", "passed"] as const)
    await writeVerdict(etcd, slot, { ...fields, outcome });
  await etcd.delete(canaryKeyOf(slot));
  for (const value of ["a", "b"]) await etcd.put("_quorate/decisions/shop/prod/1", value);
  const events = await eventsOf(etcd, since, "--app=shop");
  assert.deepEqual(
    events.map(({ action }) => action),
    ["started", "unconfirmed", "failed", "cleared", "stopped", "imported", "edited"],
  );
  assert.partialDeepStrictEqual(events[0], { request: "shop/prod/1", environments: ["shop/prod"] });
});

test("a state file continues where the last run ended, and a compaction is a gap", async (t) => {
  const { etcd, since } = await shop(t);
  const path = newPath("resume");
  const next = (): Promise<Event[]> => eventsOf(etcd, since, `--state=${path}`, "--kind=change");
  await etcd.put("shop/prod/a", "1");
  assert.equal((await next()).length, 1);
  assert.equal(statSync(path).mode & 0o777, 0o600);
  await etcd.put("other", "");
  assert.deepEqual(await next(), []);
  await etcd.compact((await etcd.put("shop/prod/a", "2")).revision);
  assert.deepEqual(namesOf(await next()), ["change written"]);
  const lost = (await etcd.put("shop/prod/a", "3")).revision;
  await etcd.compact((await etcd.put("shop/prod/a", "4")).revision);
  assert.partialDeepStrictEqual(await next(), [
    { kind: "gap", action: "compacted", lastRevision: lost - 1, revision: lost + 1 },
    { kind: "change", revision: lost + 1 },
  ]);
  assert.deepEqual(await next(), []);
  assert.deepEqual(namesOf(await eventsOf(etcd)), ["change written"]);
  assert.match(await refusalOf(etcd, "events", `--state=${path}`, "--app=shop"), /is for all app/);
});

test("a state file of version 1 opens, and a damaged or later one is kept", async (t) => {
  const { etcd } = await shop(t);
  const readable = "7CqPZgut-yDXV_3twGO6blpUMZtQ_-hAqFfXpwcQw7E";
  const checkpoints = [{ revision: 7, key: "c2hvcC9wcm9kL2E=", before: "", after: "x" }];
  const position = {
    cluster: "1f",
    epoch: 0,
    readable,
    revision: 9,
    eventRevision: 7,
    checkpoints,
  };
  const state = (version: number): string => JSON.stringify({ version, app: "shop", position });
  const events = await eventsOf(etcd, "--app=shop", `--state=${fileOf("v1.json", state(1))}`);
  assert.deepEqual(namesOf(events), ["gap restored", "definition created"]);
  for (const text of [state(2), ""]) {
    const path = fileOf("bad.json", text);
    assert.match(await refusalOf(etcd, "events", "--app=shop", `--state=${path}`), /later release/);
    assert.equal(readFileSync(path, "utf8"), text);
  }
});

test("a long history is read whole, across windows", async (t) => {
  const { etcd, since } = await shop(t);
  const revisions: number[] = [];
  for (let count = 0; count < 12; count++)
    revisions.push((await etcd.put("shop/prod/file", String(count % 10).repeat(400_000))).revision);
  using receiver = await new Receiver().start();
  await outputOf(etcd, "events", since, `--webhook=${receiver.url}`, "--values");
  assert.deepEqual(
    receiver.accepted.map(({ revision }) => revision),
    revisions,
  );
  assert.deepEqual(receiver.accepted[1]!.keys, [{ key: "shop/prod/file", type: "put" }]);
});

test("a post is signed and bounded, has no values unless asked, and notifies nobody", async (t) => {
  const { etcd, since } = await shop(t);
  const reason = "<!channel> & @here [x](http://a) ann@example.com";
  await outputOf(etcd, "set", ...inProd, "host=db7", `--reason=${reason}`);
  for (let first = 0; first < 10_000; first += 125) {
    const puts = Array.from({ length: 125 }, (_, at) => op.put(`shop/staging/k${first + at}`, "1"));
    await etcd
      .txn()
      .then(...puts)
      .commit();
  }
  const { revision } = await etcd.delete({ prefix: "shop/staging/" });
  using receiver = await new Receiver().start();
  const key = `whsec_${Buffer.alloc(32, 7).toString("base64")}`;
  const flags = [
    `--webhook-file=${fileOf("url", `${receiver.url}\n`)}`,
    `--signing-key-file=${fileOf("key", `${key}\n`)}`,
  ];
  assert.equal(await outputOf(etcd, "events", since, ...flags), "");
  for (const { body, headers, event } of receiver.posts) {
    const signed = headers as Record<string, string>;
    assert.deepEqual(new Webhook(key).verify(body, signed), event);
    assert.throws(() => new Webhook(key).verify(`${body} `, signed));
    assert.equal(headers["webhook-id"], event.id);
    assert.equal(headers["content-type"], "application/json");
    assert.ok(body.length < 20_000 && !body.includes("db7"));
    // Slack or Mattermost would act on these fields.
    for (const field of [
      "type",
      "channel",
      "username",
      "props",
      "priority",
      "attachments",
      "blocks",
    ])
      assert.equal(event[field], undefined);
  }
  assert.ok(
    receiver.accepted[0]!.text.endsWith(
      ": &lt;!channel&gt; &amp; @\u200Bhere [x]\u200B(http://a) ann@example.com",
    ),
  );
  assert.equal(receiver.accepted[0]!["reason"], reason);
  assert.partialDeepStrictEqual(receiver.accepted.at(-1), { revision, keyCount: 10_000 });
  const next = await nextRevision(etcd);
  await etcd.put("shop/prod/host", "db8");
  await outputOf(etcd, "events", next, ...flags, "--values");
  assert.partialDeepStrictEqual(receiver.accepted.at(-1)!.keys, [{ after: { value: "db8" } }]);
  assert.doesNotMatch(receiver.accepted.at(-1)!.text, /db8/);
});

test("only a refusal skips an event, and any other failure keeps the position", async (t) => {
  const { etcd, since } = await shop(t);
  for (const value of ["1", "2"]) await etcd.put("shop/prod/a", value);
  using receiver = await new Receiver().start();
  const words = ["events", since, `--webhook=${receiver.url}`, `--state=${newPath("failures")}`];
  receiver.troubles.push(
    (response) => response.writeHead(429, { "retry-after": "1" }).end(),
    (response) => response.writeHead(307, { location: "/elsewhere" }).end(),
    (response) => response.destroy(),
    (response) => response.writeHead(404).end(),
    (response) => response.writeHead(500).end(),
  );
  const failed = await quorate(etcd, ...words);
  assert.equal(failed.status, 1);
  assert.match(failed.err, /429.*\n.*307.*\n.*ECONNRESET.*\n.*404.*\n.*500/);
  const [first, second] = receiver.posts;
  assert.ok(second!.atMs - first!.atMs > 950);

  receiver.troubles.push((response) => response.writeHead(422).end());
  const refused = await quorate(etcd, ...words);
  assert.equal(refused.status, 1);
  assert.match(refused.err, /refused this event with HTTP 422, so it is skipped: \{"version":1/);
  assert.deepEqual(namesOf(receiver.accepted), ["gap refused", "change written"]);
  assert.deepEqual(new Set(receiver.posts.slice(0, 6).map(({ body }) => body)).size, 1);
  assert.ok(receiver.posts.every(({ path }) => path === "/hooks/s3cr3t"));
  assert.doesNotMatch(failed.err + refused.err, /s3cr3t/);
  await outputOf(etcd, ...words);
  assert.equal(receiver.accepted.length, 2);
});

test("a receiver that does not accept the gap either loses no event", async (t) => {
  const { etcd, since } = await shop(t);
  for (const value of ["1", "2"]) await etcd.put("shop/prod/a", value);
  using receiver = await new Receiver().start();
  const words = ["events", since, `--webhook=${receiver.url}`, `--state=${newPath("broken")}`];
  const respond = (...statuses: number[]): unknown =>
    receiver.troubles.push(
      ...statuses.map((status) => (response: ServerResponse) => response.writeHead(status).end()),
    );
  respond(...Array.from({ length: 10 }, () => 400));
  const failed = await quorate(etcd, ...words);
  assert.equal(failed.status, 1);
  assert.match(failed.err, /HTTP 400, nor a gap in its place: HTTP 400/);
  assert.doesNotMatch(failed.err, /skipped/);

  respond(422, 503);
  assert.equal((await quorate(etcd, ...words)).status, 0);
  assert.deepEqual(namesOf(receiver.accepted), ["change written", "change written"]);
});

test("wrong flags are refused, without showing the URL", async (t) => {
  const { etcd } = await shop(t);
  using receiver = await new Receiver().start();
  const hook = `--webhook=${receiver.url}`;
  const cases: [RegExp, ...string[]][] = [
    [/must be a URL/, "--webhook=s3cr3t", "--since=1"],
    [/cannot read the file of --webhook-file/, `--webhook-file=${receiver.url}`],
    [/at least 24 bytes/, hook, "--since=1", `--signing-key-file=${fileOf("key", "s3cr3t")}`],
    [/needs --state or --since/, hook],
    [/--kind must be among/, "--kind=changes"],
    [/is in the future/, "--since=1000"],
    [/cannot use the state file/, `--state=${newPath("none")}/state`],
  ];
  for (const [pattern, ...flags] of cases) {
    const err = await refusalOf(etcd, "events", ...flags);
    assert.match(err, pattern);
    assert.doesNotMatch(err, /s3cr3t/);
  }
  await outputOf(etcd, "events", hook, `--state=${newPath("first")}`);
  assert.deepEqual(receiver.posts, []);
});
