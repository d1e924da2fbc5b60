import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeReport, type Report, reportsPrefix } from "../../settings/index.ts";
import { readersOf, ReportSet } from "../delivery/index.ts";
import { machinesOf } from "./judge.ts";

const run = { group: "first", revision: 5, startedAt: 20, isActive: true };
const delivered = { group: "first", revision: 5, state: "delivered" };
const usual: Report = {
  name: "web",
  host: "host",
  file: "/app.env",
  prefixes: ["prod/"],
  keyHashes: [],
  revision: 2,
  contentRevision: 2,
  stale: null,
  reloadFailed: false,
  stopped: false,
  canary: delivered,
};

/** At a revision, a process writes its report with these fields, or its lease expires. */
type Event = readonly [revision: number, process: string, fields: Partial<Report> | "expires"];

function statesAfter(...events: Event[]): string[] {
  const reports = new ReportSet(run.revision);
  for (const [modRevision, process, fields] of events) {
    const keyBytes = Buffer.from(`${reportsPrefix}web/${process}`);
    if (fields === "expires") {
      reports.apply({ type: "delete", keyBytes, modRevision });
      continue;
    }
    const bytes = Buffer.from(encodeReport({ ...usual, ...fields }));
    reports.put({ keyBytes, bytes, lease: 1n, modRevision, createRevision: modRevision });
  }
  const machines = machinesOf(run, readersOf([Buffer.from("prod/a")], reports));
  return machines.flatMap(({ renderers }) => renderers.map(({ state }) => state));
}

test("a worker that dies counts against it, although a younger one runs under the same name", () => {
  const states = statesAfter([10, "a", {}], [15, "b", {}], [21, "b", {}], [22, "a", "expires"]);
  assert.deepEqual(states, ["restarted"]);
});

test("a crash and a restart do not count if the old lease has expired before the start", () => {
  const states = statesAfter([10, "a", {}], [15, "b", {}], [16, "a", "expires"], [21, "b", {}]);
  assert.deepEqual(states, ["delivered"]);
});

test("a process that dies before it can report the canary counts against it", () => {
  assert.deepEqual(statesAfter([10, "a", {}], [25, "b", {}], [26, "a", "expires"]), ["restarted"]);
});

test("a machine that returns outside the group still counts against the canary", () => {
  const states = statesAfter([21, "a", {}], [22, "a", "expires"], [23, "b", { canary: undefined }]);
  assert.deepEqual(states, ["gone"]);
});

test("a process that only lost its lease for a while has not exited", () => {
  assert.deepEqual(statesAfter([21, "a", {}], [22, "a", "expires"], [23, "a", {}]), ["delivered"]);
});

test("neither another revision, a failing read nor an unknown state is a success", () => {
  const stateOf = (fields: Partial<Report>): string => statesAfter([21, "a", fields]).join();
  assert.equal(stateOf({ canary: { ...delivered, revision: 4 } }), "waiting");
  assert.equal(stateOf({ canary: { ...delivered, state: "pending" } }), "waiting");
  assert.equal(stateOf({ stale: "read-refused" }), "read-refused");
  assert.equal(stateOf({ canary: { ...delivered, state: "later" } }), "stale");
});
