// What processes leave behind, and what becomes of it.
import assert from "node:assert/strict";
import { describe, test, type TestContext } from "node:test";
import { connect, type Etcd, type LeaseOptions } from "../../../src/client/index.ts";
import { Reporter } from "../../../src/client/settings/reporter.ts";
import { waitForMachines } from "../../../src/centre/delivery/index.ts";
import { pause } from "../../../src/terminal/connection/index.ts";
import { startTestCluster } from "../../../src/testing/index.ts";
import { bothKinds, type Kind } from "../../e2e/server-process.ts";
import { untilTrue } from "../../support/until.ts";
import { waitMsMax } from "../../support/wait-limit.ts";
import { brief, reports, startFleet } from "./fleet.ts";

async function outlastsHistory(kind: Kind): Promise<void> {
  await using fleet = await startFleet(kind);
  const { etcd, space, shows, look } = fleet;
  const web = fleet.render("web");
  fleet.render("db");
  await shows(2, "2 of 2");
  await fleet.kill(web, "web");
  await space.run("quorate revert --prefix '' --to 2");
  const revision = await fleet.put("prod/a", "2");
  await fleet.compact();
  await shows(revision, "1 of 1", "web silent");
  const { tone, endedText, exceptions } = await look(revision);
  assert.deepEqual([tone, endedText], ["neutral", "Silent: web."]);
  assert.match(exceptions.rows[0]!.reason, /It last had revision \d+/);
  fleet.render("web");
  await shows(revision, "2 of 2");
  await untilTrue("the old status is removed", async () => (await etcd.count(reports)) === 4);
  await untilTrue("and its lease", async () => (await etcd.leases.ids()).length === 4);
}

/** A reporter that stops after its first status. */
function reporterOf(etcd: Etcd, host: string, { holds = 0, outlastsProcess = true } = {}) {
  const identity = { kind: "file", name: "pod", host, file: "/a" } as const;
  const reading = {
    prefixes: ["prod/"],
    keyHashes: [],
    format: "env",
    separator: "/",
    keepsCase: false,
  };
  const revisions = { revision: 2, contentRevision: 2, keyCounts: [2] };
  const canary = { group: "first", revision: holds, state: "delivered", holds };
  const stop = new AbortController();
  const reporter = new Reporter(
    { etcd, identity, environment: undefined, outlastsProcess },
    {
      state: () => ({ ...reading, ...revisions, stale: null, reloadFailed: false, canary }),
      onLost: () => {},
      pause: async () => stop.abort(),
      log: (message) => assert.fail(message),
    },
  );
  const runOnce = async (): Promise<void> => {
    await reporter.run(stop.signal);
    await reporter.close({ isOrderly: false });
  };
  return { stop, runOnce };
}

async function stopsDuringGrant(t: TestContext): Promise<void> {
  await using fleet = await startFleet("etcd");
  const { etcd } = fleet;
  const grant = etcd.lease.bind(etcd);
  const { stop, runOnce } = reporterOf(etcd, "host", { outlastsProcess: false });
  t.mock.method(etcd, "lease", async (options: LeaseOptions) => {
    const lease = await grant(options);
    stop.abort();
    options.signal?.throwIfAborted();
    return lease;
  });
  await runOnce();
  assert.deepEqual([await etcd.count(reports), await etcd.leases.ids()], [0, []]);
}

async function limitsDeadPods(): Promise<void> {
  await using fleet = await startFleet("etcd");
  const { etcd } = fleet;
  await reporterOf(etcd, "with-canary", { holds: 2 }).runOnce();
  for (let host = 0; host < 130; host++) await reporterOf(etcd, `pod${host}`).runOnce();
  const hosts = (await etcd.list(reports).all()).map(({ text }) => JSON.parse(text).host as string);
  assert.ok(hosts.length >= 100 && hosts.length <= 121, String(hosts.length));
  assert.deepEqual(
    ["with-canary", "pod0", "pod129"].map((host) => hosts.includes(host)),
    [true, false, true],
  );
  assert.equal((await etcd.leases.ids()).length, hosts.length);
}

async function doubtsOtherFormats(): Promise<void> {
  await using fleet = await startFleet("quorate");
  const { etcd, look, shows } = fleet;
  const report = { version: 1, name: "web", host: "h", file: "/a", keyHashes: [], revision: 2 };
  const putLeased = async (key: string, prefixes: string[]) => {
    const lease = await etcd.lease({ ttlSeconds: 600 });
    await etcd.put(reports.prefix + key, JSON.stringify({ ...report, prefixes }), { lease });
    return lease;
  };
  const old = await putLeased("web/1f", ["prod/"]);
  await putLeased("mail/2f", ["mail/"]);
  await putLeased("web/~file-12", []);
  await etcd.put(`${reports.prefix}copy/1`, "a copy without a lease");
  const before = await look(2);
  assert.deepEqual([brief(before), before.tone], [["0 of 1", "web unreadable"], "neutral"]);
  fleet.render("web");
  await shows(2, "1 of 2", "web unreadable");
  await old.revoke();
  assert.equal((await look(2)).tone, "good");
}

async function survivesNewLeaders(): Promise<void> {
  await using cluster = await startTestCluster();
  await using etcd = connect({ endpoints: cluster.endpoints, timeoutMs: waitMsMax });
  await etcd.put("prod/a", "0");
  await using running = await etcd.settings("prod/", { report: "running" });
  await (await etcd.settings("prod/", { report: "ended" })).close();
  for (const value of [1, 2]) {
    const { leaderId } = await etcd.maintenance.status({ endpoint: cluster.endpoints[0] });
    const members = await etcd.cluster.members();
    const endpoint = members.find(({ id }) => id === leaderId)!.clientUrls[0];
    const next = members.find(({ id }) => id !== leaderId)!;
    await etcd.maintenance.moveLeader(next.id, { endpoint });
    const { revision } = await etcd.put("prod/a", String(value), { idempotent: true });
    const question = {
      kind: "change",
      revision,
      changes: [{ key: Buffer.from("prod/a"), value }],
    } as const;
    const { outcome, verdict } = await waitForMachines(etcd, question, {
      pause,
      timeoutMs: waitMsMax,
    });
    assert.deepEqual(
      [outcome, verdict!.endedText, running.value],
      ["delivered", "Stopped: ended.", { a: value }],
    );
  }
}

describe("statuses", { concurrency: 2 }, () => {
  for (const kind of bothKinds)
    test(`${kind}: a death is named after a revert and a compaction, until the restart`, () =>
      outlastsHistory(kind));
  test("a new leader changes neither the count nor who has ended", survivesNewLeaders);
  test("a stop before the response to a grant leaves no lease", stopsDuringGrant);
  test("dead pods are limited by their number, and one with a canary is spared", limitsDeadPods);
  test("a running process with a status of another format is unknown", doubtsOtherFormats);
});

test("a program counts while it may still be a job, and leaves a status only if it is none", async () => {
  await using fleet = await startFleet("quorate");
  const { etcd } = fleet;
  const identity = { kind: "program", name: "job", host: "a", file: "run(job)" } as const;
  const reading = {
    prefixes: ["prod/"],
    keyHashes: [],
    format: "env",
    separator: "/",
    keepsCase: false,
  };
  const state = {
    ...reading,
    revision: 2,
    contentRevision: 2,
    keyCounts: [2],
    stale: null,
    reloadFailed: false,
  };
  for (const isJob of [true, false]) {
    let isYoung = true;
    const stop = new AbortController();
    const reporter = new Reporter(
      { etcd, identity, environment: undefined, outlastsProcess: true, mayBeJob: () => isYoung },
      { state: () => state, onLost() {}, pause, log: (message) => assert.fail(message) },
    );
    const running = reporter.run(stop.signal);
    await untilTrue("it is alive", async () => (await etcd.count(reports)) === 2);
    isYoung = isJob;
    stop.abort();
    await running;
    await reporter.close({ isOrderly: true });
    assert.equal(await etcd.count(reports), isJob ? 0 : 1);
  }
});
