import assert from "node:assert/strict";
import { test } from "node:test";
import { testBackendHost } from "../member.fixture.ts";
import { ManualClock } from "../../../../test/manual-clock.ts";
import { encodeUtf8, zeroId } from "../../../base/index.ts";
import { errors } from "../../../core/errors/index.ts";
import { type KeyValueHash, Store } from "../../../core/mvcc/index.ts";
import { DiskError } from "../../../io/host/index.ts";
import type { RaftLoop } from "../turn/raft-loop.ts";
import { hashAt, hashBackend } from "./hashing.ts";

function database(puts: number) {
  const backend = testBackendHost();
  const store = new Store(backend.backend);
  for (let at = 0; at < puts; at++) {
    const tx = store.write();
    tx.put(encodeUtf8("k"), encodeUtf8("v"), zeroId);
    tx.end();
  }
  return { backend, store };
}

function hashing() {
  const loop = { isStopped: false };
  const state = { ...database(5), clock: new ManualClock(), loop: loop as RaftLoop };
  const answers: (KeyValueHash | number | Error)[] = [];
  return { state, loop, answers, keep: (hash: (typeof answers)[0]) => void answers.push(hash) };
}

test("a read error is the answer of both hashes, and compaction may go on", () => {
  const { state, answers, keep } = hashing();
  const error = new DiskError("read", "db", "EIO");
  const { records } = state.backend.backend;
  const cursor = Object.assign(records.borrowingCursor(), {
    seekFrom: () => {
      throw error;
    },
  });
  records.borrowingCursor = () => cursor;
  hashAt(state, 0, keep);
  hashBackend(state, keep, { ended: false });
  state.clock.advance(1);
  assert.deepEqual(answers, [error, error]);
  assert.equal(state.store.isPinned, false);
});

test("a hash starts over when a snapshot replaces the database", () => {
  const { state, answers, keep } = hashing();
  hashAt(state, 0, keep);
  Object.assign(state, database(9));
  state.clock.advance(1);
  assert.deepEqual(answers, [state.store.hashByRevision(10).step(Infinity)]);
});

test("a hash ends with its member, and silently with its caller", () => {
  const { state, loop, answers, keep } = hashing();
  hashAt(state, 0, keep);
  hashAt(state, 0, keep, { ended: true });
  loop.isStopped = true;
  state.clock.advance(1);
  assert.deepEqual(answers, [errors.stopped()]);
  assert.equal(state.store.isPinned, false);
});
