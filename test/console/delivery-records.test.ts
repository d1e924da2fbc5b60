// A renderer that has died stays in the console's count, until it returns or somebody dismisses it.
import assert from "node:assert/strict";
import { describe, test, type TestContext } from "node:test";
import type { Etcd, LeaseOptions } from "../../src/client/index.ts";
import { Reporter } from "../../src/client/settings/reporter.ts";
import { nodeClock } from "../../src/io/host/node/index.ts";
import { recordsPerNameMax } from "../../src/settings/index.ts";
import { sampledKinds } from "../bulk.ts";
import { type Kind } from "../e2e/server-process.ts";
import { untilTrue } from "../until.ts";
import { brief, forged, lookAt, reports, startFleet } from "./fleet.ts";
import { startTestConsole } from "./test-console.ts";

async function remembersDeaths(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  const { etcd, space, shows, look } = fleet;
  const healthy = fleet.render("db");
  const first = fleet.render("web");
  await shows(2, "2 of 2");
  await fleet.kill(first, "web");
  await space.run("quorate export --prefix '' >all.json; quorate revert --prefix '' --to 2");
  assert.doesNotMatch(await space.run("quorate export --prefix '' --skip-leased"), /_quorate/);
  const revision = await fleet.put("prod/a", "2");
  assert.equal(await fleet.render("web", "typo/").status, 1);
  await shows(revision, "1 of 2", "web gone");
  await fleet.compact();
  const clock = { ...nodeClock, wallMs: () => nodeClock.wallMs() + 72 * 60 * 60 * 1000 };
  using monday = await startTestConsole([fleet.server.endpoint], {}, undefined, clock);
  const seen = await lookAt(monday.url, revision);
  assert.deepEqual(brief(seen), ["1 of 2", "web gone"]);

  const second = fleet.render("web");
  await shows(revision, "2 of 2");
  await assert.rejects(fleet.dismiss(seen.exceptions.rows[0]!.dismissal), /has reported again/);
  await fleet.kill(second, "web");
  const { dismissal } = (await look(revision)).exceptions.rows[0]!;
  await fleet.dismiss(dismissal);
  await assert.rejects(fleet.dismiss(dismissal), /dismissed already/);
  await assert.rejects(fleet.dismiss({ key: "prod/a", modRevision: revision }), /not the record/);
  assert.ok((await look(revision)).isGreen);

  const record = { prefix: `${reports.prefix}db/~` };
  assert.equal((await etcd.delete(record)).deleted, 1);
  await untilTrue("a running renderer's new record", async () => (await etcd.count(record)) === 1);
  healthy.child.kill("SIGTERM");
  await healthy.status;
  await space.run("quorate import all.json");
  assert.deepEqual([await etcd.count(reports), await etcd.leases.ids()], [0, []]);
}

/** A reporter that stops after its first report. */
function reporterOf(etcd: Etcd, host: string) {
  const renderer = { name: "pod", host, file: "/a", prefixes: ["old/"], keyHashes: [] };
  const stop = new AbortController();
  const reporter = new Reporter(
    { etcd, renderer, keepsRecord: true },
    {
      state: () => ({ revision: 2, contentRevision: 2, stale: null, reloadFailed: false }),
      onLost: () => {},
      pause: async () => stop.abort(),
      log: (message) => assert.fail(message),
    },
  );
  return { reporter, stop, run: () => reporter.run(stop.signal) };
}

async function stopsDuringGrant(t: TestContext): Promise<void> {
  await using fleet = await startFleet("etcd");
  const { etcd } = fleet;
  const grant = etcd.lease.bind(etcd);
  const { mock } = t.mock.method(etcd, "lease");
  // The first grant is for the report, and the second for the record.
  for (const index of [0, 1]) {
    const { reporter, stop, run } = reporterOf(etcd, "host");
    mock.mockImplementationOnce(async (options: LeaseOptions) => {
      const lease = await grant(options);
      stop.abort();
      options.signal?.throwIfAborted();
      return lease;
    }, mock.callCount() + index);
    await run();
    await reporter.close({ isOrderly: true });
    assert.deepEqual([await etcd.count(reports), await etcd.leases.ids()], [0, []]);
  }
}

async function showsOverflow(): Promise<void> {
  await using fleet = await startFleet("quorate");
  const { etcd, look } = fleet;
  const records = { prefix: `${reports.prefix}pod/~file-` };
  const reportOnce = (host: number): Promise<void> => reporterOf(etcd, `${host}`).run();
  for (let host = 3; host < recordsPerNameMax; host++) await reportOnce(host);
  await Promise.all([1001, 1002, 1003, 1004, 1005].map(reportOnce));
  assert.equal(await etcd.count(records), recordsPerNameMax);
  fleet.render("pod");
  await fleet.shows(2, "1 of 1");
  const { isGreen, overflows } = await look(2);
  assert.deepEqual([isGreen, overflows.first.map(({ name }) => name)], [false, ["pod"]]);

  await etcd.delete(records);
  await untilTrue("the record that has room now", async () => (await etcd.count(records)) === 1);
  assert.equal((await look(2)).isGreen, false);
  await fleet.dismiss(overflows.first[0]!.dismissal);
  assert.equal((await look(2)).isGreen, true);
}

async function doubtsOlderRenderers(): Promise<void> {
  await using fleet = await startFleet("quorate");
  const { etcd, look } = fleet;
  const revision = await fleet.put("common/a", "1");
  const lease = await etcd.lease({ ttlSeconds: 600 });
  const fields = { prefixes: ["common/", "prod/"], revision, contentRevision: revision };
  for (const name of ["db", "web"])
    await etcd.put(`${reports.prefix}${name}/1`, forged(name, fields), { lease });
  assert.deepEqual([(await look(2)).isGreen, (await look(revision)).hidesOverrides], [true, true]);
  await etcd.delete(`${reports.prefix}web/1`);
  const later = await fleet.put("prod/c", "1");
  await fleet.shows(later, "0 of 2", "web gone", "db waiting");
  const clock = { ...nodeClock, wallMs: () => nodeClock.wallMs() + 24 * 60 * 60 * 1000 };
  using tomorrow = await startTestConsole([fleet.server.endpoint], {}, undefined, clock);
  const seenAt = (at: number) => lookAt(tomorrow.url, at);
  await untilTrue(
    "the death is forgotten",
    async () => (await seenAt(later)).counts.machines === 1,
  );
  assert.ok((await seenAt(later)).mayMissDeaths);
  assert.equal((await seenAt(2)).counts.machines, 2, "it died after this change");
  await fleet.compact();
  const answer = await look(2);
  assert.deepEqual([brief(answer), answer.isGreen], [["1 of 1"], false]);
}

// These tests mostly wait for a poll.
describe("records", { concurrency: 2 }, () => {
  for (const kind of sampledKinds)
    test(`${kind}: a death outlasts a revert, a compaction and a weekend, and a stop leaves nothing`, () =>
      remembersDeaths(kind));
  test("a stop before the response to a grant leaves no lease", stopsDuringGrant);
  test("a name has a limited number of records, and an overflow is never green", showsOverflow);
  test(
    "reports in the format of 0.7.0 are green only with the whole history",
    doubtsOlderRenderers,
  );
});
