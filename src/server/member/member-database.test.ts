import assert from "node:assert/strict";
import { test } from "node:test";
import { Budget, runToEnd, zeroId } from "../../base/index.ts";
import type { Store } from "../../core/mvcc/index.ts";
import { testBackendHost, testServer } from "./member.fixture.ts";

const stale = /a replaced database is not used/;

/** Writes one key three times, and compacts two of its records. */
function churn(store: Store): void {
  for (let count = 0; count < 3; count++) {
    const tx = store.write();
    tx.put(Uint8Array.of(1), Uint8Array.of(2), zeroId);
    tx.end();
  }
  store.compact(store.currentRevision);
  runToEnd(store.compacting(new Budget()));
}

test("the store's metrics keep counting across snapshots", () => {
  const { server } = testServer();
  for (const round of [1, 2, 3]) {
    churn(server.store);
    server.restoreFrom(testBackendHost());
    assert.equal(server.store.counts.puts, 3 * round);
    assert.equal(server.database.compactedRecords, 2 * round);
  }
});

test("each part of a replaced database refuses to be used, and its file is closed", () => {
  const { server, clock, lines } = testServer();
  const { database } = server;
  const { store, backend, records, longReads, checkpoints } = database;
  const { durable } = backend;
  server.restoreFrom(testBackendHost());
  assert.throws(() => database.store, stale);
  assert.throws(() => (database.appliedIndex = 1), stale);
  assert.throws(() => store.currentRevision, stale);
  assert.throws(() => backend.sizeBytes(), stale);
  assert.throws(() => durable.leaves, stale);
  assert.throws(() => records.members(), stale);
  assert.throws(() => checkpoints.consider(), stale);
  assert.throws(() => longReads.hold((held) => held.hashByRevision(0)), stale);
  clock.advance(1000);
  assert.ok(lines.some(({ message }) => message === "closed old backend file"));
});

test("a read that was already running may use the replaced store until it ends", () => {
  const { server, clock } = testServer();
  const { store } = server;
  churn(store);
  const expected = runToEnd(store.hashByRevision(0));
  const read = server.longReads.hold((held) => held.hashByRevision(0));
  read.next();
  server.restoreFrom(testBackendHost());
  clock.advance(1000);
  assert.deepEqual(runToEnd(read), expected);
  assert.throws(() => store.currentRevision, stale);
});
