import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { runOnAllCores } from "./cores.ts";
import { failureSummary, type Outcome, runStages, skipSummary } from "./stages.ts";
import { longestFirst, recordTimes } from "./times.ts";

const script = (source: string): string[] => [process.execPath, "--eval", source];
const passed = (name: string, wallSeconds: number, ...skips: string[]): Outcome => ({
  name,
  hasPassed: true,
  wallSeconds,
  cpuSeconds: 1,
  skips,
});

test("a stage that never ends is stopped, and fails", async (t) => {
  const log = t.mock.method(console, "log", () => {});
  const command = script("setInterval(() => {}, 1000)");
  const [outcome] = await runStages([{ name: "endless", command, minutesMax: 0.001 }]);
  assert.equal(outcome?.hasPassed, false);
  assert.deepEqual(log.mock.calls[0]?.arguments, ["endless did not end in 0.001 minutes"]);
});

test("a stage's processor time includes that of its children", async (t) => {
  t.mock.method(console, "log", () => {});
  const busy = "while (process.cpuUsage().user < 200_000);";
  const command = script(`child_process.spawnSync(process.execPath, ["--eval", "${busy}"])`);
  const [outcome] = await runStages([{ name: "parent", command }]);
  if (process.platform === "win32") assert.equal(outcome?.cpuSeconds, undefined);
  else assert.ok((outcome?.cpuSeconds ?? 0) >= 0.19, `${outcome?.cpuSeconds}`);
});

test("a failure's first lines are repeated at the end, and a stage that bails is the last", async (t) => {
  t.mock.method(console, "log", () => {});
  const command = script("console.log('noise\\nFAIL a.ts:1: a test\\n  why')");
  const stages = ["first", "second"].map((name) => ({ name, command }));
  const outcomes = await runOnAllCores(stages, { lanesMin: 1, lanesMax: 1, bails: true });
  assert.deepEqual(failureSummary(outcomes), ["first:", "FAIL a.ts:1: a test", "  why"]);
});

test("the next run starts with new stages, and then with the longest", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-times-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "times.json");
  recordTimes([passed("short", 1)], file);
  recordTimes([passed("long", 9)], file);
  const stages = ["short", "new", "long"].map((name) => ({ name, command: [] }));
  const names = longestFirst(stages, file).map(({ name }) => name);
  assert.deepEqual(names, ["new", "long", "short"]);
});

test("skipped tests are listed once for each reason", () => {
  const outcomes = [
    passed("b", 1, "needs Go", "needs root"),
    passed("a", 1, "needs Go", "needs Go"),
  ];
  assert.deepEqual(skipSummary(outcomes), [
    "3 skipped: needs Go",
    "  a (2)",
    "  b (1)",
    "1 skipped: needs root",
    "  b (1)",
  ]);
});

test("an idle core gets one more stage, and a busy machine none", async (t) => {
  t.mock.method(console, "log", () => {});
  const folder = mkdtempSync(join(tmpdir(), "quorate-lanes-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const run = async (idleMs: () => number, ...sources: string[]): Promise<boolean[]> => {
    const stages = sources.map((source) => ({ name: source, command: script(source) }));
    const outcomes = await runOnAllCores(stages, { lanesMin: 1, lanesMax: 2, idleMs });
    return outcomes.map(({ hasPassed }) => hasPassed);
  };
  const [a, b] = ["a", "b"].map((name) => JSON.stringify(join(folder, name)));
  const waitsForNext = `setInterval(() => fs.existsSync(${a}) && process.exit(), 20)`;
  const whenIdle = await run(() => performance.now(), waitsForNext, `fs.mkdirSync(${a})`);
  const endsLate = `setTimeout(() => fs.mkdirSync(${b}), 700)`;
  const whenBusy = await run(() => 0, endsLate, `fs.statSync(${b})`);
  assert.deepEqual([...whenIdle, ...whenBusy], [true, true, true, true]);
});
