import assert from "node:assert/strict";
import { test } from "node:test";
import type { LossRecords } from "./archive/data-loss.ts";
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
  recordsOwners: true,
  ...fields,
});
const end = { run: "a", sequence: 7, revision: 6 };
const loss = { clusterId: "c", timeline: "t1", owner: "t2" };
const records: LossRecords = {
  markers: [loss],
  alarms: [loss],
  facts: [{ ...loss, kind: "lacks", end }],
};
const ahead = report("t1", { lastRevision: 6, lostBy: "c", ends: [end] });
const behind = report("t2", {});

/** Returns the timelines that a cluster has lost and those of its copies, if it has the writes of `matching`. */
async function relate(reports: TimelineReport[], matching: string[]): Promise<object> {
  const related = await relateByComparing({ reports, records }, "c", () =>
    Promise.resolve(({ id }) =>
      Promise.resolve({ is: matching.includes(id) ? "same" : "different" }),
    ),
  );
  return {
    lost: related.filter(({ lostBy }) => lostBy !== undefined).map(({ id }) => id),
    copies: related.filter(({ isOfCopy }) => isOfCopy === true).map(({ id }) => id),
  };
}

test("a loss applies to the cluster that writes the owner's timeline", async () => {
  assert.deepEqual(await relate([behind, ahead], ["t2"]), { lost: ["t1"], copies: [] });
});

test("a cluster that matches both timelines writes the longer one, and is told of its copy", async () => {
  assert.deepEqual(await relate([ahead, behind], ["t1", "t2"]), { lost: [], copies: ["t2"] });
});

test("a timeline that was written while the cluster was stopped is not called a copy's", async () => {
  const returned = { ...ahead, ends: [end, { ...end, run: "b", sequence: 8 }] };
  assert.deepEqual(await relate([behind, returned], ["t1"]), { lost: [], copies: [] });
});

test("every marker applies to a cluster that matches no timeline", async () => {
  assert.deepEqual(await relate([ahead, behind], []), { lost: ["t1"], copies: [] });
});
