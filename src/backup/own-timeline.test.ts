import assert from "node:assert/strict";
import { test } from "node:test";
import type { TimelineReport } from "./inspect.ts";
import { relateByComparing } from "./own-timeline.ts";

const report = (id: string, fields: Partial<TimelineReport>): TimelineReport => ({
  id,
  clusterId: "c",
  members: ["m1"],
  lastWriter: "m1",
  firstWriteMs: 0,
  lastWriteMs: 0,
  intervalMs: 1000,
  newestRestorable: undefined,
  holes: [],
  lastGapMs: 0,
  startRevision: 2,
  firstRevision: 2,
  lastRevision: 2,
  unreadable: undefined,
  ...fields,
});
const shared = report("t1", { lastRevision: 6, copies: ["t2"] });
const marked = { ...shared, lostBy: "c" };
const left = report("t2", { beside: ["t1"], copies: ["t1"] });

/** Returns the timelines that a cluster has lost and those of its copies, if it has the writes of `matching`. */
async function relate(reports: TimelineReport[], matching: string[]): Promise<object> {
  const related = await relateByComparing(reports, "c", () =>
    Promise.resolve(({ id }) =>
      Promise.resolve({ is: matching.includes(id) ? "same" : "different" }),
    ),
  );
  return {
    lost: related.filter(({ lostBy }) => lostBy !== undefined).map(({ id }) => id),
    copies: related.filter(({ isOfCopy }) => isOfCopy === true).map(({ id }) => id),
  };
}

test("a cluster that matches only the timeline of a read-only copy has lost data", async () => {
  assert.deepEqual(await relate([left, marked], ["t2"]), { lost: ["t1"], copies: [] });
});

test("an acknowledged loss does not become a copy's timeline", async () => {
  const reports = [left, shared, report("t3", {})];
  assert.deepEqual(await relate(reports, ["t2", "t3"]), { lost: [], copies: [] });
});

test("a cluster that matches both timelines writes the shared one", async () => {
  const original = { ...shared, beside: ["t2"], startRevision: 1 };
  assert.deepEqual(await relate([original, left], ["t1", "t2"]), { lost: [], copies: ["t2"] });
});

test("an idle cluster that left its timeline to a copy is told of the copy", async () => {
  assert.deepEqual(await relate([shared, left], ["t2"]), { lost: [], copies: ["t1"] });
});

test("a write in the new timeline shows which cluster left the shared one", async () => {
  const reports = [marked, { ...left, firstRevision: 3, lastRevision: 3 }];
  assert.deepEqual(await relate(reports, ["t2"]), { lost: [], copies: ["t1"] });
});
