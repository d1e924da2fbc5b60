import assert from "node:assert/strict";
import { existsSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { runResumably } from "./resumable.ts";
import type { Stage } from "./stages.ts";

const script = (name: string, source: string): Stage => ({
  name,
  command: [process.execPath, "--eval", source],
});

test("an interrupted run goes on with its seed, and gives a failure no second try", async (t) => {
  t.mock.method(console, "log", () => {});
  using folder = mkdtempDisposableSync(join(tmpdir(), "quorate-resumable-"));
  const file = join(folder.path, "progress.json");
  // A stage without a program ends the run by an exception.
  await assert.rejects(
    runResumably([script("a", "process.exit(1)"), { name: "b", command: [] }], file, 7),
  );
  const stages = [script("a", ""), script("b", "assert.equal(process.env.QUORATE_SEED, 7)")];
  const outcomes = await runResumably(stages, file, 8);
  assert.deepEqual(
    outcomes.map(({ hasPassed }) => hasPassed),
    [false, true],
  );
  assert.equal(existsSync(file), false);
});
