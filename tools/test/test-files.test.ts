import assert from "node:assert/strict";
import { test } from "node:test";
import { basicTests, isSlow, moduleOf, unitTests } from "./test-files.ts";

test("npm test keeps tests of every module, the simulator and a real cluster", () => {
  const quick = basicTests().filter((file) => !isSlow(file));
  for (const folder of new Set([...unitTests().map(moduleOf), "test/sim/", "test/cluster/"]))
    assert.ok(
      quick.some((file) => file.startsWith(folder)),
      folder,
    );
});
