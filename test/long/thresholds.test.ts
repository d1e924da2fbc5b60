// Code that runs only above some size must not escape the simulator (sim/thresholds.ts).
import assert from "node:assert/strict";
import { test } from "node:test";
import { simulate } from "../sim/simulate.ts";

test("200 ordinary seeds violate no invariant, and together cross every threshold", async () => {
  const { code, text } = await simulate("--seeds", "200", "--seconds", "40", "--brief");
  assert.equal(code, 0, text);
  assert.equal(/^thresholds never crossed: (.*)$/m.exec(text)?.[1], "none");
});
