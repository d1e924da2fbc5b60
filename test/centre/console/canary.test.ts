// Real renderers and programs take part in canaries, and the console judges them.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { describe, test } from "node:test";
import { connect } from "../../../src/client/index.ts";
import type { CanaryView, ChangeSet, Effects } from "../../../src/centre/console/server/index.ts";
import { backingKind, bothKinds, type Kind } from "../../e2e/server-process.ts";
import { outputOf, quorate, refusalOf } from "../../support/quorate.ts";
import { sampled } from "../../support/scale.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import { becomes, briefOf, liveReports, putRequest, startCanaryFleet } from "./canary-fleet.ts";
import { startOffice } from "./office.ts";
import { definitionKey, schemaKey } from "./shop.ts";
import { passwordOf, requestingTeam } from "./team.ts";
import { ask } from "./test-console.ts";

const id = "prod/1";
const member = "prod/ --canary first --settle 0s";
const program = { report: "app", canary: "first" };

async function followsItsRequest(kind: Kind): Promise<void> {
  await using fleet = await startCanaryFleet(kind);
  const { etcd, space, put, judges, shows } = fleet;
  const commands = `--check '! grep bad "$QUORATE_FILE"' --reload '! test -e down && echo >> reloads'`;
  fleet.render("web", `${member} ${commands}`);
  await using rest = await etcd.settings("prod/", { report: "rest" });
  await shows(2, "2 of 2");
  await fleet.request(id, { "prod/a": "2", "prod/b": null, "prod/c": "3" });
  await fleet.start(id);
  await judges(id, "green", "web delivered", "1 unchanged");
  assert.deepEqual([space.read("web.env"), rest.value], ["A=2\nC=3\n", { a: 1, b: 1 }]);
  assert.doesNotMatch(JSON.stringify(await liveReports(etcd)), /prod\/[1abc]/);
  await shows(2, "1 of 2", "web canary");
  const unrelated = await put("prod/d", "4");
  await shows(unrelated, "2 of 2");
  assert.equal((await fleet.look(unrelated)).tone, "good");

  await put("prod/c", "hotfix");
  await judges(id, "prod/c changed after the request was made", "web reverted", "1 unchanged");
  await space.becomes("web.env", "A=1\nB=1\nC=hotfix\nD=4\n");
  await etcd.delete("prod/c");
  await judges(id, "green", "web delivered", "1 unchanged");
  const review = await fleet.reviewOf(id);
  await fleet.request(id, { "prod/a": "bad" });
  await judges(id, "the request was edited after the start", "web reverted", "1 unchanged");
  assert.equal(space.read("web.env"), "A=1\nB=1\nD=4\n");
  await assert.rejects(fleet.start(id, review), /changed after you opened it/);

  await fleet.start(id);
  await judges(id, "not green", "web check-failed", "1 unchanged");
  await shows(await put("prod/d", "5"), "2 of 2");
  assert.equal(space.read("web.env"), "A=1\nB=1\nD=5\n");

  space.write("down", "");
  await fleet.request("prod/2", { "prod/a": "6" });
  await assert.rejects(fleet.start("prod/2"), /first has the canary of the request prod\/1/);
  await assert.rejects(fleet.start("prod/2", { replaces: 0 }), /started or stopped a canary/);
  await fleet.start("prod/2", { endsOther: true });
  await judges("prod/2", "not green", "web reload-failed", "1 unchanged");
  await fleet.stop();
  await judges("prod/2", "web lingering", "1 unchanged");
  rmSync(space.path("down"));
  await judges("prod/2", "2 unchanged");

  const stoppedAt = (
    await ask<{ items: ChangeSet[] }>(fleet.url, "changes", { selection: { prefix: "" } })
  ).items[0]!.revision;
  const { out, err } = await quorate(etcd, "undo", stoppedAt);
  assert.match(out + err, /canaries/);
  assert.equal(await etcd.get("_quorate/canaries/first"), undefined);

  await fleet.start("prod/2");
  await judges("prod/2", "green", "web delivered", "1 unchanged");
  const reloads = space.read("reloads");
  // Its reload has failed before, and only a completed hold clears that.
  await assert.rejects(fleet.approve("prod/2"), /The canary on first has failed/);
  await shows(await fleet.approveAnyway("prod/2"), "2 of 2");
  assert.deepEqual([space.read("reloads"), rest.value], [reloads, { a: 6, b: 1, d: 5 }]);
  assert.deepEqual(await ask(fleet.url, "canaries", {}), { items: [], isTruncated: false });
}

async function countsExits(): Promise<void> {
  await using fleet = await startCanaryFleet(backingKind);
  const { etcd, judges } = fleet;
  const open = (report: string) => etcd.settings("prod/", { ...program, report });
  await (await open("before")).close();
  const web = fleet.render("web", member);
  const stopped = await open("app");
  await fleet.shows(2, "2 of 2", "before stopped");
  await fleet.request(id, { "prod/a": "2" });
  await fleet.start(id);
  await judges(id, "green", "before stopped", "app delivered", "web delivered", "0 unchanged");
  await stopped.close();
  await fleet.kill(web, "web");
  const ended = ["web silent", "app stopped", "before stopped"];
  await judges(id, "not green", ...ended, "0 unchanged");
  await using returned = await open("app");
  assert.deepEqual(returned.value, { a: 2, b: 1 });
  await fleet.compact();
  const restarted = ended.with(1, "app restarted");
  await judges(id, "not green", ...restarted, "app delivered", "0 unchanged");
  const approval = { action: "approveRequest", args: await fleet.reviewOf(id) };
  const { effects } = await ask<{ effects: object }>(fleet.url, "preview", approval);
  assert.match(JSON.stringify(effects), /The canary on first has failed.*exited on/);
  await fleet.stop();
  await fleet.start(id);
  await judges(id, "green", "web silent", "before stopped", "app delivered", "0 unchanged");
  await fleet.reject(id);
  await becomes(() => returned.value, { a: 1, b: 1 });
}

async function failsDuringReview(): Promise<void> {
  await using fleet = await startCanaryFleet(backingKind);
  const { url, etcd, judges } = fleet;
  const app = await etcd.settings("prod/", program);
  await using _other = await etcd.settings("prod/", { ...program, report: "other" });
  await fleet.shows(2, "2 of 2");
  await fleet.request(id, { "prod/a": "2" });
  await fleet.start(id);
  await judges(id, "green", "app delivered", "other delivered", "0 unchanged");
  const action = "approveRequest";
  const args = await fleet.reviewOf(id);
  const preview = () =>
    ask<{ effects?: Effects; isRefused: boolean }>(url, "preview", { action, args });
  assert.equal((await preview()).isRefused, false);
  await app.close();
  await assert.rejects(fleet.act(action, args), /The canary on first has failed.*exited on app/);
  const { effects, isRefused } = await preview();
  assert.equal(isRefused, true);

  // The failure is remembered, and the override holds although its details have changed.
  await fleet.stop();
  await assert.rejects(fleet.act(action, args), /has failed, as recorded at/);
  const confirmed = { ...args, override: effects!.overrideToken };
  await ask(url, "run", { action, args: confirmed, effects: effects!.fingerprint });
  const decision = JSON.parse((await etcd.get(`_quorate/decisions/${id}`))!.text) as object;
  assert.deepEqual(
    Object.keys(decision).filter((name) => name.startsWith("overrides")),
    ["overridesCanary"],
  );
}

async function listsEarlierVersion(): Promise<void> {
  await using fleet = await startCanaryFleet(backingKind);
  const web = fleet.render("web", member);
  await fleet.shows(2, "1 of 1");
  await fleet.request(id, { "prod/a": "2" });
  await fleet.start(id);
  await fleet.judges(id, "green", "web delivered", "0 unchanged");
  web.child.kill("SIGTERM");
  await fleet.judges(id, "not green", "web stopped", "0 unchanged");
  await fleet.request(id, { "prod/a": "3" });
  await fleet.stop();
  await fleet.judges(id, "web lingering", "0 unchanged");
}

async function namesWhatDoesNotArrive(): Promise<void> {
  await using fleet = await startCanaryFleet(backingKind);
  const { etcd, put, judges } = fleet;
  await put("host/a", "own");
  fleet.render("web", `${member} --allow A`);
  await using overriding = await etcd.settings(["prod/", "host/"], program);
  await using _ = await etcd.settings("host/", { ...program, report: "other" });
  await fleet.shows(2, "2 of 2", "web skipped", "app overridden");
  await fleet.request(id, { "prod/a": "2", "prod/c": "3" });
  await fleet.start(id);
  await judges(id, "not green", "web skipped prod/c", "app overridden host/a", "0 unchanged");

  // The start has the approval's review, including its schema.
  await put(
    definitionKey,
    JSON.stringify({ version: 1, environments: [{ name: "prod", prefixes: ["prod/"] }] }),
  );
  await put(schemaKey, JSON.stringify({ properties: { c: { type: "integer", maximum: 2 } } }));
  await assert.rejects(fleet.start(id), /he schema of shop says/);
  await etcd.delete(schemaKey);

  // Neither a key outside the target nor a pointer of a later version reaches a machine.
  const revision = await fleet.request(id, { "prod/c": "4", "host/a": "foreign" });
  await assert.rejects(fleet.start(id), /outside its target/);
  for (const version of [1, 2]) {
    await put("_quorate/canaries/first", JSON.stringify({ version, request: id, revision }));
    const stateOf = async () =>
      (await liveReports(etcd)).find(({ name }) => name === "app")!.canary;
    await becomes(stateOf, {
      group: "first",
      revision: version === 1 ? revision : 0,
      state: "invalid",
      holds: 0,
    });
    assert.deepEqual(overriding.value, { a: "own", b: 1 });
  }
}

async function protectsPrograms(): Promise<void> {
  await using fleet = await startCanaryFleet(backingKind);
  const { etcd, space, judges } = fleet;
  const validate = (value: unknown) =>
    JSON.stringify(value).includes("bad") ? { issues: [{ message: "bad" }] } : { value };
  const schema = { "~standard": { version: 1, vendor: "test", validate } } as const;
  const revision = await fleet.request(id, { "prod/a": "bad" });
  await assert.rejects(fleet.start(id), /no running group "first"/);
  await fleet.put("_quorate/canaries/first", JSON.stringify({ version: 1, request: id, revision }));
  const cache = space.path("cache");
  const settings = await etcd.settings("prod/", { ...program, schema, cache });
  await using _ = settings;
  assert.deepEqual([settings.value, settings.isCurrent], [{ a: 1, b: 1 }, true]);
  await judges(id, "not green", "app invalid-settings", "0 unchanged");

  const cached = async (): Promise<unknown> => {
    await using offline = connect({ endpoints: fleet.server.peerUrl });
    await using fromCache = await offline.settings("prod/", { cache, timeoutMs: 1 });
    return fromCache.value;
  };
  await fleet.request(id, { "prod/a": "canary" });
  await fleet.start(id);
  await judges(id, "green", "app delivered", "0 unchanged");
  await fleet.put("prod/b", "2");
  await becomes(cached, { a: 1, b: 2 });
  const tried = settings.value;
  assert.deepEqual(tried, { a: "canary", b: 2 });
  await fleet.approve(id);
  await becomes(cached, tried);
  assert.equal(settings.value, tried);

  await assert.rejects(etcd.settings("prod/", { canary: "first" }), /needs the option report/);
  await assert.rejects(etcd.settings("prod/", { ...program, canary: "" }), /name of a group/);
  await assert.rejects(etcd.namespace("prod/").settings("db/", program), /namespace/);
  const render = ["render", "prod/", "-o", space.path("a.env"), "--watch"];
  assert.match(await refusalOf(etcd, ...render, "--canary=first"), /needs --watch and --report/);
  assert.match(await refusalOf(etcd, ...render, "--report=a", "--canary="), /name of a group/);
  assert.equal(await outputOf(etcd, "render", "prod/a", "--format=raw"), "canary");
}

async function needsGrants(kind: Kind): Promise<void> {
  const pointer = "_quorate/canaries/first";
  await using office = await startOffice(kind, {
    releaser: requestingTeam.releaser,
    deputy: requestingTeam.deputy,
    developer: { ...requestingTeam.developer, [pointer]: "readwrite" },
    app: { "prod/shop/": "read", "_quorate/delivery/app/": "readwrite" },
  });
  const { root, endpoint } = office;
  await office.write({ "prod/shop/a": "1" });
  const login = { username: "app", password: passwordOf("app"), timeoutMs: waitMsMax };
  await using client = connect({ endpoints: endpoint, ...login });
  await using settings = await client.settings("prod/shop/", program);
  await putRequest(root, id, { "prod/shop/a": "2", "prod/billing/b": "2" });
  const releaser = await office.signIn("releaser");
  const view = () => releaser.visitor.ask<CanaryView>("canary", { id });
  await becomes(async () => (await view()).offers[0]?.isDenied, true);
  const { missingGrants, machineGrants } = (await view()).offers[0]!;
  assert.equal(missingGrants, `readwrite on the key ${pointer}`);
  assert.match(
    machineGrants,
    /^read on the key _quorate\/canaries\/first and read on the prefix prod\/ and read on the prefix _quorate\/requests\/prod\/ \(.*secrets\)$/,
  );
  const { open } = await releaser.visitor.ask<{ open: { digest: string } }>("changeRequest", {
    id,
  });
  const args = { id, digest: open.digest, slot: "first", choice: { group: "first" }, replaces: 0 };
  const startAs = async (user: typeof releaser) =>
    (await user.review("startCanary", args)).confirm();
  await assert.rejects(startAs(releaser), /you need readwrite on the key/);
  await assert.rejects(startAs(await office.signIn("developer")), /to approve or reject/);
  await root.auth.allow("releaser", "readwrite", pointer);
  await startAs(releaser);

  const judges = (...expected: string[]) => becomes(async () => briefOf(await view()), expected);
  await root.auth.allow("app", "read", pointer);
  await root.auth.allow("app", "read", { prefix: "_quorate/requests/prod/" });
  await becomes(async () => (await liveReports(root))[0]!.canary!.revision > 0, true);
  await judges("not green", "app denied", "0 unchanged");
  assert.deepEqual(settings.value, { a: 1 });
  await root.auth.allow("app", "read", { prefix: "prod/" });
  await judges("green", "app delivered", "0 unchanged");
  assert.deepEqual(settings.value, { a: 2 });
  const seen = await (await office.signIn("deputy")).visitor.ask<CanaryView>("canary", { id });
  assert.deepEqual(briefOf(seen), ["0 unchanged"]);
  assert.deepEqual(seen.unseen, { names: ["app"], missingGrants: `read on the key ${pointer}` });
  await root.auth.disallow("app", pointer);
  await judges("not green", "app denied", "0 unchanged");
  assert.deepEqual(settings.value, { a: 1 });
}

// These tests mostly wait for a poll or a retry.
describe("a canary", { concurrency: 4 }, () => {
  test("an exit since the start counts against it, and one before does not", countsExits);
  test("a failure after the preview stops the approval, until it is overridden", failsDuringReview);
  test("a file that keeps an earlier version of the request is listed", listsEarlierVersion);
  test("skipped, overridden and invalid keys are never a success", namesWhatDoesNotArrive);
  test("a program starts in spite of invalid values, and never caches a canary", protectsPrograms);
  for (const kind of sampled([backingKind], bothKinds)) {
    test(`${kind}: it follows hotfixes, edits, refusals, a stop and the approval`, () =>
      followsItsRequest(kind));
    test(`${kind}: machines and releasers need grants, which the console names`, () =>
      needsGrants(kind));
  }
});
