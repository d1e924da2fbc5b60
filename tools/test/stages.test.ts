import assert from "node:assert/strict";
import { test } from "node:test";
import { runStages } from "./stages.ts";

test("a stage that never ends is stopped, and fails", async (t) => {
  const log = t.mock.method(console, "log", () => {});
  const command = [process.execPath, "--eval", "setInterval(() => {}, 1000)"];
  assert.deepEqual(await runStages([{ name: "endless", command, minutesMax: 0.001 }]), ["endless"]);
  assert.deepEqual(log.mock.calls[0]?.arguments, ["endless did not end in 0.001 minutes"]);
});
