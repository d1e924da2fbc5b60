// Watchers read a large change from history instead of receiving it directly. To their clients they
// must still behave like synced watchers, as in etcd.
import assert from "node:assert/strict";
import { test } from "node:test";
import { concatBytes, encodeUtf8 } from "../../../base/index.ts";
import {
  decodeEvent,
  decodeWatchResponse,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodePutRequest,
  makeCompactionRequest,
  makeDeleteRangeRequest,
  makePutRequest,
} from "../../../core/proto/index.ts";
import { MiB, span, Turns } from "../kv/slices.fixture.ts";

test("a compaction right after a large deletion cancels no watcher that was synced", () => {
  const turns = new Turns();
  const { server, clock } = turns.test;
  turns.put(20_000, 1);
  const parts = turns.watch({ prevKv: true });
  parts.length = 0;
  const revision = server.store.currentRevision + 2;
  for (const [kind, bytes] of [
    ["deleteRange", encodeDeleteRangeRequest(makeDeleteRangeRequest(span))],
    ["put", encodePutRequest(makePutRequest({ key: encodeUtf8("a") }))],
    ["compaction", encodeCompactionRequest(makeCompactionRequest({ revision }))],
  ] as const) {
    server.loop.propose("upkeep", kind, bytes, () => {});
  }
  clock.settle();
  const { canceled, events } = decodeWatchResponse(concatBytes(parts));
  assert.equal(canceled, false);
  assert.equal(events.filter((event) => decodeEvent(event).prevKv !== undefined).length, 20_000);
  assert.equal(server.store.compactedRevision, revision);
});

test("writes behind such a compaction do not wait for watchers, and the records are deleted later", () => {
  const turns = new Turns();
  const { server, clock } = turns.test;
  turns.put(20_000, 1);
  turns.watch({ prevKv: true });
  const revision = server.store.currentRevision + 1;
  let atPut: object | undefined;
  const { store, hub, loop } = server;
  loop.propose(
    "upkeep",
    "deleteRange",
    encodeDeleteRangeRequest(makeDeleteRangeRequest(span)),
    () => {},
  );
  loop.propose(
    "upkeep",
    "compaction",
    encodeCompactionRequest(makeCompactionRequest({ revision })),
    () => {},
  );
  loop.propose("upkeep", "put", encodePutRequest(makePutRequest({ key: encodeUtf8("a") })), () => {
    atPut = { compacted: store.compactedRevision, events: hub.counts.events };
  });
  clock.advance(10_000);
  assert.deepEqual(atPut, { compacted: revision, events: 0 });
  assert.deepEqual([hub.counts.events, store.compactedRecords], [20_000, 20_000]);
});

test("a compaction cancels no watcher whose event waits for a later round", () => {
  const turns = new Turns();
  const { server, clock } = turns.test;
  const watchers = Array.from({ length: 100 }, () => turns.watch({}));
  const revision = server.store.currentRevision + 2;
  turns.put(1, MiB / 2);
  server.hub.flush();
  assert.ok(server.hub.counts.slowWatchers > 0);
  turns.put(1, 1);
  const bytes = encodeCompactionRequest(makeCompactionRequest({ revision }));
  server.loop.propose("upkeep", "compaction", bytes, () => {});
  clock.settle();
  for (const parts of watchers) assert.equal(decodeWatchResponse(parts.at(-1)!).canceled, false);
  assert.equal(server.hub.counts.events, 200);
  assert.equal(server.store.compactedRevision, revision);
});
