import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeReport, type Report, reportsPrefix } from "../../settings/index.ts";
import { type Readers, readersOf, ReportSet } from "../delivery/index.ts";
import { holdersOf } from "./holders.ts";
import { groupsOf, machinesOf } from "./judge.ts";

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

function readersAfter(...events: Event[]): Readers {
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
  return readersOf([Buffer.from("prod/a")], reports);
}

function statesAfter(...events: Event[]): string[] {
  const machines = machinesOf(run, readersAfter(...events));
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

test("a file holds its canary until a renderer delivers something else, and a program until it stops", () => {
  const holding = (...events: Event[]): string =>
    holdersOf(readersAfter(...events))
      .map(({ state }) => state)
      .join();
  const canary = { group: "first", revision: 0, state: "none" };
  const died: Event[] = [
    [21, "a", {}],
    [22, "a", "expires"],
  ];
  assert.equal(holding(...died), "gone");
  assert.equal(
    holding(...died, [23, "b", { canary, revision: 0, reloadFailed: true }]),
    "lingering",
  );
  assert.equal(holding(...died, [23, "b", { canary }]), "");
  assert.equal(holding([21, "a", { stopped: true }]), "stopped");
  assert.equal(holding([21, "a", { stopped: true, file: "settings(prod/)" }]), "");
});

test("the denial of another request is not held against a group", () => {
  const deniedOf = (revision: number): number => {
    const readers = readersAfter([
      21,
      "a",
      { canary: { group: "first", revision, state: "denied" } },
    ]);
    return groupsOf(readers, run.revision)[0]!.denied;
  };
  assert.deepEqual([0, run.revision, 4].map(deniedOf), [1, 1, 0]);
});
