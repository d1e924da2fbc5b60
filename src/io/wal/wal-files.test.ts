import assert from "node:assert/strict";
import { test } from "node:test";
import type { DiskOperation } from "../../../sim/disk/disk.ts";
import { diskHost } from "../../../sim/disk/disk-host.ts";
import { createWal, openWal } from "./index.ts";

const segmentBytes = 8 * 1024 * 1024;

/** Opens a short log whose segment was given `tail` at its end. Returns the reads, and the segment afterwards. */
function opened(tail: Uint8Array): { reads: number; allocatedBytes: number; lastByte: number } {
  let reads = 0;
  const host = diskHost({
    fault: (operation: DiskOperation) => void (reads += Number(operation === "read")),
  });
  const { disk, clock } = host;
  const options = { disk, clock, directory: "/wal", segmentBytes };
  createWal(options, new Uint8Array(1)).close(assert.ifError);
  host.settle();
  const file = disk.open(`/wal/${disk.readdir("/wal").find((name) => name.endsWith(".wal"))}`);
  if (tail.length > 0) file.write(tail, segmentBytes - tail.length);
  reads = 0;
  openWal(options, { index: 0, term: 0 });
  const result = { reads, allocatedBytes: file.allocatedBytes() };
  assert.equal(file.size(), segmentBytes);
  const last = new Uint8Array(1);
  file.readInto(last, 0, 1, segmentBytes - 1);
  return { ...result, lastByte: last[0]! };
}

test("a start clears the sparse part of a segment without reading it", () => {
  for (const tail of [new Uint8Array(0), Uint8Array.of(7)]) {
    const { reads, lastByte } = opened(tail);
    assert.equal(reads, 3, "two of the mark, and one of the records");
    assert.equal(lastByte, 0);
  }
});

test("a start keeps the blocks that Go's etcd has reserved, unless they hold a torn write", () => {
  const reserved = new Uint8Array(segmentBytes - 1024);
  assert.equal(opened(reserved).allocatedBytes, segmentBytes);
  assert.equal(opened(reserved.with(-1, 7)).lastByte, 0);
});
