import assert from "node:assert/strict";
import { test } from "node:test";
import type { BackendHost } from "../backend-host.ts";
import { CompactionCommits } from "./compaction-commits.ts";

const MiB = 2 ** 20;
const usual = {
  quota: 100 * MiB,
  size: 84 * MiB,
  leafBytes: 4096,
  perLeaf: 1,
  free: 0,
  written: 0,
  isCached: true,
  isDefragmenting: false,
  hasAlarm: false,
};

function deletionsUntilCommit(changes: Partial<typeof usual>): number {
  const { quota, size, free, leafBytes, perLeaf, written, isCached, isDefragmenting, hasAlarm } = {
    ...usual,
    ...changes,
  };
  const leafOf = (main: number) =>
    isCached ? { id: Math.floor(main / perLeaf), bytes: leafBytes } : undefined;
  const host = {
    sizeBytes: () => size,
    durable: { isDefragmenting, leaves: { leafOf, freeBytesFor: () => free } },
  } as unknown as BackendHost;
  const commits = new CompactionCommits({ bytes: quota, host, isAlarmRaised: () => hasAlarm });
  commits.committed(written);
  for (let main = 0; main < 100_000; main++) {
    commits.deleted(main, 0);
    if (commits.isDue) return main + 1;
  }
  return Infinity;
}

test("a commit is due when the changed leaves take a quarter of the room", () => {
  assert.equal(deletionsUntilCommit({}), 1024);
  assert.equal(deletionsUntilCommit({ leafBytes: MiB }), 4);
  assert.equal(deletionsUntilCommit({ perLeaf: 10 }), 10_231);
  assert.equal(deletionsUntilCommit({ isCached: false }), 16);
});

test("a compaction makes progress without any room, and speeds up with the writers", () => {
  assert.equal(deletionsUntilCommit({ size: 101 * MiB }), 256);
  assert.equal(deletionsUntilCommit({ written: 2000 }), 2024);
});

test("a commit takes 32 MiB of leaves, whatever the quota and the free space", () => {
  for (const changes of [
    { quota: -1 },
    { quota: 16_384 * MiB },
    { free: 80 * MiB },
    { isDefragmenting: true },
    { hasAlarm: true, size: 99 * MiB },
  ])
    assert.equal(deletionsUntilCommit(changes), 8192);
});

test("far from the quota, a commit grows with the writers, and takes 1,024 leaves that are not cached", () => {
  assert.equal(deletionsUntilCommit({ quota: -1, written: 2000 }), 9192);
  assert.equal(deletionsUntilCommit({ quota: -1, isCached: false }), 1024);
});

test("a compaction of a small file does not wait for commits", () => {
  assert.equal(deletionsUntilCommit({ size: 10 * MiB }), Infinity);
  assert.equal(deletionsUntilCommit({ size: 32 * MiB, quota: -1 }), Infinity);
});

test("free pages allow larger commits, but an alarm on a file that has room does not", () => {
  assert.equal(deletionsUntilCommit({ free: 4 * MiB }), 2048);
  assert.equal(deletionsUntilCommit({ hasAlarm: true }), 1024);
});
