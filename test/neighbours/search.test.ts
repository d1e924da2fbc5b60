// Random bad neighbours. Wherever Go's etcd serves the honest client beside one, we must serve it too.
// QUORATE_NEIGHBOUR_SEEDS=1-200 runs other seeds.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { targetKind } from "../e2e/server-process.ts";
import { isLong } from "../tier.ts";
import { run } from "./run.ts";
import { draw, textOf } from "./scenario.ts";

const [first = 1, last = first] = (process.env["QUORATE_NEIGHBOUR_SEEDS"] ?? "1")
  .split("-")
  .map(Number);

describe("random neighbours", { concurrency: 2 }, () => {
  for (let seed = first; seed <= last; seed++) {
    const drawn = draw(seed);
    // Rules for stalled clients take tens of seconds to act.
    const scenario = { ...drawn, holdMs: isLong && drawn.bytesPerSecond < Infinity ? 25_000 : 0 };
    test(`seed ${seed}: ${textOf(scenario)}`, async (t) => {
      const ours = Object.entries(await run(targetKind(), scenario));
      const theirs = isLong || ours.length > 0 ? await run("etcd", scenario) : {};
      for (const [name, text] of Object.entries(theirs))
        t.diagnostic(`Go's etcd fails ${name}: ${text}`);
      assert.deepEqual(
        ours.filter(([name]) => !(name in theirs)),
        [],
      );
    });
  }
});
