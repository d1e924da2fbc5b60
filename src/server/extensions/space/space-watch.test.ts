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

test("a full disk refuses writes with NOSPACE, and the alarm ends when there is room again", () => {
  let isFull = false;
  const backend = { ...testBackendHost(), isDiskFull: () => isFull };
  const test = leadingServer({}, { backend });
  watchSpace(test.server, { clearsQuota: false, ...marker() });
  for (const fullMs of [0, 10_000]) {
    assert.ok(isDone(put(test)));
    isFull = true;
    assert.equal(put(test), errors.noSpace());
    test.clock.advance(fullMs);
    assert.ok(test.server.alarms.isRaised(AlarmType.NOSPACE), "while it is full");
    isFull = false;
    test.clock.advance(10_000);
  }
  assert.ok(isDone(put(test)));
  assert.ok(!test.server.writes.isAlarmForDisk, "an operator's later alarm would end too");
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
