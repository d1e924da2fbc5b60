// Real renderers report, and the console says which machines have a change, on Go's etcd and on Quorate.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { describe, test } from "node:test";
import { op } from "../../../src/client/index.ts";
import type { ChangeSet } from "../../../src/centre/console/server/index.ts";
import { assertAccessible, launchBrowser, openPage } from "../../support/browser.ts";
import { sampledKinds } from "../../support/bulk.ts";
import { type Kind, ServerProcess } from "../../e2e/server-process.ts";
import { Workspace } from "../commands/render-workspace.ts";
import { until, untilTrue } from "../../support/until.ts";
import {
  type Answer,
  brief,
  endLeases,
  flags,
  forged,
  reportOf,
  reports,
  startFleet,
} from "./fleet.ts";
import { addTeam, makeCertificates, passwordOf, startSharedConsole, Visitor } from "./team.ts";
import { answers, ask, button, card, confirm, link, press, sees } from "./test-console.ts";

async function reportsItsState(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  const { etcd, space, put, shows } = fleet;
  const web = fleet.render(
    "web",
    `prod/ host/ --optional host/ --check '! grep hush "$QUORATE_FILE"' --reload '! test -e down'`,
  );
  space.start("exec quorate render prod/b --format raw -o b --watch --report raw");
  await shows(2, "2 of 2");
  await shows(await put("prod/a", "2"), "1 of 1");
  await shows(await put("host/a", "own"), "1 of 1");
  await shows(await put("prod/a", "3"), "1 of 1", "web overridden");
  const partly = await etcd.txn().then(op.put("prod/a", "3"), op.put("prod/c", "1")).commit();
  await shows(partly.revision, "1 of 1", "web overridden");
  assert.deepEqual((await fleet.look(partly.revision)).exceptions.rows[0]!.keys, ["host/a"]);
  const both = [op.delete("prod/c"), op.put("prod/a", "3"), op.put("host/a", "new")];
  await shows(
    (
      await etcd
        .txn()
        .then(...both)
        .commit()
    ).revision,
    "1 of 1",
  );
  await shows((await etcd.delete("host/a")).revision, "1 of 1");
  assert.equal(space.read("web.env"), "A=3\nB=1\n");

  await space.run("until mkdir b; do rm b; done");
  await shows(2, "1 of 2", "raw write-failed");
  await shows(await put("prod/b", "2"), "1 of 2", "raw write-failed");
  await space.run("rmdir b");
  await shows(await put("prod/b", "hush"), "1 of 2", "web check-failed");
  await shows(await put("prod/hush key", "1"), "0 of 1", "web invalid-settings");
  await shows(
    (await etcd.delete({ prefix: "prod/" })).revision,
    "0 of 2",
    "raw no-keys",
    "web no-keys",
  );
  space.write("down", "");
  const failed = await put("prod/a", "4");
  await shows(failed, "0 of 1", "web reload-failed");
  const withoutEffect = await put("prod/a", "4");
  // The file is written again only to show that the renderer has read that revision.
  rmSync(space.path("web.env"));
  await space.becomes("web.env", "A=4\n");
  await shows(withoutEffect, "0 of 1", "web reload-failed");
  rmSync(space.path("down"));
  await shows(failed, "1 of 1");
  await shows(withoutEffect, "1 of 1");
  for await (const event of etcd.history(reports))
    assert.doesNotMatch(event.type === "put" ? event.text : "", /hush|prod\/[ab]|exited/);

  // Neither other keys nor renders without a change cause a report.
  const quiet = await put("other", "1");
  const reloadCount = (): number => web.output().split("reload command succeeded").length;
  for (const _ of [1, 2]) {
    const before = reloadCount();
    rmSync(space.path("web.env"));
    web.child.kill("SIGHUP");
    // A file that is removed before its reload has begun would rightly cause a report.
    await untilTrue("the reload", () => reloadCount() > before);
    assert.equal(space.read("web.env"), "A=4\n");
  }
  assert.equal(await put("other", "2"), quiet + 1);
  assert.deepEqual(brief(await fleet.look(quiet)), ["0 of 0"]);
}

async function staysOutOfTheWay(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  const { url, etcd, space, shows } = fleet;
  const web = fleet.render("web");
  await shows(2, "1 of 1");
  const changed = async (prefix: string): Promise<number[]> =>
    (await ask<{ items: ChangeSet[] }>(url, "changes", { selection: { prefix } })).items.map(
      ({ revision }) => revision,
    );
  assert.deepEqual([await changed(""), await changed(reports.prefix)], [[2], [3]]);
  await shows(await fleet.put("prod/a", "2"), "1 of 1");
  const before = await reportOf(etcd, "web");
  // A stopped process cannot repair its report, so any write to it would show.
  web.child.kill("SIGSTOP");
  await space.run("quorate export --prefix '' >all.json; quorate import all.json");
  await space.run("quorate revert --prefix '' --to 2");
  const after = await reportOf(etcd, "web");
  web.child.kill("SIGCONT");
  assert.ok(after === undefined || after.modRevision === before!.modRevision);
  await space.becomes("web.env", "A=1\nB=1\n");
  assert.match(
    await space.run("quorate render _quorate/ -o a.env --watch --report web", 128),
    /reports are stored below _quorate\/delivery\//,
  );
  assert.match(await space.run("quorate render prod/ -o a.env --report web", 128), /needs --watch/);
}

async function tellsEndsApart(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  const { etcd, put, shows } = fleet;
  const [one, two, three] = ["one", "two", "three"].map((name) => fleet.render(name));
  await shows(2, "3 of 3");
  // These two leases expire by themselves. To the cluster, a paused process is like one behind a partition.
  three!.child.kill("SIGSTOP");
  one!.child.kill("SIGKILL");
  two!.child.kill("SIGTERM");
  assert.equal(await two!.status, 0);
  await one!.status;
  const revision = await put("prod/a", "2");
  await shows(revision, "0 of 0", "one silent", "three silent", "two stopped").finally(() =>
    three!.child.kill("SIGCONT"),
  );
  await shows(revision, "1 of 1", "one silent", "two stopped");
  await fleet.kill(three!, "three");
  fleet.render("one");
  fleet.render("two");
  await shows(revision, "2 of 2", "three silent");

  // A renderer repairs its status.
  await etcd.leases.revoke((await reportOf(etcd, "one"))!.lease);
  await etcd.put((await reportOf(etcd, "two"))!.key, "garbage");
  await shows(revision, "2 of 2", "three silent");
  await fleet.compact();
  await shows(revision, "2 of 2", "three silent");
  assert.equal((await fleet.look(revision)).digest, undefined);
  assert.match((await fleet.look(3)).whyUnknown!, /has been compacted/);
}

async function countsOnlyWhatArrived(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  const { etcd, put, look, shows } = fleet;
  const startWeb = () => fleet.render("web", `prod/ --check '! grep BAD "$QUORATE_FILE"'`);
  const web = startWeb();
  await shows(2, "1 of 1");
  const rejected = await put("prod/a", "BAD");
  await shows(rejected, "0 of 1", "web check-failed");
  const undo = await put("prod/a", "1");
  await shows(undo, "1 of 1");
  await shows(rejected, "0 of 0");
  assert.deepEqual((await look(rejected)).replaced, { count: 1, revision: undo });
  await shows(2, "1 of 1");
  assert.deepEqual((await look(2)).replaced, { count: 1, revision: rejected });

  // The key is missing again in the end, but the machine has the value from in between.
  const deletion = (await etcd.delete("prod/b")).revision;
  await shows(await put("prod/b", "2"), "1 of 1");
  const last = await etcd.txn().then(op.delete("prod/b"), op.put("prod/a", "BAD")).commit();
  await shows(last.revision, "0 of 1", "web check-failed");
  await shows(deletion, "0 of 0");

  web.child.kill("SIGTERM");
  await web.status;
  for (const _ of [1, 2]) {
    assert.equal(await startWeb().status, 1);
    await shows(last.revision, "0 of 0", "web silent", "web stopped");
  }
  assert.match((await look(last.revision)).exceptions.rows[0]!.reason, /check command rejects/);
  const fixed = await put("prod/a", "3");
  startWeb();
  await shows(fixed, "1 of 1");
}

async function survivesRestore(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  const { server, etcd, space, put, shows } = fleet;
  const web = fleet.render("web", "prod/ --check '! test -e refuse' # $QUORATE_FILE");
  await shows(2, "1 of 1");
  await space.run("etcdctl snapshot save saved.db");
  for (let count = 0; count < 20; count++) await put("other", "1");
  const lost = await put("prod/a", "lost");
  await shows(lost, "1 of 1");
  const { digest } = await fleet.look(lost);
  space.write("refuse", "");
  await server.kill();
  rmSync(server.dataDirectory, { recursive: true });
  await space.run(`etcdutl snapshot restore saved.db --data-dir ${server.dataDirectory} \
    --initial-cluster default=${server.peerUrl} --initial-advertise-peer-urls ${server.peerUrl}`);
  await server.restart();
  await until("the cluster", () => etcd.get("prod/a").catch(() => undefined));
  assert.match((await fleet.look(lost)).whyUnknown!, /does not exist.*restored/);
  const revision = await put("prod/a", "new");
  assert.ok(revision < lost);
  for (let count = 0; count < 30; count++) await put("prod/b", "2");
  assert.match((await fleet.look(lost, { digest })).whyUnknown!, /now a different change/);
  await shows(revision, "0 of 1", "web check-failed");
  rmSync(space.path("refuse"));
  await shows(revision, "1 of 1");
  assert.equal(space.read("web.env"), "A=new\nB=2\n");

  await server.kill();
  web.child.kill("SIGTERM");
  assert.equal(await web.status, 0);
  assert.match(web.output(), /cannot report the stop/);
}

async function respectsRoles(kind: Kind): Promise<void> {
  await using server = await ServerProcess.start({ kind, flags });
  await using space = new Workspace(server.endpoint);
  using certificates = await makeCertificates();
  const settings = { "prod/": "read" } as const;
  await using root = await addTeam(
    { endpoints: server.endpoint },
    {
      eu: { ...settings, [`${reports.prefix}eu/web/`]: "readwrite" },
      us: settings,
      all: { ...settings, [reports.prefix]: "read" },
      some: { ...settings, [`${reports.prefix}eu/`]: "read" },
      none: settings,
    },
  );
  const { revision } = await root.put("prod/a", "1");
  const [, us] = ["eu", "us"].map((user) =>
    space.start(
      `exec quorate render prod/ -o ${user}.env --watch --report ${user}/web --user "${user}:${passwordOf(user)}"`,
    ),
  );
  await us!.prints(/cannot report: .*read and write _quorate\/delivery\/us\/web\//);
  await root.put("prod/b", "2");
  await space.becomes("us.env", "A=1\nB=2\n");
  await root.auth.allow("us", "readwrite", { prefix: `${reports.prefix}us/web/` });
  await us!.prints(/the report is up to date again/);
  await until("the other report", () => reportOf(root, "eu/web"));

  const lease = await root.lease({ ttlSeconds: 600 });
  const { revision: delivered } = await root.put("hush/a", "own");
  const fields = { prefixes: ["prod/", "hush/"], keyCounts: [2, 1], revision: delivered };
  await root
    .txn()
    .then(...forged("eu/own", await root.cluster.id(), lease, fields))
    .commit();

  using shared = await startSharedConsole(server.endpoint, certificates);
  const request = { selection: { prefix: "" }, revision };
  const signIn = (user: string) => new Visitor(shared.url, certificates).signIn(user);
  const seenBy = async (user: string) => (await signIn(user)).ask<Answer>("delivery", request);
  const all = await seenBy("all");
  assert.deepEqual(
    [brief(all), all.mayBeMore, all.tone],
    [["3 of 3", "eu/own unchecked"], false, "accent"],
  );
  assert.deepEqual(brief(await seenBy("root")), ["3 of 3", "eu/own overridden"]);
  const some = await seenBy("some");
  assert.deepEqual([brief(some)[0], some.mayBeMore], ["2 of 2", true]);
  assert.doesNotMatch(JSON.stringify(some), /us\/web/);
  assert.match((await seenBy("none")).whyUnknown!, /roles do not let you read the reports/);

  us!.child.kill("SIGKILL");
  await us!.status;
  await endLeases(root, "us/web");
  assert.equal((await seenBy("all")).endedText, "Silent: us/web.");

  await root.auth.disallow("eu", { prefix: "prod/" });
  const later = { ...request, revision: (await root.put("prod/a", "3")).revision };
  let isRevoked = false;
  for await (const { answer, failure } of (await signIn("all")).lines("delivery", later)) {
    if (failure !== undefined) return assert.ok(isRevoked, failure.message);
    if (isRevoked || !brief(answer as Answer).includes("eu/web read-refused")) continue;
    await root.auth.revokeRole("all", "all");
    isRevoked = true;
  }
  assert.fail("the view outlived the permission");
}

async function noticesLaterOverride(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  fleet.render("web", `prod/ host/ --optional host/ --check '! grep bad "$QUORATE_FILE"'`);
  await fleet.shows(2, "1 of 1");
  const request = { selection: { prefix: "" }, revision: await fleet.put("prod/a", "bad") };
  await fleet.shows(request.revision, "0 of 1", "web check-failed");
  let override: Promise<number> | undefined;
  for await (const answer of answers<Answer>(fleet.url, "delivery", request)) {
    await (override ??= fleet.put("host/a", "good"));
    if (answer.having === 0) continue;
    assert.deepEqual(brief(answer), ["1 of 1", "web overridden"]);
    break;
  }
  await fleet.shows((await fleet.etcd.delete("host/a")).revision, "0 of 1", "web check-failed");
  await fleet.shows(request.revision, "0 of 1", "web check-failed");
}

async function countsThousands(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  const { etcd } = fleet;
  const lease = await etcd.lease({ ttlSeconds: 600 });
  const cluster = await etcd.cluster.id();
  for (let batch = 0; batch < 100; batch++) {
    const puts = Array.from({ length: 50 }, (_, at) =>
      forged(`web${50 * batch + at}`, cluster, lease, { revision: at === 0 ? 1 : 2 }),
    ).flat();
    await etcd
      .txn()
      .then(...puts)
      .commit();
  }
  const { having, running, exceptions, delivered } = await fleet.look(2);
  assert.deepEqual(
    [having, running, exceptions.rows.length, delivered.rows.length],
    [4900, 5000, 100, 200],
  );
}

async function showsPromotion(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  const { url, etcd, space } = fleet;
  await etcd.txn().then(op.put("staging/a", "2"), op.put("staging/b", "1")).commit();
  await using browser = await launchBrowser();
  const { page, problems } = await openPage(browser, `${url}#delivery?revision=2`);
  await sees(page, "No running machine reports that it reads these keys.");
  const web1 = fleet.render("web1");
  const web2 = fleet.render("web2");
  fleet.render("web3", "prod/ --reload '! test -e down'");
  await sees(page, "3 of 3 running machines have this change.");

  space.write("down", "");
  await page.goto(`${url}#environments?source=staging/&target=prod/`);
  await press(button(page, "Select new and changed"));
  await press(button(page, "Promote 1 key"));
  await confirm(page, "Promote");
  const row = (name: string) => page.getByRole("listitem").filter({ hasText: name });
  await sees(page, "2 of 3 running machines have this change.");
  await sees(row("web3"), "Its reload command fails");
  await assertAccessible(page);
  rmSync(space.path("down"));
  await sees(page, "3 of 3 running machines have this change.");
  await fleet.kill(web2, "web2");
  await sees(row("web2"), /has died.*It had this change/);

  const lease = await etcd.lease({ ttlSeconds: 600 });
  const markup = "<img src=x onerror=alert(1)>";
  const cluster = await etcd.cluster.id();
  const odd = forged("forged", cluster, lease, { host: markup, file: "\u202e\n", stale: markup });
  await etcd
    .txn()
    .then(...odd, ...forged(markup, cluster, lease))
    .commit();
  await page.goto(`${url}#changes`);
  await press(link(card(page, `Revision ${(await etcd.get("prod/a"))!.modRevision}`), "Delivery"));
  await sees(page, "2 of 4 running machines have this change (unknown on 1).");
  await sees(row("forged"), markup);
  await sees(page, "Its status cannot be read");
  assert.equal(await page.locator("main img").count(), 0);
  assert.doesNotMatch(await page.locator("main").innerText(), /\u202e/);
  await page.setViewportSize({ width: 360, height: 740 });
  await assertAccessible(page);
  assert.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"));
  const later = await fleet.put("prod/a", "3");
  await sees(page, "This change has been undone or replaced.");
  await press(link(page, `See which machines have revision ${later}`));
  await sees(page, "2 of 4 running machines have this change (unknown on 1).");
  await lease.revoke();
  web1.child.kill("SIGTERM");
  await sees(page, "1 of 1 running machine has this change. Silent: web2. Stopped: web1.");
  assert.deepEqual(problems, []);
}

async function followsTheRuleOfRender(): Promise<void> {
  await using fleet = await startFleet("quorate");
  const { etcd, space, put, shows, look } = fleet;
  for (const key of [
    "common/port",
    "prod/mail.host",
    "prod/DB_HOST",
    "prod/hosts[0]",
    "prod/pages[404]",
  ])
    await put(key, "own");
  fleet.render("env", "common/ prod/");
  fleet.render("yaml", "common/ prod/ --format yaml --reload '! test -e down'");
  /** The second key changes every file, so that no renderer can report "no effect". */
  const save = async (key: string): Promise<number> =>
    (await etcd.txn().then(op.put(key, "new"), op.put("common/port", key)).commit()).revision;
  await shows(2, "2 of 2");
  await shows(await save("common/db/host"), "2 of 2", "env overridden");
  await shows(await save("common/hosts[1]"), "2 of 2", "env overridden", "yaml overridden");
  const merged = await save("common/pages[500]");
  await shows(merged, "2 of 2");
  assert.equal((await look(merged)).tone, "good");
  const revision = await save("common/mail/host");
  await shows(revision, "2 of 2", "env overridden", "yaml overridden");
  await fleet.compact();
  assert.deepEqual((await look(revision)).exceptions.rows[1]!.keys, ["prod/mail.host"]);

  // One program keeps the override, although its key is gone.
  space.write("down", "");
  await shows((await etcd.delete("prod/mail.host")).revision, "1 of 2", "yaml reload-failed");
  await shows(revision, "1 of 2", "yaml reload-failed");

  await put("raw/own", "1");
  const base = await put("raw/base", "2");
  fleet.render("raw", "raw/base raw/own --format raw");
  await shows(base, "1 of 1", "raw overridden");
}

// These tests mostly wait for a poll, a retry or a lease.
describe("delivery", { concurrency: 4 }, () => {
  test("overrides follow the names and lists of each renderer's format", followsTheRuleOfRender);
  test("an open view notices an override that is created later", () =>
    noticesLaterOverride("quorate"));
  for (const kind of sampledKinds) {
    test(`${kind}: a death, a stop, a restart, a lost lease and a compaction`, () =>
      tellsEndsApart(kind));
    test(`${kind}: a renderer reports each state, and only when it changes`, () =>
      reportsItsState(kind));
    test(`${kind}: a promotion shows its machines in a browser, then and later`, () =>
      showsPromotion(kind));
    test(`${kind}: neither an undo nor a failed restart makes a rejected change count`, () =>
      countsOnlyWhatArrived(kind));
    test(`${kind}: a restore takes the delivered revision back`, () => survivesRestore(kind));
    test(`${kind}: renderers and viewers need permissions`, () => respectsRoles(kind));
    test(`${kind}: reports stay out of Changes, imports and reverts`, () => staysOutOfTheWay(kind));
    test(`${kind}: 5,000 renderers are counted`, () => countsThousands(kind));
  }
});
