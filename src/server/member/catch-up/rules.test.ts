import assert from "node:assert/strict";
import { test } from "node:test";
import {
  AlarmAction,
  encodeAlarmRequest,
  encodeInternalRaftRequest,
  type InternalRaftRequestRequestCase,
  makeAlarmRequest,
  makeInternalRaftRequest,
} from "../../../core/proto/index.ts";
import { EntryType, newEntry } from "../../../core/raft/index.ts";
import { Past } from "./past.ts";
import { oldestNeeded } from "./retention.ts";
import { type LeaderFacts, type MissedRange, noteOf, refusalOf } from "./rules.ts";

const range: MissedRange = { member: 7n, previousTerm: 2, entries: 10, bytes: 1000, notes: [] };
const leader: LeaderFacts = {
  clusterVersion: "3.7.0",
  publishedIndex: 50,
  peakBytes: 100_000,
  quotaBytes: 102_001,
  costMax: 100_000,
};

const reason = (more: Partial<MissedRange>, facts: Partial<LeaderFacts> = {}): string =>
  refusalOf({ ...range, ...more }, { ...leader, ...facts }) ?? "sent";

test("each rule refuses its range, and lets the nearest harmless one pass", () => {
  assert.equal(reason({}), "sent");
  assert.match(reason({ previousTerm: 1 }), /no entry of an elected leader/);
  assert.match(reason({}, { publishedIndex: Infinity }), /not known to have run/);
  assert.match(reason({ notes: [{ index: 50, note: 7n }] }), /not known to have run/);
  assert.equal(reason({ notes: [{ index: 51, note: 7n }] }), "sent");
  assert.equal(reason({ notes: [{ index: 50, note: 8n }] }), "sent");
  assert.match(reason({}, { clusterVersion: "3.6.0" }), /before 3.7/);
  assert.match(reason({}, { clusterVersion: undefined }), /before 3.7/);
  assert.match(reason({ notes: [{ index: 60, note: "version" }] }), /before 3.7/);
  assert.match(reason({ notes: [{ index: 60, note: "alarm" }] }), /alarm/);
  assert.match(reason({ bytes: 1001 }), /quota/);
  assert.equal(reason({ bytes: 1001 }, { quotaBytes: -1 }), "sent");
  assert.match(reason({ entries: 1000 }), /cheaper/);
});

test("entries of other versions are noted, and a health check's list of alarms is not", () => {
  const noted = (data: Uint8Array): unknown => noteOf(newEntry(EntryType.EntryNormal, data));
  const request = (kind: InternalRaftRequestRequestCase, value: Uint8Array): Uint8Array =>
    encodeInternalRaftRequest(makeInternalRaftRequest({ request: { case: kind, value } }));
  const alarm = (action: AlarmAction): Uint8Array =>
    request("alarm", encodeAlarmRequest(makeAlarmRequest({ action })));
  const empty = new Uint8Array(0);
  assert.equal(noted(empty), undefined);
  assert.equal(noted(request("put", empty)), undefined);
  assert.equal(noted(alarm(AlarmAction.GET)), undefined);
  assert.equal(noted(alarm(AlarmAction.DEACTIVATE)), "alarm");
  assert.equal(noted(request("clusterVersionSet", empty)), "version");
  assert.equal(noted(Uint8Array.of(8, 1, 18, 3, ...Buffer.from("PUT"))), "version");
  assert.equal(noted(Uint8Array.of(34, 200)), "version");
});

test("a peak is never understated, however many sizes were seen", () => {
  const past = new Past();
  const sizes = Array.from({ length: 300 }, (_, at) => 1000 - 3 * at + (at % 50 === 7 ? 40 : 0));
  for (const [index, bytes] of sizes.entries()) past.sample(index, [], bytes);
  for (const index of sizes.keys())
    assert.ok(past.peakBytesSince(index) >= Math.max(...sizes.slice(index)));
  assert.ok(past.peakBytesSince(290) < 140);
});

test("files are kept for a member only while they are cheaper than a snapshot, and can reach it", () => {
  const segments = [0, 1, 2, 3, 4, 5].map((at) => ({
    name: `${at}`,
    sequence: at,
    index: 100 + 100 * at,
    bytes: 10,
  }));
  const oldest = (lowIndex: number, highIndex: number, costMax: number): number | undefined =>
    oldestNeeded(segments, { lowIndex, highIndex, costMax })?.sequence;
  assert.equal(oldest(250, 250, Infinity), 1);
  assert.equal(oldest(250, 250, 60), 1);
  assert.equal(oldest(250, 250, 59), undefined);
  assert.equal(oldest(50, 50, Infinity), undefined);
  // A new leader knows only that the member has nothing of its own term.
  assert.equal(oldest(0, 450, Infinity), 0);
  assert.equal(oldest(0, 450, 40), 2);
  assert.equal(oldest(0, 450, 19), undefined);
});
