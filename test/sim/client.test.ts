// The TypeScript client in simulated clusters. QUORATE_CLIENT_SEEDS=1-500 runs other seeds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runClients } from "../../sim/client/run.ts";
import { longTest } from "../long-test.ts";

const [first = 1, last = first] = (process.env["QUORATE_CLIENT_SEEDS"] ?? "3")
  .split("-")
  .map(Number);

for (let seed = first; seed <= last; seed++) {
  test(`puts, watches, views and locks keep their guarantees under the faults of seed ${seed}`, async () => {
    const { writes, locks } = await runClients(seed);
    assert.ok(writes > 0 && locks > 0);
  });
}

// This tests the simulator itself.
longTest(
  "a seed gives the same run twice, with failed calls and watched events in it",
  async () => {
    const run = await runClients(1);
    assert.deepEqual(await runClients(1), run);
    assert.ok(run.failures > 0 && run.events > 0, JSON.stringify(run));
  },
);
