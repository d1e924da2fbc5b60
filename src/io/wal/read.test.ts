import assert from "node:assert/strict";
import { test } from "node:test";
import { diskHost } from "../../../sim/disk/disk-host.ts";
import { makeConfState } from "../../core/proto/index.ts";
import { createWal, newestSnapshotEntry, openWal, readWal, validSnapshotEntries } from "./index.ts";

test("a long log is read without the entries that are both applied and committed", () => {
  const host = diskHost();
  const options = { disk: host.disk, clock: host.clock, directory: "/wal" };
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

test("a start finds the snapshot that etcd finds, and misses damage only in segments before it", () => {
  for (const damaged of [0, 1, 2, 3]) {
    const host = diskHost();
    const { disk, clock } = host;
    const options = { disk, clock, directory: "/wal", segmentBytes: 4096, keepsMark: true };
    const wal = createWal(options, new Uint8Array(1));
    const confState = makeConfState({ voters: [1n] });
    for (let index = 1; index <= 11; index++) {
      const entry = { index, term: 1, type: 0, data: new Uint8Array(1500).fill(index) };
      wal.save({ term: 1, vote: 1n, commit: index }, [entry], assert.ifError);
      host.settle();
    }
    // The first lies in the segment before its record; the second was never committed.
    for (const index of [8, 20]) wal.saveSnapshot({ index, term: 1, confState }, assert.ifError);
    wal.close(assert.ifError);
    host.settle();
    const snapshot = validSnapshotEntries(options).at(-1)!;
    assert.equal(snapshot.index, 8);
    const file = disk.open(`/wal/${disk.readdir("/wal")[damaged]}`);
    file.write(Uint8Array.of(0xee), 1000);
    file.close();
    assert.throws(() => validSnapshotEntries(options), /a record is damaged/);
    assert.deepEqual(newestSnapshotEntry(options), snapshot);
    if (damaged >= 2) assert.throws(() => openWal(options, snapshot), /a record is damaged/);
    else assert.equal(openWal(options, snapshot).content.entries.length, 3);
  }
});
