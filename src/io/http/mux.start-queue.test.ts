import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextRound } from "node:timers/promises";
import { StartQueue, startsPerRound } from "./mux.ts";

test("connections start in order, a few in each round", async () => {
  const queue = new StartQueue();
  const all = Array.from({ length: 3 * startsPerRound + 1 }, (_, at) => at);
  const started: number[] = [];
  for (const at of all) queue.run(() => started.push(at));
  for (let round = 1; round <= 4; round++) {
    assert.deepEqual(started, all.slice(0, round * startsPerRound));
    await nextRound();
  }
  queue.run(() => started.push(-1));
  assert.equal(started.at(-1), -1);
});
