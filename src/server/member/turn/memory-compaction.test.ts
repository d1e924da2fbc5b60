import assert from "node:assert/strict";
import { test } from "node:test";
import { makeConfState } from "../../../core/proto/index.ts";
import { EntryType, MemoryStorage, newEntry } from "../../../core/raft/index.ts";
import { MemoryCompaction } from "./memory-compaction.ts";
import type { MemberSettings } from "./raft-loop-deps.ts";

/** Applies 300 entries, and returns each distinct first index that the log has along the way. */
function firstIndexes(
  snapshotCount: number,
  snapshotCatchUpEntries: number,
  neededAt = (_index: number) => Infinity,
  confState = makeConfState(),
  raft = { applied: Infinity },
): number[] {
  const storage = new MemoryStorage();
  const settings = { snapshotCount, snapshotCatchUpEntries } as MemberSettings;
  const logNeededAfter = (): number => neededAt(storage.lastIndex());
  const compaction = new MemoryCompaction({
    storage,
    settings,
    logNeededAfter,
    raft,
  });
  const seen: number[] = [];
  for (let index = 1; index <= 300; index++) {
    const entry = { ...newEntry(EntryType.EntryNormal, new Uint8Array(0)), index, term: 1 };
    storage.append([entry]);
    compaction.applied(index, confState, 64 * 1024);
    if (seen.at(-1) !== storage.firstIndex()) seen.push(storage.firstIndex());
  }
  return seen;
}

test("the in-memory log is compacted every 100 entries, or sooner if --snapshot-count is lower", () => {
  assert.deepEqual(firstIndexes(10_000, 50), [1, 51, 151, 251]);
  assert.deepEqual(firstIndexes(99, 50), [1, 51, 151, 251]);
  assert.deepEqual(firstIndexes(10, 250), [1, 4, 15, 26, 37, 48]);
});

test("entries are kept for a snapshot's receiver, but continuous snapshots do not stop compaction", () => {
  assert.deepEqual(
    firstIndexes(10_000, 50, () => 0),
    [1],
  );
  assert.deepEqual(
    firstIndexes(10_000, 50, () => 120),
    [1, 51, 71],
  );
  assert.deepEqual(
    firstIndexes(10_000, 50, (index) => index - 80),
    [1, 71, 171],
  );
});

test("a member without followers keeps 4 MiB of its log, and one with a learner keeps more", () => {
  const alone = makeConfState({ voters: [1n] });
  assert.deepEqual(firstIndexes(10_000, 5000, undefined, alone), [1, 65, 129, 193, 257]);
  assert.deepEqual(firstIndexes(10_000, 5000, undefined, { ...alone, learners: [2n] }), [1]);
});

test("entries stay until raft has learnt that they are applied", () => {
  const alone = makeConfState({ voters: [1n] });
  assert.deepEqual(firstIndexes(10_000, 5000, undefined, alone, { applied: 70 }), [1, 65, 71]);
  assert.deepEqual(firstIndexes(10_000, 0, undefined, undefined, { applied: 70 }), [1, 71]);
});
