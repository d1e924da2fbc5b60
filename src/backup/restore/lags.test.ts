import assert from "node:assert/strict";
import { test } from "node:test";
import { type Batch, batchesOf, BatchWriter } from "../archive/batch.ts";
import { lagAt } from "./lags.ts";

/** A batch without `lags`, with one change. */
function oldBatch(change: { bytes: number; timeMs: number }, closedMs: number): Batch {
  const writer = new BatchWriter();
  writer.add(new Uint8Array(change.bytes), change.timeMs);
  const head = { clusterId: "1", term: 1, revision: 12, authVersion: 0, sequence: 0 };
  return [...batchesOf(Buffer.concat(writer.close({ ...head, timeMs: closedMs })))][0]!;
}

test("in an old backup, only a full batch that delayed further changes counts as a lag", () => {
  const full = oldBatch({ bytes: 8 << 20, timeMs: 1000 }, 60_000);
  const small = oldBatch({ bytes: 100, timeMs: 1000 }, 60_000);
  const next = (timeMs: number): Batch => oldBatch({ bytes: 100, timeMs }, timeMs);
  assert.deepEqual(lagAt([full, next(60_300)], 8000), {
    from: { revision: 12, timeMs: 1000 },
    untilMs: 60_300,
  });
  assert.equal(lagAt([full, next(60_300)], 900), undefined);
  assert.equal(lagAt([full, next(90_000)], 8000), undefined);
  assert.equal(lagAt([small, next(60_300)], 8000), undefined);
});
