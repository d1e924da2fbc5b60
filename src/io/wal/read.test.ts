import assert from "node:assert/strict";
import { test } from "node:test";
import { diskHost } from "../../../sim/disk/disk-host.ts";
import { createWal, readWal } from "./index.ts";

test("a long log is read without the entries that are both applied and committed", () => {
  const host = diskHost();
  const options = { disk: host.disk, clock: host.clock, directory: "/wal", zeroAheadBytes: 0 };
  const wal = createWal(options, new Uint8Array(1));
  const data = new Uint8Array(1024 * 1024);
  for (let index = 1; index <= 40; index++) {
    const entry = { index, term: index < 3 ? 1 : 2, type: 0, data };
    wal.save({ term: 2, vote: 1n, commit: Math.min(index, 20) }, [entry], assert.ifError);
    host.settle();
  }
  const kept = (appliedIndex: number): unknown => {
    const { base, entries } = readWal(options, { index: 0, term: 0, appliedIndex });
    return [base.index, base.term, entries[0]?.index, entries.length];
  };
  assert.deepEqual(kept(0), [0, 0, 1, 40]);
  assert.deepEqual(kept(2), [2, 1, 3, 38]);
  assert.deepEqual(kept(40), [20, 2, 21, 20]);
});
