import assert from "node:assert/strict";
import { test } from "node:test";
import { leadingServer, testBackendHost, type TestServer } from "../../member/member.fixture.ts";
import { EtcdError, errors } from "../../../core/errors/index.ts";
import {
  AlarmType,
  encodePutRequest,
  makePutRequest,
  type PutRequest,
} from "../../../core/proto/index.ts";
import { MemoryDisk } from "../../../io/memory-disk/index.ts";
import { watchSpace } from "./space-watch.ts";

function put({ server, clock }: TestServer): unknown {
  const request: PutRequest = makePutRequest({ key: Buffer.of(1), value: Buffer.of(2) });
  let answer: unknown = "nothing";
  server.writes.put(
    { request, bytes: encodePutRequest(request) },
    server.loop.proposer.open("upkeep", "put", (outcome) => (answer = outcome)),
  );
  clock.advance(100);
  return answer;
}

const isDone = (answer: unknown): boolean => answer !== "nothing" && !(answer instanceof EtcdError);

const marker = () => ({ disk: new MemoryDisk({ defer: () => {} }), markerPath: "/disk-full" });

test("a full disk refuses writes without an alarm, for exactly as long as it is full", () => {
  let isFull = false;
  const backend = { ...testBackendHost(), isDiskFull: () => isFull };
  const test = leadingServer({}, { backend });
  assert.ok(isDone(put(test)));
  isFull = true;
  assert.deepEqual(put(test), errors.noSpace());
  let applied: unknown = "nothing";
  const accepted = encodePutRequest(makePutRequest({ key: Buffer.of(1) }));
  test.server.loop.propose("upkeep", "put", accepted, (outcome) => (applied = outcome));
  test.clock.advance(100);
  assert.ok(isDone(applied), "a write that was accepted earlier");
  assert.ok(!test.server.alarms.isRaised(AlarmType.NOSPACE));
  isFull = false;
  assert.ok(isDone(put(test)));
});

test("the alarm that 0.10.0 raised for a full disk ends by itself, and a later one does not", () => {
  const test = leadingServer();
  const { disk, markerPath } = marker();
  disk.open(markerPath, { create: true }).close();
  test.server.writes.raiseNoSpace(() => {});
  watchSpace(test.server, { clearsQuota: false, disk, markerPath });
  test.clock.advance(2000);
  assert.ok(isDone(put(test)));
  assert.equal(disk.stat(markerPath), undefined);
  test.server.writes.raiseNoSpace(() => {});
  test.clock.advance(10_000);
  assert.equal(put(test), errors.noSpace());
});

for (const clearsQuota of [false, true]) {
  test(`the quota's alarm ${clearsQuota ? "ends when the flag says so" : "waits for an operator, as etcd's does"}`, () => {
    const test = leadingServer();
    watchSpace(test.server, { clearsQuota, ...marker() });
    test.server.writes.raiseNoSpace(() => {});
    test.clock.advance(10_000);
    assert.equal(isDone(put(test)), clearsQuota);
  });
}
