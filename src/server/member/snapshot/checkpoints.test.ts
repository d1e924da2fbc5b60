// When a busy member with a large database saves its index.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "../../../../test/support/manual-clock.ts";
import { zeroId } from "../../../base/index.ts";
import { Store } from "../../../core/mvcc/index.ts";
import { every, silentLog } from "../../../io/host/index.ts";
import { testBackendHost } from "../member.fixture.ts";
import { Checkpoints } from "./checkpoints.ts";
import { compactStep } from "../../../../test/support/jobs.ts";

function busyMember() {
  const clock = new ManualClock();
  const saved: [revision: number, compacted: number][] = [];
  const writer = {
    append: () => {},
    finish: (revision: number, compacted: number) => saved.push([revision, compacted]) > 0,
    abandon: () => {},
  };
  const file = { load: () => undefined, begin: () => writer };
  const backend = { ...testBackendHost(), sizeBytes: () => 2 ** 31, checkpoints: file };
  const state = { store: new Store(backend.backend), backend, clock, log: silentLog };
  const checkpoints = new Checkpoints(state);
  /** Writes once every five seconds, which is how often the member considers a checkpoint. */
  const writeFor = (checks: number): void => {
    for (let left = checks; left > 0; left--) {
      const tx = state.store.write();
      tx.put(Uint8Array.of(1), Uint8Array.of(2), zeroId);
      tx.end();
      clock.advance(5000);
    }
  };
  every(clock, 5000, () => checkpoints.consider());
  writeFor(4);
  assert.deepEqual(saved.splice(0), [[2, -1]]);
  return { state, clock, checkpoints, saved, writeFor };
}

test("a compaction beyond the checkpoint deletes nothing until there is a new one", () => {
  const { state, clock, checkpoints, saved } = busyMember();
  state.store.compact(2);
  checkpoints.compactionAccepted();
  assert.equal(compactStep(state.store, 1e6), true);
  state.store.compact(4);
  checkpoints.compactionAccepted();
  assert.equal(compactStep(state.store, 1e6), false);
  clock.settle();
  assert.deepEqual(saved, [[5, 2]]);
  assert.equal(compactStep(state.store, 1e6), true);
});

test("a checkpoint is due after 256 MiB of puts", () => {
  const { state, saved, writeFor } = busyMember();
  state.store.counts.putBytes += 256 * 1024 * 1024;
  writeFor(3);
  assert.deepEqual(saved, [[6, -1]]);
});

test("a checkpoint is due for the store of a received snapshot", () => {
  const { state, clock, checkpoints, saved } = busyMember();
  new Checkpoints({ ...state, store: new Store(state.backend.backend) }, checkpoints).consider();
  clock.settle();
  assert.deepEqual(saved, [[5, -1]]);
});

test("a database that has shrunk replaces its checkpoint, and a small one gets none", () => {
  const { state, checkpoints, saved } = busyMember();
  state.backend.sizeBytes = () => 2 ** 20;
  state.store.compact(4);
  compactStep(state.store, 1e6);
  checkpoints.stop();
  assert.deepEqual(saved.splice(0), [[5, 4]]);
  new Checkpoints(state).stop();
  assert.deepEqual(saved, []);
  // A start has found one from before the compaction, which it could or could not use.
  for (const checkpointRevision of [5, 0]) {
    Object.assign(state.store, { checkpointRevision, checkpointCompacted: -1 });
    new Checkpoints(state).stop();
    assert.deepEqual(saved.splice(0), [[5, 4]]);
  }
});
