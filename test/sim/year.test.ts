// What grows with time has a bound. Each test simulates a year.
// test/sim/old-store.test.ts has the backups.
import assert from "node:assert/strict";
import { test } from "node:test";
import { connect } from "../../src/client/index.ts";
import { Cluster } from "../../src/core/membership/index.ts";
import { type LineFiles, silentLog } from "../../src/io/host/index.ts";
import { MemoryDisk } from "../../src/io/memory-disk/index.ts";
import { TransportCounters } from "../../src/io/rafthttp/index.ts";
import { AuditFile } from "../../src/server/extensions/audit/audit-file.ts";
import { etcdFamilies, MetricsRegistry, NetworkMeters } from "../../src/server/metrics/index.ts";
import { RevisionTimes } from "../../src/server/extensions/revision-times/index.ts";
import { spansMax } from "../../src/server/extensions/revision-times/timeline.ts";
import { startTestEtcd } from "../../src/testing/index.ts";
import { anchorsMax } from "../../src/server/extensions/revision-times/anchors.ts";
import { ManualClock } from "../support/manual-clock.ts";
import { waitMsMax } from "../support/wait-limit.ts";

const [minuteMs, hourMs] = [60_000, 3_600_000];
const hours = 365 * 24;
const newDisk = (): MemoryDisk => new MemoryDisk({ defer: (fn) => queueMicrotask(fn) });
const settled = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

test("the times of revisions keep their size, with a write every minute", async () => {
  const [clock, disk] = [new ManualClock(), newDisk()];
  const times = new RevisionTimes({
    path: "/times",
    clusterId: 1n,
    electionMs: 1000,
    termAt: () => 1,
    recordSum: (revision) => revision,
    backend: () => ({}),
    clock,
    disk,
    log: silentLog,
  });
  for (let index = 1; index <= hours * 60; index++) {
    clock.now += minuteMs;
    for (const at of [index, index + 1])
      times.turned(at, {
        term: 1,
        isLeader: true,
        committedIndex: at,
        promisedIndex: 0,
        appliedIndex: at,
      });
    if (index % (24 * 60) !== 0) continue;
    clock.advance(1000);
    await settled();
    assert.ok(times.timeline.spans.length <= spansMax);
    assert.ok(disk.stat("/times")!.size <= 36 * (spansMax + anchorsMax));
  }
  assert.equal(times.timeline.lastRevision, hours * 60 + 1);
  await times.close();
});

test("the audit log keeps its number of files, each within its size", async () => {
  const clock = new ManualClock();
  const sizes = new Map<string, number>();
  const files: LineFiles = {
    sizeOf: async (path) => sizes.get(path),
    appendLines: async (path, text) => void sizes.set(path, (sizes.get(path) ?? 0) + text.length),
    rename: async (from, to) => void sizes.set(to, sizes.get(from)!).delete(from),
    sync: async () => {},
    release() {},
  };
  const options = { path: "log", fileBytesMax: 10_000, backupsMax: 3 };
  const file = new AuditFile(options, { clock, files, log: silentLog });
  await file.open();
  for (let hour = 0; hour < hours; hour++) {
    file.append({ hour });
    clock.advance(hourMs);
    await settled();
  }
  await file.close();
  assert.deepEqual([...sizes.keys()].toSorted(), ["log", "log.1", "log.2", "log.3"]);
  assert.ok(Math.max(...sizes.values()) <= 10_000);
  assert.equal(file.dropped, 0);
});

test("a member that is replaced every hour leaves only its id, which etcd must refuse for ever", () => {
  const cluster = new Cluster({ learnersMax: 1 });
  for (let id = 1n; id <= hours; id++) {
    const member = {
      id,
      peerUrls: [`http://m${id}:2380`],
      isLearner: false,
      name: "",
      clientUrls: [],
    };
    cluster.apply({ kind: "add", context: { member, isPromote: false } });
    if (id > 3n) cluster.apply({ kind: "remove", id: id - 3n });
  }
  assert.deepEqual([cluster.members().length, cluster.removedIds().length], [3, hours - 3]);
});

test("the labels of peers stop growing, and those of a lasting member stay", () => {
  const [registry, meters, counters] = [
    new MetricsRegistry(),
    new NetworkMeters(),
    new TransportCounters(),
  ];
  registry.add(etcdFamilies);
  meters.attach(counters);
  meters.feed(registry, 1n, (hex) => hex === "2");
  const lines: number[] = [];
  for (let hour = 1; hour <= hours; hour++) {
    for (const id of [2n, BigInt(2 + hour)]) {
      meters.roundTrip(id, 0.001);
      meters.snapshotSent(id, 1);
      counters.of(id.toString(16)).sentBytes++;
    }
    if (hour % (hours / 2) === 0) lines.push(registry.text().split("\n").length);
  }
  assert.equal(lines[1], lines[0]);
  assert.match(registry.text(), new RegExp(`round_trip_time_seconds_count{To="2"} ${hours}\n`));
});

test("the traffic report has only the last callers, though they change every week", async () => {
  await using server = await startTestEtcd();
  for (let week = 0; week < 52; week++) {
    await server.advance({ seconds: 7 * 86_400 });
    await using etcd = connect({ endpoints: server.endpoints, timeoutMs: waitMsMax });
    await Promise.all([0, 1, 2].map((job) => etcd.put(`/week-${week}/job-${job}/state`, "x")));
    const { rows } = await etcd.traffic.report({ groupBy: ["address", "method", "prefix"] });
    const puts = rows.filter(({ method }) => method === "Put");
    assert.ok(puts.length >= 3 && rows.length <= 12, `${rows.length} rows in week ${week}`);
  }
});
