import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "../../../../test/manual-clock.ts";
import { CompactionPace } from "./compaction-pace.ts";

function paced(batchLimit?: number) {
  const clock = new ManualClock();
  const counts = { puts: 50, putBytes: 9000 };
  const caller = { waits: false };
  const pace = new CompactionPace({ clock, counts, batchLimit, isAwaited: () => caller.waits });
  const after = (ms: number, puts: number, kibEach = 0): number => {
    clock.advance(ms);
    counts.puts += puts;
    counts.putBytes += puts * kibEach * 1024;
    return pace.nextBudget();
  };
  return { after, caller };
}

test("during writes, a compaction starts slowly and reaches full speed after eight seconds", () => {
  const { after } = paced();
  const budgets = [after(0, 0), after(10, 0), after(990, 1), after(3000, 1), after(4000, 1)];
  assert.deepEqual(budgets, [256, 8, 16 + 50, 128 + 50, 2000 + 3]);
});

test("it runs at full speed when nobody writes, and when somebody waits for it", () => {
  const { after, caller } = paced();
  after(0, 0);
  assert.deepEqual([after(190, 0), after(10, 0), after(10, 1)], [9, 2000, 9 + 50]);
  caller.waits = true;
  assert.equal(after(10, 1), 2003);
});

test("a slice grows with the writes since the last one, up to four times the full speed", () => {
  const { after } = paced();
  after(0, 0);
  assert.deepEqual([after(10, 100, 9), after(10, 10_000, 9)], [2000 + 3000, 8000]);
});

test("a file grows by at most 2 % more while a compaction reads it, at any rate of writes", () => {
  const fileKib = 100_000;
  for (const kibPerSlice of [1, 5, 20, 160, 1000]) {
    const [slow, awaited] = [false, true].map((waits) => {
      const { after, caller } = paced();
      caller.waits = waits;
      let grownKib = 0;
      for (let left = fileKib; left > 0; grownKib += kibPerSlice) left -= after(10, 1, kibPerSlice);
      return grownKib;
    });
    assert.ok(slow! - awaited! <= 0.02 * fileKib, `${slow} KiB, against ${awaited}`);
  }
});

test("a lower batch limit is never exceeded without writers", () => {
  const { after } = paced(10);
  assert.deepEqual([after(0, 0), after(10, 0), after(500, 0)], [10, 8, 10]);
});
