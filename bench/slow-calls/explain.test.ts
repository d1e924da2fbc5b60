import assert from "node:assert/strict";
import { test } from "node:test";
import { activitiesInLog } from "./activities.ts";
import { explain } from "./explain.ts";

test("an activity counts once for a call, and once for a moment, however many members had it", () => {
  const slowest = [10, 30, 500, 900].map((fromMs) => ({ fromMs, toMs: fromMs + 15 }));
  const summary = { span: { fromMs: 0, toMs: 1000 }, p50Ms: 1, p99Ms: 15, slowest };
  const activities = [
    { name: "commit", fromMs: -50, toMs: 40 },
    { name: "commit", fromMs: 20, toMs: 100 },
    { name: "snapshot", fromMs: 510, toMs: 520 },
    { name: "start", fromMs: -200, toMs: -100 },
  ];
  assert.deepEqual(explain(summary, activities), {
    "commit: % of the slowest calls": 50,
    "commit: % of the time": 10,
    "snapshot: % of the slowest calls": 25,
    "snapshot: % of the time": 1,
    "nothing known: % of the slowest calls": 25,
  });
});

test("a log gives its finished compactions and its collections", () => {
  const collection = { name: "full collection", fromMs: 5, toMs: 9 };
  const lines = [
    { ts: "1970-01-01T00:00:01.000400Z", msg: "compact tree index" },
    { activity: collection },
    { ts: "1970-01-01T00:00:01.250400Z", msg: "finished scheduled compaction" },
    { ts: "1970-01-01T00:00:02.000000Z", msg: "compact tree index" },
  ];
  assert.deepEqual(
    activitiesInLog(`half"}\n${lines.map((one) => JSON.stringify(one)).join("\n")}`),
    [collection, { name: "compaction", fromMs: 1000, toMs: 1251 }],
  );
});
